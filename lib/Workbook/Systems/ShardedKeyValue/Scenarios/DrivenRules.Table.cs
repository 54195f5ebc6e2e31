using Workbook.Check;
using Workbook.Draw;

namespace Workbook.ShardedKeyValue;

public sealed partial record DrivenRules
{
    /// <summary>
    /// Each rule, with a scenario that goes wrong without it. Failing runs are shown without
    /// shrinking.
    /// </summary>
    public static RuleTable<DrivenRules> Table { get; } = new(
        "Sharded key/value store with movers",
        isShrunk: false,
        scripted: FindStory)
    {
        { nameof(FenceByNumber), "lab 5C of 2025",
            "a replaced mover's late order removes a shard that is in use again",
            DrivenScenarios.DeposedMover },
        { nameof(StoreNextFirst), "lab 5B of 2025",
            "a mover dies, and nobody knows where the shard was going",
            DrivenScenarios.DyingMover },
        { nameof(PostByVersionedPut), "lab 5C of 2025",
            "two movers give one shard to two groups",
            DrivenScenarios.TwoMovers },
        { nameof(RememberEarlierAttempt), "lab 2 of 2025",
            "a client reports that its put failed, although it took effect",
            DrivenScenarios.EverythingAtOnce },
        new RuleExplanation(nameof(PostByVersionedPut), "only one mover can post a plan with this number")
        {
            When = record => record.Event is ShardFrozen,
        },
        new RuleExplanation(nameof(RememberEarlierAttempt), "c1 reports that it does not know the outcome"),
        new RuleExplanation(nameof(FenceByNumber), "the groups refuse the orders of an older configuration"),
        new RuleExplanation(nameof(StoreNextFirst), "the next mover finds the stored plan, and finishes it"),
    };

    private static Story? FindStory(string rule)
    {
        if (rule != nameof(RememberEarlierAttempt)) return null;
        var runWithoutRule = DrivenScenarios.PlayLostReply(All with { RememberEarlierAttempt = false });
        var runWithRule = DrivenScenarios.PlayLostReply(All);
        return runWithoutRule.Story(runWithRule);
    }
}
