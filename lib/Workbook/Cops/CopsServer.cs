using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>What a server writes down: a version that readers see.</summary>
/// <param name="Put">The version, as other datacenters are told.</param>
/// <param name="Client">Who has put it here; null when it came from another datacenter.</param>
/// <param name="Number">The number of the client's put.</param>
internal sealed record Shown(PutThere Put, string? Client = null, int Number = 0);

/// <summary>
/// Has some of the keys in one datacenter; the same keys are on a server in each other one. It
/// answers at once, passes writes on behind its clients' backs, and shows a write from elsewhere
/// only when all that this depends on is here as well (§4.4).
/// </summary>
/// <param name="places">Who has which key.</param>
/// <param name="rules">The precautions.</param>
/// <param name="options">How long things take.</param>
public sealed class CopsServer(CopsPlaces places, CopsRules rules, CopsOptions options) : Process
{
    private readonly SortedDictionary<string, List<Stored>> _versions = new(StringComparer.Ordinal);
    private readonly HashSet<Needed> _written = [];
    private readonly Dictionary<(string Client, int Number), Stamp> _done = [];
    private readonly List<(Needed Needed, Sender Asker)> _asking = [];
    private Journal<Shown>? _journal;
    private long _clock;

    /// <summary>How many writes the other datacenters have not acknowledged.</summary>
    public int Unsent { get; private set; }

    /// <summary>What readers see.</summary>
    public IEnumerable<(string Key, string? Value)> Values => _versions.Keys.Select(key => (key, Latest(key).Value));

    /// <summary>The version of a key that readers see.</summary>
    internal Stamp VersionOf(string key) => Latest(key).Version;

    /// <summary>Whether it has stored this version, even if a later one has replaced it.</summary>
    internal bool HasStored(Needed version) => _written.Contains(version);

    /// <summary>
    /// What readers saw before a crash they see again. Which of its writes the other datacenters
    /// have it does not know, so it sends them all.
    /// </summary>
    protected override void Start()
    {
        _journal = new Journal<Shown>(Disk);
        foreach (var shown in _journal.Read()) Show(shown);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case GetByVersion { Version: null } get:
                from.Reply(new Found(Latest(get.Key), get.Key));
                break;
            case GetByVersion get
                when _versions.GetValueOrDefault(get.Key)?.Find(stored => stored.Version == get.Version) is { } exact:
                from.Reply(new Found(exact, get.Key));
                break;
            case GetByVersion get:
                Note($"no longer has version {get.Version.Time} of {get.Key}");
                break;
            case PutAfter put:
                from.Reply(new Written(Write(put)));
                break;
            case PutThere put:
                Spawn(() => Take(put, from));
                break;
            case IsThere ask when Has(ask.Needed):
                Confirm(ask.Needed, from);
                break;
            case IsThere ask:
                _asking.Add((ask.Needed, from));
                break;
        }
    }

    private Stored Latest(string key) =>
        _versions.TryGetValue(key, out var all) ? all[0] : new Stored(null, Stamp.None, []);

    private Stamp Write(PutAfter put)
    {
        if (_done.TryGetValue((put.Client, put.Number), out var known)) return known;
        var seen = rules.ClockFromDependencies
            ? put.Nearest.Select(one => one.Version.Time).Append(_clock).Max()
            : _clock;
        _clock = rules.LamportTime ? seen + 1 : Now.SinceStart.Ticks;
        var needs = rules.AllDependencies ? put.Needs : put.Nearest;
        if (put.Nearest.Any(needed => needed.Version.Time >= _clock))
            Note($"gives {put.Key} = {put.Value} a version that is not above its causes");
        if (!rules.AllDependencies) Note($"stores {put.Key} = {put.Value} with only its nearest dependencies");
        var stored = new Stored(put.Value, new Stamp(_clock, Self.Name), needs);
        Keep(new Shown(new PutThere(put.Key, stored, put.Nearest), put.Client, put.Number));
        return stored.Version;
    }

    /// <summary>Again and again, until it is acknowledged.</summary>
    private async Task Send(NodeId other, PutThere put)
    {
        Unsent++;
        if (rules.RepeatWrites) await Insist<Written>(other, put, options.RepeatAfter);
        else if (await Call<Written>(other, put, options.RepeatAfter) is null)
            Note($"gives up sending {put.Key} = {put.Stored.Value} to {other}");
        Unsent--;
    }

    private async Task Take(PutThere put, Sender from)
    {
        var (version, needed) = (put.Stored.Version, new Needed(put.Key, put.Stored.Version));
        if (rules.LamportTime) _clock = Math.Max(_clock, version.Time);
        if (rules.CheckDependencies && !_written.Contains(needed)) await Task.WhenAll(put.Nearest.Select(WaitFor));
        if (!_written.Contains(needed)) Keep(new Shown(put));
        from.Reply(new Written(version));
    }

    private Task WaitFor(Needed needed) =>
        Insist<There>(places.ServerOf(needed.Key, places.DatacenterOf(Self)), new IsThere(needed), options.RepeatAfter);

    /// <summary>
    /// Exactly that version: a later one may be by somebody who knew nothing of it, and says
    /// nothing of what that one depends on.
    /// </summary>
    private bool Has(Needed needed) =>
        rules.CheckExactVersion ? _written.Contains(needed) : Latest(needed.Key).Version.CompareTo(needed.Version) >= 0;

    private void Confirm(Needed needed, Sender asker)
    {
        if (!_written.Contains(needed)) Note($"confirms {needed}, but has only a later version");
        asker.Reply(new There());
    }

    /// <summary>Nobody is told of a version before it is on the disk.</summary>
    private void Keep(Shown shown)
    {
        _journal!.Append([shown]);
        Show(shown);
    }

    private void Show(Shown shown)
    {
        var (key, stored) = (shown.Put.Key, shown.Put.Stored);
        _clock = Math.Max(_clock, stored.Version.Time);
        if (!_versions.TryGetValue(key, out var all)) all = _versions[key] = [];
        var isNewer = all.Count == 0 || (rules.BreakTies
            ? stored.Version.CompareTo(all[0].Version) > 0
            : stored.Version.Time > all[0].Version.Time);
        var old = isNewer ? all.FirstOrDefault() : stored;
        all.Insert(isNewer ? 0 : 1, stored);
        if (old is not null)
        {
            // Somebody who reads several keys at once may still ask for it.
            if (rules.KeepOldVersions) After(options.KeepOldFor, () => all.Remove(old));
            else all.Remove(old);
        }

        _written.Add(new Needed(key, stored.Version));
        foreach (var (needed, asker) in _asking.FindAll(one => Has(one.Needed))) Confirm(needed, asker);
        _asking.RemoveAll(one => Has(one.Needed));
        if (shown.Client is not { } client) return;
        _done[(client, shown.Number)] = stored.Version;
        foreach (var other in places.Elsewhere(Self)) Spawn(() => Send(other, shown.Put));
    }
}
