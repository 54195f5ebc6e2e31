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
    : StoreCluster<TSelf>(CreateSimulation(seed, network, inOrder))
    where TSelf : ConfiguredCluster<TSelf, TServer>
    where TServer : ConfiguredServer
{
    /// <summary>The master's name.</summary>
    public static readonly NodeId Master = "master";

    private readonly List<NodeId> _servers = [];
    private Func<Configuration?, TServer>? _createServer;
    private ConfigurationMaster _master = null!;
    private Violation? _splitBrain;

    /// <inheritdoc/>
    public override IReadOnlyList<NodeId> Servers => _servers;

    /// <summary>The master's current configuration.</summary>
    public Configuration Configuration => Run.Process<ConfigurationMaster>(Master).Configuration;

    /// <summary>The servers that are up.</summary>
    public IEnumerable<TServer> RunningServers => _servers.Select(server => Run[server].Process).OfType<TServer>();

    /// <inheritdoc/>
    public override string? UnrecoverableReason => CanRecover() ? null : DescribeLoss();

    /// <summary>
    /// One member with the data is enough. Servers are assumed to stop when they fail (§2), so a
    /// deaf one is not tolerated.
    /// </summary>
    protected override IEnumerable<Tolerance> ListTolerances() =>
    [
        Tolerance.AllButOne(Servers, MachineFaults.Dead | MachineFaults.CutOff),
        Tolerance.AllButOne([.. _master.DurableConfiguration.Servers.Where(HasData)]),
    ];

    /// <inheritdoc/>
    protected override string ProgressRequirement =>
        "A write needs every member, and only the master can remove one that has failed, or renew a lease.";

    /// <inheritdoc/>
    protected override string SlowNetworkAdvice =>
        "On a slow network, raise Lease and FailureTimeout in ChainOptions well above a round trip.";

    /// <summary>The server of that name, which must be up.</summary>
    public TServer this[NodeId server] => Run.Process<TServer>(server);

    /// <summary>
    /// Boots another, empty server. A chain adds it as its tail; a primary ignores it.
    /// </summary>
    /// <param name="server">Its name, new to the run.</param>
    public TSelf Add(NodeId server) => Add(server, initial: null);

    /// <summary>
    /// Has a client read a key at the given server, and runs until the reply arrives. If the rules
    /// let only the tail or the primary answer, the client asks that server instead.
    /// </summary>
    /// <returns>The value; null where there is nothing under the key.</returns>
    /// <exception cref="ArgumentException">There is no such server.</exception>
    public string? GetAt(NodeId server, string key, NodeId client)
    {
        if (!_servers.Contains(server))
            throw new ArgumentException($"{server} is not a server: give one of {string.Join(", ", _servers)}.");

        var reader = Run.Process<ConfiguredClient>(client);
        var nearest = reader.Nearest;
        reader.Nearest = server;
        try
        {
            return Get(key, client);
        }
        finally
        {
            reader.Nearest = nearest;
        }
    }

    /// <summary>
    /// Makes pictures start here, with numbered captions for answers, lost updates and repairs.
    /// They leave out acknowledgments and the master's announcements.
    /// </summary>
    /// <param name="nodes">The nodes that pictures show; all by default.</param>
    public TSelf DrawStepsFromNow(params NodeId[] nodes)
    {
        var view = Run.View;
        Run.View = view with { Shows = message => view.Shows(message) && message is not (Ack or NewConfiguration) };
        var lastServer = _servers[^1];
        return DrawFromNow(nodes).Explain(record => ChainDiagrams.DescribeStep(record, lastServer));
    }

    /// <summary>
    /// Ends the faults. Then a new write must succeed, and a chain must take in all servers again.
    /// </summary>
    /// <inheritdoc/>
    public override TSelf Quiesce()
    {
        base.Quiesce();
        CheckNewKeyIsWritable();
        if (_master is ChainMaster && !Run.IsTruncated)
            Run.Eventually(ChainInvariants.Repair, DescribeMissingServer, WaitLimit).RunToDeadlines();
        return JudgeRun();
    }

    /// <summary>One line per server.</summary>
    public override string ToString() => string.Join("\n", _servers.Select(DescribeServer));

    /// <summary>Boots the master, servers s1, s2… and clients c1, c2…</summary>
    /// <param name="servers">
    /// The number of servers. The service works as long as one of them is left.
    /// </param>
    /// <param name="clients">The number of clients.</param>
    /// <param name="options">The timeouts, which every wait must outlast.</param>
    /// <param name="createMaster">
    /// Makes the master, given the first configuration and the clients.
    /// </param>
    /// <param name="createServer">Makes a server, given the first configuration if it begins in
    /// it.</param>
    /// <param name="createClient">Makes a client, given the first configuration.</param>
    protected void Boot(
        int servers,
        int clients,
        ChainOptions options,
        Func<Configuration, IReadOnlyList<NodeId>, ConfigurationMaster> createMaster,
        Func<Configuration?, TServer> createServer,
        Func<Configuration, ConfiguredClient> createClient)
    {
        if (servers < 1)
            throw new ArgumentException("At least one server is needed; each one more survives one more crash.");
        AllowFor(options.FailureTimeout, options.RetryAfter, options.CopyTime);
        _createServer = createServer;
        var serverNames = Enumerable.Range(1, servers).Select(number => new NodeId($"s{number}"));
        var initial = new Configuration(1, [.. serverNames]);
        var clientNames = ClientNames(clients);

        Run.Add(Master, () =>
        {
            _master = createMaster(initial, clientNames);
            return _master;
        });
        foreach (var name in initial.Servers) Add(name, initial);
        AddClients(clients, () => createClient(initial));
    }

    /// <summary>Notes a split brain. The run goes on, so a client can see its harm.</summary>
    private protected void WatchForSplitBrain(Func<Violation?> findViolation) => Run.Always(() =>
    {
        _splitBrain ??= findViolation();
        return null;
    });

    /// <summary>Checks the clients' history, and then that there was no split brain.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played)
    {
        played = base.WithFinalChecks(played);

        // A run has a message only if it has already broken a property.
        return played.OrViolation(() => _splitBrain);
    }

    private static Simulation CreateSimulation(Schedule? seed, NetworkOptions? network, bool inOrder)
    {
        network ??= new NetworkOptions();
        return new Simulation(seed ?? 1UL, network with { InOrder = inOrder });
    }

    /// <summary>
    /// Whether a member still has the data, or a new tail is about to join with a copy.
    /// </summary>
    private bool CanRecover()
    {
        if (_master.DurableConfiguration.Servers.Any(HasData)) return true;
        return Run[Master].IsUp && _master.PendingExtension is { } next && IsCopied(next);
    }

    /// <summary>A server that has lost its data has no configuration, either.</summary>
    private bool HasData(NodeId server) => Run[server].Process is TServer { Configuration: not null };

    /// <summary>Says why the service has stopped, once no member has the data.</summary>
    private string DescribeLoss()
    {
        var outsider = RunningServers.FirstOrDefault(server => server.Configuration is not null);
        if (outsider is null)
        {
            return "The data is lost for good. It was only in memory, and every member has crashed. "
                + "Nobody will answer again, because an empty server would hide the loss.";
        }

        // An outsider that believes it is a member has not heard of its removal.
        var decision = outsider.IsMember ? "removed" : "not added";
        return $"The service has stopped for good, because all its members have crashed. {outsider.Self} has a copy, "
            + $"but the master has {decision} it, and can't know whether it has missed a write.";
    }

    private string DescribeServer(NodeId name)
    {
        if (Run[name].Process is not TServer server) return $"{name}, down";
        return server.IsMember ? $"{server}" : $"{server} (does not serve)";
    }

    private string? DescribeMissingServer() => _servers
        .Where(server => !Configuration.Has(server) || !this[server].IsMember)
        .Select(server => $"{server} is not in the chain")
        .FirstOrDefault();

    /// <summary>Whether the new tail has the data, or the copy is on its way there.</summary>
    private bool IsCopied(Configuration next) =>
        (Run[next.Tail].Process is TServer { Configuration: { } known } && known.Number == next.Number)
        || Run.Network.ListUndelivered().Any(sent => sent.Message is Copy copy && copy.Next.Number == next.Number);

    /// <summary>
    /// A rebooted server has no data, so only the first boot of the first servers gets the
    /// configuration.
    /// </summary>
    private TSelf Add(NodeId server, Configuration? initial)
    {
        Run.Add(server, () =>
        {
            var process = _createServer!(initial);
            initial = null;
            return process;
        });
        _servers.Add(server);
        return (TSelf)this;
    }
}
