using Workbook.Check;

namespace Workbook.ShardedKeyValue;

/// <summary>The precautions of the driven design, all on.</summary>
public sealed record DrivenRules
{
    /// <summary>All precautions.</summary>
    public static readonly DrivenRules All = new();

    /// <summary>
    /// Groups remember the highest number that they have obeyed, and refuse lower ones. Without it:
    /// a late order takes away a shard in use.
    /// </summary>
    public bool FenceByNumber { get; init; } = true;

    /// <summary>
    /// A mover stores its plan before it moves a shard. Otherwise nobody knows where a frozen shard
    /// was going when the mover dies.
    /// </summary>
    public bool StoreNextFirst { get; init; } = true;

    /// <summary>
    /// A mover replaces only the configuration that it has read. Otherwise two movers make two
    /// configurations with the same number.
    /// </summary>
    public bool PostByVersionedPut { get; init; } = true;

    /// <summary>
    /// A client whose retry finds another version reports an unknown outcome. Otherwise it reports
    /// that its put failed, although an earlier try succeeded.
    /// </summary>
    public bool RememberEarlierTry { get; init; } = true;

    /// <summary>Each rule, with a scene that goes wrong without it.</summary>
    public static RuleTable<DrivenRules> Table { get; } = new(
        "Sharded key/value store with movers",
        isShrunk: false,
        staged: rule => rule == nameof(RememberEarlierTry)
            ? DrivenScenes.LostReply(All with { RememberEarlierTry = false }).Story(DrivenScenes.LostReply(All))
            : null)
    {
        { nameof(FenceByNumber), "lab 5C of 2025",
            "a replaced mover's late order removes a shard that is in use again",
            DrivenScenes.DeposedMover },
        { nameof(StoreNextFirst), "lab 5B of 2025",
            "a mover dies, and nobody knows where the shard was going",
            DrivenScenes.DyingMover },
        { nameof(PostByVersionedPut), "lab 5C of 2025",
            "two movers give one shard to two groups",
            DrivenScenes.TwoMovers },
        { nameof(RememberEarlierTry), "lab 2 of 2025",
            "a client reports that its put failed, although it took effect",
            DrivenScenes.EverythingAtOnce },
        new Cure(nameof(PostByVersionedPut), "only one mover can post a plan with this number", "freezes"),
        new Cure(nameof(RememberEarlierTry), "c1 reports that it does not know the outcome"),
    };
}
