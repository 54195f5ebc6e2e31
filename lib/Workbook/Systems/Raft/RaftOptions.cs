using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>The way in which the leader answers read-only requests.</summary>
public enum ReadMode
{
    /// <summary>
    /// The read goes through the log, like a write. The labs require this (lecture 7).
    /// </summary>
    Log,

    /// <summary>
    /// The leader answers from its own state, once a round of heartbeats has confirmed that it is
    /// still the leader (§8, ReadIndex). A new leader first commits an entry of its own term.
    /// </summary>
    ReadIndex,

    /// <summary>
    /// The leader answers from its own state at once, as long as a majority has promised not to
    /// elect another leader (§8, lecture 7). A new leader first commits an entry of its own term.
    /// </summary>
    Lease,
}

/// <summary>The settings of a Raft server.</summary>
public sealed record RaftOptions
{
    /// <summary>
    /// The labs' settings: ten heartbeats per second, slower elections (lab 2A), no check quorum,
    /// and no no-op entries, so that commands are numbered from 1.
    /// </summary>
    public static readonly RaftOptions Lab = new()
    {
        HeartbeatInterval = 100.Milliseconds(),
        ElectionTimeoutMin = 300.Milliseconds(),
        ElectionTimeoutMax = 600.Milliseconds(),
        Rules = RaftRules.Paper with { NoOpAtTermStart = false },
    };

    private readonly bool? _tellCommitsAtOnce;

    /// <summary>The shortest election timeout; above 0, and 150 ms by default (§9.3).</summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = 150.Milliseconds();

    /// <summary>
    /// The longest election timeout; 300 ms by default. Draws are uniform (§5.2).
    /// </summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = 300.Milliseconds();

    /// <summary>
    /// The longest time between a leader's heartbeats; above 0, and 50 ms by default. Keep it well
    /// under the shortest election timeout (§5.6).
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = 50.Milliseconds();

    /// <summary>The rules that servers follow; <see cref="RaftRules.All"/> by default.</summary>
    public RaftRules Rules { get; init; } = RaftRules.All;

    /// <summary>
    /// Whether a server first asks if it could win, before it starts an election (dissertation
    /// §9.6).
    /// </summary>
    public bool PreVote { get; init; }

    /// <summary>
    /// The largest drift between two clocks, as a fraction: 0.1 means that one clock counts at
    /// least 90 ms while another counts 100 ms. Leases are shortened by this fraction. It is at
    /// least 0 and below 1, and 0.1 by default.
    /// </summary>
    public double ClockDriftBound { get; init; } = 0.1;

    /// <summary>
    /// Whether a leader announces each commit at once, instead of with the next entries or
    /// heartbeat. This helps services whose followers answer clients. It costs one more round of
    /// messages per commit, and is off unless the service's own options have it on.
    /// </summary>
    public bool TellCommitsAtOnce
    {
        get => _tellCommitsAtOnce ?? false;
        init => _tellCommitsAtOnce = value;
    }

    /// <summary>The most entries per AppendEntries; 1 or more, and 1,000 by default.</summary>
    public int MaxEntries { get; init; } = 1000;

    /// <summary>A sentence for errors about a group that does not answer (§5.6).</summary>
    internal static string SlowNetworkAdvice =>
        "On a slow network, raise ElectionTimeoutMin and ElectionTimeoutMax in RaftOptions to 3 and 6 round trips.";

    /// <summary>A caller's options, which keep a service's way of announcing commits.</summary>
    internal RaftOptions OverrideWith(RaftOptions? options) =>
        options is null ? this : options with { TellCommitsAtOnce = options._tellCommitsAtOnce ?? TellCommitsAtOnce };

    internal RaftOptions Validate()
    {
        if (ElectionTimeoutMin <= TimeSpan.Zero || ElectionTimeoutMax < ElectionTimeoutMin)
            throw new ArgumentException(
                $"Election timeouts from {ElectionTimeoutMin} to {ElectionTimeoutMax} are invalid; "
                + "give 0 < minimum <= maximum.");

        if (HeartbeatInterval <= TimeSpan.Zero)
            throw new ArgumentException("A leader needs a heartbeat interval above 0.");
        if (ClockDriftBound is < 0 or >= 1)
            throw new ArgumentException(
                $"A drift bound of {ClockDriftBound} is out of range; give one from 0 to just below 1.");
        if (MaxEntries < 1) throw new ArgumentException("An AppendEntries must be able to hold at least one entry.");
        return this;
    }
}
