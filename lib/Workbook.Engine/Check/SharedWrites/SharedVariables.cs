using System.Reflection;

namespace Workbook.Check;

/// <summary>
/// Finds out whether a function changes a variable that all its calls share, as <c>x => total += x</c>
/// does. Calls on several threads would lose some of those updates.
/// </summary>
public static class SharedVariables
{
    private const int MaxParts = 100;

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
        var parts = variables.Select(ReadValue).SelectMany(ListParts).ToList();
        var moreFunctions = parts.OfType<Delegate>().SelectMany(function => function.GetInvocationList())
            .Except(reachableFunctions)
            .ToList();
        if (moreFunctions.Count > 0) return MayBeChangedByAny([.. reachableFunctions, .. moreFunctions]);

        // A compiled expression has no class, and no IL that we could read.
        if (reachableFunctions.Exists(function => function.Method.DeclaringType is null)) return true;

        var functionFields = variables.Where(variable => ReadValue(variable) is Delegate).Select(used => used.Field);
        return new SharedWriteSearch([.. functionFields])
            .FindsWrite(reachableFunctions, parts.Select(part => part.GetType()).Distinct());
    }

    private static object? ReadValue(CompiledCode.Variable variable)
    {
        var type = variable.Field.DeclaringType!;
        if (variable.Owner is null && (CompiledCode.IsGenerated(type) || type.ContainsGenericParameters)) return null;
        try
        {
            return variable.Field.GetValue(variable.Owner);
        }
        catch (Exception error) when (error is TargetInvocationException or TypeInitializationException)
        {
            // A static initializer has thrown, which the job reports.
            return null;
        }
    }

    /// <summary>
    /// A value, and what it holds if it is a query or a collection of .NET. That includes the lambdas
    /// and comparers that .NET calls on its behalf.
    /// </summary>
    private static List<object> ListParts(object? value)
    {
        List<object> parts = value is null ? [] : [value];
        for (var index = 0; index < Math.Min(parts.Count, MaxParts); index++)
        {
            var part = parts[index];
            if (part is Array || part.GetType().Namespace?.Split('.') is not ["System", "Linq" or "Collections", ..])
                continue;
            var fields = part.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
            parts.AddRange(fields.Select(field => field.GetValue(part)).OfType<object>());
        }

        return parts;
    }
}
