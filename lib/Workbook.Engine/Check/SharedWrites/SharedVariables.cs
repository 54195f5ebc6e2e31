namespace Workbook.Check;

/// <summary>
/// Finds out whether a function changes a variable that all its calls share, as <c>x => total += x</c>
/// does. Calls on several threads would lose some of those updates.
/// </summary>
public static class SharedVariables
{
    /// <summary>
    /// Whether a function may change a captured variable, a notebook's variable or a static field,
    /// or any object that it reaches from one. In doubt, the answer is true. Changes through
    /// <see cref="Interlocked"/> or a concurrent collection's own methods don't count.
    /// </summary>
    public static bool MayBeChangedBy(Delegate function) => MayBeChangedByAny([function]);

    /// <summary>The same for several functions, one of which may pass a shared object to another.</summary>
    public static bool MayBeChangedByAny(IEnumerable<Delegate> functions)
    {
        var (reachableFunctions, variables) = CompiledCode.FindVariables(functions);
        var capturedFields = variables.Where(variable => variable.Owner is not null).Select(variable => variable.Field);
        return new SharedWriteSearch([.. capturedFields]).FindsWrite(reachableFunctions);
    }
}
