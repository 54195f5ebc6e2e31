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
}
