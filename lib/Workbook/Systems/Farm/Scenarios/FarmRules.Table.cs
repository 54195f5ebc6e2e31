using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Farm;

public sealed partial record FarmRules
{
    /// <summary>Each rule, with a scenario that goes wrong without it.</summary>
    /// <remarks>
    /// A row has the rule, its source, its harm and the scenario. A number after that is the
    /// number of seeds to explore for a rare harm. The source “L14” is lecture 14, and “2014” is
    /// the first FaRM paper.
    /// </remarks>
    public static RuleTable<FarmRules> Table { get; } = new("FaRM", scripted: FindScriptedStory)
    {
        { nameof(LockAtVersion), "§4",
            "two transactions change the same old value, and one update is lost",
            FarmScenarios.Quiet },
        { nameof(ValidateReads), "§4, L14", "two transactions each miss the other's write", FarmScenarios.Quiet },
        { nameof(ValidateSeesLocks), "L14",
            "a transaction relies on a value that is just being replaced",
            FarmScenarios.Quiet },
        { nameof(ValidateAfterLocking), "§4",
            "two rivals both pass validation before either has locked",
            FarmScenarios.Quiet, 150 },
        { nameof(RereadLocked), "2014",
            "a client reads the old value after the writer was told “done”",
            FarmScenarios.Quiet },
        { nameof(BackupsFirst), "§4",
            "a value that a client has read is lost with the primary",
            FarmScenarios.WithoutBackup },
        { nameof(AwaitCommitPrimary), "§4",
            "recovery aborts a transaction that was reported as committed",
            FarmScenarios.WithoutPrimary },
        { nameof(ApplyNewerOnly), "§5.4", "a late log record brings back an old value", FarmScenarios.Loss },
        { nameof(DrainLogs), "§5.3", "recovery overlooks a commit record, and a write is lost", FarmScenarios.Busy },
        { nameof(BlockRecovering), "§5.3", "a new primary serves old values", FarmScenarios.Loss },
        { nameof(RememberTruncated), "§5.3",
            "recovery undoes half of a committed transaction",
            FarmScenarios.CrashDuringTruncation },
        { nameof(PreciseMembership), "§5.2",
            "a client reads old values from an expelled primary",
            FarmScenarios.Expelled, 100 },
        new RuleExplanation(nameof(AwaitCommitPrimary), "C1 reports nothing until a primary has the record")
        {
            When = record => record.Event is OutcomeReported,
        },
        new RuleExplanation(nameof(RereadLocked), "C2 reads again until the lock is gone"),
        new RuleExplanation(nameof(ValidateAfterLocking), "both lock first, so at least one sees its rival's lock")
        {
            When = record => record.Event is ValidatedBeforeLocking,
        },
        new RuleExplanation(nameof(BlockRecovering), "a backup serves nothing until it is primary and has recovered"),
        new RuleExplanation(nameof(PreciseMembership), "a client reads nothing once its lease has expired"),
    };

    private static Story? FindScriptedStory(string rule) => rule switch
    {
        nameof(ValidateReads) => Table.TellStory(rule, FarmStories.Skew),
        nameof(RereadLocked) => Table.TellStory(rule, FarmStories.EarlyRead),
        nameof(AwaitCommitPrimary) => Table.TellStory(rule, FarmStories.LostCommit),
        _ => null,
    };
}
