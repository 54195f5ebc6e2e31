using Workbook.Check;

namespace Workbook.Tests.Systems;

/// <summary>
/// Situations that random faults rarely produce, and that mutants of the protocols have asked for.
/// </summary>
[Slow]
public sealed class DirectedScenarioTests
{
    private static readonly string[] Quick =
    [
        .. Scenarios.All.Keys.Where(name => name.Contains("Races.", StringComparison.Ordinal)),
        "RaftScenarios.VoterReboots",
        "RaftScenarios.ShortTerms",
        "RaftScenarios.ShortLeases",
        "RaftScenarios.EveryCall",
        "RaftScenarios.ReadAtOldLeader",
        "RaftScenarios.FlippedBit",
        "KeyValueScenarios.StaleLeader",
        "ShardedKeyValueScenarios.SlowLogs",
        "ShardedKeyValueScenarios.ShortClientTimeouts",
        "ShardedKeyValueScenarios.Rebalancing",
        "DrivenScenarios.LateOrderAfterReboot",
        "ZooKeeperScenarios.LatePacket",
        "ZooKeeperScenarios.LateGreeting",
        "RecipeScenarios.LostReplies",
        "RecipeScenarios.Calm",
        "CraqScenarios.ChangingTails",
        "CopsScenarios.OwnKeys",
        "DynamoScenarios.MissedKeys",
        "DynamoScenarios.SplitCounter",
        "DynamoScenarios.StrictQuorums",
        "PaxosScenarios.ScatteredAttempts",
    ];

    /// <summary>These compute whole jobs, or check signatures.</summary>
    private static readonly string[] Costly =
    [
        "MapReduceScenarios.SlowReducer",
        "MapReduceScenarios.IdleDeath",
        "MapReduceScenarios.SecondDeath",
        "MapReduceScenarios.LateReport",
        "MapReduceScenarios.LongJob",
        "MapReduceScenarios.BadRecord",
        "MapReduceScenarios.SlowLinks",
        "SparkScenarios.LonelyWorkers",
        "SparkScenarios.SecondAttempt",
        "SparkScenarios.NewDriver",
        "SparkScenarios.PermanentCrash",
        "SparkScenarios.AnyProgram",
        "SundrScenarios.ManyFiles",
        "SundrScenarios.CrashedReader",
        "SundrScenarios.ForgedDirectory",
        "SundrScenarios.ForgedAnnouncement",
        "SundrScenarios.SwappedWrites",
        "SundrScenarios.DroppedDirectory",
        "SundrScenarios.RepeatedRequest",
        "TransparencyScenarios.BadTiming",
        "TransparencyScenarios.Outage",
        "TransparencyScenarios.FalseProof",
        "TransparencyScenarios.FalsePath",
        "BitcoinScenarios.FalseBranches",
        "BitcoinScenarios.ForgedContents",
        "BlockstackScenarios.CopiedPreorder",
        "BlockstackScenarios.LifeOfAName",
        "BlockstackScenarios.FalseProfiles",
        "EthereumScenarios.WrongClaims",
        "EthereumScenarios.PaidCalls",
    ];

    public static TheoryData<string> Names => [.. All];

    internal static IEnumerable<string> All => Quick.Concat(Costly);

    [Theory, MemberData(nameof(Names))]
    public void The_real_protocol_keeps_its_properties(string name)
    {
        var explored = Explore.Seeds(Seeds.Count(Quick.Contains(name) ? 10 : 3), Scenarios.All[name], name);

        Assert.True(explored.Violations.Count == 0 && explored.Verdict != Verdict.Unknown, $"{explored}");
        if (Quick.Contains(name)) Assert.Empty(explored.NeverReached);
    }
}
