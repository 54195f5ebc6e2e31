using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>How long things take, the same for servers and master.</summary>
public sealed record ChainOptions
{
    /// <summary>How often a server tells the master that it is there.</summary>
    public TimeSpan Beat { get; init; } = 10.Milliseconds();

    /// <summary>After how much silence the master takes a server out.</summary>
    public TimeSpan Silence { get; init; } = 50.Milliseconds();

    /// <summary>
    /// For how long a server may trust what the master last told it, from when it asked. It has to
    /// end before the master names another tail.
    /// </summary>
    public TimeSpan Lease { get; init; } = 30.Milliseconds();

    /// <summary>How long it takes to copy all objects to a new server.</summary>
    public TimeSpan CopyTime { get; init; } = 5.Milliseconds();

    /// <summary>After how long a client, or a server before a silent one, sends again.</summary>
    public TimeSpan RetryAfter { get; init; } = 100.Milliseconds();
}

/// <summary>
/// What servers under a master have in common: they say that they are there, hear who serves, and
/// trust that for the time of a lease. They keep nothing on a disk (fail-stop, §2): whoever boots
/// again has nothing, whatever its name.
/// </summary>
/// <param name="master">Whom it listens to.</param>
/// <param name="first">The configuration that the service begins with; null for a server that comes
/// later, or again.</param>
/// <param name="options">How long things take.</param>
public abstract class ConfiguredServer(NodeId master, Configuration? first, ChainOptions options) : Process
{
    /// <summary>
    /// The newest configuration that it knows and is in; null while it has nothing.
    /// </summary>
    public Configuration? Configuration { get; private set; } = first;

    /// <summary>Whether the master counts on it; not yet while it catches up.</summary>
    public bool IsMember { get; private set; } = first is not null;

    /// <summary>Whether it may still trust its configuration.</summary>
    public bool HasLease => Now < LeaseUntil;

    /// <summary>Until when it may.</summary>
    protected Instant LeaseUntil { get; private set; }

    /// <summary>How long things take.</summary>
    protected ChainOptions Options => options;

    /// <summary>Whom it listens to.</summary>
    protected NodeId Master => master;

    /// <summary>The server before it; null for the first.</summary>
    protected NodeId? Predecessor => Configuration?.Before(Self);

    /// <summary>The server behind it; null for the last.</summary>
    protected NodeId? Successor => Configuration?.After(Self);

    /// <summary>Its latest lease.</summary>
    internal (Instant Since, TimeSpan Length) Lease() => (LeaseUntil - options.Lease, options.Lease);

    /// <inheritdoc/>
    protected override void Start()
    {
        Spawn(Listen);
        After(options.Beat, Beat);
    }

    /// <summary>
    /// Its place has changed; <paramref name="before"/> is the configuration that it was a member
    /// of, null if of none.
    /// </summary>
    protected abstract void Moved(Configuration? before);

    /// <summary>
    /// It is out: what it has may be wrong by now, and it begins anew with nothing.
    /// </summary>
    protected abstract void Forget();

    /// <summary>It may trust its configuration, again or still.</summary>
    protected virtual void Trust()
    {
    }

    /// <summary>Now and then: whatever has no answer may be sent again.</summary>
    protected virtual void Remind()
    {
    }

    /// <summary>It is to be in that configuration as soon as it has what the others have.</summary>
    protected void Prepare(Configuration next) => (Configuration, IsMember) = (next, false);

    /// <summary>Takes the master's word, unless it is older than what was heard before.</summary>
    protected void Hear(Configuration news)
    {
        if (!news.Has(Self))
        {
            if (Configuration is null || news.Number < Configuration.Number) return;
            Forget();
            (Configuration, IsMember) = (null, false);
        }
        else if (Configuration is { } known
            && (news.Number > known.Number || (news.Number == known.Number && !IsMember)))
        {
            var before = IsMember ? known : null;
            (Configuration, IsMember) = (news, true);
            Moved(before);
            if (before is null) Spawn(Listen);
        }
    }

    /// <summary>Asks the master who serves.</summary>
    protected virtual async Task Listen()
    {
        var asked = Now;
        var reply = await Call<HeartbeatReply>(
            master, new Heartbeat(IsMember ? Configuration!.Number : 0), options.Silence);
        if (reply is null) return;
        Hear(reply.Configuration);
        if (!reply.HasLease || !IsMember) return;
        LeaseUntil = asked + options.Lease;
        Trust();
    }

    private void Beat()
    {
        After(options.Beat, Beat);
        Spawn(Listen);
        Remind();
    }
}
