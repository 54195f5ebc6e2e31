using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Frangipani;

public sealed partial record FrangipaniRules
{
    /// <summary>
    /// Each rule, with its source, its harm, and a scenario that goes wrong without it. A source is
    /// a section of the paper, or "L12" for lecture 12.
    /// </summary>
    public static RuleTable<FrangipaniRules> Table { get; } = new("Frangipani", scripted: FindScriptedStory)
    {
        { nameof(FlushBeforeRelease), "§5",
            "the next reader gets the old contents from Petal",
            FrangipaniScenarios.Sharing },
        { nameof(DropCacheOnRelease), "§5",
            "a workstation reads a stale copy from its own cache",
            FrangipaniScenarios.Sharing },
        { nameof(KeepLocksUntilDone), "L12",
            "a file that is being moved is in neither directory",
            FrangipaniScenarios.Moves },
        { nameof(LockInOrder), "§5",
            "two moves in opposite directions wait for each other forever",
            FrangipaniScenarios.Moves },
        { nameof(LogBeforeMetadata), "§4",
            "a crash leaves a name that leads to no file",
            FrangipaniScenarios.Crashes, /* seeds: */ 20 },
        { nameof(ReplayOnlyNewer), "§4", "replaying an old log undoes newer changes", FrangipaniScenarios.Crashes },
        { nameof(ReplayBeforeRelease), "§4, §6",
            "other workstations use a directory that recovery has not repaired yet",
            FrangipaniScenarios.Crashes },
        { nameof(StopWritingEarly), "§6",
            "a delayed write overwrites the next lock holder's changes",
            FrangipaniScenarios.CutOff, /* seeds: */ 1000 },
        new RuleExplanation(nameof(ReplayOnlyNewer), "recovery skips this record, because the disk is newer"),
        new RuleExplanation(nameof(StopWritingEarly), "a workstation sends no write so late in its lease")
        {
            When = record => record.Event is LateWriteSent,
        },
        new RuleExplanation(nameof(DropCacheOnRelease), "the workstation drops its copy when it releases the lock")
        {
            When = record => record.Event is CachedWithoutLock,
        },
        new RuleExplanation(nameof(ReplayBeforeRelease), "the locks stay taken until the log is replayed")
        {
            When = record => record.Event is LocksFreedEarly,
        },
    };

    private static Story? FindScriptedStory(string rule) => rule switch
    {
        nameof(KeepLocksUntilDone) => Table.TellStory(rule, FrangipaniStories.Move),
        nameof(LogBeforeMetadata) => Table.TellStory(rule, FrangipaniStories.HalfSaved),
        nameof(ReplayOnlyNewer) => Table.TellStory(rule, FrangipaniStories.PlayOldLog),
        _ => null,
    };
}
