using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>The settings of a sharded store: its groups, its clients, and Raft.</summary>
public sealed record ShardedKeyValueOptions
{
    /// <summary>The labs' timing, see <see cref="RaftOptions.Lab"/>.</summary>
    public static readonly ShardedKeyValueOptions Lab = new() { Raft = RaftOptions.Lab };

    /// <summary>
    /// Raft's timing and rules. A follower may hand a shard to another group once it has applied
    /// the configuration. So by default, leaders announce each commit at once.
    /// </summary>
    public RaftOptions Raft { get; init; } = new() { TellCommitsAtOnce = true };

    /// <summary>The rules of controller and groups.</summary>
    public ShardedKeyValueRules Rules { get; init; } = ShardedKeyValueRules.All;

    /// <summary>
    /// A group's server takes a snapshot when Raft's log has that many bytes (the labs'
    /// <c>maxraftstate</c>); null takes none.
    /// </summary>
    public long? MaxRaftState { get; init; }

    /// <summary>
    /// The interval at which a group's leader asks for the next configuration; 100 ms by default.
    /// </summary>
    public TimeSpan ConfigurationPollInterval { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The time that a client or a group waits for one server before it asks the next; 250 ms by
    /// default.
    /// </summary>
    public TimeSpan RetryAfter { get; init; } = 250.Milliseconds();

    /// <summary>
    /// The time that a client or a group pauses after all servers have refused it; 20 ms by
    /// default.
    /// </summary>
    public TimeSpan Backoff { get; init; } = 20.Milliseconds();

    /// <summary>
    /// The time after which a client gives up on a request, without knowing its outcome. Null means
    /// never, as in the labs.
    /// </summary>
    public TimeSpan? RequestTimeout { get; init; }

    /// <summary>Whether <see cref="MaxRaftState"/> holds for the controller, too.</summary>
    internal bool ControllerTakesSnapshots { get; init; }

    internal StoreClientOptions ClientOptions => new() { RetryAfter = RetryAfter, RequestTimeout = RequestTimeout };

    internal ShardedKeyValueOptions Validate()
    {
        if (MaxRaftState is <= 0)
            throw new ArgumentException(
                $"No log is as short as {MaxRaftState} bytes; give a size above 0, or null for no snapshots.");
        if (RetryAfter > TimeSpan.Zero && ConfigurationPollInterval > TimeSpan.Zero && Backoff > TimeSpan.Zero)
            return this;
        throw new ArgumentException(
            "A retry must wait for some time; give RetryAfter, Backoff and ConfigurationPollInterval above 0.");
    }
}
