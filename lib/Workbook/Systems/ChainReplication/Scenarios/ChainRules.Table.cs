using Workbook.Check;
using Workbook.Clusters;

namespace Workbook.ChainReplication;

public sealed partial record ChainRules
{
    /// <summary>
    /// Each rule, with its source (L10 is lecture 10) and a scenario that goes wrong without it. A
    /// number after the scenario is the minimum number of seeds to explore.
    /// </summary>
    public static RuleTable<ChainRules> Table { get; } = new(
        "Chain replication", scripted: ChainStories.FindChainStory)
    {
        { nameof(ReplyFromTail), "§3", "a client is told “done” and then reads the old value",
            ChainScenarios.SlowLinks },
        { nameof(QueryAtTail), "§5.1", "a client reads a value, and later an older one", ChainScenarios.SlowLinks },
        { nameof(OnlyTailAnswers), "§3",
            "a former tail shows a value that the new tail does not have yet",
            ChainScenarios.Crashes, 300 },
        { nameof(ResendSent), "§3, Figure 3",
            "a middle server dies, and its successors never get the update that it held",
            ChainScenarios.Crashes },
        { nameof(CatchUpBeforeServing), "§3",
            "a new tail misses the updates that arrived during the copy",
            ChainScenarios.Crashes },
        { nameof(TailLease), "L10", "a tail that was cut off answers with stale values", ChainScenarios.Partitions,
            300 },
        { nameof(IgnoreOldHead), "L10",
            "a deposed head's value wipes out an acknowledged update",
            ChainScenarios.WithoutMaster, 300 },
        { nameof(MasterDecides), "§3, L10",
            "each half of a divided chain goes on alone, and there are two tails",
            ChainScenarios.Partitions },
        { nameof(KeepOrder), "§3",
            "replicas apply updates in different orders, and a crash changes the value",
            ChainScenarios.Crashes },
        { nameof(RememberRequests), "§2, L10", "an append that is sent again is done twice",
            ChainScenarios.Partitions },
        { nameof(ForgetAcknowledged), "§3", "every server keeps every update forever",
            ChainScenarios.DescribeCostOfKeepingAll },
        new RuleExplanation(nameof(IgnoreOldHead), "s2 ignores s1, which is no longer its predecessor")
        {
            When = record => record.Message is StateChange { Key: "x" },
        },
        new RuleExplanation(nameof(KeepOrder), "s2 does not apply update 3 before update 2"),
        new RuleExplanation(nameof(QueryAtTail), "c2 asks only the tail, so it never sees “new” early")
        {
            When = record => record.Message is KeyValueReply { Value: not null },
        },
    };
}
