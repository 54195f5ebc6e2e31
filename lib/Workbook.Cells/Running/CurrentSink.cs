using Microsoft.DotNet.Interactive.Formatting;

namespace Workbook.Cells;

/// <summary>
/// Finds the cell to which the running code belongs. Tasks, threads and timers belong to the cell
/// that started them, also after it has ended.
/// </summary>
internal static class CurrentSink
{
    /// <summary>
    /// The sink of the cell that started the running code. The callback runs whenever this value
    /// changes on a thread.
    /// </summary>
    private static readonly AsyncLocal<ICellSink?> StartingCellSink = new(change =>
    {
        if (SynchronizationContext.Current is null) _drivingCellSink = change.CurrentValue;
    });

    /// <summary>
    /// This thread's last sink outside a simulation, which belongs to the cell that now runs the
    /// simulation. Nodes print to that cell, whichever cell created them. Their code is recognized
    /// by the synchronization context that a simulation sets.
    /// </summary>
    [ThreadStatic]
    private static ICellSink? _drivingCellSink;

    /// <summary>Libraries show values through .NET Interactive's own <c>Display</c>.</summary>
    static CurrentSink() => Formatter.SubscribeToDisplayedValues(shown => ValueForms.Show(shown.FormattedValues));

    /// <summary>The sink of the last cell that began.</summary>
    internal static ICellSink? Latest { get; private set; }

    /// <summary>The sink of the caller's cell; null for code that no cell started.</summary>
    internal static ICellSink? CallerSink =>
        SynchronizationContext.Current is null ? StartingCellSink.Value : _drivingCellSink;

    /// <summary>The sink that takes the caller's output.</summary>
    internal static ICellSink Value => CallerSink ?? Latest
        ?? throw new InvalidOperationException("Values can only be displayed while a notebook is running.");

    /// <summary>Makes the caller background work of a cell that has begun already.</summary>
    internal static void JoinCell(ICellSink sink) => StartingCellSink.Value = sink;

    /// <summary>
    /// Gives the caller, and all work that it starts, to a cell. The console is set again, because
    /// an earlier cell may have redirected it.
    /// </summary>
    internal static void BeginCell(ICellSink sink)
    {
        StartingCellSink.Value = sink;
        Latest = sink;
        Console.SetOut(new SinkWriter(isError: false));
        Console.SetError(new SinkWriter(isError: true));
#pragma warning disable CA1416 // A browser has no input of its own, but it can use ours.
        Console.SetIn(new SinkReader());
#pragma warning restore CA1416
    }
}
