using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>An entry in a group's log.</summary>
internal abstract record SpannerEntry;

/// <summary>A new leader has taken over.</summary>
internal sealed record LeaderBegins : SpannerEntry;

/// <summary>A promise that all future writes get a later timestamp (§4.2.4).</summary>
internal sealed record Promise(TimeSpan At) : SpannerEntry;

/// <summary>A prepare record: the group will obey the coordinator's decision.</summary>
internal sealed record Prepare(
    string Name, TimeSpan At, string Coordinator, IReadOnlyDictionary<string, long> Writes, IReadOnlyList<string> Locks)
    : SpannerEntry;

/// <summary>A commit record, or an abort.</summary>
internal sealed record Decision(string Name, TimeSpan At, bool IsCommitted, IReadOnlyDictionary<string, long> Writes)
    : SpannerEntry;

/// <summary>
/// A replica of a group (§2.1). Every replica stores all versions of the records, and answers
/// snapshot reads. The leader also manages the locks and assigns timestamps.
/// </summary>
/// <param name="groups">All groups.</param>
/// <param name="records">The records with their initial values.</param>
internal sealed partial class SpannerServer(
    string group,
    Groups groups,
    IReadOnlyDictionary<string, long> records,
    TrueTime clock,
    SpannerRules rules,
    SpannerOptions options)
    : GroupMember<SpannerEntry>(groups)
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);

    private readonly SortedDictionary<string, List<TimestampedValue>> _versions = new(
        records.ToDictionary(
            record => record.Key, record => new List<TimestampedValue> { new(record.Value, TimeSpan.Zero) }),
        StringComparer.Ordinal);

    /// <summary>Most reads want a record's newest version, and this spares them a search.</summary>
    private readonly Dictionary<string, TimestampedValue> _newestByKey = [];

    private readonly SortedDictionary<string, Prepare> _preparesByTransaction = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Decided> _outcomes = [];
    private readonly HashSet<Caller> _waitingReaders = [];

    /// <summary>The latest timestamp in the applied log: the Paxos part of the safe time.</summary>
    private TimeSpan _loggedUpTo;

    /// <summary>
    /// t_safe, up to which this replica has every write (§4.1.3). It is the log's latest timestamp,
    /// or just before the earliest prepared transaction (the transaction manager's part).
    /// </summary>
    public TimeSpan SafeTime
    {
        get
        {
            if (!rules.PreparedHoldsSafeTime || _preparesByTransaction.Count == 0) return _loggedUpTo;

            var earliestPrepare = _preparesByTransaction.Values.Min(prepare => prepare.At);
            return Min(_loggedUpTo, earliestPrepare - Tick);
        }
    }

    protected override bool ServeAnywhere(Message message, Sender from)
    {
        if (message is not SnapshotRead read) return false;

        // A client repeats its read while it waits, and one answer serves all its attempts.
        var isFirstAttempt = _waitingReaders.Add(from.Caller);
        if (isFirstAttempt)
        {
            Spawn(async () =>
            {
                await AnswerRead(read, from);
                _waitingReaders.Remove(from.Caller);
            });
        }

        return true;
    }

    /// <summary>A snapshot read at t (§4.1.3): any replica answers once t ≤ t_safe.</summary>
    private async Task AnswerRead(SnapshotRead read, Sender from)
    {
        var mustWait = rules.WaitForSafeTime && SafeTime < read.At;
        if (mustWait && !await TryAwaitSafeTime(read.At, from.Node)) return;
        NoteIfUnsafe(read);
        var values = read.Keys.Select(key => VersionAt(key, read.At)).ToList();

        // A replica may have a commit before its commit wait is over, and must not show it early.
        await WaitUntilPast(values.Max(value => value.At));

        // The safe time never goes back, so this answer stays true.
        AssertInvariant(SafeTime >= read.At);
        from.Reply(new SnapshotReply(values, read));
    }

    /// <summary>
    /// Waits until the safe time reaches that time, or the client's timeout is over. If the group
    /// is idle, the replica asks its leader to advance the safe time (§4.2.4).
    /// </summary>
    private async Task<bool> TryAwaitSafeTime(TimeSpan time, NodeId reader)
    {
        Note(new SafeTimeAwaited(reader.Name, SafeTime));
        var deadline = Now + options.ClientTimeout;
        while (SafeTime < time)
        {
            if (Now >= deadline) return false;
            if (rules.AdvanceWhenIdle && IsLogBehind()) await Ask(group, new Advance(time), IsLogBehind);
            else await Sleep(IsLogBehind() ? options.RetryAfter : options.PollInterval);
        }

        return true;

        bool IsLogBehind() => _loggedUpTo < time && Now < deadline;
    }

    /// <summary>Commit wait (§4.1.2): waits until <c>TT.after(time)</c> is true.</summary>
    /// <param name="toAnnounce">The outcome that a coordinator holds back meanwhile.</param>
    private async Task WaitUntilPast(TimeSpan time, Decided? toAnnounce = null)
    {
        if (!rules.CommitWait)
        {
            if (toAnnounce is { IsCommitted: true }) Note($"announces {toAnnounce.Name} at once");
            return;
        }

        while (!clock.After(time)) await Sleep(Max(time - clock.Now().Earliest, TimeSpan.Zero) + Tick);
    }

    /// <summary>Every replica applies the group's log, in order.</summary>
    protected override void Apply(SpannerEntry entry)
    {
        switch (entry)
        {
            case Promise promise:
                _loggedUpTo = Max(_loggedUpTo, promise.At);
                break;
            case Prepare prepare:
                _preparesByTransaction[prepare.Name] = prepare;
                _loggedUpTo = Max(_loggedUpTo, prepare.At);
                break;
            case Decision decision when !_outcomes.ContainsKey(decision.Name):
                _outcomes[decision.Name] = new Decided(decision.Name, decision.IsCommitted, decision.At);
                _preparesByTransaction.Remove(decision.Name);
                if (decision.IsCommitted) StoreVersions(decision);
                break;
        }
    }

    private void StoreVersions(Decision decision)
    {
        _loggedUpTo = Max(_loggedUpTo, decision.At);
        foreach (var (key, number) in decision.Writes)
        {
            var value = new TimestampedValue(number, decision.At, decision.Name);
            AssertInvariant(value.At > _versions[key][^1].At);
            if (value.At > VersionAt(key, TimeSpan.MaxValue).At) _newestByKey[key] = value;
            _versions[key].Add(value);
            Announce(new VersionStored(key, value));
        }
    }

    /// <summary>
    /// The newest version up to that time. The initial version, which has no writer, always counts,
    /// because a slow clock can give a time before 0.
    /// </summary>
    private TimestampedValue VersionAt(string key, TimeSpan time)
    {
        if (_newestByKey.TryGetValue(key, out var newest) && newest.At <= time) return newest;

        var candidates = _versions[key].Where(version => version.Writer is null || version.At <= time);
        return candidates.MaxBy(version => version.At)!;
    }

    /// <summary>The newest version of a record.</summary>
    public TimestampedValue NewestVersionOf(string key) => VersionAt(key, TimeSpan.MaxValue);

    private Task<TReply?> Ask<TReply>(string otherGroup, IRequest<TReply> request, Func<bool> shouldRetry)
        where TReply : Message => Ask<TReply>(otherGroup, (Message)request, options.RetryAfter, shouldRetry);

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    // For checks and pictures.

    protected override bool AreAllRulesOn { get; } = rules == SpannerRules.All;

    /// <summary>Whether this replica believes that it leads, and is ready to serve.</summary>
    public bool IsLeader => LifeStartIndex > 0;

    /// <summary>The locked records and their holders. Only the leader knows them.</summary>
    public IEnumerable<(string Key, string Holder)> HeldLocks => _locks.HeldLocks;

    /// <summary>The number of prepared transactions that wait for a decision.</summary>
    public int PreparedCount => _preparesByTransaction.Count;

    /// <summary>All versions of a record, in the order of the log.</summary>
    public IReadOnlyList<TimestampedValue> VersionsOf(string key) => _versions[key];

    private void NoteIfUnsafe(SnapshotRead read)
    {
        if (_loggedUpTo < read.At) Note(new ServedBeyondLog(read, _loggedUpTo));
        foreach (var prepare in _preparesByTransaction.Values)
        {
            if (prepare.At <= read.At)
                Note($"answers as of {FormatTime(read.At)}, although {prepare.Name} is undecided");
        }
    }

    private static string FormatTime(TimeSpan time) => TrueTime.Format(time);

    /// <summary><c>A2, leads, x = 9 @ 12.5 ms</c></summary>
    public override string ToString()
    {
        var role = IsLeader ? ", leads" : "";
        return $"{Self}{role}" + string.Concat(_versions.Keys.Select(DescribeRecord));

        string DescribeRecord(string key)
        {
            var newest = NewestVersionOf(key);
            return $", {key} = {newest.Number} @ {newest.At.TotalMilliseconds:0.0} ms";
        }
    }
}
