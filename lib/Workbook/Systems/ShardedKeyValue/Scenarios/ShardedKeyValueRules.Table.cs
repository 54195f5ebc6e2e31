using Workbook.Check;

namespace Workbook.ShardedKeyValue;

public sealed partial record ShardedKeyValueRules
{
    /// <summary>
    /// Each rule, with a scenario that goes wrong without it. A number after the scenario is the
    /// minimum number of seeds to explore.
    /// </summary>
    public static RuleTable<ShardedKeyValueRules> Table { get; } = new(
        "Sharded key/value store", isShrunk: false, scripted: ShardedKeyValueStories.FindStory)
    {
        { nameof(ConfigureThroughLog), "lab 4B",
            "servers of a group disagree on whether a request came in time",
            ShardedKeyValueScenarios.Changes },
        { nameof(CheckShardWhenApplied), "lab 4B",
            "a group executes a request after it has given the shard away",
            ShardedKeyValueScenarios.Changes, 20 },
        { nameof(OneConfigurationAtATime), "lab 4B",
            "a group skips a configuration, and another group waits forever for a shard",
            ShardedKeyValueScenarios.Changes },
        { nameof(FinishBeforeNext), "lab 4B",
            "a group passes on a shard that it never had",
            ShardedKeyValueScenarios.EverythingAtOnce },
        { nameof(ServeOnlyArrivedShards), "lab 4B",
            "the new owner answers from an empty shard",
            ShardedKeyValueScenarios.Changes },
        { nameof(MoveDuplicateTable), "lab 4B", "an append is done once in each group",
            ShardedKeyValueScenarios.EverythingAtOnce, 20 },
        { nameof(InstallOnce), "lab 4B",
            "a shard that arrives twice wipes out newer writes",
            ShardedKeyValueScenarios.FarApart, 40 },
        { nameof(KeepUntilInstalled), "lab 4B",
            "the only copy of a shard is lost with the message that carried it",
            ShardedKeyValueScenarios.LostShards },
        { nameof(BreakTiesByNumber), "lab 4A",
            "the controller's servers differ, and a group asks the wrong owner for a shard",
            ShardedKeyValueScenarios.NewController },
        { nameof(ReleaseMovedShards), "lab 4B, challenge 1", "old copies of shards fill the disks",
            DescribeCostOfCopies },
        { nameof(ServeOtherShardsMeanwhile), "lab 4B, challenge 2",
            "a dead group blocks the groups that are alive",
            DescribeCostOfWaiting },
        new RuleExplanation(nameof(InstallOnce), "the group ignores a shard that it already has")
        {
            When = record => record.Event is ShardInstalled { IsAgain: true },
        },
        new RuleExplanation(nameof(OneConfigurationAtATime), "2a first fetches the shard, and then passes it on"),
    };

    private static string DescribeCostOfCopies()
    {
        var bytesWithoutRule = ShardedKeyValueCosts.MeasureDiskBytes(All with { ReleaseMovedShards = false });
        var bytesWithRule = ShardedKeyValueCosts.MeasureDiskBytes(All);
        return $"After two round trips, 30 kB of data fill {bytesWithoutRule / 1000} kB of disk "
            + $"instead of {bytesWithRule / 1000} kB.";
    }

    private static string DescribeCostOfWaiting()
    {
        var keysWithoutRule = ShardedKeyValueCosts.CountKeysStillServed(All with { ServeOtherShardsMeanwhile = false });
        var keysWithRule = ShardedKeyValueCosts.CountKeysStillServed(All);
        return "While it waits for a dead group, "
            + $"a healthy group serves {keysWithoutRule} of its keys instead of {keysWithRule}.";
    }
}
