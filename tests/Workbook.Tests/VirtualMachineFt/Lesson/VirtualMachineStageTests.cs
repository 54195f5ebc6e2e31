using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Tests.Systems;
using Workbook.VirtualMachineFt;

namespace Workbook.Tests.VirtualMachineFt;

/// <summary>A sketch has the counter and the last steps of s1, and then those of s2.</summary>
public sealed class VirtualMachineStageTests
{
    [Fact]
    public void Thirteen_is_given_out_twice_unless_the_answer_is_held() => Assert.Equal(
        [
            "holds: 11 11 for c1   | 11 11 for c1",
            "holds: 12 11 for c1 12 for c2  | 12 11 for c1 12 for c2",
            "holds: 13 11 for c1 12 for c2 13 for c1 | 12 11 for c1 12 for c2",
            "broken: 13 11 for c1 12 for c2 13 for c1 | 13 11 for c1 12 for c2 13 for c2",
            "holds: 13 11 for c1 12 for c2 13 is held back? | 12 11 for c1 12 for c2",
            "holds: 13 12 for c2 13 never left?  | 14 12 for c2 13 for c2 14 for c1",
        ],
        TileSketch.OfSteps<VirtualMachineStage>(0));

    [Fact]
    public void After_a_cut_the_disk_comes_into_the_picture_and_only_the_primary_survives()
    {
        var stage = new VirtualMachineStage { Script = "seed 1 until 1.3s; 1ms c1 add 1; 70ms cut s1 s2" };

        var views = TileSketch.Within(stage.Record().Run.Stage.Picture).ToList();

        Assert.DoesNotContain(views, view => view.WaitsForFreePlay);
        Assert.Equal([Finality.Final, Finality.Lost], views.OfType<PanelView>().Select(twin => twin.Finality));
    }

    [Fact]
    public void The_stage_says_that_the_machine_is_lost_when_the_last_copy_has_lost_the_flag()
    {
        var stage = new VirtualMachineStage
        {
            Script = "seed 1 until 23s; 100ms cut s1 s2; 400ms isolate s1; 1000ms c2 add 1; 2000ms crash s2; "
                + "2510.0001ms restart s2; 2510.0002ms reconnect s1; 4720.0003ms restart s1",
        };

        var (at, why) = stage.Record().Run.Death!.Value;

        Assert.Equal(2.Seconds(), at);
        Assert.Contains("lost for good", why, StringComparison.Ordinal);
        Assert.Null(stage.Visit().Message);
        Assert.Contains(HardScenario.Unrecoverable, stage.Visit().SometimesReached);
    }
}
