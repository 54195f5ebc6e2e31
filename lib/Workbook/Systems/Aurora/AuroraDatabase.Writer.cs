using System.Globalization;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>The writer writes and commits (§4.1, §4.2).</summary>
public sealed partial class AuroraDatabase
{
    private readonly Dictionary<NodeId, long> _oldestReadByReplica = [];
    private readonly List<PendingReply> _pendingReplies = [];

    /// <summary>
    /// Only a writer counts acknowledgments, so a replica's marks have no quorum.
    /// </summary>
    private LogMarks _marks = new(quorum: 0, new ReadPoint(0, []));
    private IReadOnlyList<LsnRange> _annulledRanges = [];

    /// <summary>The last record that was issued for each protection group.</summary>
    private long[] _tails = [];

    /// <summary>The last log sequence number (LSN) that was issued or skipped.</summary>
    private long _lsn;
    private long _baseLsn;
    private Instant _lastResendTime;
    private Task _lastStatement = Task.CompletedTask;

    /// <summary>A reply that waits until a group's record is durable.</summary>
    private readonly record struct PendingReply(int Group, long Lsn, bool IsRead, Action Send);

    /// <summary>How far the log is complete (VCL), and how far it is durable (VDL).</summary>
    public LogMarks Marks => _marks;

    /// <summary>The writer's own records have higher numbers than this.</summary>
    internal long BaseLsn => _baseLsn;

    /// <summary>Drops a page from memory as a full cache would: only if it is durable.</summary>
    internal Task DropPage(int number) => RunSerially(() =>
    {
        if (_cache.GetValueOrDefault(number)?.Lsn <= DurablePoint.Lsn)
        {
            _cache.Remove(number);
            _lruOrder.Remove(number);
        }

        return Task.CompletedTask;
    });

    /// <summary>
    /// Runs one statement at a time. The next one need not wait until this one is durable.
    /// </summary>
    private async Task RunSerially(Func<Task> statement)
    {
        var previousStatement = _lastStatement;
        var completion = new TaskCompletionSource();
        _lastStatement = completion.Task;
        await previousStatement;

        if (IsWriter) await statement();
        EvictPages();
        completion.SetResult();
    }

    private async Task Execute(KeyValueRequest request, Caller client)
    {
        if (await FetchPage(Page.Root) is not { } root) return;
        var number = root.LeafOf(request.Key);
        if (await FetchPage(number) is not { } leaf) return;

        // A duplicate request is not executed again.
        var lastUpdate = leaf.Clients.GetValueOrDefault(request.ClientId);
        if (lastUpdate is not null && lastUpdate.Sequence >= request.Sequence)
        {
            if (lastUpdate.Sequence == request.Sequence)
                AnswerWhenDurable(number, leaf.Lsn, client, lastUpdate.Reply!, isRead: false);
            return;
        }

        var (value, reply) = request.Apply(leaf.Keys.GetValueOrDefault(request.Key));
        if (request is Get)
        {
            // A crash may still undo the value that was read.
            AnswerWhenDurable(number, leaf.Lsn, client, reply, isRead: true);
            return;
        }

        var changes = new List<(int, PageChange)>();
        if (leaf.Keys.Count >= Page.MaxKeys && !leaf.Keys.ContainsKey(request.Key))
            number = SplitLeaf(root, number, leaf, request.Key, changes);
        changes.Add((number, new SetKey(request.Key, value, request.ClientId, request.Sequence, reply)));

        var lastRecord = await WriteMiniTransaction(changes);
        if (lastRecord is not null) AnswerWhenDurable(number, lastRecord.Lsn, client, reply, isRead: false);
    }

    /// <summary>
    /// Splits a leaf with three records, and returns the leaf for the key. Between the records,
    /// some keys are in two leaves, or in a leaf that the root does not know.
    /// </summary>
    private static int SplitLeaf(Page root, int oldLeaf, Page leaf, string key, List<(int, PageChange)> changes)
    {
        var newLeaf = root.Leaves.Values.Max() + 1;
        var splitKey = leaf.Keys.Keys.ElementAt(Page.MaxKeys / 2);
        var upperHalf = leaf.Keys.Where(entry => string.CompareOrdinal(entry.Key, splitKey) >= 0).ToDictionary();

        changes.Add((newLeaf, new FillLeaf(upperHalf, [.. leaf.Clients.Values])));
        changes.Add((oldLeaf, new CutLeaf(splitKey)));
        changes.Add((Page.Root, new AddLeaf(splitKey, newLeaf)));
        return string.CompareOrdinal(key, splitKey) >= 0 ? newLeaf : oldLeaf;
    }

    private async Task Execute(Transfer transfer)
    {
        if (await FetchPage(Page.Root) is not { } root) return;
        var changes = new List<(int, PageChange)>();
        int[] amounts = [-transfer.Amount, transfer.Amount];
        foreach (var (account, amount) in Page.Accounts.Zip(amounts))
        {
            var number = root.LeafOf(account);
            if (await FetchPage(number) is not { } leaf) return;
            var balance = int.Parse(leaf.Keys[account], CultureInfo.InvariantCulture) + amount;
            changes.Add((number, new SetKey(account, balance.ToString(CultureInfo.InvariantCulture))));
        }

        await WriteMiniTransaction(changes);
    }

    /// <summary>
    /// Writes a mini-transaction: numbers its records, changes the cached pages, and sends each
    /// protection group its records.
    /// </summary>
    private async Task<LogRecord?> WriteMiniTransaction(List<(int Page, PageChange Change)> changes)
    {
        var epoch = Epoch;
        while (Epoch == epoch && _lsn + changes.Count > GetMaxAllowedLsn()) await Sleep(1.Milliseconds());
        if (Epoch != epoch || !IsWriter) return null;

        // The next recovery annuls only this many numbers, so no record may lie beyond them (§4.3).
        AssertInvariant(_lsn + changes.Count <= GetMaxAllowedLsn());
        var previousLsn = _lsn;
        var records = new List<LogRecord>();
        foreach (var (page, change) in changes)
        {
            var group = LogRecord.GroupOf(page);
            AssertInvariant(_tails[group] <= _lsn);
            _lsn++;
            var isLastChange = records.Count == changes.Count - 1;
            var record = new LogRecord(_lsn, _tails[group], page, change, IsCpl: isLastChange, Epoch);
            _tails[group] = record.Lsn;
            records.Add(record);
            _marks.Issue(record);

            var oldPage = _cache.GetValueOrDefault(page) ?? Page.CreateInitial(page);
            CachePage(page, oldPage.Apply(record));
        }

        foreach (var group in records.GroupBy(record => record.Group)) SendToStorage(group.Key, [.. group]);
        StreamToReplicas(previousLsn, records);
        return records[^1];
    }

    private long GetMaxAllowedLsn() => Math.Max(DurablePoint.Lsn, _baseLsn) + options.LsnAllocationLimit;

    private void SendToStorage(int group, IReadOnlyList<LogRecord> records)
    {
        // Storage may drop the versions before the minimum read point. Point 0 keeps them all.
        var mustKeepVersions = rules.KeepVersionsInUse
            && _oldestReadByReplica.Values.Any(lsn => lsn < DurablePoint.Lsn);
        var minReadPoint = mustKeepVersions ? new ReadPoint(0, new long[LogRecord.GroupCount]) : DurablePoint;
        var annulledRanges = rules.AnnulLateRecords ? _annulledRanges : [];
        var write = new WriteRecords(Epoch, group, records, annulledRanges, minReadPoint);

        // The timeout is long, because even a late acknowledgment counts toward the quorum.
        foreach (var node in storage) Spawn(() => TrySendToNode(node, write, 10 * options.RetryAfter));
    }

    private async Task<bool> TrySendToNode(
        NodeId node, WriteRecords write, TimeSpan timeout, AttemptGroup? attempts = null)
    {
        var marks = _marks;
        var reply = await Call(node, write, timeout, attempts);

        // The marks are replaced when this database changes its role, which makes the reply stale.
        if (reply is null || marks != _marks) return false;

        var hasMoved = marks.Acknowledge(node, write.Group, reply.Complete);
        AssertInvariant(!IsWriter || marks.DurablePoint.Lsn >= DurablePoint.Lsn);
        DurablePoint = marks.DurablePoint;
        if (hasMoved) StreamToReplicas(_lsn, []);
        SendDurableReplies();
        return true;
    }

    /// <summary>Resends the records that still lack a quorum.</summary>
    private void ResendOpenRecords()
    {
        if (Now - _lastResendTime < options.RetryAfter) return;
        _lastResendTime = Now;
        foreach (var group in _marks.PendingRecords.GroupBy(record => record.Group).ToList())
            SendToStorage(group.Key, [.. group]);
    }

    /// <summary>
    /// No thread waits for a commit (§4.2.2). The reply is queued until its record is durable.
    /// </summary>
    private void AnswerWhenDurable(int page, long lsn, Caller client, KeyValueReply reply, bool isRead)
    {
        AssertInvariant(IsWriter);
        _pendingReplies.Add(new(LogRecord.GroupOf(page), lsn, isRead, () => Reply(client, reply)));
        SendDurableReplies();
    }

    internal bool HasLease => Now < _leaseUntil;

    private void SendDurableReplies()
    {
        var mayRead = !rules.LeaseForReads || HasLease;
        foreach (var reply in _pendingReplies.ToList())
        {
            var isDurable = reply.Lsn <= DurablePoint.Lsn
                || (!rules.WaitForVdl && _marks.HasCopies(reply.Group, reply.Lsn));
            if (!isDurable || (reply.IsRead && !mayRead)) continue;

            if (reply.Lsn > DurablePoint.Lsn) Note(new ConfirmedAfterGap(reply.Lsn, _marks.CompleteLsn + 1));
            if (reply.IsRead && Now >= _leaseUntil) Note(new AnsweredWithoutLease());
            if (!reply.IsRead && rules.Quorum < WriteQuorum) Note(new QuorumTooSmall(rules.Quorum, reply.Lsn));
            _pendingReplies.Remove(reply);
            reply.Send();
        }
    }
}
