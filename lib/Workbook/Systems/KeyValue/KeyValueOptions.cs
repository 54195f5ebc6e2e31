using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>The settings of a key/value store: its servers, its clients, and Raft.</summary>
public sealed record KeyValueOptions
{
    /// <summary>The labs' timing, see <see cref="RaftOptions.Lab"/>.</summary>
    public static readonly KeyValueOptions Lab = new() { Raft = RaftOptions.Lab };

    /// <summary>A store on the paper's Raft, see <see cref="RaftRules.Paper"/>.</summary>
    public static readonly KeyValueOptions Paper = new() { Raft = new() { Rules = RaftRules.Paper } };

    /// <summary>Raft's timing and rules.</summary>
    public RaftOptions Raft { get; init; } = new();

    /// <summary>The store's rules.</summary>
    public KeyValueRules Rules { get; init; } = KeyValueRules.All;

    /// <summary>The way in which the leader answers gets.</summary>
    public ReadMode Reads { get; init; } = ReadMode.Log;

    /// <summary>
    /// A snapshot is taken when Raft's log has that many bytes (lab 3B's <c>maxraftstate</c>); null
    /// takes none.
    /// </summary>
    public long? MaxRaftState { get; init; }

    /// <summary>
    /// The interval at which a server checks that it still leads the term in which it logged its
    /// clients' commands; 100 ms by default.
    /// </summary>
    public TimeSpan PollInterval { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The time that a client waits for one server before it asks the next; 250 ms by default.
    /// </summary>
    public TimeSpan RetryAfter { get; init; } = 250.Milliseconds();

    /// <summary>
    /// The time that a client pauses after it has made one attempt per server without finding a
    /// leader; 50 ms by default.
    /// </summary>
    public TimeSpan Backoff { get; init; } = 50.Milliseconds();

    /// <summary>
    /// The time after which a client gives up on a request, without knowing its outcome. Null means
    /// never, as in lab 3.
    /// </summary>
    public TimeSpan? RequestTimeout { get; init; }

    internal StoreClientOptions ClientOptions => new()
    {
        RetryAfter = RetryAfter,
        RequestTimeout = RequestTimeout,
        SameSequenceOnRetry = Rules.SameSequenceOnRetry,
    };

    internal KeyValueOptions Validate()
    {
        if (MaxRaftState is <= 0)
            throw new ArgumentException(
                $"No log is as short as {MaxRaftState} bytes; give a size above 0, or null for no snapshots.");
        if (RetryAfter > TimeSpan.Zero && PollInterval > TimeSpan.Zero) return this;
        throw new ArgumentException(
            "Clients and servers must wait for some time before they look again; give RetryAfter and PollInterval above 0.");
    }
}
