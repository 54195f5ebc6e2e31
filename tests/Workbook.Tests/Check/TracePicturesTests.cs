using Workbook.Check;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Check;

/// <summary>The pictures of a run's trace.</summary>
public sealed class TracePicturesTests
{
    [Fact]
    public void Messages_that_a_smaller_run_does_without_are_counted_and_not_drawn()
    {
        var scenario = RaftRules.Table[nameof(RaftRules.JointConsensus)].Scenario!;
        var smallest = Explore.Seeds(100, schedule => scenario(schedule, false)).Counterexample!;
        var picture = smallest.WithTrace().Run.SpaceTime("A bad leader");
        Assert.Matches(@"we dropped [\d,]+ messages", picture.Alt);
        Assert.NotEmpty(picture.Arrows);
        Assert.DoesNotContain(picture.Arrows, arrow => arrow.Detail.Contains("left out", StringComparison.Ordinal));
        // The last record of the run is of a message that was taken away; to blame is the server
        // that sent it as a leader.
        Assert.Contains(
            $"{smallest.SpaceTime().Marks.Single(mark => mark.Kind == MarkKind.Fatal).Node}, which leads",
            smallest.Message,
            StringComparison.Ordinal);
        Assert.DoesNotContain("we dropped", RaftScenarios.Chaos(1).WithTrace().Run.SpaceTime("A whole run").Alt);
    }

    [Fact]
    public void A_broken_run_shows_the_logs_and_rings_the_event_that_broke_it()
    {
        var run = Raft.Figure8Tests.Play(rule: false);
        var picture = run.SpaceTime();
        var fatal = Assert.Single(picture.Marks, mark => mark.Kind == MarkKind.Fatal);
        Assert.Equal(("s5", run.Run.Failure!.Time.SinceStart), (fatal.Node, fatal.At));
        Assert.Equal(run.Violation!.Message, picture.Note);
        Assert.Contains(
            picture.NodeValues,
            holding => holding.Node == "s3" && $"{holding.Value}".Contains("2:", StringComparison.Ordinal));
        Assert.DoesNotContain(
            Raft.Figure8Tests.Play(rule: true).SpaceTime().Marks, mark => mark.Kind == MarkKind.Fatal);
    }

    [Fact]
    public void A_system_says_which_event_is_to_blame()
    {
        var run = Raft.Figure8Tests.Play(rule: false);
        run.Run.View = run.Run.View with { CanShowViolation = record => record.Kind == TraceKind.Fault };
        var last = run.Run.Trace.Records.Last(record => record.Kind == TraceKind.Fault && record.Node.Name is not null);
        var fatal = run.SpaceTime().Marks.Single(mark => mark.Kind == MarkKind.Fatal);
        Assert.Equal((last.Node.Name, last.Time.SinceStart), (fatal.Node, fatal.At));
    }
}
