using Workbook.Check;

namespace Workbook.ZooKeeper;

/// <summary>
/// ZooKeeper's precautions, all switched on. The last three are up to the client programs. Switch
/// one off and look for a run that goes wrong.
/// </summary>
public sealed record ZooKeeperRules
{
    /// <summary>All precautions.</summary>
    public static readonly ZooKeeperRules All = new();

    /// <summary>
    /// The leader checks a request against the tree plus all pending writes (§4.1). Without it, two
    /// clients create the same znode.
    /// </summary>
    public bool CheckAgainstPending { get; init; } = true;

    /// <summary>
    /// The log holds results, which can safely be applied twice, rather than requests (§4.1, §4.3).
    /// Without it, a server that boots from a snapshot repeats operations.
    /// </summary>
    public bool LogResults { get; init; } = true;

    /// <summary>
    /// A client's requests are executed in the order they were sent (§2.3). Without it,
    /// <c>ready</c> appears before the configuration that it announces.
    /// </summary>
    public bool KeepClientOrder { get; init; } = true;

    /// <summary>
    /// A read waits for the client's own earlier writes (§2.3, L9). Without it a client does not
    /// see what it has just written.
    /// </summary>
    public bool ReadsWaitForOwnWrites { get; init; } = true;

    /// <summary>
    /// An event reaches a client before the data that it announces (§2.3). Without it a reader
    /// mixes old and new configuration.
    /// </summary>
    public bool NotifyFirst { get; init; } = true;

    /// <summary>
    /// A server does not serve a client that has seen newer state than the server has (§4.4).
    /// Without it, a client that switches servers sees time run backwards.
    /// </summary>
    public bool CatchUpBeforeServing { get; init; } = true;

    /// <summary>
    /// The leader confirms that it still leads before it answers a sync. Without it, a read after a
    /// sync is stale.
    /// </summary>
    public bool ConfirmLeaderOnSync { get; init; } = true;

    /// <summary>
    /// A session that has ended can no longer change anything (L9). Without it, a replaced
    /// coordinator can still write.
    /// </summary>
    public bool RefuseClosedSessions { get; init; } = true;

    /// <summary>
    /// The leader accepts a session's requests only from the client's current connection (ZooKeeper
    /// 3.2). Without it, a late old write undoes a newer one.
    /// </summary>
    public bool RefuseMovedSessions { get; init; } = true;

    /// <summary>
    /// An outside store refuses writes from an older epoch (L9). Without it, a replaced coordinator
    /// overwrites its successor's files.
    /// </summary>
    public bool FenceOutsideStore { get; init; } = true;

    /// <summary>
    /// A woken client checks again whether it is first (§2.4). Without this rule, the client takes
    /// the lock when one ahead of it merely gives up.
    /// </summary>
    public bool LookAgainAfterEvent { get; init; } = true;

    /// <summary>
    /// A waiting client watches only its predecessor (§2.4). Without it, each release wakes every
    /// waiting client.
    /// </summary>
    public bool WatchOnlyPredecessor { get; init; } = true;

    /// <summary>Each rule, with a story that goes wrong without it.</summary>
    public static RuleTable<ZooKeeperRules> Table { get; } = new("ZooKeeper", isShrunk: false)
    {
        { nameof(CheckAgainstPending), "§4.1",
            "two clients create the same znode, and both believe that they hold the lock",
            ZooKeeperStories.TwoCreates },
        { nameof(LogResults), "§4.1, §4.3",
            "a server that boots from a snapshot applies some writes twice",
            ZooKeeperStories.FuzzySnapshot },
        { nameof(KeepClientOrder), "§2.3",
            "“ready” appears before the configuration is complete",
            ZooKeeperStories.Ready },
        { nameof(ReadsWaitForOwnWrites), "§2.3, L9",
            "a client does not see what it has just written",
            ZooKeeperStories.OwnWrite },
        { nameof(NotifyFirst), "§2.3",
            "a reader mixes old and new configuration, and is told too late",
            ZooKeeperStories.LateEvent },
        { nameof(CatchUpBeforeServing), "§4.4",
            "a client that goes to another server sees time run backwards",
            ZooKeeperStories.Move },
        { nameof(ConfirmLeaderOnSync), "§4.4", "a read after a sync is stale", ZooKeeperStories.SyncAtOldLeader },
        { nameof(RefuseClosedSessions), "L9",
            "a coordinator that was replaced still changes the state",
            ZooKeeperStories.Deposed },
        { nameof(RefuseMovedSessions), "ZooKeeper 3.2",
            "an old write comes late and undoes a newer one of the same client",
            ZooKeeperStories.LateWrite },
        { nameof(FenceOutsideStore), "L9",
            "a replaced coordinator overwrites a file of the new one",
            ZooKeeperStories.Deposed },
        { nameof(LookAgainAfterEvent), "§2.4",
            "a waiting client dies, and the next one believes that it holds the lock",
            ZooKeeperStories.WaiterDies },
        {
            nameof(WatchOnlyPredecessor), "§2.4", "each release wakes every waiting client",
            () => $"Ten clients get {ZooKeeperStories.Notifications(10, new() { WatchOnlyPredecessor = false })}"
                + $" notifications instead of {ZooKeeperStories.Notifications(10)}."
        },
        new Cure(nameof(CheckAgainstPending), "s1 sees c2's pending create, and refuses c1's", "that c1 creates"),
        new Cure(nameof(FenceOutsideStore), "the file server refuses the lower epoch"),
        new Cure(nameof(KeepClientOrder), "this request waits for the write of /f2", "creates /ready"),
        new Cure(nameof(LogResults), "the log holds results, so a second replay changes nothing", "replays"),
        new Cure(nameof(NotifyFirst), "s3 notifies c2 now, before it answers another read", "learns"),
        new Cure(nameof(RefuseClosedSessions), "the leader refuses a request from an ended session", "request to set"),
        new Cure(nameof(RefuseMovedSessions), "the leader refuses requests from the old connection", "“10” reaches"),
    };
}
