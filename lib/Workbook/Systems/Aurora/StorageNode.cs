using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>An entry in a storage node's journal.</summary>
internal abstract record StorageEntry;

/// <summary>The node has stored a log record.</summary>
internal sealed record Stored(LogRecord Record) : StorageEntry;

/// <summary>A recovery has annulled, or crossed out, a range of record numbers.</summary>
internal sealed record Crossed(LsnRange Range) : StorageEntry;

/// <summary>The node has promised to ignore the writers before this epoch.</summary>
internal sealed record Promised(int Epoch) : StorageEntry;

/// <summary>
/// A storage node (§3.3). It persists records, acknowledges them, and does all other work later. It
/// holds one copy of each protection group, and fills its gaps by gossip.
/// </summary>
/// <param name="others">The other storage nodes.</param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class StorageNode(IReadOnlyList<NodeId> others, AuroraRules rules, AuroraOptions options) : Process
{
    private readonly Segment[] _copies =
        [.. Enumerable.Range(0, LogRecord.GroupCount).Select(group => new Segment(group, rules))];
    private readonly List<LsnRange> _annulledRanges = [];
    private Journal<StorageEntry>? _journal;

    /// <summary>Its copy of each protection group.</summary>
    public IReadOnlyList<Segment> Copies => _copies;

    /// <summary>The newest epoch that this node has seen.</summary>
    public int Epoch { get; private set; }

    /// <summary>The records that this node added last.</summary>
    internal IReadOnlyList<LogRecord> LastAddedRecords { get; private set; } = [];

    protected override bool AreAllRulesOn { get; } = rules == AuroraRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        _journal = new Journal<StorageEntry>(Disk);
        foreach (var entry in _journal.Read())
        {
            if (entry is Stored stored) _copies[stored.Record.Group].Add([stored.Record]);
            if (entry is Crossed crossed) AnnulRanges([crossed.Range]);
            if (entry is Promised promised) Epoch = promised.Epoch;
        }

        After(options.GossipEvery, SendGossip);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case WriteRecords write:
                var isOld = write.Epoch < Epoch;
                if (isOld && Obeys(rules.RefuseOldEpoch, orNote: new AcceptedOldEpoch(write.Epoch, Epoch))) break;
                PersistChanges(write.Group, write.Records, write.Annulled, write.Epoch);
                if (!options.KeepsWholeLog) _copies[write.Group].Fold(write.MinReadPoint);
                AssertInvariant(write.Epoch == Epoch);
                from.Reply(new WriteRecordsReply(_copies[write.Group].CompleteLsn));
                break;
            case ReadPage read:
                from.Reply(new ReadPageReply(ServePage(read)));
                break;
            case ReadLogState read when read.Epoch >= Epoch:
                PersistChanges(group: 0, records: [], annulled: [], read.Epoch);
                from.Reply(new LogState([.. _copies.Select(copy => copy.State)], [.. _annulledRanges]));
                break;
            case Gossip gossip:
                var records = _copies[gossip.Group].GetRecordsAfter(gossip.Complete);
                if (records.Count > 0 || _annulledRanges.Count > 0)
                {
                    IReadOnlyList<LsnRange> annulled = rules.AnnulLateRecords ? [.. _annulledRanges] : [];
                    Send(from, new GossipReply(gossip.Group, records, annulled));
                }

                break;
            case GossipReply reply:
                PersistChanges(reply.Group, reply.Records, reply.Annulled, Epoch);
                break;
        }
    }

    /// <summary>
    /// Persists new records, ranges and epochs, before the node acknowledges them.
    /// </summary>
    private void PersistChanges(
        int group, IReadOnlyList<LogRecord> records, IReadOnlyList<LsnRange> annulled, int epoch)
    {
        var entries = new List<StorageEntry>();
        if (epoch > Epoch)
        {
            Epoch = epoch;
            entries.Add(new Promised(epoch));
        }

        var newRanges = AnnulRanges(annulled);
        entries.AddRange(newRanges.Select(range => new Crossed(range)));

        var validRecords = rules.AnnulLateRecords
            ? records.Where(record => !_annulledRanges.Any(range => range.Annuls(record)))
            : records;
        LastAddedRecords = _copies[group].Add(validRecords);
        entries.AddRange(LastAddedRecords.Select(record => new Stored(record)));
        if (entries.Count > 0) _journal!.Append(entries);

        // A copy that drops an annulled record is no longer complete up to that record.
        AssertInvariant(Array.TrueForAll(_copies, HasLastCompleteRecord));
    }

    private static bool HasLastCompleteRecord(Segment copy) =>
        copy.CompleteLsn <= copy.FoldedLsn || copy.Records.Any(record => record.Lsn == copy.CompleteLsn);

    /// <summary>Annuls ranges of record numbers, and returns the ranges that are new.</summary>
    private List<LsnRange> AnnulRanges(IReadOnlyList<LsnRange> annulled)
    {
        List<LsnRange> newRanges = [.. annulled.Except(_annulledRanges)];
        _annulledRanges.AddRange(newRanges);
        foreach (var copy in _copies) copy.Annul(newRanges);
        return newRanges;
    }

    private void SendGossip()
    {
        After(options.GossipEvery, SendGossip);
        for (var group = 0; group < LogRecord.GroupCount; group++)
            Send(Random.Pick(others), new Gossip(group, _copies[group].CompleteLsn));
    }

    /// <summary><c>A1, complete to 12 and 11</c></summary>
    public override string ToString() =>
        $"{Self}, complete to " + string.Join(" and ", _copies.Select(copy => copy.CompleteLsn));

    private Page? ServePage(ReadPage read)
    {
        var group = LogRecord.GroupOf(read.Page);
        var copy = _copies[group];
        var neededLsn = read.Point.Tails[group];
        if (copy.Read(read.Page, read.Point) is not { } page) return null;

        // A page has all changes up to the read point, and no later one (§4.2.3).
        AssertInvariant(copy.CompleteLsn >= neededLsn && page.Lsn <= read.Point.Lsn);
        if (copy.CompleteLsn < neededLsn) Note(new ServedIncompletePage(read.Page, neededLsn));
        if (page.Lsn > read.Point.Lsn) Note(new ServedNewerPage(read.Page, page.Lsn, read.Point.Lsn));
        return page;
    }
}
