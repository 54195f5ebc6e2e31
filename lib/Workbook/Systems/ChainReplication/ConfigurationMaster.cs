using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// The master's persistent state: the configuration, and the highest number that it has used.
/// </summary>
internal sealed record MasterDecision(Configuration Configuration, long Highest);

/// <summary>
/// The master (the lecture's configuration manager) alone decides which servers serve. It relies on
/// heartbeats, and names no new tail or primary while the old one may still have a lease. Here it
/// is one machine, which persists its decisions. The authors' prototype replicates it, and notebook
/// 05 shows how.
/// </summary>
/// <param name="initial">The configuration that the service begins with.</param>
/// <param name="clients">The clients, which also hear of each change.</param>
/// <param name="options">The timeouts and intervals.</param>
public abstract class ConfigurationMaster(Configuration initial, IReadOnlyList<NodeId> clients, ChainOptions options)
    : Process
{
    /// <summary>
    /// A clock may be 10 % slow, so the master assumes that a lease lasts 10 % longer.
    /// </summary>
    private const double ClockDriftFactor = 1.1;

    private readonly SortedDictionary<string, Instant> _lastHeartbeatByServer = new(StringComparer.Ordinal);
    private readonly Dictionary<NodeId, Instant> _leaseEndByServer = [];

    /// <summary>The configuration that the master is working towards, if any.</summary>
    private Configuration? _next;

    /// <summary>No configuration number is used twice, not even after a reboot.</summary>
    private long _highestNumber = initial.Number;

    /// <summary>The current configuration.</summary>
    public Configuration Configuration { get; private set; } = initial;

    /// <summary>
    /// The configuration on its disk. It is ahead of <see cref="Configuration"/> while the master
    /// tells the servers of a change.
    /// </summary>
    internal Configuration DurableConfiguration { get; private set; } = initial;

    /// <summary>The next configuration, while the master waits for its new tail.</summary>
    internal Configuration? PendingExtension => _next is { } next && !Configuration.Has(next.Tail) ? next : null;

    /// <summary>The timeouts and intervals.</summary>
    protected ChainOptions Options => options;

    /// <summary>Whether the master adds servers that are not in the configuration.</summary>
    protected virtual bool CanAddServers => true;

    /// <inheritdoc/>
    protected override void Start()
    {
        var decision = new Journal<MasterDecision>(Disk).Read().LastOrDefault();
        if (decision is not null) RecoverFromCrash(decision);
        foreach (var server in Configuration.Servers) _lastHeartbeatByServer[server.Name] = Now;
        Spawn(WatchServers);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Heartbeat heartbeat:
                var hasLease = RecordHeartbeat(heartbeat, from);
                from.Reply(new HeartbeatReply(Configuration, hasLease));
                break;
            case GetConfiguration:
                from.Reply(new NewConfiguration(Configuration));
                break;
            case CaughtUp caughtUp when caughtUp.Configuration == _next?.Number:
                Publish(_next);
                break;
        }
    }

    /// <summary>
    /// Prepares the servers for a new configuration, in the right order. Returns null to keep the
    /// old servers, which is safe only if no server has heard of the new configuration.
    /// </summary>
    /// <param name="next">The configuration without the silent servers.</param>
    protected abstract Task<Configuration?> PrepareServers(Configuration next);

    /// <summary>Makes a configuration final, so that a crash of the master can't undo it.</summary>
    protected void CommitConfiguration(Configuration next)
    {
        DurableConfiguration = next;
        PersistDecision();
    }

    /// <summary>Notes a heartbeat, and returns whether the server gets a lease.</summary>
    private bool RecordHeartbeat(Heartbeat heartbeat, NodeId from)
    {
        // A member that reports no configuration has rebooted and lost its data, so it counts as
        // dead.
        var isMember = Configuration.Has(from);
        var isEmpty = heartbeat.Configuration == 0;
        if (isMember && isEmpty) _lastHeartbeatByServer.Remove(from.Name);
        else _lastHeartbeatByServer[from.Name] = Now;

        var isBeingRemoved = _next is not null && !_next.Has(from);
        if (!isMember || isEmpty || isBeingRemoved) return false;
        _leaseEndByServer[from] = Now + options.Lease * ClockDriftFactor;
        return true;
    }

    private bool IsSilent(NodeId server) =>
        !_lastHeartbeatByServer.TryGetValue(server.Name, out var heardAt) || Now - heardAt >= options.FailureTimeout;

    private async Task WatchServers()
    {
        while (true)
        {
            await Sleep(options.HeartbeatInterval / 2);
            NodeId[] liveServers = [.. Configuration.Servers.Where(server => !IsSilent(server))];

            // If all servers are gone, the data is lost. Starting again with an empty server would
            // hide that.
            if (liveServers.Length == 0) continue;
            if (liveServers.Length < Configuration.Servers.Count)
                await RemoveServers(CreateConfiguration(liveServers));
            else if (CanAddServers && FindNewServer() is { } newServer)
                await AddTail(CreateConfiguration([.. liveServers, newServer]));
        }
    }

    private async Task RemoveServers(Configuration next)
    {
        NodeId[] removedServers = [.. Configuration.Servers.Where(server => !next.Has(server))];
        Note(new ServersTakenOut(removedServers));
        _next = next;
        foreach (var server in removedServers)
        {
            if (_leaseEndByServer.TryGetValue(server, out var leaseEnd) && leaseEnd > Now) await Sleep(leaseEnd - Now);
        }

        var prepared = await PrepareServers(next);

        // If the change failed, some servers may have stopped for it. They need a configuration
        // with a higher number.
        Publish(prepared ?? CreateConfiguration(Configuration.Servers));
        _next = null;
    }

    /// <summary>
    /// Lets the tail copy its data to a new server. The master gives up after a timeout, or if a
    /// server falls silent.
    /// </summary>
    private async Task AddTail(Configuration next)
    {
        _next = next;
        Send(Configuration.Tail, new Extend(next));
        var deadline = Now + options.CopyTime + 2 * options.RetryAfter;
        while (Configuration.Number < next.Number && Now < deadline && !next.Servers.Any(IsSilent))
            await Sleep(options.HeartbeatInterval / 2);
        _next = null;
        if (Configuration.Number < next.Number) Publish(CreateConfiguration(Configuration.Servers));
    }

    /// <summary>Finds a server that sends heartbeats, but is not in the configuration.</summary>
    private NodeId? FindNewServer()
    {
        foreach (var name in _lastHeartbeatByServer.Keys)
        {
            if (!Configuration.Has(name) && !IsSilent(name)) return name;
        }

        return null;
    }

    /// <summary>
    /// After a crash, any server may still have a lease, or have heard of an unfinished change.
    /// </summary>
    private void RecoverFromCrash(MasterDecision decision)
    {
        Configuration = decision.Configuration;
        _highestNumber = decision.Highest;
        DurableConfiguration = Configuration;
        foreach (var server in Configuration.Servers)
            _leaseEndByServer[server] = Now + options.Lease * ClockDriftFactor;
        if (_highestNumber > Configuration.Number) Publish(CreateConfiguration(Configuration.Servers));
    }

    /// <summary>Gives these servers a new configuration number, and persists it.</summary>
    private Configuration CreateConfiguration(IReadOnlyList<NodeId> servers)
    {
        _highestNumber++;
        PersistDecision();
        return new(_highestNumber, servers);
    }

    private void PersistDecision()
    {
        // A reboot must never take back a configuration that the master has announced.
        Assert(DurableConfiguration.Number >= Configuration.Number);
        new Journal<MasterDecision>(Disk).Append([new(DurableConfiguration, _highestNumber)]);
    }

    private void Publish(Configuration next)
    {
        Assert(next.Number >= Configuration.Number);
        Configuration = next;
        CommitConfiguration(next);
        RecordEvent($"configuration {next}");
        foreach (var node in next.Servers.Concat(clients)) Send(node, new NewConfiguration(next));
    }
}
