using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>The settings of servers and clients.</summary>
public sealed record ZooKeeperOptions
{
    /// <summary>
    /// A session and its ephemeral znodes end after this much silence from the client; 1 s by
    /// default.
    /// </summary>
    public TimeSpan SessionTimeout { get; init; } = 1.Seconds();

    /// <summary>
    /// The interval at which servers report live sessions to the leader, and the leader expires the
    /// others; 50 ms by default.
    /// </summary>
    public TimeSpan Tick { get; init; } = 50.Milliseconds();

    /// <summary>
    /// A snapshot begins when Raft's log has that many bytes; null takes none by itself.
    /// </summary>
    public long? MaxRaftState { get; init; }

    /// <summary>The number of znodes that a snapshot writes per step; 1 by default.</summary>
    public int SnapshotStep { get; init; } = 1;

    /// <summary>
    /// The pause between two steps of a snapshot, during which writes continue; 1 ms by default.
    /// </summary>
    public TimeSpan SnapshotDelay { get; init; } = 1.Milliseconds();

    /// <summary>
    /// Raft's timing and rules. Followers answer clients, so they hear of a commit at once.
    /// </summary>
    public RaftOptions Raft { get; init; } = new() { TellCommitsAtOnce = true };

    /// <summary>
    /// Options with which a leader that is cut off from the majority does not step down. A scenario
    /// then has time to ask that old leader for a sync.
    /// </summary>
    internal static ZooKeeperOptions WithoutCheckQuorum { get; } =
        new() { Raft = new() { TellCommitsAtOnce = true, Rules = RaftRules.Paper } };

    /// <summary>The rules.</summary>
    public ZooKeeperRules Rules { get; init; } = ZooKeeperRules.All;

    internal ZooKeeperOptions Validate()
    {
        if (SessionTimeout < 4 * Tick)
            throw new ArgumentException(
                $"The leader hears of clients every {Tick}; a session must last four times that, or live clients are taken for dead.");
        if (Tick <= TimeSpan.Zero || SnapshotStep < 1)
            throw new ArgumentException("Give a tick above 0, and snapshots at least one znode at a time.");
        return this;
    }
}
