using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>
/// One user's session (§4.3). It remembers the versions that it has seen, so that each put can name
/// its dependencies. It runs one operation at a time.
/// </summary>
public sealed class CopsClient : ScriptedProcess<CopsClient>
{
    private readonly CopsPlacement _places;
    private readonly CopsRules _rules;
    private readonly CopsOptions _options;
    private readonly List<CausalOperation> _history;
    private readonly Dictionary<string, Stamp> _acknowledged;
    private readonly SortedDictionary<string, Stamp> _all = new(StringComparer.Ordinal);
    private readonly List<Dependency> _nearest = [];
    private Task _last = Task.CompletedTask;
    private int _count;
    private int _values;

    internal CopsClient(
        string datacenter, CopsPlacement places, CopsRules rules, CopsOptions options,
        List<CausalOperation> history, Dictionary<string, Stamp> acknowledged)
    {
        (Datacenter, _places, _rules, _options) = (datacenter, places, rules, options);
        (_history, _acknowledged) = (history, acknowledged);
    }

    /// <summary>The datacenter that this client uses.</summary>
    public string Datacenter { get; private set; }

    /// <summary>Whether one of its operations is still running.</summary>
    public bool IsBusy => !_last.IsCompleted;

    /// <summary>
    /// The nearest dependencies of the client's next put. Versions that these already depend on are
    /// left out.
    /// </summary>
    public IReadOnlyList<Dependency> Context => _nearest;

    /// <summary>The number of keys that its get transactions have read a second time.</summary>
    internal int SecondRounds { get; private set; }

    /// <summary>The number of times that its get transactions have started over.</summary>
    internal int Restarts { get; private set; }

    /// <summary>A value that nobody has put before: <c>c1.14</c></summary>
    public string NewValue() => $"{UniqueName}.{++_values}";

    /// <summary>
    /// Writes a value. The put depends on everything before it, so it becomes the only nearest
    /// dependency.
    /// </summary>
    public Task Put(string key, string value) => InTurn(async () =>
    {
        _history.Add(new(UniqueName, true, [(key, value)]));
        var needs = _all.Select(seen => new Dependency(seen.Key, seen.Value)).ToList();
        var written = await Ask<Written>(key, new PutAfter(key, value, [.. _nearest], needs, UniqueName, ++_count));
        var before = _acknowledged.GetValueOrDefault(key, Stamp.None);
        if (before.CompareTo(written.Version) < 0) _acknowledged[key] = written.Version;
        _nearest.Clear();
        See(key, written.Version);
        return written;
    });

    /// <summary>Reads a key.</summary>
    /// <returns>The value, or null if the key has none yet.</returns>
    public async Task<string?> Get(string key) => (await InTurn(() => Read([key], false)))[0];

    /// <summary>Reads several keys as they were at one moment (<c>get_trans</c>, §4.6).</summary>
    public Task<IReadOnlyList<string?>> GetTransaction(params IReadOnlyList<string> keys) =>
        InTurn(() => Read(keys, true));

    /// <summary>
    /// Moves to another datacenter, and waits until that has every version that this client has
    /// seen.
    /// </summary>
    /// <exception cref="ArgumentException">There is no such datacenter.</exception>
    public Task MoveTo(string datacenter) => InTurn(async () =>
    {
        Datacenter = _places.Known(datacenter);
        if (!_rules.CheckContextAfterMove)
        {
            Note($"moves to {datacenter} without waiting for its context");
            return true;
        }

        foreach (var needed in _nearest.ToList()) await Ask<Visible>(needed.Key, new DepCheck(needed));
        return true;
    });

    /// <summary>
    /// Runs one operation at a time, because a put depends on all earlier operations of its
    /// session.
    /// </summary>
    private async Task<T> InTurn<T>(Func<Task<T>> next)
    {
        var (before, isOver) = (_last, new TaskCompletionSource());
        _last = isOver.Task;
        await before;
        try
        {
            return await next();
        }
        finally
        {
            isOver.SetResult();
        }
    }

    private async Task<IReadOnlyList<string?>> Read(IReadOnlyList<string> keys, bool isTogether)
    {
        Stored[]? found;
        while ((found = await Find(keys, isTogether)) is null) Restarts++;
        _history.Add(new(UniqueName, false, [.. keys.Zip(found, (key, stored) => (key, stored.Value))]));
        foreach (var (key, stored) in keys.Zip(found)
            .Where(read => read.Second.Value is not null && _rules.DependOnGets))
        {
            foreach (var needed in stored.Dependencies) Remember(needed);
            See(key, stored.Version);
        }

        return [.. found.Select(stored => stored.Value)];
    }

    /// <summary>
    /// Reads the keys. Returns null if the second round takes so long that the version it needs may
    /// be gone. The caller then starts again (§5.1).
    /// </summary>
    private async Task<Stored[]?> Find(IReadOnlyList<string> keys, bool isTogether)
    {
        var until = Now + _options.KeepOldFor;
        var newest = await Task.WhenAll(keys.Select(key => Ask<Found>(key, new GetByVersion(key, null))));
        var found = newest.Select(reply => reply.Stored).ToArray();
        for (var at = 0; isTogether && at < keys.Count; at++)
        {
            // The other results may depend on a newer version of this key. That version is already
            // in this datacenter, or else they would not be visible.
            var versions = found.SelectMany(stored => stored.Dependencies).Where(needed => needed.Key == keys[at]);

            // A key that is named twice must get the same version both times.
            var read = found.Where((_, place) => keys[place] == keys[at]).Select(stored => stored.Version);
            var latest = versions.Select(needed => needed.Version).Concat(read).Max()!;
            if (latest == found[at].Version) continue;
            if (!_rules.SecondRound)
            {
                Note($"does not read {keys[at]} again, although another result needs a newer one");
                continue;
            }

            if (!_rules.ExactVersion) Note($"asks for the newest {keys[at]} instead of version {latest.Time}");
            var server = _places.ServerOf(keys[at], Datacenter);
            var request = new GetByVersion(keys[at], _rules.ExactVersion ? latest : null);
            var (attempts, reply) = (new RetriedCall(), (Found?)null);
            while (reply is null && Now < until)
                reply = await Call<Found>(server, request, _options.RetryAfter, attempts);
            if (reply is null) return null;
            found[at] = reply.Stored;
            SecondRounds++;
        }

        return found;
    }

    private void See(string key, Stamp version)
    {
        var seen = new Dependency(key, version);
        if (!_nearest.Contains(seen)) _nearest.Add(seen);
        Remember(seen);
    }

    private void Remember(Dependency needed)
    {
        if (_all.GetValueOrDefault(needed.Key, Stamp.None).CompareTo(needed.Version) < 0)
            _all[needed.Key] = needed.Version;
    }

    /// <summary>Asks the key's server in this datacenter, and retries until it answers.</summary>
    private Task<TReply> Ask<TReply>(string key, Message request) where TReply : Message =>
        CallWithRetry<TReply>(_places.ServerOf(key, Datacenter), request, _options.RetryAfter);
}
