using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Mutated.Transactions;

public sealed partial record TransactionRules
{
    /// <summary>Each rule, with a scenario that goes wrong without it.</summary>
    /// <remarks>
    /// A row has the rule, its source, its harm and the scenario. A number after that is the
    /// number of seeds to explore for a rare harm. The source “L11” is lecture 11, and “ours”
    /// marks a rule that we have added.
    /// </remarks>
    public static RuleTable<TransactionRules> Table { get; } = new("Transactions", scripted: FindScriptedStory)
    {
        { nameof(HoldLocksToEnd), "L11, §9.5.3",
            "an audit sees half a transfer, or an update is lost",
            TransactionScenarios.Quiet },
        { nameof(LockReads), "L11", "two transactions each miss the other's write", TransactionScenarios.Skew },
        { nameof(BreakDeadlocks), "L11", "transactions wait for each other forever", TransactionScenarios.Quiet },
        { nameof(ForcePrepared), "L11",
            "a participant crashes and forgets its half of a committed transfer",
            TransactionScenarios.Crashes, 10 },
        { nameof(RestoreLocks), "§9.6.3",
            "a client uses a record that a prepared transaction is about to change",
            TransactionScenarios.Crashes, 50 },
        { nameof(ForceDecision), "L11",
            "the coordinator says “commit”, crashes, and then says “abort”",
            TransactionScenarios.Crashes, 20 },
        { nameof(BlockAfterYes), "L11",
            "one participant aborts a transfer that the others commit",
            TransactionScenarios.Crashes, 100 },
        { nameof(ForceOutcomeBeforeAck), "L11",
            "a participant loses a commit that the coordinator has already forgotten",
            TransactionScenarios.Crashes, 10 },
        { nameof(ForgetAfterAllAcks), "L11",
            "a participant that missed “commit” is later told “abort”",
            TransactionScenarios.Crashes, 20 },
        { nameof(NoticeRestarts), "ours",
            "a transaction commits without the steps that a crash erased",
            TransactionScenarios.Crashes, 20 },
        { nameof(FilterDuplicates), "L11, §9.6.3",
            "a deposit that arrives twice is added twice",
            TransactionScenarios.Crashes },
        new RuleExplanation(nameof(BreakDeadlocks), "a transaction times out and aborts, which frees its lock"),
        new RuleExplanation(nameof(ForceDecision), "the decision goes to disk first, and survives a crash")
        {
            When = record => record.Event is DecisionKeptInMemory,
        },
        new RuleExplanation(nameof(NoticeRestarts), "the participant refuses, and the transaction aborts")
        {
            When = record => record.Event is ForgottenWorkContinued,
        },
    };

    private static Story? FindScriptedStory(string rule) => rule switch
    {
        nameof(LockReads) => Table.TellStory(rule, TransactionStories.Skew),
        nameof(BreakDeadlocks) => Table.TellStory(rule, TransactionStories.PlayDeadlock),
        nameof(BlockAfterYes) => Table.TellStory(rule, TransactionStories.LostDecision),
        nameof(FilterDuplicates) => Table.TellStory(rule, TransactionStories.PlayDuplicate),
        _ => null,
    };
}
