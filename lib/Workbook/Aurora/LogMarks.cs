using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// The marks that the writer moves along its log instead of voting on each change (§4.1). One shows
/// how far the log has no gaps, and the other how far the database is consistent.
/// </summary>
/// <param name="quorum">How many of six copies a record needs.</param>
/// <param name="from">Where it begins.</param>
public sealed class LogMarks(int quorum, ReadPoint from)
{
    private readonly Queue<LogRecord> _open = [];
    private readonly long[] _tails = [.. from.Tails];
    private readonly Dictionary<NodeId, long>[] _copies = [.. from.Tails.Select(_ => new Dictionary<NodeId, long>())];

    /// <summary>Every record up to here has its copies: the volume complete LSN, VCL.</summary>
    public long Complete { get; private set; } = from.Lsn;

    /// <summary>
    /// The last safe point up to there: the volume durable LSN, VDL. What is later, a recovery
    /// takes back.
    /// </summary>
    public ReadPoint Durable { get; private set; } = from;

    /// <summary>The records that still lack copies, or an end to their mini-transaction.</summary>
    public IEnumerable<LogRecord> Open => _open;

    /// <summary>A record is under way; they come in order.</summary>
    public void Issue(LogRecord record) => _open.Enqueue(record);

    /// <summary>
    /// A copy of a group lacks nothing up to there. Says whether the marks have moved.
    /// </summary>
    public bool Hear(NodeId node, int group, long complete)
    {
        _copies[group][node] = Math.Max(complete, CompleteAt(node, group));
        var before = Complete;
        while (_open.TryPeek(out var next) && HasCopies(next.Group, next.Lsn))
        {
            _open.Dequeue();
            (Complete, _tails[next.Group]) = (next.Lsn, next.Lsn);
            if (next.IsCpl) Durable = new ReadPoint(next.Lsn, [.. _tails]);
        }

        return Complete > before;
    }

    /// <summary>How far a node's copy of a group is known to be complete.</summary>
    public long CompleteAt(NodeId node, int group) => _copies[group].GetValueOrDefault(node);

    /// <summary>
    /// Whether a group's record is on enough copies, whatever is missing of other groups.
    /// </summary>
    public bool HasCopies(int group, long lsn) => _copies[group].Values.Count(complete => complete >= lsn) >= quorum;
}
