using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>What a group writes down.</summary>
internal abstract record SpannerEntry;

/// <summary>Another replica leads.</summary>
internal sealed record LeaderBegins : SpannerEntry;

/// <summary>Whatever is written from now on gets a later time-stamp (§4.2.4).</summary>
internal sealed record Promise(TimeSpan At) : SpannerEntry;

/// <summary>The group can do its share, and will when it is told to.</summary>
internal sealed record Prepare(
    string Name, TimeSpan At, string Coordinator, IReadOnlyDictionary<string, long> Writes, IReadOnlyList<string> Locks)
    : SpannerEntry;

/// <summary>The end of a transaction in this group.</summary>
internal sealed record Decision(string Name, TimeSpan At, bool IsCommitted, IReadOnlyDictionary<string, long> Writes)
    : SpannerEntry;

/// <summary>
/// A replica of a group (§2.1). All have the records with all their versions, and answer reads of
/// the past; the leader has the locks, too, and gives out time-stamps.
/// </summary>
/// <param name="group">Its group.</param>
/// <param name="groups">All groups.</param>
/// <param name="records">The records, as they are in the beginning.</param>
/// <param name="clock">Its clock.</param>
/// <param name="rules">The precautions.</param>
/// <param name="options">How long things take.</param>
/// <param name="served">Watches it.</param>
internal sealed partial class SpannerServer(
    string group,
    Groups groups,
    IReadOnlyDictionary<string, long> records,
    TrueTime clock,
    SpannerRules rules,
    SpannerOptions options,
    ServedVersions served)
    : GroupMember<SpannerEntry>(groups)
{
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);

    private readonly SortedDictionary<string, List<Dated>> _versions = new(
        records.ToDictionary(one => one.Key, one => new List<Dated> { new(one.Value, TimeSpan.Zero) }),
        StringComparer.Ordinal);

    private readonly SortedDictionary<string, Prepare> _prepared = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Decided> _outcomes = [];
    private TimeSpan _logged;

    /// <summary>Who has locked what; only the leader knows.</summary>
    public IEnumerable<(string Key, string Holder)> Held => _locks.Held;

    /// <summary>Transactions that wait for what the coordinator decides.</summary>
    public int Waiting => _prepared.Count;

    /// <summary>
    /// Nothing will be written any more up to this time (§4.1.3): nothing is, up to what the log
    /// has come to, and what is prepared may be.
    /// </summary>
    public TimeSpan SafeTime => rules.PreparedHoldsSafeTime && _prepared.Count > 0
        ? Min(_logged, _prepared.Values.Min(one => one.At) - Tick) : _logged;

    /// <inheritdoc/>
    protected override SpannerEntry Beginning { get; } = new LeaderBegins();

    /// <summary>The newest version of a record.</summary>
    public Dated Newest(string key) => VersionAt(key, TimeSpan.MaxValue);

    /// <summary>All versions of a record, in the order of the log.</summary>
    public IReadOnlyList<Dated> Versions(string key) => _versions[key];

    /// <inheritdoc/>
    protected override void Apply(SpannerEntry entry)
    {
        switch (entry)
        {
            case Promise promise:
                _logged = Max(_logged, promise.At);
                break;
            case Prepare prepare:
                _prepared[prepare.Name] = prepare;
                _logged = Max(_logged, prepare.At);
                break;
            case Decision end when _outcomes.TryAdd(end.Name, new Decided(end.Name, end.IsCommitted, end.At)):
                _prepared.Remove(end.Name);
                if (end.IsCommitted) Write(end);
                break;
        }
    }

    /// <inheritdoc/>
    protected override bool ServeAnywhere(Message message, Sender from)
    {
        if (message is SnapshotRead read) Spawn(() => Answer(read, from));
        return message is SnapshotRead;
    }

    /// <summary>
    /// Waits until it knows all that was written up to that time; where nothing is written, until
    /// its leader promises not to.
    /// </summary>
    private async Task Answer(SnapshotRead read, Sender from)
    {
        if (rules.WaitForSafeTime && SafeTime < read.At) Note($"makes {from.Node} wait: safe time is {Text(SafeTime)}");
        while (rules.WaitForSafeTime && SafeTime < read.At)
        {
            if (rules.AdvanceWhenIdle && _logged < read.At)
                await Ask<Advanced>(group, new Advance(read.At), options.RetryAfter, () => _logged < read.At);
            else
                await Sleep(options.Often);
        }

        if (_logged < read.At)
            Note($"serves {string.Join(", ", read.Keys)} as of {Text(read.At)}, but its log ends at {Text(_logged)}");
        foreach (var undecided in _prepared.Values.Where(prepare => prepare.At <= read.At))
            Note($"answers as of {Text(read.At)}, although {undecided.Name} is undecided");
        var values = read.Keys.Select(key => VersionAt(key, read.At)).ToList();
        foreach (var (key, value) in read.Keys.Zip(values)) served.Served(key, read.At, value);

        // The coordinator's log may have come here before its wait is over; nobody may see the
        // future.
        await Passed(values.Max(value => value.At));
        from.Reply(new SnapshotReply(values, read));
    }

    private void Write(Decision end)
    {
        _logged = Max(_logged, end.At);
        foreach (var (key, number) in end.Writes)
        {
            var value = new Dated(number, end.At, end.Name);
            _versions[key].Add(value);
            served.Written(key, value);
            if (served.Missed?.Key == key) Note($"stores {end.Name}'s {key} = {number} at {Text(end.At)}");
        }
    }

    private Dated VersionAt(string key, TimeSpan time) =>
        _versions[key].Where(one => one.Writer is null || one.At <= time).MaxBy(one => one.At)!;

    /// <summary>Commit wait (§4.1.2): until that time has passed for everybody.</summary>
    private async Task Passed(TimeSpan time)
    {
        while (rules.CommitWait && !clock.After(time))
            await Sleep(Max(time - clock.Now().Earliest, TimeSpan.Zero) + Tick);
    }

    /// <summary>
    /// A time-stamp that this group has never given out, nor anything above it (§4.1.2).
    /// </summary>
    private TimeSpan Assign(string name, TimeSpan atLeast)
    {
        var at = rules.MonotonicTimestamps ? Max(atLeast, _last + Tick) : atLeast;
        if (at < _last) Note($"stamps {name} with {Text(at)}, although it has reached {Text(_last)}");
        _last = Max(_last, at);
        return at;
    }

    private static string Text(TimeSpan time) => SpannerPictures.Text(time);

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    /// <summary><c>A2, leads, x = 9 @ 12.5 ms</c></summary>
    public override string ToString() => $"{Self}{(Life > 0 ? ", leads" : "")}"
        + string.Concat(_versions.Keys.Select(key => (Key: key, Value: Newest(key))).Select(one =>
            $", {one.Key} = {one.Value.Number} @ {one.Value.At.TotalMilliseconds:0.0} ms"));
}
