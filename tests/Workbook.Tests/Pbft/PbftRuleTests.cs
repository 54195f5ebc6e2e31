using Workbook.Pbft;
using Workbook.Sim;

namespace Workbook.Tests.Pbft;

/// <summary>Each rule's attack succeeds without the rule, and fails with it.</summary>
public sealed class PbftRuleTests
{
    public static TheoryData<string, string> Harms => new()
    {
        { nameof(PbftRules.WaitForVotes), "r1 has executed Alice's request, and r2 has executed Bob's" },
        { nameof(PbftRules.LargeQuorums), "r1 has executed Alice's request, and r2 has executed Bob's" },
        { nameof(PbftRules.OneRequestPerNumber), "r1 has executed Alice's request, and r3 has executed Bob's" },
        { nameof(PbftRules.CommitPhase), "r3 has executed Alice's request, and r1 has executed Bob's" },
        { nameof(PbftRules.CarryCertificates), "r3 has executed Alice's request, and r2 has executed Bob's" },
        { nameof(PbftRules.CheckNewView), "r3 has executed Alice's request, and r0 has executed Bob's" },
        { nameof(PbftRules.HighestViewWins), "r1 has executed Bob's request, and r2 has executed Alice's" },
        { nameof(PbftRules.CheckSignatures), "which is forged" },
        { nameof(PbftRules.MatchingReplies), "c1 hears that x holds “666”" },
        { nameof(PbftRules.ExecuteOnce), "at numbers 1 and 2" },
        { nameof(PbftRules.SuspectPrimary), "c1 has no answer" },
        { nameof(PbftRules.JoinOnlyAfterMany), "c1 has no answer" },
        { nameof(PbftRules.DoubleTimeout), "c1 has no answer" },
        { nameof(PbftRules.WaterMarks), "starts with 1000 proposals" },
        { nameof(PbftRules.CheckState), "r1 and r3 have different states" },
    };

    [Fact]
    public void Every_rule_has_an_attack() => Assert.Equal(
        typeof(PbftRules).GetProperties().Where(rule => rule.PropertyType == typeof(bool)).Select(rule => rule.Name),
        Harms.Select(row => row.Data.Item1));

    [Theory, MemberData(nameof(Harms))]
    public void An_attack_succeeds_only_without_its_rule(string rule, string harm)
    {
        var attack = PbftRules.Table[rule].Scenario!;

        Assert.Contains(harm, attack(1, false).Message);
        Assert.Null(attack(1, true).Message);
        Assert.Single(PbftRules.Table.Story(rule).Frames, frame => frame.Otherwise != "");
    }

    /// <summary>
    /// The hard scenario proves little if its liar is harmless. It finds the holes of the other
    /// rules as well, but needs more seeds than a quick test can afford.
    /// </summary>
    [Theory]
    [InlineData(nameof(PbftRules.WaitForVotes))]
    [InlineData(nameof(PbftRules.LargeQuorums))]
    [InlineData(nameof(PbftRules.CarryCertificates))]
    [InlineData(nameof(PbftRules.CheckSignatures))]
    [InlineData(nameof(PbftRules.MatchingReplies))]
    [InlineData(nameof(PbftRules.WaterMarks))]
    public void The_random_liar_finds_the_hole_by_itself(string rule) => Assert.Contains(
        Enumerable.Range(0, 100).Select(seed => Schedule.FromSeed((ulong)seed) with { Trace = TraceLimit.Off }),
        schedule => PbftScenarios.Hard(schedule, PbftRules.Table[rule].Without).Violation is { IsLiveness: false });

    [Fact]
    public void A_readers_own_script_shows_a_false_quorum() => Assert.Equal(
        QuorumAudit.RealQuorums,
        new PbftCluster(rules: new() { WaitForVotes = false }).Play(pbft => pbft.Put("x", "1")).Violation?.Property);
}
