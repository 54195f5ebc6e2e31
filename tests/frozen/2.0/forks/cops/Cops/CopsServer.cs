using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>An entry in a server's journal: a version that is visible to readers.</summary>
/// <param name="Put">The version, in the form in which other datacenters get it.</param>
/// <param name="Client">
/// The client that put it here, or null if it came from another datacenter.
/// </param>
/// <param name="Number">The number of the client's put.</param>
internal sealed record Shown(Replicate Put, string? Client = null, int Number = 0);

/// <summary>
/// A server that stores some of a datacenter's keys. Every other datacenter has a server with the
/// same keys. It replies at once, and replicates writes in the background. It shows a remote write
/// only after the write's dependencies have arrived (§4.4).
/// </summary>
/// <param name="placement">The placement of keys on servers.</param>
/// <param name="options">The timeouts and delays.</param>
public sealed class CopsServer(CopsPlacement placement, CopsRules rules, CopsOptions options) : Process
{
    /// <summary>A key's list is never empty, and begins with the version that wins.</summary>
    private readonly SortedDictionary<string, List<Stored>> _versionsByKey = new(StringComparer.Ordinal);

    /// <summary>Every version ever stored here, even if its value has been dropped.</summary>
    private readonly HashSet<Dependency> _storedVersions = [];

    /// <summary>The remote writes that wait for their dependencies.</summary>
    private readonly HashSet<Dependency> _hiddenWrites = [];
    private readonly Dictionary<(string Client, int Number), Stamp> _versionByPut = [];
    private readonly List<(Dependency Needed, Caller Asker)> _pendingChecks = [];
    private readonly bool _isAnyRuleOff = rules != CopsRules.All;
    private Journal<Shown>? _journal;

    /// <summary>The Lamport clock, from which new versions get their times.</summary>
    private long _clock;

    /// <summary>The number of replicated writes that are not yet acknowledged.</summary>
    public int UnacknowledgedWrites { get; private set; }

    /// <summary>The values that readers see.</summary>
    public IEnumerable<(string Key, string? Value)> Values =>
        _versionsByKey.Keys.Select(key => (key, LatestOf(key).Value));

    /// <summary>The version of a key that readers see.</summary>
    internal Stamp VersionOf(string key) => LatestOf(key).Version;

    /// <summary>Whether it has stored this version, even if a later one has replaced it.</summary>
    internal bool HasStored(Dependency version) => _storedVersions.Contains(version);

    /// <summary>
    /// Restores the versions that were visible before a crash. The server resends all its own
    /// writes, because it does not know which of them arrived.
    /// </summary>
    protected override void Start()
    {
        _journal = new Journal<Shown>(Disk);
        foreach (var entry in _journal.Read()) MakeVisible(entry);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case GetByVersion { Version: null } get:
                from.Reply(new Found(LatestOf(get.Key), get.Key));
                break;
            case GetByVersion get when FindVersion(get.Key, get.Version) is { } exact:
                from.Reply(new Found(exact, get.Key));
                break;
            case GetByVersion get:
                Note($"no longer has version {get.Version.Time} of {get.Key}");
                break;
            case PutAfter put:
                var version = ApplyPut(put);
                from.Reply(new Written(version));
                break;
            case Replicate put:
                Spawn(() => OnReplicate(put, from));
                break;
            case DepCheck check when IsSatisfied(check.Dependency):
                ConfirmDependency(check.Dependency, from.Caller);
                break;
            case DepCheck check when !_pendingChecks.Contains((check.Dependency, from.Caller)):
                _pendingChecks.Add((check.Dependency, from.Caller));
                break;
        }
    }

    private Stored LatestOf(string key) =>
        _versionsByKey.TryGetValue(key, out var versions) ? versions[0] : new Stored(Value: null, Stamp.None, []);

    private Stored? FindVersion(string key, Stamp version) =>
        _versionsByKey.GetValueOrDefault(key)?.Find(stored => stored.Version == version);

    private Stamp ApplyPut(PutAfter put)
    {
        if (_versionByPut.TryGetValue((put.Client, put.Number), out var earlierVersion)) return earlierVersion;

        var highestTime = rules.ClockFromDependencies
            ? put.Nearest.Select(needed => needed.Version.Time).Append(_clock).Max()
            : _clock;
        _clock = rules.LamportTime ? highestTime + 1 : Now.SinceStart.Ticks;

        var dependencies = rules.AllDependencies ? put.Dependencies : put.Nearest;
        if (put.Nearest.Any(needed => needed.Version.Time >= _clock))
            Note(new VersionTooLow(put.Key, put.Value));
        if (!rules.AllDependencies) Note(new DependenciesLeftOut(put.Key, put.Value));
        var stored = new Stored(put.Value, new Stamp(_clock, Self.Name), dependencies);

        // A new write wins over every version that this server has seen (§4.4).
        Assert(_isAnyRuleOff || stored.Version.CompareTo(VersionOf(put.Key)) > 0);
        CommitVersion(new Shown(new Replicate(put.Key, stored, put.Nearest), put.Client, put.Number));
        return stored.Version;
    }

    /// <summary>Replicates a write, and resends it until it is acknowledged.</summary>
    private async Task ReplicateTo(NodeId replica, Replicate put)
    {
        UnacknowledgedWrites++;
        if (rules.RepeatWrites)
        {
            await CallWithRetry<Written>(replica, put, options.RepeatAfter);
        }
        else
        {
            var reply = await Call<Written>(replica, put, options.RepeatAfter);
            if (reply is null) Note(new ReplicationAbandoned(put.Key, put.Stored.Value, replica));
        }

        UnacknowledgedWrites--;
    }

    private async Task OnReplicate(Replicate put, Sender from)
    {
        var version = put.Stored.Version;
        var write = new Dependency(put.Key, version);
        if (rules.LamportTime) _clock = Math.Max(_clock, version.Time);
        if (!_storedVersions.Contains(write))
        {
            // Drop a resent write if the handler of its first copy still waits for dependencies.
            if (!_hiddenWrites.Add(write)) return;
            if (rules.CheckDependencies) await Task.WhenAll(put.Nearest.Select(AwaitDependency));
            _hiddenWrites.Remove(write);
            CommitVersion(new Shown(put));
        }

        from.Reply(new Written(version));
    }

    private Task AwaitDependency(Dependency needed)
    {
        var server = placement.ServerOf(needed.Key, placement.DatacenterOf(Self));
        return CallWithRetry<Visible>(server, new DepCheck(needed), options.RepeatAfter);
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
        if (!_storedVersions.Contains(needed)) Note($"confirms {needed}, but has only a later version");
        Assert(_isAnyRuleOff || HasStored(needed));
        Reply(asker, new Visible());
    }

    /// <summary>Persists a version before anybody can see it.</summary>
    private void CommitVersion(Shown entry)
    {
        Assert(_isAnyRuleOff || !HasStored(new Dependency(entry.Put.Key, entry.Put.Stored.Version)));
        _journal!.Append([entry]);
        MakeVisible(entry);
    }

    private void MakeVisible(Shown entry)
    {
        var key = entry.Put.Key;
        var stored = entry.Put.Stored;
        _clock = Math.Max(_clock, stored.Version.Time);
        InsertVersion(key, stored);
        _storedVersions.Add(new Dependency(key, stored.Version));

        var satisfiedChecks = _pendingChecks.FindAll(check => IsSatisfied(check.Needed));
        foreach (var (needed, asker) in satisfiedChecks) ConfirmDependency(needed, asker);
        _pendingChecks.RemoveAll(check => IsSatisfied(check.Needed));

        // Only the server that got a write from its client replicates it.
        if (entry.Client is not { } client) return;
        _versionByPut[(client, entry.Number)] = stored.Version;
        foreach (var replica in placement.RemoteReplicas(Self)) Spawn(() => ReplicateTo(replica, entry.Put));
    }

    /// <summary>Adds a version of a key. The last writer wins, and the loser expires.</summary>
    private void InsertVersion(string key, Stored stored)
    {
        var versions = _versionsByKey.GetValueOrDefault(key) ?? [];
        _versionsByKey[key] = versions;

        var isWinner = versions.Count == 0 || IsNewer(stored.Version, versions[0].Version);
        var loser = isWinner ? versions.FirstOrDefault() : stored;
        versions.Insert(isWinner ? 0 : 1, stored);
        if (loser is not null)
        {
            // The second round of a get transaction may still ask for the old version.
            if (rules.KeepOldVersions) After(options.KeepOldFor, () => versions.Remove(loser));
            else versions.Remove(loser);
        }
    }

    private bool IsNewer(Stamp version, Stamp rival) =>
        rules.BreakTies ? version.CompareTo(rival) > 0 : version.Time > rival.Time;
}
