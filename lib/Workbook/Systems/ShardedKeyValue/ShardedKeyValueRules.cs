namespace Workbook.ShardedKeyValue;

/// <summary>
/// The sharded store's rules, all switched on. Switch one off and look for a run that goes
/// wrong.
/// </summary>
public sealed partial record ShardedKeyValueRules
{
    /// <summary>All rules.</summary>
    public static readonly ShardedKeyValueRules All = new();

    /// <summary>
    /// A configuration takes effect at its place in the group's log. Otherwise each server switches
    /// when it hears of it, and the servers disagree on which requests came in time.
    /// </summary>
    public bool ConfigureThroughLog { get; init; } = true;

    /// <summary>
    /// A server checks that it owns the shard when it applies a request. Without it, a write is
    /// applied after its shard has left, and is lost.
    /// </summary>
    public bool CheckShardWhenApplied { get; init; } = true;

    /// <summary>
    /// A group takes one configuration after the other. Otherwise it never learns that a shard
    /// was given away and came back, or that others wait for it.
    /// </summary>
    public bool OneConfigurationAtATime { get; init; } = true;

    /// <summary>
    /// A group moves to the next configuration only after all shards of the current one have
    /// arrived. Otherwise it passes on a shard that it never had.
    /// </summary>
    public bool FinishBeforeNext { get; init; } = true;

    /// <summary>
    /// A group serves a shard only after its contents have arrived. Otherwise a get finds nothing,
    /// and an append is overwritten.
    /// </summary>
    public bool ServeOnlyArrivedShards { get; init; } = true;

    /// <summary>
    /// A shard takes its duplicate table along. Otherwise a retry is executed once in each group.
    /// </summary>
    public bool MoveDuplicateTable { get; init; } = true;

    /// <summary>
    /// A group installs a shard's contents only once. Otherwise a second copy wipes out the writes
    /// made since.
    /// </summary>
    public bool InstallOnce { get; init; } = true;

    /// <summary>
    /// The old owner keeps its copy until the new one's whole group has it. Otherwise the only
    /// copy is lost with the message that carried it.
    /// </summary>
    public bool KeepUntilInstalled { get; init; } = true;

    /// <summary>
    /// When the controller must choose among groups with equally many shards, it takes the lowest
    /// group number. Otherwise its servers compute different configurations.
    /// </summary>
    public bool BreakTiesByNumber { get; init; } = true;

    /// <summary>
    /// The old owner deletes its copy when the new one has the shard. Otherwise disks fill with
    /// copies.
    /// </summary>
    public bool ReleaseMovedShards { get; init; } = true;

    /// <summary>
    /// A group serves its other shards while it waits for one. Otherwise a dead group stops
    /// living ones.
    /// </summary>
    public bool ServeOtherShardsMeanwhile { get; init; } = true;
}
