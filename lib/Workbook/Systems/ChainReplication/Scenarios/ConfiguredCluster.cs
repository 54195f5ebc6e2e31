using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// Servers under a master, with their clients, in virtual time. Chains and primary/backup share
/// this class.
/// </summary>
/// <typeparam name="TSelf">The class that derives from it.</typeparam>
/// <typeparam name="TServer">Its servers.</typeparam>
/// <param name="seed">
/// Decides every random choice. A schedule may also decide the order of events. The default is 1.
/// </param>
/// <param name="network">
/// The network. By default, a message takes about 1 ms and is never lost.
/// </param>
/// <param name="inOrder">Whether links keep the order of messages (§3).</param>
public abstract class ConfiguredCluster<TSelf, TServer>(Schedule? seed, NetworkOptions? network, bool inOrder = true)
    : StoreCluster<TSelf>(new Simulation(seed ?? 1UL, (network ?? new NetworkOptions()) with { InOrder = inOrder }))
    where TSelf : ConfiguredCluster<TSelf, TServer>
    where TServer : ConfiguredServer
{
    /// <summary>The master's name.</summary>
    public static readonly NodeId Master = "master";

    private readonly List<NodeId> _servers = [];
    private Func<Configuration?, TServer>? _server;
    private ConfigurationMaster _master = null!;
    private Violation? _splitBrain;

    /// <inheritdoc/>
    public override IReadOnlyList<NodeId> Servers => _servers;

    /// <summary>The master's current configuration.</summary>
    public Configuration Configuration => Run.Process<ConfigurationMaster>(Master).Configuration;

    /// <summary>The servers that are up.</summary>
    public IEnumerable<TServer> Up => _servers.Select(server => Run[server].Process).OfType<TServer>();

    /// <inheritdoc/>
    public override string? UnrecoverableReason =>
        _master.Decided.Servers.Any(server => Run[server].Process is TServer { Configuration: not null })
        || (Run[Master].IsUp && _master.TakingIn is { } next && IsCopied(next))
            ? null
            : Up.FirstOrDefault(server => server.Configuration is not null) is { } outsider
            ? $"The service has stopped for good, because all its members have crashed. {outsider.Self} has a copy, "
                + $"but the master has {(outsider.IsMember ? "removed" : "not added")} it, and can't know whether it "
                + "has missed a write."
            : "The data is lost for good. It was only in memory, and every member has crashed. "
                + "Nobody will answer again, because an empty server would hide the loss.";

    /// <summary>The server of that name, which must be up.</summary>
    public TServer this[NodeId server] => Run.Process<TServer>(server);

    /// <summary>
    /// Boots another, empty server. A chain adds it as its tail; a primary ignores it.
    /// </summary>
    /// <param name="server">Its name, new to the run.</param>
    public TSelf Add(NodeId server) => Add(server, null);

    /// <summary>
    /// Ends the faults. Then a new write must succeed, and a chain must take in all servers again.
    /// </summary>
    public override TSelf Quiesce()
    {
        base.Quiesce();
        WriteOnceMore();
        if (_master is ChainMaster && !Run.IsTruncated)
            Run.Eventually(ChainInvariants.Repaired, LeftOut, LivenessTimeout).RunToDeadlines();
        return (TSelf)this;
    }

    /// <summary>One line per server.</summary>
    public override string ToString() => string.Join("\n", _servers.Select(server => Run[server].Process is TServer up
        ? $"{up}{(up.IsMember ? "" : " (does not serve)")}"
        : $"{server}, down"));

    /// <summary>Boots the master, servers s1, s2… and clients c1, c2…</summary>
    /// <param name="servers">
    /// The number of servers. The service works as long as one of them is left.
    /// </param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="master">
    /// Makes the master, given the first configuration and the clients.
    /// </param>
    /// <param name="server">Makes a server, given the first configuration if it begins in
    /// it.</param>
    /// <param name="client">Makes a client, given the first configuration.</param>
    protected void Boot(
        int servers,
        int clients,
        Func<Configuration, IReadOnlyList<NodeId>, ConfigurationMaster> master,
        Func<Configuration?, TServer> server,
        Func<Configuration, ConfiguredClient> client)
    {
        if (servers < 1)
            throw new ArgumentException("At least one server is needed; each one more survives one more crash.");
        _server = server;
        var first = new Configuration(1, [.. Enumerable.Range(1, servers).Select(number => new NodeId($"s{number}"))]);
        var told = ClientNames(clients);
        Run.Add(Master, () => _master = master(first, told));
        foreach (var name in first.Servers) Add(name, first);
        AddClients(clients, () => client(first));
    }

    /// <summary>Notes a split brain. The run goes on, so a client can see its harm.</summary>
    private protected void WatchForSplitBrain(Func<Violation?> find) => Run.Always(() =>
    {
        _splitBrain ??= find();
        return null;
    });

    /// <summary>Checks the clients' history, and then that there was no split brain.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played)
    {
        played = base.WithFinalChecks(played);
        return played.Violation is null ? played.WithViolation(_splitBrain) : played;
    }

    private string? LeftOut() => _servers.Where(server => !Configuration.Has(server) || !this[server].IsMember)
        .Select(server => $"{server} is not in the chain").FirstOrDefault();

    /// <summary>Whether the new tail has the data, or the copy is on its way there.</summary>
    private bool IsCopied(Configuration next) =>
        (Run[next.Tail].Process is TServer { Configuration: { } known } && known.Number == next.Number)
        || Run.Network.Coming().Any(sent => sent.Message is Copy copy && copy.Next.Number == next.Number);

    /// <summary>
    /// A rebooted server has no data, so only the first boot of the first servers gets the
    /// configuration.
    /// </summary>
    private TSelf Add(NodeId server, Configuration? first)
    {
        _servers.Add(server);
        Run.Add(server, () =>
        {
            var booting = _server!(first);
            first = null;
            return booting;
        });
        return (TSelf)this;
    }
}
