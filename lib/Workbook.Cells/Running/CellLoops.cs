using System.Diagnostics;

namespace Workbook.Cells;

/// <summary>
/// Tells the library that a cell's loop is still running, so that it can end a simulated run in
/// which a handler never returns (<c>Workbook.Engine/Sim/Escapes/LoopIterations.cs</c>).
/// </summary>
public static class CellLoops
{
    private const int IterationsPerReport = 1024;

    [ThreadStatic]
    private static int _iterations;

    /// <summary>Each iteration of a loop calls this. It throws what the library throws.</summary>
    [StackTraceHidden]
    public static void CountIteration()
    {
        _iterations++;
        if (_iterations % IterationsPerReport != 0) return;

        var reportIterations = AppContext.GetData("Workbook.LoopTurns") as Action<int>;
        reportIterations?.Invoke(IterationsPerReport);
    }
}
