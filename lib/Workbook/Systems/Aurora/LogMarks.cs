using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// The marks that the writer moves along its log instead of voting on each change (§4.1). One shows
/// how far the log has no gaps, and the other how far the database is consistent.
/// </summary>
/// <param name="quorum">The number of copies, out of six, that a record needs.</param>
/// <param name="from">The point at which both marks start.</param>
public sealed class LogMarks(int quorum, ReadPoint from)
{
    private readonly Queue<LogRecord> _openRecords = [];

    /// <summary>Each group's last record up to <see cref="CompleteLsn"/>.</summary>
    private readonly long[] _tails = [.. from.Tails];

    /// <summary>For each group and node, the record up to which that copy is complete.</summary>
    private readonly Dictionary<NodeId, long>[] _copies = [.. from.Tails.Select(_ => new Dictionary<NodeId, long>())];

    /// <summary>The volume complete LSN (VCL). Every record up to here has a quorum.</summary>
    public long CompleteLsn { get; private set; } = from.Lsn;

    /// <summary>
    /// The volume durable LSN (VDL): the last end of a mini-transaction up to the VCL. Recovery may
    /// discard later records.
    /// </summary>
    public ReadPoint DurablePoint { get; private set; } = from;

    /// <summary>
    /// The records after the VCL, which wait for their own quorum or an earlier record's.
    /// </summary>
    public IEnumerable<LogRecord> PendingRecords => _openRecords;

    /// <summary>Notes that a record was sent. Records must be issued in order.</summary>
    public void Issue(LogRecord record) => _openRecords.Enqueue(record);

    /// <summary>
    /// Notes that a node's copy of a group is complete up to a record. Returns whether the marks
    /// have moved.
    /// </summary>
    public bool Acknowledge(NodeId node, int group, long complete)
    {
        _copies[group][node] = Math.Max(complete, CompleteAt(node, group));
        var oldComplete = CompleteLsn;
        while (_openRecords.TryPeek(out var next) && HasCopies(next.Group, next.Lsn))
        {
            _openRecords.Dequeue();
            CompleteLsn = next.Lsn;
            _tails[next.Group] = next.Lsn;
            if (next.IsCpl) DurablePoint = new ReadPoint(next.Lsn, [.. _tails]);
        }

        return CompleteLsn > oldComplete;
    }

    /// <summary>The record up to which a node's copy of a group is known to be complete.</summary>
    public long CompleteAt(NodeId node, int group) => _copies[group].GetValueOrDefault(node);

    /// <summary>
    /// Whether a group's record has a quorum, regardless of gaps in other groups.
    /// </summary>
    public bool HasCopies(int group, long lsn) => _copies[group].Values.Count(complete => complete >= lsn) >= quorum;
}
