namespace Workbook.ShardedKeyValue;

/// <summary>
/// The rules of the driven design (the lab of 2025), in which a <see cref="ShardMover"/> tells the
/// groups to move shards. All are on.
/// </summary>
public sealed partial record DrivenRules
{
    /// <summary>All rules.</summary>
    public static readonly DrivenRules All = new();

    /// <summary>
    /// A mover's orders carry a configuration number. Groups remember the highest one that they
    /// have obeyed, and refuse lower ones. Otherwise a late order takes away a shard in use.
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
    /// that its put failed, although an earlier attempt succeeded.
    /// </summary>
    public bool RememberEarlierAttempt { get; init; } = true;
}
