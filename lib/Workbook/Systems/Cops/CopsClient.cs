using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Cops;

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

    /// <summary>The nearest dependencies of the client's next put (§4.3).</summary>
    public IReadOnlyList<Dependency> Context => _nearest;

    /// <summary>
    /// <c>put</c> (§4.4): sends the value with the context's dependencies. The put depends on
    /// everything before it, so it becomes the only nearest dependency.
    /// </summary>
    private async Task<Stamp> RunPut(string key, string value)
    {
        _putCount++;
        var dependencies = _dependenciesByKey.Select(seen => new Dependency(seen.Key, seen.Value)).ToList();
        var request = new PutAfter(key, value, [.. _nearest], dependencies, UniqueName, _putCount);
        var written = await CallServer(key, request);
        _nearest.Clear();
        AddToContext(key, written.Version);
        return written.Version;
    }

    /// <summary><c>get</c> (§4.5): reads the latest version, and adds it to the context.</summary>
    private async Task<Stored> RunGet(string key)
    {
        var found = await GetLatest(key);
        UpdateContext(key, found.Stored);
        return found.Stored;
    }

    /// <summary><c>get_trans</c> (§4.6): reads several keys in at most two rounds.</summary>
    /// <returns>Null if it takes so long that a needed version may be gone (§5.1).</returns>
    private async Task<Stored[]?> TryGetTransaction(IReadOnlyList<string> keys)
    {
        var deadline = Now + _options.KeepOldFor;

        // The first round gets the latest version of all keys, in parallel.
        var replies = await Task.WhenAll(keys.Select(GetLatest));
        var results = replies.Select(reply => reply.Stored).ToArray();

        // The second round gets the causally correct version of each key that came back too old.
        // It goes key by key, so each result counts towards the next key's version.
        for (var index = 0; index < keys.Count; index++)
        {
            var key = keys[index];
            var correctVersion = FindCausallyCorrectVersion(key, keys, results);
            if (correctVersion == results[index].Version || !MayReadAgain(key)) continue;
            if (await TryGetVersion(key, correctVersion, deadline) is not { } found) return null;
            results[index] = found.Stored;
            SecondRounds++;
        }

        foreach (var (key, stored) in keys.Zip(results)) UpdateContext(key, stored);
        return results;
    }

    private bool MayReadAgain(string key) =>
        Obeys(_rules.SecondRound, orNote: $"does not read {key} again, although another result needs a newer one");

    /// <summary>The paper's <c>ccv</c>: a key's highest version that any result needs.</summary>
    private static Stamp FindCausallyCorrectVersion(string key, IReadOnlyList<string> keys, Stored[] results)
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

    private Task<Found> GetLatest(string key) => CallServer(key, new GetByVersion(key, Version: null));

    private async Task<Found?> TryGetVersion(string key, Stamp version, Instant deadline)
    {
        var isExact = Obeys(_rules.ExactVersion, $"asks for the newest {key} instead of version {version.Time}");
        var request = new GetByVersion(key, isExact ? version : null);
        var server = _placement.ServerOf(key, Datacenter);
        var attempts = new AttemptGroup();
        Found? reply = null;
        while (reply is null && Now < deadline) reply = await Call(server, request, _options.RetryAfter, attempts);
        return reply;
    }

    /// <summary>A get transaction that takes too long starts again (§5.1).</summary>
    private async Task<Stored[]> RunGetTransaction(IReadOnlyList<string> keys)
    {
        while (true)
        {
            if (await TryGetTransaction(keys) is { } results) return results;
            TransactionRestarts++;
        }
    }

    /// <summary>Later puts depend on a version that was read, and on its dependencies.</summary>
    private void UpdateContext(string key, Stored stored)
    {
        if (stored.Value is null || !_rules.DependOnGets) return;
        foreach (var dependency in stored.Dependencies) AddDependency(dependency);
        AddToContext(key, stored.Version);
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
    private Task<TReply> CallServer<TReply>(string key, IRequest<TReply> request) where TReply : Message =>
        CallWithRetry(_placement.ServerOf(key, Datacenter), request, _options.RetryAfter);

    /// <summary>Not in the paper: moves, and waits until the context has arrived there.</summary>
    private async Task ChangeDatacenter(string datacenter)
    {
        Datacenter = _placement.CheckDatacenter(datacenter);
        if (!Obeys(_rules.CheckContextAfterMove, orNote: $"moves to {datacenter} without waiting for its context"))
            return;

        foreach (var dependency in _nearest.ToList()) await CallServer(dependency.Key, new DepCheck(dependency));
    }

    // For checks and pictures.

    /// <summary>The number of keys that its get transactions have read a second time.</summary>
    internal int SecondRounds { get; private set; }

    /// <summary>The number of times that its get transactions have started over.</summary>
    internal int TransactionRestarts { get; private set; }
}
