using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>The properties of ZooKeeper (§2.3), and of the recipes built on it (§2.4).</summary>
internal static class ZooKeeperProperties
{
    public static readonly Property OwnWrites = new(
        "Read your writes",
        "A client's read sees all of that client's earlier writes.",
        "A client misses its own write");

    public static readonly Property SameTree = new(
        "Replica agreement", "After the same write, all servers have the same tree.", "The servers' trees differ");

    public static readonly Property LinearizableWrites = new(
        "Linearizable writes",
        "Writes take effect one at a time, in an order that respects real time.",
        "Two writes contradict each other");

    public static readonly Property MonotonicReads = new(
        "Monotonic reads", "A client never sees an older state than it has seen before.", "A client goes back in time");

    public static readonly Property Sync = new(
        "Sync",
        "A read after a sync sees every write that finished before the sync.",
        "A read is stale despite a sync");

    public static readonly Property RealReads = new(
        "Consistent reads", "A read returns data that the tree really held.", "A client reads data that never existed");

    public static readonly Property NotificationOrder = new(
        "Notification order",
        "A client hears of a watched change before it sees any later data.",
        "New data overtakes its notification");

    public static readonly Property SessionEnd = new(
        "Session fencing", "A session that has ended changes nothing.", "An expired session still writes");

    public static readonly Property TrueExpiry = new(
        "Session expiry", "A client hears that its session is over only if it is.", "A client gives up a live session");

    public static readonly Property ClientOrder = new(
        "FIFO client order",
        "A client's requests take effect in the order in which it sent them.",
        "An old write lands after a newer one");

    public static readonly Property Fencing = new(
        "Fencing",
        "Once a new coordinator has written, the old one can no longer write.",
        "A replaced coordinator overwrites a file");

    public static readonly Property MutualExclusion = new(
        "Mutual exclusion", "At most one client holds a lock.", "Two clients hold the lock");

    public static readonly Property WholeConfiguration = new(
        "Atomic configuration",
        "A reader uses the old configuration or the new one, never a mix.",
        "A reader mixes two configurations");

    public static readonly Property Convergence = new(
        "Convergence", "Once the faults are over, all servers catch up.", "A server stays behind",
        PropertyKind.Liveness);

    public static readonly Property Specification = new(
        "Specification", "Requests and recipes do what the paper says.", "A client gets a wrong result");

    public static readonly Property Ephemeral = new(
        "Ephemeral znodes", "An ephemeral znode disappears when its session ends.", "A znode outlives its session");
}
