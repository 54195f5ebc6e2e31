using Workbook.ChainReplication;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Tests.Clusters;

/// <summary>Hard scenarios that have no verdict to give.</summary>
public sealed class UndecidedRunTests
{
    [Fact]
    public void A_run_whose_checker_gives_up_does_not_pass()
    {
        var cluster = new Undecided(new ZooKeeperCluster().Run);

        var played = HardScenario.Play(cluster, new(1.Milliseconds(), 1.Milliseconds()));

        Assert.Equal("the checker gives a verdict", played.Property);
    }

    [Fact]
    public void An_exploration_does_not_say_yes_if_the_checker_gave_up_in_one_run()
    {
        var found = Explore.Seeds(3, seed => seed.Seed == 2 ? Play(seed).MarkUndecided() : Play(seed));

        Assert.Equal(Verdict.Unknown, found.Verdict);
        Assert.Contains("The checker gave up", found.ToString(), StringComparison.Ordinal);

        static ScenarioRun Play(Schedule seed) => ChainScenarios.SlowLinks(seed);
    }

    [Fact]
    public void A_run_that_shrinking_has_left_without_faults_does_not_throw() =>
        Assert.Null(ZooKeeperScenarios.Hard("seed 1 faults none until 1s").Message);

    private sealed class Undecided(Simulation run) : Cluster<Undecided>(run)
    {
        protected override ScenarioRun WithFinalChecks(ScenarioRun played) => played.MarkUndecided();
    }
}
