using Workbook.Check;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

public sealed partial record ZooKeeperRules
{
    /// <summary>
    /// Each rule, with its source (a section of the paper, "L9" for lecture 9, or a release), the
    /// harm that it prevents, and a story that goes wrong without it.
    /// </summary>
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
        { nameof(WatchOnlyPredecessor), "§2.4", "each release wakes every waiting client", DescribeHerdEffect },
        new RuleExplanation(nameof(CheckAgainstPending), "s1 sees the pending create, and refuses the second one")
        {
            When = record => ZooKeeperExplanation.LastTransactionOf(record) is CreateTxn { Data: "c2" },
        },
        new RuleExplanation(nameof(FenceOutsideStore), "the file server refuses the lower epoch"),
        new RuleExplanation(nameof(KeepClientOrder), "this request waits for the write of /f2")
        {
            When = record => record.Message is Packet { Content: Forward { Request: Create } },
        },
        new RuleExplanation(nameof(LogResults), "the log holds results, so a second replay changes nothing")
        {
            When = record => record.Event is NodeRestarted,
        },
        new RuleExplanation(nameof(NotifyFirst), "s3 notifies c2 now, before it answers another read")
        {
            When = record => record.Message is AppendEntries,
        },
        new RuleExplanation(nameof(RefuseClosedSessions), "the leader refuses a request from an ended session")
        {
            When = record => record.Message is Packet { Content: Forward { Request: SetData } },
        },
        new RuleExplanation(nameof(RefuseMovedSessions), "the leader refuses requests from the old connection")
        {
            When = record => record.Message is Packet { Content: Forward { Request: SetData { Data: "10" } } },
        },
    };

    private static string DescribeHerdEffect()
    {
        var withoutRule = ZooKeeperStories.CountNotifications(waiting: 10, new() { WatchOnlyPredecessor = false });
        var withRule = ZooKeeperStories.CountNotifications(waiting: 10);
        return $"Ten clients get {withoutRule} notifications instead of {withRule}.";
    }
}
