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
/// <param name="farCaches">The other region's caches.</param>
/// <param name="options">The timeouts and delays.</param>
public sealed class Database(
    IReadOnlyList<NodeId> caches,
    NodeId? follower,
    IReadOnlyList<NodeId> farCaches,
    MemcacheRules rules,
    MemcacheOptions options) : Process
{
    internal static readonly Row Nothing = new("0", 0);

    private readonly SortedDictionary<string, Row> _rows = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Client, int Number), Row> _done = [];
    private readonly List<Change> _log = [];
    private Journal<Change>? _journal;
    private int _told;
    private int _unsent;

    /// <summary>The number of queries that this database has received.</summary>
    public long Queries { get; private set; }

    /// <summary>Whether the other region's database and all caches know of every change.</summary>
    public bool IsQuiet => _unsent == 0 && (follower is null || _told == _log.Count);

    /// <summary>The changes so far, oldest first.</summary>
    internal IReadOnlyList<Change> Log => _log;

    /// <summary>A key's current row.</summary>
    public Row this[string key] => _rows.GetValueOrDefault(key, Nothing);

    /// <summary>
    /// Recovers from the journal. The database does not persist who has heard of each change, so it
    /// tells the caches and the follower again. It leaves markers alone, because one may belong to
    /// a later write.
    /// </summary>
    protected override void Start()
    {
        _journal = new Journal<Change>(Disk);
        foreach (var change in _journal.Read()) Apply(change);
        foreach (var key in _rows.Keys) TellCaches(new Delete(key));
        if (follower is { } other) Spawn(() => TellFollower(other));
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
                if (!_done.TryGetValue((write.Client, write.Number), out var row))
                {
                    row = new Row(write.Value, _log.Count + 1);
                    Assert(row.Version > this[write.Key].Version);
                    Commit([new Change(write, row)]);
                }

                from.Reply(new Committed(row));
                break;
            case Replicate replicate:
                Commit([.. replicate.Changes.Skip(_log.Count - replicate.From)]);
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
            TellCaches(new Delete(change.Write.Key, change.Write.HasMarker));
        }
    }

    private void Apply(Change change)
    {
        _rows[change.Write.Key] = _done[(change.Write.Client, change.Write.Number)] = change.Row;
        _log.Add(change);
    }

    private void TellCaches(Delete delete)
    {
        if (!rules.DeleteFromCommitLog)
        {
            Note(new LogDeletesSkipped(delete.Key));
            return;
        }

        var isMaster = farCaches.Count > 0;
        IReadOnlyList<NodeId> told = rules.DeletesFollowData ? caches : isMaster ? [.. caches, .. farCaches] : [];
        foreach (var cache in told) Spawn(() => DeleteFrom(cache, delete));
    }

    /// <summary>
    /// Sends a delete after the delay of reading the log, and repeats it until it is acknowledged.
    /// </summary>
    private async Task DeleteFrom(NodeId cache, Delete delete)
    {
        _unsent++;
        await Sleep(options.LogReadAfter);
        if (rules.RepeatLostDeletes) await CallWithRetry<Done>(cache, delete, options.RepeatAfter);
        else if (await Call<Done>(cache, delete, options.RepeatAfter) is null)
            Note(new DeleteAbandoned(delete.Key, cache));
        _unsent--;
    }

    private async Task TellFollower(NodeId other)
    {
        while (true)
        {
            Assert(_told <= _log.Count);
            var from = _told;
            var changes = _log[_told..];
            var replicate = new Replicate(from, changes);
            if (changes.Count > 0) await CallWithRetry<Done>(other, replicate, options.RepeatAfter + (2 * options.Lag));
            else await Sleep(options.LogReadAfter);
            _told = from + changes.Count;
        }
    }
}
