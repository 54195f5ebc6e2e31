using System.Text.Json.Nodes;
using Plotly.NET.CSharp;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Clusters;

/// <summary>A chart takes its bands from the run, even from one without a trace.</summary>
public sealed class FaultBandTests
{
    private static readonly TimeSpan Second = 1.Seconds();

    private readonly RaftCluster _raft = new RaftCluster(trace: TraceLimit.Off).RunFor(Second);

    [Fact]
    public void Overlapping_faults_become_periods_that_name_all_of_them()
    {
        _raft.Crash("s1").Crash("s2").RunFor(Second).Restart("s1").Isolate("s3").RunFor(Second);
        _raft.Heal().Restart("s2").RunFor(Second).Pause("s4").RunFor(Second).Crash("s4").RunFor(Second);

        Assert.Equal(
            [(1, 2, "s1 and s2 are down"), (2, 3, "s2 is down; s3 is cut off"), (4, 5, "s4 is paused"),
                (5, 6, "s4 is down")],
            ListPeriods());
    }

    [Fact]
    public void Healing_ends_cuts_but_neither_loss_nor_delay()
    {
        _raft.Cut("s1", "s2").CutOneWay("s3", "s1").RunFor(Second);
        _raft.SetLoss(0.1).Heal().RunFor(Second).SetLoss(0).Slow("s1", "s2", Second).Heal().RunFor(Second);

        Assert.Equal(
            [(1, 2, "the links s1–s2 and s3→s1 are cut"), (2, 3, "10 % of all messages are lost"),
                (3, 4, "the link s1–s2 is slow")],
            ListPeriods());
    }

    [Fact]
    public void A_fault_that_takes_no_time_is_listed()
    {
        _raft.Crash("s1").Restart("s1").RunFor(Second).SetClockOffset("s2", Second).RunFor(Second);

        Assert.Equal([(1, 1), (2, 2)], ListPeriods().Select(period => (period.From, period.To)));
    }

    [Fact]
    public void If_a_band_is_too_narrow_for_its_words_all_faults_are_listed()
    {
        _raft.Crash("s1").RunFor(10.Milliseconds()).Restart("s1").Crash("s2").RunFor(Second);

        var chart = Chart.Line([(0, 0)]).WithFaults(_raft.Run, unit: 1.Milliseconds());

        var layout = JsonNode.Parse(Plotly.NET.GenericChart.toJson(chart))!["layout"]!;
        var bands = layout["shapes"]!.AsArray()
            .Select(band => ((double)band!["x0"]!, (double)band["x1"]!));
        Assert.Equal([(1000, 1010), (1010, 2010)], bands);
        Assert.Matches("s1.*s2", $"{Assert.Single(layout["annotations"]!.AsArray())!["text"]}");
        Assert.Contains("s1 is down", ForeignChart.Of(chart)!.Plain);
    }

    [Fact]
    public void Only_lines_that_run_together_share_an_entry_in_the_legend()
    {
        var points = Enumerable.Range(0, 100).SelectMany(x => new (string, double, double?)[]
        {
            ("a", x, x), ("stalls", x, Math.Min(x, 50)), ("b", x, x - 1), ("gap", x, x == 9 ? null : x),
        });

        var traces = JsonNode.Parse(Plotly.NET.GenericChart.toJson(Chart.Lines(points)))!["data"]!.AsArray();

        Assert.Equal(4, traces.Count);
        Assert.Equal(
            ["a and b", "stalls", "gap"],
            traces.Where(trace => (bool)trace!["showlegend"]!).Select(trace => $"{trace!["name"]}"));
    }

    [Fact]
    public void Short_lines_that_cross_stay_apart()
    {
        var chart = Chart.Lines([("up", 1, 0), ("up", 2, 9), ("down", 1, 9), ("down", 2, 0)]);

        Assert.DoesNotContain("up and down", Plotly.NET.GenericChart.toJson(chart));
    }

    [Fact]
    public void Quiesce_ends_the_band_of_lost_messages()
    {
        _raft.SetLoss(0.3).RunFor(Second).Quiesce().RunFor(5 * Second);

        Assert.Equal(2, Assert.Single(ListPeriods()).To);
    }

    private IEnumerable<(int From, int To, string Text)> ListPeriods() =>
        FaultPeriod.ListAll(_raft.Run).Select(period => (period.From.Seconds, period.To.Seconds, period.Text));
}
