using Workbook.Draw;

namespace Workbook.Tests.Draw;

public sealed class AxisTicksTests
{
    [Theory]
    [InlineData("ms", true, 100, 2000, "100|200|500|1,000|2,000")]
    [InlineData("", true, 0.001, 1, "0.001|0.01|0.1|1")]
    [InlineData("bytes", true, 1e7, 1e10, "10 MB|100 MB|1 GB|10 GB")]
    [InlineData("bytes", false, 0, 1.5e9, "0 bytes|500 MB|1 GB|1.5 GB")]
    public void Ticks_are_written_in_full(string unit, bool log, double least, double most, string labels)
    {
        var figure = new Figure("t").Line([1, 2], [least, most]).YAxis("y", unit, log);
        var axis = figure.ToJsonObject()["layout"]!["yaxis"]!;
        var shown = axis["tickvals"]!.AsArray().Zip(axis["ticktext"]!.AsArray())
            .Where(tick => (double)tick.First! >= least && (double)tick.First! <= most);
        Assert.Equal(labels.Split('|'), shown.Select(tick => (string)tick.Second!));
    }

    [Theory]
    [InlineData(3, 7, true)]
    [InlineData(0.5, 2, false)]
    [InlineData(0, 250, false)]
    public void A_papers_short_axis_of_whole_numbers_has_whole_ticks(double first, double last, bool stepsByOne)
    {
        var figure = new PaperFigure("p", "Figure 1", "t") { Axis = "servers" }.Curve("c", [first, last], [1, 2]);
        var axis = figure.ToFigure().ToJsonObject()["layout"]!["xaxis"]!;
        Assert.Equal(stepsByOne ? "1" : null, axis["dtick"]?.ToJsonString());
    }
}
