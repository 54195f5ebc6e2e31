using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Tests.Parts;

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
    public void A_run_that_shrinking_has_left_without_faults_does_not_throw() =>
        Assert.Null(ZooKeeperScenes.Hard("seed 1 faults none until 1s").Violation);

    private sealed class Undecided(Simulation run) : Cluster<Undecided>(run)
    {
        protected override SceneRun Judged(SceneRun played) => played with { Met = [HardScenario.CheckerGaveUp] };
    }
}
