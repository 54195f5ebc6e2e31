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
    [InlineData("SparkScenarios.LonelyWorkers")]
    [InlineData("SparkScenarios.SecondTry")]
    [InlineData("SparkScenarios.NewDriver")]
    [InlineData("SundrScenarios.ManyFiles")]
    [InlineData("SundrScenarios.CrashedReader")]
    [InlineData("SundrScenarios.ForgedDirectory")]
    [InlineData("TransparencyScenarios.BadTiming")]
    [InlineData("BitcoinScenarios.FalseBranches")]
    [InlineData("BitcoinScenarios.ForgedContents")]
    [InlineData("BlockstackScenarios.CopiedPreorder")]
    [InlineData("BlockstackScenarios.LifeOfAName")]
    [InlineData("EthereumScenarios.FalseClaims")]
    [InlineData("EthereumScenarios.Bookkeeping")]
    public void The_real_protocol_keeps_its_properties(string name)
    {
        var explored = Explore.Seeds(Seeds.Count(3), Scenarios.All[name], name);

        Assert.True(explored.Violations.Count == 0, $"{explored}");
    }
}
