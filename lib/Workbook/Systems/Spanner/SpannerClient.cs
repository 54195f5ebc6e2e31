using System.Globalization;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// A running read-write transaction. The client buffers its writes until its code has ended.
/// Overlapping reads run one at a time, in order. The code must await every read, and a call after
/// its end is refused.
/// </summary>
public sealed class SpannerTransaction
{
    private readonly Func<string, string> _groupOf;
    private readonly Func<SpannerTransaction, string, Task<long>> _readRecord;

    internal SpannerTransaction(
        Ticket ticket, Func<string, string> groupOf, Func<SpannerTransaction, string, Task<long>> read)
    {
        Ticket = ticket;
        _groupOf = groupOf;
        _readRecord = read;
    }

    internal Ticket Ticket { get; }

    internal TransactionCalls Calls { get; } = new();

    internal Dictionary<string, long> Reads { get; } = [];

    /// <summary>The session in which each group holds this transaction's locks.</summary>
    internal Dictionary<string, string> SessionsByGroup { get; } = [];

    internal SortedDictionary<string, long> Writes { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The participating groups. The first is the coordinator, and it is a group with writes if
    /// there is one.
    /// </summary>
    internal IReadOnlyList<string> Groups => [.. Writes.Keys.Concat(Reads.Keys).Select(_groupOf).Distinct()];

    /// <summary>
    /// Reads a record, and locks it until the end. It does not see what this transaction writes.
    /// </summary>
    public Task<long> Get(string key)
    {
        CheckKey(key);
        return Calls.RunInTurn(async () =>
        {
            if (!Reads.ContainsKey(key)) Reads[key] = await _readRecord(this, key);
            return Reads[key];
        });
    }

    /// <summary>Buffers a new value for a record.</summary>
    /// <exception cref="ArgumentException">There is no such record.</exception>
    public void Put(string key, long number)
    {
        CheckKey(key);
        Calls.ThrowIfEnded();
        Writes[key] = number;
    }

    /// <summary>The lookup throws if there is no such record.</summary>
    private void CheckKey(string key) => _groupOf(key);
}

/// <summary>Runs transactions, and reads the past.</summary>
public sealed class SpannerClient : GroupClient<SpannerClient>
{
    private const int MaxAttempts = 30;

    private readonly Placement _placement;
    private readonly SpannerOptions _options;
    private readonly SpannerRules _rules;
    private readonly TrueTime _clock;
    private readonly TransactionRecorder _history;
    private int _transactionCount;
    private int _runningCount;

    internal SpannerClient(
        Placement placement,
        Groups groups,
        SpannerOptions options,
        SpannerRules rules,
        TrueTime clock,
        TransactionRecorder history)
        : base(groups, options.ClientTimeout, options.RetryAfter)
    {
        _placement = placement;
        _options = options;
        _rules = rules;
        _clock = clock;
        _history = history;
    }

    /// <summary>Whether one of this client's transactions is running.</summary>
    public bool IsBusy => _runningCount > 0;

    private sealed class WoundedException : Exception;

    /// <summary>
    /// Runs a read-write transaction. Its code may run several times, because older transactions
    /// can abort it. Several transactions may run at once.
    /// </summary>
    /// <returns>Whether it committed, or null if the outcome is unknown.</returns>
    /// <exception cref="InvalidOperationException">The code did not await a call.</exception>
    public async Task<bool?> Run(Func<SpannerTransaction, Task> code)
    {
        _runningCount++;
        try
        {
            var firstAttemptAt = _clock.Now().Latest;
            bool? outcome = false;
            for (var attempt = 0; attempt < MaxAttempts && outcome == false; attempt++)
            {
                if (attempt > 0) await Sleep(Random.Next(TimeSpan.Zero, 5.Milliseconds()));
                outcome = await RunOnce(new Ticket(TakeNextName(), firstAttemptAt), code);
            }

            RecordTransaction(outcome, MaxAttempts);
            return outcome;
        }
        finally
        {
            _runningCount--;
        }
    }

    /// <summary>Reads some records as they were at one moment, without a lock (§4.1.4).</summary>
    /// <param name="keys">The records to read.</param>
    /// <param name="replica">The replica to ask, from 1. The default is a random one.</param>
    /// <param name="past">
    /// The timestamp of the read. The default is now. The history leaves out reads of the past,
    /// because they are stale on purpose.
    /// </param>
    /// <returns>The numbers; null when there was no answer.</returns>
    public async Task<IReadOnlyList<long>?> ReadSnapshot(
        IReadOnlyList<string> keys, int? replica = null, TimeSpan? past = null)
    {
        var groups = keys.GroupBy(_placement.GroupOf).ToList();
        if (replica is { } number && groups.Any(group => number < 1 || number > _placement.MembersOf(group.Key).Count))
            throw new ArgumentException($"There is no replica {number}; the first one is 1.");

        _runningCount++;
        var historyEntry = past is null ? _history.Begin(_history.UnusedClientName(Self.Name), TakeNextName()) : null;
        var timestamp = past ?? ChooseReadTime();
        var values = new Dictionary<string, TimestampedValue>();
        if (!_rules.ReadAtLatest && past is null) Note(new OwnClockTrusted(historyEntry?.Name));
        if (!_rules.ReadSnapshots) Note($"picks a new timestamp for each read of {historyEntry?.Name}");

        foreach (var group in groups)
        {
            var keysPerRequest = _rules.ReadSnapshots ? group.Count() : 1;
            foreach (var batch in group.Chunk(keysPerRequest))
            {
                if (!_rules.ReadSnapshots) timestamp = past ?? ChooseReadTime();
                var reply = await AskAnyReplica(group.Key, new SnapshotRead(batch, timestamp), replica);
                if (reply is null) break;
                foreach (var (key, value) in batch.Zip(reply.Values)) values[key] = value;
            }
        }

        foreach (var (key, value) in values)
            historyEntry?.Read(key, FormatNumber(value.Number), value.Writer ?? TransactionOperation.Initially);
        _runningCount--;

        var hasAllValues = keys.All(values.ContainsKey);
        if (hasAllValues) historyEntry?.Commit();
        else historyEntry?.GiveUp();

        if (hasAllValues) RecordAnswer();
        else RecordFailure(FailureKind.GaveUp, "has given up its read");

        return hasAllValues ? [.. keys.Select(key => values[key].Number)] : null;
    }

    private static string FormatNumber(long number) => number.ToString(CultureInfo.InvariantCulture);

    private string TakeNextName()
    {
        _transactionCount++;
        return $"{UniqueName}.{_transactionCount}";
    }

    /// <summary>
    /// A timestamp later than every finished write, even if this client's clock is slow.
    /// </summary>
    private TimeSpan ChooseReadTime() => _rules.ReadAtLatest ? _clock.Now().Latest : _clock.Reading;

    private async Task<SnapshotReply?> AskAnyReplica(string group, SnapshotRead read, int? replica)
    {
        var members = _placement.MembersOf(group);
        var deadline = Now + _options.ClientTimeout;
        var attempts = new AttemptGroup();
        while (Now < deadline)
        {
            var target = replica is { } number ? members[number - 1] : Random.Pick(members);
            if (await Call<SnapshotReply>(target, read, _options.RetryAfter, attempts) is { } reply) return reply;
        }

        Note(new ReadAbandoned(read.Keys));
        return null;
    }

    private async Task<bool?> RunOnce(Ticket ticket, Func<SpannerTransaction, Task> code)
    {
        var historyEntry = _history.Begin(_history.UnusedClientName(Self.Name), ticket.Name);
        var transaction = new SpannerTransaction(ticket, _placement.GroupOf, ReadWithLock);
        var hasCodeFinished = false;
        try
        {
            await transaction.Calls.RunCode(() => code(transaction));
            hasCodeFinished = true;
        }
        catch (WoundedException)
        {
            return false;
        }
        finally
        {
            if (!hasCodeFinished)
            {
                historyEntry.Abort();
                var members = transaction.Groups.SelectMany(_placement.MembersOf);
                foreach (var member in members) Send(member, new Rollback(ticket.Name));
            }
        }

        foreach (var (key, number) in transaction.Writes) historyEntry.Write(key, FormatNumber(number));
        var outcome = await Commit(transaction);
        if (outcome is null) historyEntry.GiveUp();
        else if (outcome.IsCommitted) historyEntry.Commit();
        else historyEntry.Abort();

        return outcome?.IsCommitted;

        async Task<long> ReadWithLock(SpannerTransaction transaction, string key)
        {
            var group = _placement.GroupOf(key);
            var reply = await Ask<Message>(group, new Read(ticket, key));
            if (reply is not ReadReply { Value: var value, Session: var session }) throw new WoundedException();

            transaction.SessionsByGroup.TryAdd(group, session);
            if (_rules.RefuseLostLocks && transaction.SessionsByGroup[group] != session) throw new WoundedException();
            historyEntry.Read(key, FormatNumber(value.Number), value.Writer ?? TransactionOperation.Initially);
            return value.Number;
        }
    }

    /// <summary>
    /// Sends every group its writes, and waits for the decision of the first group.
    /// </summary>
    private async Task<Decided?> Commit(SpannerTransaction transaction)
    {
        var groups = transaction.Groups;
        if (groups.Count == 0) return new Decided(transaction.Ticket.Name, IsCommitted: true, TimeSpan.Zero);

        var coordinator = groups[0];
        foreach (var group in groups.Skip(1)) Spawn(() => Ask<Decided>(group, CreateRequest(group)));
        return await Ask<Decided>(coordinator, CreateRequest(coordinator));

        CommitRequest CreateRequest(string group)
        {
            var session = transaction.SessionsByGroup.GetValueOrDefault(group);
            var writes = transaction.Writes.Where(write => _placement.GroupOf(write.Key) == group).ToDictionary();
            return new(transaction.Ticket, coordinator, groups.Count, session, writes);
        }
    }
}
