using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>An entry in a server's journal: a version that is visible to readers.</summary>
/// <param name="Put">The version, in the form in which other datacenters get it.</param>
/// <param name="Client">The client that put it here; null for a remote write.</param>
/// <param name="Number">The number of the client's put.</param>
internal sealed record Shown(Replicate Put, string? Client = null, int Number = 0);

/// <summary>
/// A server that stores some of a datacenter's keys. Every other datacenter has a server with the
/// same keys. It replies at once, and replicates writes in the background. It shows a remote write
/// only after the write's dependencies have arrived (§4.4).
/// </summary>
public sealed class CopsServer(CopsPlacement placement, CopsRules rules, CopsOptions options) : Process
{
    /// <summary>A key's list is never empty, and begins with the version that wins.</summary>
    private readonly SortedDictionary<string, List<Stored>> _versionsByKey = new(StringComparer.Ordinal);

    /// <summary>Every version ever stored here, even if its value has been dropped.</summary>
    private readonly HashSet<Dependency> _storedVersions = [];

    /// <summary>The remote writes that wait for their dependencies.</summary>
    private readonly HashSet<Dependency> _uncommittedWrites = [];
    private readonly List<(Dependency Needed, Caller Asker)> _pendingChecks = [];
    private readonly Dictionary<(string Client, int Number), Stamp> _versionByPut = [];
    private Journal<Shown>? _journal;

    /// <summary>The Lamport clock, from which new versions get their times.</summary>
    private long _clock;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case PutAfter put:
                var version = OnPutAfter(put);
                from.Reply(new Written(version));
                break;
            case Replicate put:
                Spawn(() => OnReplicate(put, from));
                break;
            case DepCheck check:
                OnDepCheck(check.Dependency, from.Caller);
                break;
            case GetByVersion get:
                OnGetByVersion(get, from);
                break;
        }
    }

    /// <summary>
    /// A client's <c>put_after</c> (§4.4). Its dependencies are in this datacenter already, so the
    /// server assigns a version and commits at once. Replication follows in the background.
    /// </summary>
    private Stamp OnPutAfter(PutAfter put)
    {
        // A resent put keeps the version that it has got.
        if (_versionByPut.TryGetValue((put.Client, put.Number), out var earlierVersion)) return earlierVersion;

        var version = AssignVersion(put);
        var stored = new Stored(put.Value, version, DependenciesToStore(put));
        var write = new Replicate(put.Key, stored, put.Nearest);

        // A new write wins over every version that this server has seen.
        AssertInvariant(version.CompareTo(VersionOf(put.Key)) > 0);
        CommitVersion(new Shown(write, put.Client, put.Number));
        StartReplication(write);
        return version;
    }

    private IReadOnlyList<Dependency> DependenciesToStore(PutAfter put) =>
        Obeys(rules.AllDependencies, new DependenciesLeftOut(put.Key, put.Value)) ? put.Dependencies : put.Nearest;

    /// <summary>A Lamport timestamp: max(the server's clock, all dependencies) + 1.</summary>
    private Stamp AssignVersion(PutAfter put)
    {
        var highestTime = rules.ClockFromDependencies
            ? put.Nearest.Select(needed => needed.Version.Time).Append(_clock).Max()
            : _clock;
        _clock = rules.LamportTime ? highestTime + 1 : Now.SinceStart.Ticks;
        if (put.Nearest.Any(needed => needed.Version.Time >= _clock)) Note(new VersionTooLow(put.Key, put.Value));
        return new Stamp(_clock, Self.Name);
    }

    /// <summary>Sends a write to the key's server in every other datacenter.</summary>
    private void StartReplication(Replicate put)
    {
        foreach (var replica in placement.RemoteReplicas(Self)) Spawn(() => ReplicateTo(replica, put));
    }

    private async Task ReplicateTo(NodeId replica, Replicate put)
    {
        UnacknowledgedWrites++;
        var reply = rules.RepeatWrites
            ? await CallWithRetry(replica, put, options.RepeatAfter)
            : await Call(replica, put, options.RepeatAfter);
        if (reply is null) Note(new ReplicationAbandoned(put.Key, put.Stored.Value, replica));
        UnacknowledgedWrites--;
    }

    /// <summary>
    /// A <c>put_after</c> from another datacenter (§4.4). The server sends a <c>dep_check</c> for
    /// each nearest dependency, and commits the write when all have been answered.
    /// </summary>
    private async Task OnReplicate(Replicate put, Sender from)
    {
        var version = put.Stored.Version;
        var write = new Dependency(put.Key, version);
        if (rules.LamportTime) _clock = Math.Max(_clock, version.Time);
        if (!_storedVersions.Contains(write))
        {
            // Drop a resent write if the handler of its first copy still waits for dependencies.
            if (!_uncommittedWrites.Add(write)) return;
            if (rules.CheckDependencies) await Task.WhenAll(put.Nearest.Select(SendDepCheck));
            _uncommittedWrites.Remove(write);
            CommitVersion(new Shown(put));
        }

        from.Reply(new Written(version));
    }

    private Task<Visible> SendDepCheck(Dependency needed)
    {
        var server = placement.ServerOf(needed.Key, placement.DatacenterOf(Self));
        return CallWithRetry(server, new DepCheck(needed), options.RepeatAfter);
    }

    /// <summary>Answers a <c>dep_check</c> now, or as soon as that version is committed.</summary>
    private void OnDepCheck(Dependency needed, Caller asker)
    {
        if (IsSatisfied(needed)) ConfirmDependency(needed, asker);
        else if (!_pendingChecks.Contains((needed, asker))) _pendingChecks.Add((needed, asker));
    }

    /// <summary>
    /// Checks for exactly that version. A later version may be concurrent, so it says nothing about
    /// this version's dependencies.
    /// </summary>
    private bool IsSatisfied(Dependency needed) => rules.CheckExactVersion
        ? _storedVersions.Contains(needed)
        : LatestOf(needed.Key).Version.CompareTo(needed.Version) >= 0;

    private void ConfirmDependency(Dependency needed, Caller asker)
    {
        if (!HasStored(needed)) Note($"confirms {needed}, but has only a later version");
        AssertInvariant(HasStored(needed));
        Reply(asker, new Visible());
    }

    /// <summary>Answers with a key's latest version (§4.5), or with an older one (§4.6).</summary>
    private void OnGetByVersion(GetByVersion get, Sender from)
    {
        var stored = get.Version is null ? LatestOf(get.Key) : FindVersion(get.Key, get.Version);
        if (stored is null) Note($"no longer has version {get.Version!.Time} of {get.Key}");
        else from.Reply(new Found(stored, get.Key));
    }

    private Stored LatestOf(string key) =>
        _versionsByKey.TryGetValue(key, out var versions) ? versions[0] : new Stored(Value: null, Stamp.None, []);

    private Stored? FindVersion(string key, Stamp version) =>
        _versionsByKey.GetValueOrDefault(key)?.Find(stored => stored.Version == version);

    /// <summary>Persists a version before anybody can see it.</summary>
    private void CommitVersion(Shown entry)
    {
        AssertInvariant(!HasStored(new Dependency(entry.Put.Key, entry.Put.Stored.Version)));
        _journal!.Append([entry]);
        MakeVisible(entry);
    }

    private void MakeVisible(Shown entry)
    {
        var (key, stored, _) = entry.Put;
        _clock = Math.Max(_clock, stored.Version.Time);
        InsertVersion(key, stored);
        _storedVersions.Add(new Dependency(key, stored.Version));
        if (entry.Client is { } client) _versionByPut[(client, entry.Number)] = stored.Version;

        foreach (var check in _pendingChecks.FindAll(check => IsSatisfied(check.Needed)))
        {
            ConfirmDependency(check.Needed, check.Asker);
            _pendingChecks.Remove(check);
        }
    }

    /// <summary>Adds a version of a key. The last writer wins, and the loser expires.</summary>
    private void InsertVersion(string key, Stored stored)
    {
        var versions = _versionsByKey.GetValueOrDefault(key) ?? [];
        _versionsByKey[key] = versions;

        var isWinner = versions.Count == 0 || IsNewer(stored.Version, versions[0].Version);
        var loser = isWinner ? versions.FirstOrDefault() : stored;
        versions.Insert(isWinner ? 0 : 1, stored);
        if (loser is null) return;

        // The second round of a get transaction may still ask for the old version (§5.1).
        if (rules.KeepOldVersions) After(options.KeepOldFor, () => versions.Remove(loser));
        else versions.Remove(loser);
    }

    private bool IsNewer(Stamp version, Stamp rival) =>
        rules.BreakTies ? version.CompareTo(rival) > 0 : version.Time > rival.Time;

    /// <summary>
    /// Restores the versions that were visible before a crash. The server resends all its own
    /// writes, because it does not know which of them arrived.
    /// </summary>
    protected override void Start()
    {
        _journal = new Journal<Shown>(Disk);
        foreach (var entry in _journal.Read())
        {
            MakeVisible(entry);
            if (entry.Client is not null) StartReplication(entry.Put);
        }
    }

    // For checks and pictures.

    /// <inheritdoc/>
    protected override bool AreAllRulesOn { get; } = rules == CopsRules.All;

    /// <summary>The number of replicated writes that are not yet acknowledged.</summary>
    public int UnacknowledgedWrites { get; private set; }

    /// <summary>The values that readers see.</summary>
    public IEnumerable<(string Key, string? Value)> Values =>
        _versionsByKey.Keys.Select(key => (key, LatestOf(key).Value));

    /// <summary>The version of a key that readers see.</summary>
    internal Stamp VersionOf(string key) => LatestOf(key).Version;

    /// <summary>Whether it has stored this version, even if a later one has replaced it.</summary>
    internal bool HasStored(Dependency version) => _storedVersions.Contains(version);
}
