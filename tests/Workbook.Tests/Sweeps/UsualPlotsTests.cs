using System.Text.Json.Nodes;
using Plotly.NET.CSharp;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Tests.Sweeps;

public sealed class UsualPlotsTests
{
    private static JsonNode Figure(Plotly.NET.GenericChart chart) => JsonNode.Parse(ForeignChart.Of(chart)!.Plotly!)!;

    private static string Json(Plotly.NET.GenericChart chart, string attribute) =>
        Figure(chart)["data"]![0]![attribute]!.ToJsonString();

    [Fact]
    public void Combined_bands_take_the_colors_of_their_lines_and_are_no_series()
    {
        var chart = Chart.Combine(
            [Chart.Band([1, 2], [5, 6], [4, 4], [7, 9]), Chart.Band([1, 2], [1, 1], [0, 0], [2, 2])]);

        var bands = Figure(chart)["data"]!.AsArray().Skip(2).ToList();
        Assert.Equal([Palette.Color(0), Palette.Color(1)], bands.Select(band => $"{band!["fillcolor"]}"));
        Assert.Equal("[7,9,4,4]", bands[0]!["y"]!.ToJsonString());
        Assert.Contains("2 series", ForeignChart.Of(chart)!.Plain);
    }

    [Fact]
    public void A_distribution_counts_missing_values_and_keeps_its_tail()
    {
        double?[] latencies = [3, null, 1, 2];
        var many = Figure(Chart.Cdf(Enumerable.Range(1, 100_003)))["data"]![0]!["x"]!.AsArray();

        Assert.Equal([0, 25, 50, 75], Figure(Chart.Cdf(latencies))["data"]![0]!["y"]!.AsArray().GetValues<double>());
        Assert.InRange(many.Count, 100, 1000);
        Assert.Equal([100_002, 100_003], many.GetValues<double>().TakeLast(2));
    }

    [Fact]
    public void Boxes_and_heat_maps_show_their_keys_as_names()
    {
        var boxes = Chart.BoxPlot([(5, 1.Seconds()), (3, 2.Seconds())]);
        var map = Chart.Heatmap([(10, "<b>", 0.5), (2, "<b>", 0.25)]);

        Assert.Equal("""["5","3"]""", Json(boxes, "x"));
        Assert.Equal("&lt;b&gt;", $"{Figure(map)["data"]![0]!["y"]![0]}");
        Assert.Equal("[0.5,0.25]", Json(map, "z"));
        Assert.Contains("(10, <b>) 0.5, (2, <b>) 0.25", ForeignChart.Of(map)!.Plain);
        Assert.Throws<ArgumentException>(() => Chart.Heatmap([(1, 1, 1), (1, 1, 2)]));
    }

    [Theory]
    [InlineData(3, "D1")]
    [InlineData(40, "D2")]
    [InlineData(100_000, "1")]
    public void A_logarithmic_axis_has_whole_numbers_as_ticks_and_not_too_many(int largest, string ticks)
    {
        var axis = Figure(Chart.Line([1, 2], [1, largest]).WithLogY())["layout"]!["yaxis"]!;

        Assert.Equal((ticks, ",~r"), ($"{axis["dtick"]}", $"{axis["tickformat"]}"));
    }

    [Fact]
    public void A_dictionary_is_ranked_by_its_values() =>
        Assert.Equal("""["b","n","a"]""", Json(Chart.Ranking("banana".CountBy(letter => letter)), "y"));

    [Fact]
    public void A_column_has_one_precision_and_no_needless_zeros()
    {
        var lines = Table.Of("Losses", [0.05, 0.3], ("loss", loss => loss)).ToText().Split('\n');

        Assert.Equal(["0.05", "0.30"], lines[^2..]);
    }
}
