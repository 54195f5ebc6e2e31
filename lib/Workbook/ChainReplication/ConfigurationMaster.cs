using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>The master's disk: who serves, and the highest number that it has given out.</summary>
internal sealed record MasterDecision(Configuration Configuration, long Highest);

/// <summary>
/// The master (the lecture's configuration manager): it alone decides who serves. It goes by whom
/// it hears, and names no new tail, or primary, while the old one may still trust its lease. It
/// is one machine here, which keeps its decisions on its disk; the authors' prototype replicates
/// it, and notebook 05 shows how.
/// </summary>
/// <param name="first">The configuration that the service begins with.</param>
/// <param name="clients">Who is told of changes besides servers.</param>
/// <param name="options">How long things take.</param>
public abstract class ConfigurationMaster(Configuration first, IReadOnlyList<NodeId> clients, ChainOptions options)
    : Process
{
    /// <summary>Clocks may be slow by a tenth: so much longer a lease is taken to last.</summary>
    private const double SlowClocks = 1.1;

    private readonly SortedDictionary<string, Instant> _heard = new(StringComparer.Ordinal);
    private readonly Dictionary<NodeId, Instant> _leases = [];
    private Configuration? _next;
    private long _number = first.Number;

    /// <summary>Who serves.</summary>
    public Configuration Configuration { get; private set; } = first;

    /// <summary>How long things take.</summary>
    protected ChainOptions Options => options;

    /// <summary>Whether servers that are not in the configuration are taken in.</summary>
    protected virtual bool Grows => true;

    /// <inheritdoc/>
    protected override void Start()
    {
        if (new Journal<MasterDecision>(Disk).Read().LastOrDefault() is { } last) Resume(last);
        foreach (var server in Configuration.Servers) _heard[server.Name] = Now;
        Spawn(Watch);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Heartbeat beat:
                from.Reply(new HeartbeatReply(Configuration, Hear(beat, from)));
                break;
            case WhoServes:
                from.Reply(new NewConfiguration(Configuration));
                break;
            case CaughtUp caughtUp when caughtUp.Configuration == _next?.Number:
                Publish(_next);
                break;
        }
    }

    /// <summary>
    /// Tells the servers of a configuration what has to be told in order; null when one of them did
    /// not answer.
    /// </summary>
    /// <param name="next">The configuration without those that are silent.</param>
    protected abstract Task<Configuration?> Arrange(Configuration next);

    /// <summary>Says whether the server may trust the configuration for a while.</summary>
    private bool Hear(Heartbeat beat, NodeId from)
    {
        // One that is in the configuration and has nothing has crashed and come back: its old self
        // is as dead as if it had stayed away.
        var isMember = Configuration.Has(from);
        if (isMember && beat.Configuration == 0) _heard.Remove(from.Name);
        else _heard[from.Name] = Now;
        if (!isMember || beat.Configuration == 0 || _next?.Has(from) == false) return false;
        _leases[from] = Now + options.Lease * SlowClocks;
        return true;
    }

    private bool IsSilent(NodeId server) =>
        !_heard.TryGetValue(server.Name, out var last) || Now - last >= options.Silence;

    private async Task Watch()
    {
        while (true)
        {
            await Sleep(options.Beat / 2);
            NodeId[] heard = [.. Configuration.Servers.Where(server => !IsSilent(server))];

            // With all of them gone all is lost; to begin with an empty server would hide that.
            if (heard.Length == 0) continue;
            if (heard.Length < Configuration.Servers.Count)
                await TakeOut(Propose(heard));
            else if (Grows && Newcomer() is { } newcomer)
                await TakeIn(Propose([.. heard, newcomer]));
        }
    }

    private async Task TakeOut(Configuration next)
    {
        Note($"takes out {string.Join(" and ", Configuration.Servers.Where(server => !next.Has(server)))}");
        _next = next;
        foreach (var server in Configuration.Servers.Where(server => !next.Has(server)))
        {
            if (_leases.TryGetValue(server, out var end) && end > Now) await Sleep(end - Now);
        }

        // Where it came to nothing some have heard of it all the same, and need something newer to
        // go by.
        Publish(await Arrange(next) ?? Propose(Configuration.Servers));
        _next = null;
    }

    /// <summary>
    /// Lets the tail bring a new server up to where it is; gives up when that takes too long, or
    /// somebody falls silent.
    /// </summary>
    private async Task TakeIn(Configuration next)
    {
        _next = next;
        Send(Configuration.Tail, new Extend(next));
        var end = Now + options.CopyTime + 2 * options.RetryAfter;
        while (Configuration.Number < next.Number && Now < end && !next.Servers.Any(IsSilent))
            await Sleep(options.Beat / 2);
        _next = null;
        if (Configuration.Number < next.Number) Publish(Propose(Configuration.Servers));
    }

    private NodeId? Newcomer()
    {
        foreach (var name in _heard.Keys)
        {
            if (!Configuration.Has(name) && !IsSilent(name)) return name;
        }

        return null;
    }

    /// <summary>
    /// After a crash, any server may still have a lease, or have heard of an unfinished change.
    /// </summary>
    private void Resume(MasterDecision last)
    {
        (Configuration, _number) = last;
        foreach (var server in Configuration.Servers) _leases[server] = Now + options.Lease * SlowClocks;
        if (_number > Configuration.Number) Publish(Propose(Configuration.Servers));
    }

    private Configuration Propose(IReadOnlyList<NodeId> servers)
    {
        _number++;
        Save();
        return new(_number, servers);
    }

    private void Save() => new Journal<MasterDecision>(Disk).Append([new(Configuration, _number)]);

    private void Publish(Configuration next)
    {
        Configuration = next;
        Save();
        Became($"configuration {next}");
        foreach (var node in next.Servers.Concat(clients)) Send(node, new NewConfiguration(next));
    }
}
