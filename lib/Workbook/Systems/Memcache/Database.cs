using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>
/// A region's database, with the daemon that reads its log and deletes changed keys from the caches
/// (mcsqueal, §4.1). Only the master region's database accepts writes. The other region's database
/// replicates it (§5).
/// </summary>
/// <param name="caches">The caches of its region.</param>
/// <param name="follower">
/// The other region's database. Null if there is none, and for the follower itself.
/// </param>
/// <param name="remoteCaches">The other region's caches.</param>
/// <param name="options">The timeouts and delays.</param>
public sealed class Database(
    IReadOnlyList<NodeId> caches,
    NodeId? follower,
    IReadOnlyList<NodeId> remoteCaches,
    MemcacheRules rules,
    MemcacheOptions options) : Process
{
    /// <summary>The row of a key that nobody has written.</summary>
    internal static readonly Row InitialRow = new("0", Version: 0);

    private readonly SortedDictionary<string, Row> _rows = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Client, int Number), Row> _rowByWrite = [];
    private readonly List<Change> _log = [];
    private Journal<Change>? _journal;

    /// <summary>The length of the log's prefix that the follower has acknowledged.</summary>
    private int _replicatedCount;
    private int _pendingDeletes;

    /// <summary>The number of queries that this database has received.</summary>
    public long Queries { get; private set; }

    /// <summary>Whether the other region's database and all caches know of every change.</summary>
    public bool IsQuiet => _pendingDeletes == 0 && (follower is null || _replicatedCount == _log.Count);

    /// <summary>The changes so far, oldest first.</summary>
    internal IReadOnlyList<Change> Log => _log;

    /// <summary>A key's current row.</summary>
    public Row this[string key] => _rows.GetValueOrDefault(key, InitialRow);

    /// <summary>
    /// Recovers from the journal. The database does not persist who has heard of each change, so it
    /// tells the caches and the follower again. These deletes keep the remote markers (§5), because
    /// a marker may belong to a later write that has not arrived here yet.
    /// </summary>
    protected override void Start()
    {
        _journal = new Journal<Change>(Disk);
        foreach (var change in _journal.Read()) Apply(change);
        foreach (var key in _rows.Keys) InvalidateCaches(new Delete(key));
        if (follower is { } replica) Spawn(() => ReplicateLogTo(replica));
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Query query:
                Queries++;
                After(options.QueryTakes, () => from.Reply(new Answer(this[query.Key])));
                break;
            case Write write:
                if (!_rowByWrite.TryGetValue((write.Client, write.Number), out var row))
                {
                    row = new Row(write.Value, _log.Count + 1);
                    Assert(row.Version > this[write.Key].Version);
                    Commit([new Change(write, row)]);
                }

                from.Reply(new Committed(row));
                break;
            case Replicate replicate:
                var duplicateCount = _log.Count - replicate.From;
                Commit([.. replicate.Changes.Skip(duplicateCount)]);
                from.Reply(new Done());
                break;
        }
    }

    private void Commit(IReadOnlyList<Change> changes)
    {
        _journal!.Append(changes);
        foreach (var change in changes)
        {
            Apply(change);
            InvalidateCaches(new Delete(change.Write.Key, change.Write.HasMarker));
        }
    }

    private void Apply(Change change)
    {
        _rows[change.Write.Key] = change.Row;
        _rowByWrite[(change.Write.Client, change.Write.Number)] = change.Row;
        _log.Add(change);
    }

    private void InvalidateCaches(Delete delete)
    {
        if (!Obeys(rules.DeleteFromCommitLog, orNote: new LogDeletesSkipped(delete.Key))) return;
        foreach (var cache in ChooseCachesToInvalidate()) Spawn(() => DeleteFrom(cache, delete));
    }

    private IReadOnlyList<NodeId> ChooseCachesToInvalidate()
    {
        if (rules.DeletesFollowData) return caches;

        // Without the rule, the master deletes in both regions. Only it is given remote caches.
        var isMaster = remoteCaches.Count > 0;
        return isMaster ? [.. caches, .. remoteCaches] : [];
    }

    /// <summary>
    /// Sends a delete after the delay of reading the log, and repeats it until it is acknowledged.
    /// </summary>
    private async Task DeleteFrom(NodeId cache, Delete delete)
    {
        _pendingDeletes++;
        await Sleep(options.LogReadAfter);
        if (rules.RepeatLostDeletes)
        {
            await CallWithRetry(cache, delete, options.RepeatAfter);
        }
        else
        {
            var reply = await Call(cache, delete, options.RepeatAfter);
            if (reply is null) Note(new DeleteAbandoned(delete.Key, cache));
        }

        _pendingDeletes--;
    }

    private async Task ReplicateLogTo(NodeId replica)
    {
        var timeout = options.RepeatAfter + (2 * options.ReplicationLag);
        while (true)
        {
            Assert(_replicatedCount <= _log.Count);
            var startIndex = _replicatedCount;
            var changes = _log[_replicatedCount..];
            var replicate = new Replicate(startIndex, changes);
            if (changes.Count > 0) await CallWithRetry(replica, replicate, timeout);
            else await Sleep(options.LogReadAfter);
            _replicatedCount = startIndex + changes.Count;
        }
    }
}
