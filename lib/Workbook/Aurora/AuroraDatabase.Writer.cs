using System.Globalization;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// The writer writes, commits, and takes over from a failed writer (§4.1 to §4.3).
/// </summary>
public sealed partial class AuroraDatabase
{
    private readonly Dictionary<NodeId, long> _oldest = [];
    private readonly List<(int Group, long Lsn, bool IsRead, Action Answer)> _waiting = [];
    private LogMarks _marks = new(0, new ReadPoint(0, []));
    private IReadOnlyList<LsnRange> _annulled = [];
    private long[] _tails = [];
    private long _lsn;
    private long _first;
    private Instant _sentAgain;
    private Task _turn = Task.CompletedTask;

    /// <summary>The marks on its log.</summary>
    public LogMarks Marks => _marks;

    /// <summary>Drops a page from memory as a full cache would: only if it is durable.</summary>
    internal Task Drop(int number) => InTurn(() =>
    {
        if (_cache.GetValueOrDefault(number)?.Lsn <= Point.Lsn && _cache.Remove(number)) _used.Remove(number);
        return Task.CompletedTask;
    });

    /// <summary>Runs one statement at a time. A statement's turn ends before its commit.</summary>
    private async Task InTurn(Func<Task> statement)
    {
        var (before, mine) = (_turn, new TaskCompletionSource());
        _turn = mine.Task;
        await before;
        if (IsWriter) await statement();
        Evict();
        mine.SetResult();
    }

    private async Task Do(KeyValueRequest request, Caller client)
    {
        if (await Fetch(Page.Root) is not { } root) return;
        var number = root.LeafOf(request.Key);
        if (await Fetch(number) is not { } leaf) return;
        if (leaf.Clients.GetValueOrDefault(request.ClientId) is { } known && known.Sequence >= request.Sequence)
        {
            if (known.Sequence == request.Sequence)
                AnswerWhenDurable(number, leaf.Lsn, client, known.Reply!, isRead: false);
            return;
        }

        var (value, reply) = request.On(leaf.Keys.GetValueOrDefault(request.Key));
        if (request is Get)
        {
            // A crash may still undo the value that was read.
            AnswerWhenDurable(number, leaf.Lsn, client, reply, isRead: true);
            return;
        }

        var changes = new List<(int, PageChange)>();
        if (leaf.Keys.Count >= Page.MostKeys && !leaf.Keys.ContainsKey(request.Key))
            number = Split(root, number, leaf, request.Key, changes);
        changes.Add((number, new SetKey(request.Key, value, request.ClientId, request.Sequence, reply)));
        if (await Write(changes) is { } last) AnswerWhenDurable(number, last.Lsn, client, reply, isRead: false);
    }

    /// <summary>
    /// Splits a leaf with three records, and returns the leaf for the key. Between the records,
    /// some keys are in two leaves, or in a leaf that the root does not know.
    /// </summary>
    private static int Split(Page root, int old, Page leaf, string key, List<(int, PageChange)> changes)
    {
        var (next, from) = (root.Leaves.Values.Max() + 1, leaf.Keys.Keys.ElementAt(Page.MostKeys / 2));
        var upper = leaf.Keys.Where(entry => string.CompareOrdinal(entry.Key, from) >= 0).ToDictionary();
        changes.Add((next, new FillLeaf(upper, [.. leaf.Clients.Values])));
        changes.Add((old, new CutLeaf(from)));
        changes.Add((Page.Root, new AddLeaf(from, next)));
        return string.CompareOrdinal(key, from) >= 0 ? next : old;
    }

    private async Task Do(Transfer transfer)
    {
        if (await Fetch(Page.Root) is not { } root) return;
        var changes = new List<(int, PageChange)>();
        foreach (var (account, amount) in Page.Accounts.Zip([-transfer.Amount, transfer.Amount]))
        {
            var number = root.LeafOf(account);
            if (await Fetch(number) is not { } leaf) return;
            var balance = int.Parse(leaf.Keys[account], CultureInfo.InvariantCulture) + amount;
            changes.Add((number, new SetKey(account, balance.ToString(CultureInfo.InvariantCulture))));
        }

        await Write(changes);
    }

    /// <summary>
    /// Writes a mini-transaction: numbers its records, changes the cached pages, and sends each
    /// protection group its records.
    /// </summary>
    private async Task<LogRecord?> Write(List<(int Page, PageChange Change)> changes)
    {
        var epoch = Epoch;
        while (Epoch == epoch && _lsn + changes.Count > Math.Max(Point.Lsn, _first) + options.Allocation)
            await Sleep(1.Milliseconds());
        if (Epoch != epoch || !IsWriter) return null;
        var (after, records) = (_lsn, new List<LogRecord>());
        foreach (var (page, change) in changes)
        {
            var group = LogRecord.GroupOf(page);
            Believe(_isRuleOff || _tails[group] <= _lsn);
            var record = new LogRecord(
                ++_lsn, _tails[group], page, change, IsCpl: records.Count == changes.Count - 1, Epoch);
            _tails[group] = record.Lsn;
            records.Add(record);
            _marks.Issue(record);
            Keep(page, (_cache.GetValueOrDefault(page) ?? Page.First(page)).On(record));
        }

        foreach (var group in records.GroupBy(record => record.Group)) SendToStorage(group.Key, [.. group]);
        Stream(after, records);
        return records[^1];
    }

    private void SendToStorage(int group, IReadOnlyList<LogRecord> records)
    {
        var point = rules.KeepVersionsInUse && _oldest.Values.Any(oldest => oldest < Point.Lsn)
            ? new ReadPoint(0, new long[LogRecord.Groups])
            : Point;
        var write = new WriteRecords(Epoch, group, records, rules.AnnulLateRecords ? _annulled : [], point);

        // A late answer is as good as a quick one.
        foreach (var node in storage) Spawn(() => SendToStorage(node, write, 10 * options.RetryAfter));
    }

    private async Task<bool> SendToStorage(NodeId node, WriteRecords write, TimeSpan atMost, Tries? tries = null)
    {
        var marks = _marks;
        if (await Call<WriteRecordsReply>(node, write, atMost, tries) is not { } reply || marks != _marks) return false;
        var hasMoved = marks.Hear(node, write.Group, reply.Complete);
        Believe(_isRuleOff || !IsWriter || marks.Durable.Lsn >= Point.Lsn);
        Point = marks.Durable;
        if (hasMoved) Stream(_lsn, []);
        AnswerThoseWhoWait();
        return true;
    }

    /// <summary>Resends the records that still lack a quorum.</summary>
    private void SendAgain()
    {
        if (Now - _sentAgain < options.RetryAfter) return;
        _sentAgain = Now;
        foreach (var group in _marks.Open.GroupBy(record => record.Group).ToList())
            SendToStorage(group.Key, [.. group]);
    }

    /// <summary>
    /// No thread waits for a commit (§4.2.2). The reply is queued until its record is durable.
    /// </summary>
    private void AnswerWhenDurable(int page, long lsn, Caller client, KeyValueReply reply, bool isRead)
    {
        Believe(_isRuleOff || IsWriter);
        _waiting.Add((LogRecord.GroupOf(page), lsn, isRead, () => Reply(client, reply)));
        AnswerThoseWhoWait();
    }

    private void AnswerThoseWhoWait()
    {
        var mayRead = !rules.LeaseForReads || Now < _leaseUntil;
        foreach (var reply in _waiting.ToList())
        {
            var isDurable = reply.Lsn <= Point.Lsn || (!rules.WaitForVdl && _marks.HasCopies(reply.Group, reply.Lsn));
            if (!isDurable || (reply.IsRead && !mayRead)) continue;
            if (reply.Lsn > Point.Lsn) Note($"confirms record {reply.Lsn}, although {_marks.Complete + 1} is missing");
            if (reply.IsRead && Now >= _leaseUntil) Note("answers from its cache, although its lease has expired");
            if (!reply.IsRead && rules.Quorum < 4) Note($"settles for {rules.Quorum} copies of record {reply.Lsn}");
            _waiting.Remove(reply);
            reply.Answer();
        }
    }

    /// <summary>
    /// Recovers the log from a read quorum of three, which has every committed record. The log ends
    /// at its first gap, and the numbers after the gap are annulled (§4.3).
    /// </summary>
    private async Task Recover()
    {
        var epoch = Epoch;
        var states = new List<LogState>();
        foreach (var node in storage)
        {
            Spawn(async () =>
            {
                var tries = new Tries();
                while (Epoch == epoch && states.Count < 3)
                {
                    if (await Call<LogState>(node, new ReadLogState(epoch), options.Silence, tries) is not { } state)
                        continue;
                    states.Add(state);
                    return;
                }
            });
        }

        while (states.Count < 3) await Sleep(0.2.Milliseconds());
        if (Epoch != epoch) return;
        var crossed = states.SelectMany(state => state.Annulled).Distinct().ToList();
        var (end, records) = FindEnd(states, crossed);
        NoteRecovery(states, end, records);
        var last = crossed.Select(range => range.To).Append(end.Lsn).Max();
        _annulled = [.. crossed, new LsnRange(end.Lsn + 1, last + options.Allocation, epoch)];
        Forget();
        (Point, _tails, _marks) = (end, [.. end.Tails], new LogMarks(rules.Quorum, end));
        _lsn = _first = rules.AnnulLateRecords ? _annulled[^1].To : end.Lsn;
        if (!await Settle(epoch, records)) return;
        _oldest.Clear();
        IsWriter = true;
        Became($"writer {epoch}");
        Stream(_lsn, []);
    }

    /// <summary>
    /// Finds the last consistency point before the first gap, and the records up to that point.
    /// </summary>
    private (ReadPoint End, List<LogRecord> Records) FindEnd(List<LogState> states, List<LsnRange> crossed)
    {
        var found = states.SelectMany(state => state.Copies)
            .SelectMany(copy => copy.Records)
            .Where(record => !crossed.Any(range => range.Annuls(record)))
            .GroupBy(record => record.Lsn)
            .ToDictionary(same => same.Key, same => same.MaxBy(record => record.Epoch)!);
        var folded = states.SelectMany(state => state.Copies).Max(copy => copy.Folded);
        var end = folded;
        for (var lsn = folded + 1; ; lsn++)
        {
            if (found.TryGetValue(lsn, out var record))
                end = record.IsCpl || !rules.TruncateAtConsistencyPoint ? lsn : end;
            else if (crossed.Find(range => lsn >= range.From && lsn <= range.To) is { } range)
                lsn = range.To;
            else
                break;
        }

        var counting = found.Values.Where(record => record.Lsn <= end)
            .OrderBy(record => record.Lsn)
            .Select(record => record with { Epoch = Epoch })
            .ToList();
        long[] tails = [.. Enumerable.Range(0, LogRecord.Groups).Select(group => Math.Max(
            states.Max(state => state.Copies[group].Tail),
            counting.LastOrDefault(record => record.Group == group)?.Lsn ?? 0))];
        return (new ReadPoint(end, tails), counting);
    }

    /// <summary>
    /// Writes the end of the log and the annulled ranges to four copies. The paper mentions only
    /// the ranges.
    /// </summary>
    private async Task<bool> Settle(int epoch, List<LogRecord> records)
    {
        var nothing = new ReadPoint(0, new long[LogRecord.Groups]);
        var settled = new HashSet<NodeId>[LogRecord.Groups];
        for (var group = 0; group < LogRecord.Groups; group++)
        {
            var (own, done) = (group, settled[group] = []);
            var write = new WriteRecords(
                epoch,
                own,
                rules.RepairBeforeServing ? [.. records.Where(record => record.Group == own)] : [],
                _annulled,
                nothing);
            foreach (var node in storage)
            {
                Spawn(async () =>
                {
                    var tries = new Tries();
                    while (Epoch == epoch && !done.Contains(node))
                    {
                        var isHeard = await SendToStorage(node, write, options.RetryAfter, tries);
                        if (isHeard && (!rules.RepairBeforeServing || _marks.CompleteAt(node, own) >= Point.Tails[own]))
                            done.Add(node);
                        else
                            await Sleep(options.Beat);
                    }
                });
            }
        }

        while (Epoch == epoch && settled.Any(done => done.Count < 4)) await Sleep(0.2.Milliseconds());
        return Epoch == epoch;
    }
}
