using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>
/// All that one node sees of a run: its own steps and the messages that reach it, with their times.
/// A node that has the same view of two runs must act the same in both. Every proof of this lecture
/// rests on that.
/// </summary>
/// <param name="run">A run that keeps its trace.</param>
internal sealed class LocalView(Simulation run, NodeId node)
{
    private readonly Queue<TraceRecord> _unmatchedRecords = [];
    private long _nextTraceIndex;
    private bool _hasDiffered;

    /// <summary>Nobody tells a node of a fault, or that a message to it was lost.</summary>
    public static bool CanSee(NodeId node, TraceRecord record) =>
        record.Node == node && record.Kind is not (TraceKind.Fault or TraceKind.Dropped);

    /// <summary>
    /// Whether the two views have differed so far. Ask again as the runs go on. An event at the
    /// present instant may still happen in the other run, so it is no difference yet.
    /// </summary>
    public bool DiffersFrom(LocalView other)
    {
        if (_hasDiffered) return true;
        ReadNewRecords();
        other.ReadNewRecords();
        while (!_hasDiffered && _unmatchedRecords.Count > 0 && other._unmatchedRecords.Count > 0)
        {
            var ownRecord = _unmatchedRecords.Dequeue();
            var otherRecord = other._unmatchedRecords.Dequeue();
            _hasDiffered = !AreAlike(ownRecord, otherRecord);
        }

        if (HasUnmatchedRecordBefore(other.Now) || other.HasUnmatchedRecordBefore(Now)) _hasDiffered = true;
        return _hasDiffered;
    }

    private Instant Now => run.Now;

    /// <summary>
    /// Compares texts, because messages hold lists, which C# records compare by reference.
    /// </summary>
    private static bool AreAlike(TraceRecord left, TraceRecord right) =>
        left.Time == right.Time && left.ToString() == right.ToString();

    private bool HasUnmatchedRecordBefore(Instant time) =>
        _unmatchedRecords.TryPeek(out var first) && first.Time < time;

    private void ReadNewRecords()
    {
        foreach (var record in run.Trace.Since(_nextTraceIndex))
        {
            if (CanSee(node, record)) _unmatchedRecords.Enqueue(record);
        }

        _nextTraceIndex = run.Trace.Total;
    }
}
