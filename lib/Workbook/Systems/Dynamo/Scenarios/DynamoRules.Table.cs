using Workbook.Check;

namespace Workbook.Dynamo;

public sealed partial record DynamoRules
{
    /// <summary>
    /// Each rule, with its source and a scenario that goes wrong without it. “ours” is not in the
    /// paper, and “Shapiro” is the report on CRDTs. Failing runs are shown without shrinking.
    /// </summary>
    public static RuleTable<DynamoRules> Table { get; } = new("Dynamo", isShrunk: false)
    {
        { nameof(KeepSiblings), "§4.4",
            "the last writer wins, and an acknowledged write is lost",
            DynamoScenarios.SplitCart },
        { nameof(DotPerWrite), "ours",
            "the second of two puts at one coordinator erases the first, although nothing fails",
            DynamoScenarios.OneCoordinator },
        { nameof(SloppyQuorum), "§4.6", "a put fails, although enough nodes are up", DynamoScenarios.TwoReplicasDown },
        { nameof(HandOffHints), "§4.6", "a write never reaches its replicas", DynamoScenarios.AllReplicasDown },
        { nameof(ReadRepair), "§5", "a replica stays stale, although a get has noticed it", DynamoScenarios.MissedPut },
        { nameof(AntiEntropy), "§4.7", "a key that nobody reads stays stale forever", DynamoScenarios.LostHint },
        { nameof(DistinctNodes), "§4.3", "one dead disk takes all copies of a write", DynamoScenarios.DeadDisk },
        { nameof(ConsistentHashing), "§4.2", "a new node makes most keys move", DynamoScenarios.Growth },
        { nameof(VirtualNodes), "§4.2", "one node gets several times its share of keys", DynamoScenarios.ThirtyNodes },
        { nameof(Seeds), "§4.8.2", "new nodes form rings that never hear of each other", DynamoScenarios.TwoJoins },
        { nameof(ObservedRemove), "Shapiro §3.3.5",
            "a removed item returns to the cart",
            DynamoScenarios.RemovedMilk },
    };
}
