using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Frangipani;

public sealed partial record FrangipaniRules
{
    /// <summary>Each rule, with a scene that goes wrong without it.</summary>
    public static RuleTable<FrangipaniRules> Table { get; } = new("Frangipani", staged: Staged)
    {
        { nameof(FlushBeforeRelease), "§5",
            "the next reader gets the old contents from Petal",
            FrangipaniScenes.Sharing },
        { nameof(DropCacheOnRelease), "§5",
            "a workstation reads a stale copy from its own cache",
            FrangipaniScenes.Sharing },
        { nameof(KeepLocksUntilDone), "L12",
            "a file that is being moved is in neither directory",
            FrangipaniScenes.Moves },
        { nameof(LockInOrder), "§5",
            "two moves in opposite directions wait for each other forever",
            FrangipaniScenes.Moves },
        { nameof(LogBeforeMetadata), "§4",
            "a crash leaves a name that leads to no file",
            FrangipaniScenes.Crashes, 20 },
        { nameof(ReplayOnlyNewer), "§4", "replaying an old log undoes newer changes", FrangipaniScenes.Crashes },
        { nameof(ReplayBeforeRelease), "§4, §6",
            "other workstations use a directory that recovery has not repaired yet",
            FrangipaniScenes.Crashes },
        { nameof(StopWritingEarly), "§6",
            "a delayed write overwrites the next lock holder's changes",
            FrangipaniScenes.CutOff, 1000 },
        new Cure(nameof(ReplayOnlyNewer), "recovery skips this record, because the disk is newer"),
        new Cure(nameof(StopWritingEarly), "a workstation sends no write so late in its lease")
        {
            When = record => record.Event is LateWriteSent,
        },
    };

    private static Story? Staged(string rule) => rule switch
    {
        nameof(KeepLocksUntilDone) => Table.Tell(rule, FrangipaniStories.Move),
        nameof(LogBeforeMetadata) => Table.Tell(rule, FrangipaniStories.HalfSaved),
        nameof(ReplayOnlyNewer) => Table.Tell(rule, FrangipaniStories.OldLog),
        _ => null,
    };
}
