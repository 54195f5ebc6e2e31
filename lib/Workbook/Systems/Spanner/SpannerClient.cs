using System.Globalization;
using Workbook.Check;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// A running read-write transaction. The client buffers its writes until its code has ended.
/// </summary>
public sealed class SpannerTransaction
{
    private readonly Func<string, string> _groupOf;
    private readonly Func<SpannerTransaction, string, Task<long>> _read;

    internal SpannerTransaction(
        Ticket ticket, Func<string, string> groupOf, Func<SpannerTransaction, string, Task<long>> read) =>
        (Ticket, _groupOf, _read) = (ticket, groupOf, read);

    internal Ticket Ticket { get; }

    internal Dictionary<string, long> Reads { get; } = [];

    /// <summary>The session in which each group holds this transaction's locks.</summary>
    internal Dictionary<string, string> Sessions { get; } = [];

    internal SortedDictionary<string, long> Writes { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The participating groups. The first is the coordinator, and it is a group with writes if
    /// there is one.
    /// </summary>
    internal IReadOnlyList<string> Groups => [.. Writes.Keys.Concat(Reads.Keys).Select(_groupOf).Distinct()];

    /// <summary>
    /// Reads a record, and locks it until the end. It does not see what this transaction writes.
    /// </summary>
    public async Task<long> Get(string key) =>
        Reads.TryGetValue(key, out var number) ? number : Reads[key] = await _read(this, key);

    /// <summary>Buffers a new value for a record.</summary>
    /// <exception cref="ArgumentException">There is no such record.</exception>
    public void Put(string key, long number)
    {
        _groupOf(key);
        Writes[key] = number;
    }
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
    private int _count;
    private int _underWay;

    internal SpannerClient(
        Placement placement,
        Groups groups,
        SpannerOptions options,
        SpannerRules rules,
        TrueTime clock,
        TransactionRecorder history)
        : base(groups, options.ClientTimeout, options.RetryAfter) =>
        (_placement, _options, _rules, _clock, _history) = (placement, options, rules, clock, history);

    /// <summary>Whether one of this client's transactions is running.</summary>
    public bool IsBusy => _underWay > 0;

    private sealed class WoundedException : Exception;

    /// <summary>
    /// Runs a read-write transaction. Its code may run several times, because older transactions
    /// can abort it.
    /// </summary>
    /// <returns>Whether it committed, or null if the outcome is unknown.</returns>
    public async Task<bool?> Run(Func<SpannerTransaction, Task> code)
    {
        _underWay++;
        try
        {
            var began = _clock.Now().Latest;
            var outcome = (bool?)false;
            for (var attempt = 0; attempt < MaxAttempts && outcome == false; attempt++)
            {
                if (attempt > 0) await Sleep(Random.Next(TimeSpan.Zero, 5.Milliseconds()));
                outcome = await Try(new Ticket(NextName(), began), code);
            }

            return outcome;
        }
        finally
        {
            _underWay--;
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
        if (replica is { } number && groups.Any(group => number < 1 || number > _placement.Members(group.Key).Count))
            throw new ArgumentException($"There is no replica {number}; the first one is 1.");
        _underWay++;
        var recorded = past is null ? _history.Begin(_history.UnusedClientName(Self.Name), NextName()) : null;
        var at = past ?? ReadTime();
        var values = new Dictionary<string, TimestampedValue>();
        if (!_rules.ReadAtLatest && past is null) Note(new OwnClockTrusted(recorded?.Name));
        if (!_rules.ReadSnapshots) Note($"picks a new timestamp for each read of {recorded?.Name}");
        foreach (var group in groups)
        {
            foreach (var part in _rules.ReadSnapshots ? [[.. group]] : group.Select(key => new[] { key }))
            {
                if (!_rules.ReadSnapshots) at = past ?? ReadTime();
                if (await AskAny(group.Key, new SnapshotRead(part, at), replica) is not { } reply) break;
                foreach (var (key, value) in part.Zip(reply.Values)) values[key] = value;
            }
        }

        foreach (var (key, value) in values)
            recorded?.Read(key, Text(value.Number), value.Writer ?? TransactionOperation.Initially);
        _underWay--;
        var isWhole = keys.All(values.ContainsKey);
        if (isWhole) recorded?.Commit();
        else recorded?.GiveUp();
        return isWhole ? [.. keys.Select(key => values[key].Number)] : null;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private string NextName() => $"{UniqueName}.{++_count}";

    /// <summary>
    /// A timestamp later than every finished write, even if this client's clock is slow.
    /// </summary>
    private TimeSpan ReadTime() => _rules.ReadAtLatest ? _clock.Now().Latest : _clock.Reading;

    private async Task<SnapshotReply?> AskAny(string group, SnapshotRead read, int? replica)
    {
        var members = _placement.Members(group);
        var until = Now + _options.ClientTimeout;
        var attempts = new RetriedCall();
        while (Now < until)
        {
            var asked = replica is { } number ? members[number - 1] : Random.Pick(members);
            if (await Call<SnapshotReply>(asked, read, _options.RetryAfter, attempts) is { } reply) return reply;
        }

        return null;
    }

    private async Task<bool?> Try(Ticket ticket, Func<SpannerTransaction, Task> code)
    {
        var recorded = _history.Begin(_history.UnusedClientName(Self.Name), ticket.Name);
        var transaction = new SpannerTransaction(ticket, _placement.GroupOf, Read);
        var isWhole = false;
        try
        {
            await code(transaction);
            isWhole = true;
        }
        catch (WoundedException)
        {
            return false;
        }
        finally
        {
            if (!isWhole)
            {
                recorded.Abort();
                var members = transaction.Groups.SelectMany(_placement.Members);
                foreach (var member in members) Send(member, new Rollback(ticket.Name));
            }
        }

        foreach (var (key, number) in transaction.Writes) recorded.Write(key, Text(number));
        var outcome = await Commit(transaction);
        if (outcome is null) recorded.GiveUp();
        else if (outcome.IsCommitted) recorded.Commit();
        else recorded.Abort();
        return outcome?.IsCommitted;

        async Task<long> Read(SpannerTransaction transaction, string key)
        {
            var group = _placement.GroupOf(key);
            if (await Ask<Message>(
                group, new Read(ticket, key)) is not ReadReply { Value: var value, Session: var session })
            {
                throw new WoundedException();
            }

            transaction.Sessions.TryAdd(group, session);
            if (_rules.RefuseLostLocks && transaction.Sessions[group] != session) throw new WoundedException();
            recorded.Read(key, Text(value.Number), value.Writer ?? TransactionOperation.Initially);
            return value.Number;
        }
    }

    /// <summary>
    /// Sends every group its writes, and waits for the decision of the first group.
    /// </summary>
    private async Task<Decided?> Commit(SpannerTransaction transaction)
    {
        var groups = transaction.Groups;
        if (groups.Count == 0) return new Decided(transaction.Ticket.Name, true, TimeSpan.Zero);
        foreach (var group in groups.Skip(1)) Spawn(() => Ask<Decided>(group, ShareOf(group)));
        return await Ask<Decided>(groups[0], ShareOf(groups[0]));

        CommitRequest ShareOf(string group) =>
            new(transaction.Ticket, groups[0], groups.Count, transaction.Sessions.GetValueOrDefault(group),
                transaction.Writes.Where(write => _placement.GroupOf(write.Key) == group).ToDictionary());
    }
}
