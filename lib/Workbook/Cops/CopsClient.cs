using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>
/// One user's session (§4.3): it remembers what it has seen, so that what it writes can say what it
/// depends on. It does one thing after the other.
/// </summary>
public sealed class CopsClient : ScriptedProcess<CopsClient>
{
    private readonly CopsPlaces _places;
    private readonly CopsRules _rules;
    private readonly CopsOptions _options;
    private readonly List<CausalOperation> _history;
    private readonly Dictionary<string, Stamp> _acknowledged;
    private readonly SortedDictionary<string, Stamp> _all = new(StringComparer.Ordinal);
    private readonly List<Needed> _nearest = [];
    private Task _last = Task.CompletedTask;
    private int _count;
    private int _values;

    internal CopsClient(
        string datacenter, CopsPlaces places, CopsRules rules, CopsOptions options,
        List<CausalOperation> history, Dictionary<string, Stamp> acknowledged)
    {
        (Datacenter, _places, _rules, _options) = (datacenter, places, rules, options);
        (_history, _acknowledged) = (history, acknowledged);
    }

    /// <summary>Where it is.</summary>
    public string Datacenter { get; private set; }

    /// <summary>Whether something of its own is under way.</summary>
    public bool IsBusy => !_last.IsCompleted;

    /// <summary>
    /// The nearest dependencies of the client's next put. Versions that these already depend on are
    /// left out.
    /// </summary>
    public IReadOnlyList<Needed> Context => _nearest;

    /// <summary>A value that nobody has put before: <c>c1.14</c></summary>
    public string NewValue() => $"{UniqueName}.{++_values}";

    /// <summary>
    /// Writes a value. From now on that is all that matters: it depends on everything before.
    /// </summary>
    public Task Put(string key, string value) => InTurn(async () =>
    {
        _history.Add(new(UniqueName, true, [(key, value)]));
        var needs = _all.Select(one => new Needed(one.Key, one.Value)).ToList();
        var written = await Ask<Written>(key, new PutAfter(key, value, [.. _nearest], needs, UniqueName, ++_count));
        var before = _acknowledged.GetValueOrDefault(key, Stamp.None);
        if (before.CompareTo(written.Version) < 0) _acknowledged[key] = written.Version;
        _nearest.Clear();
        See(key, written.Version);
        return written;
    });

    /// <summary>Reads a key.</summary>
    /// <returns>Null when there is nothing yet.</returns>
    public async Task<string?> Get(string key) => (await InTurn(() => Read([key], false)))[0];

    /// <summary>Reads several keys as they were at one moment (<c>get_trans</c>, §4.6).</summary>
    public Task<IReadOnlyList<string?>> GetTogether(params IReadOnlyList<string> keys) =>
        InTurn(() => Read(keys, true));

    /// <summary>
    /// Goes to another datacenter, and waits until all that it has seen is there, too.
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

        foreach (var needed in _nearest.ToList()) await Ask<There>(needed.Key, new IsThere(needed));
        return true;
    });

    /// <summary>
    /// What a session writes depends on all that it has done before, so that must have ended.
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
        Stored[]? found = null;
        while (found is null) found = await Find(keys, isTogether);
        _history.Add(new(UniqueName, false, [.. keys.Zip(found, (key, one) => (key, one.Value))]));
        foreach (var (key, one) in keys.Zip(found).Where(one => one.Second.Value is not null && _rules.DependOnGets))
        {
            foreach (var needed in one.Needs) Remember(needed);
            See(key, one.Version);
        }

        return [.. found.Select(one => one.Value)];
    }

    /// <summary>
    /// What stands under the keys; null when that took so long that an old version may be gone
    /// which the second round needs. Then it begins again (§5.1).
    /// </summary>
    private async Task<Stored[]?> Find(IReadOnlyList<string> keys, bool isTogether)
    {
        var until = Now + _options.KeepOldFor;
        var newest = await Task.WhenAll(keys.Select(key => Ask<Found>(key, new GetByVersion(key, null))));
        var found = newest.Select(reply => reply.Stored).ToArray();
        for (var at = 0; isTogether && at < keys.Count; at++)
        {
            // What was read of the other keys may depend on a newer version of this one. That is
            // here already, or the others would not be seen.
            var versions = found.SelectMany(stored => stored.Needs).Where(needed => needed.Key == keys[at]);
            var latest = versions.Select(needed => needed.Version).Append(found[at].Version).Max()!;
            if (latest == found[at].Version) continue;
            if (!_rules.SecondRound)
            {
                Note($"does not read {keys[at]} again, although another result needs a newer one");
                continue;
            }

            if (!_rules.ExactVersion) Note($"asks for the newest {keys[at]} instead of version {latest.Time}");
            var server = _places.ServerOf(keys[at], Datacenter);
            var request = new GetByVersion(keys[at], _rules.ExactVersion ? latest : null);
            var (tries, reply) = (new Tries(), (Found?)null);
            while (reply is null && Now < until) reply = await Call<Found>(server, request, _options.RetryAfter, tries);
            if (reply is null) return null;
            found[at] = reply.Stored;
        }

        return found;
    }

    private void See(string key, Stamp version)
    {
        var seen = new Needed(key, version);
        if (!_nearest.Contains(seen)) _nearest.Add(seen);
        Remember(seen);
    }

    private void Remember(Needed needed)
    {
        if (_all.GetValueOrDefault(needed.Key, Stamp.None).CompareTo(needed.Version) < 0)
            _all[needed.Key] = needed.Version;
    }

    /// <summary>The server next door; if it does not answer, again.</summary>
    private Task<TReply> Ask<TReply>(string key, Message request) where TReply : Message =>
        Insist<TReply>(_places.ServerOf(key, Datacenter), request, _options.RetryAfter);
}
