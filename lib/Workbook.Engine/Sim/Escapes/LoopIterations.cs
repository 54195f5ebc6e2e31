namespace Workbook.Sim;

/// <summary>
/// Hears the loops of a notebook's cells. In the workbook's kernel and page, those report their
/// iterations (<c>Workbook.Cells/Running/CellLoops.cs</c>). Other loops report nothing.
/// </summary>
public static class LoopIterations
{
    [ThreadStatic]
    private static Action<int>? s_listener;

    static LoopIterations() =>
        AppContext.SetData("Workbook.LoopTurns", new Action<int>(iterations => s_listener?.Invoke(iterations)));

    /// <summary>Runs code, and returns its result.</summary>
    /// <param name="code">Only its loops on this thread are heard.</param>
    /// <param name="listener">
    /// Gets the number of iterations since its last call, about a thousand. It runs inside the
    /// loop, so it can end that loop by throwing.
    /// </param>
    public static T Watch<T>(Func<T> code, Action<int> listener)
    {
        var outerListener = s_listener;
        s_listener = listener;
        try
        {
            return code();
        }
        finally
        {
            s_listener = outerListener;
        }
    }
}
