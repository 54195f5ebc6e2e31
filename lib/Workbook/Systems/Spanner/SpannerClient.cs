using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// A running read-write transaction. The client buffers its writes until its code has ended.
/// Overlapping reads run one at a time, in order. The code must await every read, and a call after
/// its end is refused.
/// </summary>
public sealed partial class SpannerTransaction
{
    private readonly Func<string, string> _groupOf;
    private readonly Func<SpannerTransaction, string, Task<TimestampedValue>> _readRecord;

    internal SpannerTransaction(
        Ticket ticket, Func<string, string> groupOf, Func<SpannerTransaction, string, Task<TimestampedValue>> read)
    {
        Ticket = ticket;
        _groupOf = groupOf;
        _readRecord = read;
    }

    internal Ticket Ticket { get; }

    internal Dictionary<string, TimestampedValue> Reads { get; } = [];

    /// <summary>The session in which each group holds this transaction's locks.</summary>
    internal Dictionary<string, string> SessionsByGroup { get; } = [];

    internal SortedDictionary<string, long> Writes { get; } = new(StringComparer.Ordinal);

    /// <summary>The participants, writers first. The first one is the coordinator.</summary>
    internal IReadOnlyList<string> Groups => [.. Writes.Keys.Concat(Reads.Keys).Select(_groupOf).Distinct()];

    /// <summary>A record is read once, under a lock. The buffered writes don't show (§4.2.1).</summary>
    private async Task<TimestampedValue> ReadRecord(string key)
    {
        if (!Reads.ContainsKey(key)) Reads[key] = await _readRecord(this, key);
        return Reads[key];
    }

    private void BufferWrite(string key, long number) => Writes[key] = number;
}

/// <summary>Runs transactions, and reads the past.</summary>
public sealed partial class SpannerClient : GroupClient<SpannerClient>
{
    private const int MaxAttempts = 30;

    private readonly Placement _placement;
    private readonly SpannerOptions _options;
    private readonly SpannerRules _rules;
    private readonly TrueTime _clock;
    private int _transactionCount;

    internal SpannerClient(
        Placement placement, Groups groups, SpannerOptions options, SpannerRules rules, TrueTime clock)
        : base(groups, options.ClientTimeout, options.RetryAfter)
    {
        _placement = placement;
        _options = options;
        _rules = rules;
        _clock = clock;
    }

    private sealed class WoundedException : Exception;

    /// <summary>
    /// Runs a read-write transaction until it commits, or its outcome is unknown. Each attempt has
    /// the age of the first, so in the end it is the oldest, and nobody wounds it.
    /// </summary>
    private async Task<bool?> RunTransaction(Func<SpannerTransaction, Task> code)
    {
        var firstAttemptAt = _clock.Now().Latest;
        bool? outcome = false;
        for (var attempt = 0; attempt < MaxAttempts && outcome == false; attempt++)
        {
            if (attempt > 0) await Sleep(Random.Next(TimeSpan.Zero, 5.Milliseconds()));
            outcome = await RunOnce(new Ticket(TakeNextName(), firstAttemptAt), code);
        }

        return outcome;
    }

    /// <summary>The code reads and buffers its writes, and then the client commits.</summary>
    private async Task<bool?> RunOnce(Ticket ticket, Func<SpannerTransaction, Task> code)
    {
        var transaction = new SpannerTransaction(ticket, _placement.GroupOf, ReadWithLock);
        var hasCodeFinished = false;
        try
        {
            await code(transaction);
            hasCodeFinished = true;
        }
        catch (WoundedException)
        {
            return false;
        }
        finally
        {
            if (!hasCodeFinished) RollBack(transaction);
        }

        var outcome = await Commit(transaction);
        return outcome?.IsCommitted;
    }

    /// <summary>A read goes to the leader of the record's group, which locks it (§4.2.1).</summary>
    private async Task<TimestampedValue> ReadWithLock(SpannerTransaction transaction, string key)
    {
        var group = _placement.GroupOf(key);
        var reply = await Ask<Message>(group, new Read(transaction.Ticket, key));
        if (reply is not ReadReply { Value: var value, Session: var session }) throw new WoundedException();

        transaction.SessionsByGroup.TryAdd(group, session);
        if (_rules.RefuseLostLocks && transaction.SessionsByGroup[group] != session) throw new WoundedException();
        return value;
    }

    /// <summary>Chooses a coordinator, and sends every group its writes (§4.2.1).</summary>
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

    private void RollBack(SpannerTransaction transaction)
    {
        var members = transaction.Groups.SelectMany(_placement.MembersOf);
        foreach (var member in members) Send(member, new Rollback(transaction.Ticket.Name));
    }

    /// <summary>
    /// A read-only transaction (§4.1.4) chooses a timestamp, s_read, and then makes snapshot reads
    /// at that time, without locks. A key is missing from the result if no replica answered.
    /// </summary>
    /// <param name="name">The transaction's name; null for a read of the past.</param>
    private async Task<Dictionary<string, TimestampedValue>> ReadVersions(
        string? name, IReadOnlyList<string> keys, int? replica, TimeSpan? past)
    {
        var timestamp = past ?? ChooseReadTime(name);
        var isSnapshot = Obeys(_rules.ReadSnapshots, orNote: $"picks a new timestamp for each read of {name}");
        var values = new Dictionary<string, TimestampedValue>();
        foreach (var group in keys.GroupBy(_placement.GroupOf))
        {
            foreach (var batch in group.Chunk(isSnapshot ? group.Count() : 1))
            {
                if (!isSnapshot) timestamp = past ?? ChooseReadTime(name: null);
                var reply = await AskAnyReplica(group.Key, new SnapshotRead(batch, timestamp), replica);
                if (reply is null) break;
                foreach (var (key, value) in batch.Zip(reply.Values)) values[key] = value;
            }
        }

        return values;
    }

    /// <summary>Even on a slow clock, <c>TT.now().latest</c> follows all commits.</summary>
    private TimeSpan ChooseReadTime(string? name)
    {
        if (_rules.ReadAtLatest) return _clock.Now().Latest;

        if (name is not null) Note(new OwnClockTrusted(name));
        return _clock.Reading;
    }

    private async Task<SnapshotReply?> AskAnyReplica(string group, SnapshotRead read, int? replica)
    {
        var members = _placement.MembersOf(group);
        var deadline = Now + _options.ClientTimeout;
        var attempts = new AttemptGroup();
        while (Now < deadline)
        {
            var target = replica is { } number ? members[number - 1] : Random.Pick(members);
            if (await Call(target, read, _options.RetryAfter, attempts) is { } reply) return reply;
        }

        Note(new ReadAbandoned(read.Keys));
        return null;
    }

    private string TakeNextName()
    {
        _transactionCount++;
        return $"{UniqueName}.{_transactionCount}";
    }
}
