using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A server under a master. It sends heartbeats, learns the configuration, and trusts that while
/// its lease lasts. It has no disk (fail-stop, §2), so a rebooted server is empty, even under its
/// old name.
/// </summary>
/// <param name="initial">
/// The configuration that the service begins with. Null for a server that joins later or reboots.
/// </param>
/// <param name="options">The timeouts and intervals.</param>
public abstract class ConfiguredServer(NodeId master, Configuration? initial, ChainOptions options) : Process
{
    /// <summary>
    /// The newest known configuration that includes this server. Null while the server is empty.
    /// </summary>
    public Configuration? Configuration { get; private set; } = initial;

    /// <summary>
    /// Whether this server is a full member. It is false while the server catches up.
    /// </summary>
    public bool IsMember { get; private set; } = initial is not null;

    /// <summary>Whether it may still trust its configuration.</summary>
    public bool HasLease => Now < LeaseUntil;

    /// <summary>
    /// The number of the newest configuration in a reply of the master; null before the first
    /// reply since this server booted.
    /// </summary>
    protected long? LatestPublishedNumber { get; private set; }

    /// <summary>The end of the lease.</summary>
    protected Instant LeaseUntil { get; private set; }

    /// <summary>The timeouts and intervals.</summary>
    protected ChainOptions Options => options;

    /// <summary>The master.</summary>
    protected NodeId Master => master;

    /// <summary>The server before it; null for the first.</summary>
    protected NodeId? Predecessor => Configuration?.PredecessorOf(Self);

    /// <summary>The server behind it; null for the last.</summary>
    protected NodeId? Successor => Configuration?.SuccessorOf(Self);

    /// <summary>Its latest lease.</summary>
    internal (Instant Since, TimeSpan Length) GetLease() => (LeaseUntil - options.Lease, options.Lease);

    /// <inheritdoc/>
    protected override void Start()
    {
        Spawn(SendHeartbeat);
        After(options.HeartbeatInterval, OnHeartbeatTimer);
    }

    /// <summary>
    /// Runs after the configuration has changed. <paramref name="before"/> is the old one, or null
    /// if this server was not a member.
    /// </summary>
    protected abstract void OnConfigurationChanged(Configuration? before);

    /// <summary>
    /// Drops all data after this server was removed, because the data may be stale.
    /// </summary>
    protected abstract void DropData();

    /// <summary>Runs when the server gets or renews its lease.</summary>
    protected virtual void AnswerWaitingQueries()
    {
    }

    /// <summary>
    /// Runs with every heartbeat, so that the server can resend unanswered messages.
    /// </summary>
    protected virtual void OnHeartbeat()
    {
    }

    /// <summary>
    /// Prepares to join a configuration. The server becomes a member after it has caught up.
    /// </summary>
    protected void PrepareToJoin(Configuration next)
    {
        Configuration = next;
        IsMember = false;
    }

    /// <summary>
    /// Adopts a configuration from the master, unless this server knows a newer one.
    /// </summary>
    protected void AdoptConfiguration(Configuration announced)
    {
        if (!announced.Has(Self))
        {
            if (Configuration is null || announced.Number < Configuration.Number) return;
            DropData();
            Configuration = null;
            IsMember = false;
        }
        else if (Configuration is { } known && IsNewerOrConfirmsJoin(announced, known))
        {
            var before = IsMember ? known : null;
            Configuration = announced;
            IsMember = true;
            OnConfigurationChanged(before);
            if (before is null) Spawn(SendHeartbeat);
        }
    }

    /// <summary>
    /// Sends a heartbeat, and learns the configuration and the lease from the reply. A server that
    /// is not a member reports configuration 0.
    /// </summary>
    protected virtual async Task SendHeartbeat()
    {
        var sentAt = Now;
        var heartbeat = new Heartbeat(IsMember ? Configuration!.Number : 0);
        var reply = await Call(master, heartbeat, options.FailureTimeout);
        if (reply is null) return;

        LatestPublishedNumber = Math.Max(LatestPublishedNumber ?? 0, reply.Configuration.Number);
        AdoptConfiguration(reply.Configuration);
        if (!reply.HasLease || !IsMember) return;
        LeaseUntil = sentAt + options.Lease;
        AnswerWaitingQueries();
    }

    /// <summary>A joining server knows its configuration before the master confirms it.</summary>
    private bool IsNewerOrConfirmsJoin(Configuration announced, Configuration known) =>
        announced.Number > known.Number || (announced.Number == known.Number && !IsMember);

    private void OnHeartbeatTimer()
    {
        After(options.HeartbeatInterval, OnHeartbeatTimer);
        Spawn(SendHeartbeat);
        OnHeartbeat();
    }
}
