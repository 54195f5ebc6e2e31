using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>
/// One user's session (§4.3). It remembers the versions that it has seen, so that each put can name
/// its dependencies. Overlapping calls run one at a time, in order.
/// </summary>
public sealed partial class CopsClient : ScriptedProcess<CopsClient>
{
    private readonly CopsPlacement _placement;
    private readonly CopsRules _rules;
    private readonly CopsOptions _options;

    /// <summary>Each key's highest version that this client depends on, even indirectly.</summary>
    private readonly SortedDictionary<string, Stamp> _dependenciesByKey = new(StringComparer.Ordinal);

    /// <summary>The nearest dependencies: the last put, and the versions read since.</summary>
    private readonly List<Dependency> _nearest = [];
    private int _putCount;

    internal CopsClient(string datacenter, CopsPlacement placement, CopsRules rules, CopsOptions options)
    {
        Datacenter = datacenter;
        _placement = placement;
        _rules = rules;
        _options = options;
    }

    /// <summary>The datacenter that this client uses.</summary>
    public string Datacenter { get; private set; }

    /// <summary>
    /// The nearest dependencies of the client's next put. Versions that these already depend on are
    /// left out.
    /// </summary>
    public IReadOnlyList<Dependency> Context => _nearest;

    /// <summary>The number of keys that its get transactions have read a second time.</summary>
    internal int SecondRounds { get; private set; }

    /// <summary>The number of times that its get transactions have started over.</summary>
    internal int TransactionRestarts { get; private set; }

    /// <summary>
    /// Writes a value, and returns its version. The put depends on everything before it, so it
    /// becomes the only nearest dependency.
    /// </summary>
    private async Task<Stamp> WriteKey(string key, string value)
    {
        _putCount++;
        var dependencies = _dependenciesByKey.Select(seen => new Dependency(seen.Key, seen.Value)).ToList();
        var request = new PutAfter(key, value, [.. _nearest], dependencies, UniqueName, _putCount);
        var written = await CallServer<Written>(key, request);
        _nearest.Clear();
        AddDependency(new Dependency(key, written.Version));
        return written.Version;
    }

    /// <summary>Waits until the new datacenter has every version that this client has seen.</summary>
    private async Task ChangeDatacenter(string datacenter)
    {
        Datacenter = _placement.CheckDatacenter(datacenter);
        if (!_rules.CheckContextAfterMove)
        {
            Note($"moves to {datacenter} without waiting for its context");
            return;
        }

        foreach (var dependency in _nearest.ToList())
            await CallServer<Visible>(dependency.Key, new DepCheck(dependency));
    }

    /// <summary>A get of one key, or a get transaction (<c>get_trans</c>, §4.6).</summary>
    private async Task<Stored[]> ReadKeys(IReadOnlyList<string> keys, bool isTransaction)
    {
        var results = await TryFetchVersions(keys, isTransaction);
        while (results is null)
        {
            TransactionRestarts++;
            results = await TryFetchVersions(keys, isTransaction);
        }

        foreach (var (key, stored) in keys.Zip(results))
        {
            if (stored.Value is null || !_rules.DependOnGets) continue;
            foreach (var dependency in stored.Dependencies) AddDependency(dependency);
            AddToContext(key, stored.Version);
        }

        return results;
    }

    /// <summary>
    /// Reads the keys in up to two rounds (§4.6). The first round gets each key's newest version.
    /// One of these may depend on a later version of another key than the first round found. A
    /// transaction then reads exactly that version in a second round.
    /// </summary>
    /// <returns>
    /// Null if the second round takes so long that the version it needs may be gone. The caller
    /// then starts again (§5.1).
    /// </returns>
    private async Task<Stored[]?> TryFetchVersions(IReadOnlyList<string> keys, bool isTransaction)
    {
        var deadline = Now + _options.KeepOldFor;
        var firstRound = keys.Select(key => CallServer<Found>(key, new GetByVersion(key, Version: null)));
        var replies = await Task.WhenAll(firstRound);
        var results = replies.Select(reply => reply.Stored).ToArray();

        for (var index = 0; isTransaction && index < keys.Count; index++)
        {
            var key = keys[index];
            var neededVersion = FindNeededVersion(key, keys, results);
            if (neededVersion == results[index].Version) continue;
            if (!_rules.SecondRound)
            {
                Note($"does not read {key} again, although another result needs a newer one");
                continue;
            }

            if (!_rules.ExactVersion) Note($"asks for the newest {key} instead of version {neededVersion.Time}");
            var server = _placement.ServerOf(key, Datacenter);
            var request = new GetByVersion(key, _rules.ExactVersion ? neededVersion : null);
            var attempts = new AttemptGroup();
            Found? reply = null;
            while (reply is null && Now < deadline)
                reply = await Call<Found>(server, request, _options.RetryAfter, attempts);
            if (reply is null) return null;

            results[index] = reply.Stored;
            SecondRounds++;
        }

        return results;
    }

    /// <summary>The version of a key that is consistent with all results so far.</summary>
    private static Stamp FindNeededVersion(string key, IReadOnlyList<string> keys, Stored[] results)
    {
        // The other results may depend on a newer version of this key. That version is already in
        // this datacenter, or else they would not be visible.
        var dependencyVersions = results.SelectMany(stored => stored.Dependencies)
            .Where(dependency => dependency.Key == key)
            .Select(dependency => dependency.Version);

        // A key that is named twice must get the same version both times.
        var readVersions = results.Where((_, index) => keys[index] == key).Select(stored => stored.Version);
        return dependencyVersions.Concat(readVersions).Max()!;
    }

    private void AddToContext(string key, Stamp version)
    {
        var seen = new Dependency(key, version);
        if (!_nearest.Contains(seen)) _nearest.Add(seen);
        AddDependency(seen);
    }

    private void AddDependency(Dependency dependency)
    {
        var knownVersion = _dependenciesByKey.GetValueOrDefault(dependency.Key, Stamp.None);
        if (knownVersion.CompareTo(dependency.Version) < 0)
            _dependenciesByKey[dependency.Key] = dependency.Version;
    }

    /// <summary>Asks the key's server in this datacenter, and retries until it answers.</summary>
    private Task<TReply> CallServer<TReply>(string key, Message request) where TReply : Message =>
        CallWithRetry<TReply>(_placement.ServerOf(key, Datacenter), request, _options.RetryAfter);
}
