using Workbook.Check;

namespace Workbook.Tests.Systems;

/// <summary>
/// Attacks and failures that belong to no rule, and that mutants of the protocols have asked for.
/// </summary>
public sealed class StagedAttackTests
{
    [Theory]
    [InlineData("MapReduceScenarios.SlowReducer")]
    [InlineData("MapReduceScenarios.IdleDeath")]
    [InlineData("MapReduceScenarios.SecondDeath")]
    [InlineData("MapReduceScenarios.LateReport")]
    [InlineData("MapReduceScenarios.LongJob")]
    [InlineData("MapReduceScenarios.BadRecord")]
    [InlineData("MapReduceScenarios.SlowLinks")]
    [InlineData("SparkScenarios.LonelyWorkers")]
    [InlineData("SparkScenarios.SecondTry")]
    [InlineData("SparkScenarios.NewDriver")]
    [InlineData("SparkScenarios.DeadForGood")]
    [InlineData("SundrScenarios.ManyFiles")]
    [InlineData("SundrScenarios.CrashedReader")]
    [InlineData("SundrScenarios.ForgedDirectory")]
    [InlineData("SundrScenarios.ForgedAnnouncement")]
    [InlineData("SundrScenarios.SwappedWrites")]
    [InlineData("SundrScenarios.DroppedDirectory")]
    [InlineData("SundrScenarios.RepeatedRequest")]
    [InlineData("TransparencyScenarios.BadTiming")]
    [InlineData("TransparencyScenarios.Outage")]
    [InlineData("BitcoinScenarios.FalseBranches")]
    [InlineData("BitcoinScenarios.ForgedContents")]
    [InlineData("BlockstackScenarios.CopiedPreorder")]
    [InlineData("BlockstackScenarios.LifeOfAName")]
    [InlineData("BlockstackScenarios.FalseProfiles")]
    [InlineData("EthereumScenarios.WrongClaims")]
    [InlineData("EthereumScenarios.PaidCalls")]
    public void The_real_protocol_keeps_its_properties(string name)
    {
        var explored = Explore.Seeds(Seeds.Count(3), Scenarios.All[name], name);

        Assert.True(explored.Violations.Count == 0, $"{explored}");
    }
}
