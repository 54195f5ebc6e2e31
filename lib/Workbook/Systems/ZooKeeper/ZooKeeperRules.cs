namespace Workbook.ZooKeeper;

/// <summary>
/// ZooKeeper's rules, all switched on. The last three are up to the client programs. Switch
/// one off and look for a run that goes wrong.
/// </summary>
public sealed partial record ZooKeeperRules
{
    /// <summary>All rules.</summary>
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
}
