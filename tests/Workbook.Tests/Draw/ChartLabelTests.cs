using Plotly.NET.CSharp;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Tests.Draw;

/// <summary>On a logarithmic axis, plotly.js takes a label's place as an exponent.</summary>
public sealed class ChartLabelTests
{
    private static readonly Dictionary<string, Func<GenericChart, GenericChart>> LabelsAt100 = new()
    {
        ["note"] = chart => chart.WithNote(100, 10, "here"),
        ["mark"] = chart => chart.WithMark(100, "here"),
        ["band"] = chart => chart.WithBand(50, 150, "here"),
        ["line's name"] = chart => chart.WithLabel("here", (100, 10), "#000000"),
    };

    public static TheoryData<string> Kinds => [.. LabelsAt100.Keys];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_label_stands_at_its_value_whenever_and_however_the_axis_is_chosen(string kind)
    {
        var addLabel = LabelsAt100[kind];
        var log = Plotly.NET.StyleParam.AxisType.Log;

        Assert.Equal(100, ReadPlace(addLabel(CreateLine()), "x"));
        Assert.Equal(2, ReadPlace(addLabel(UseLogAxes(CreateLine())), "x"));
        Assert.Equal(2, ReadPlace(UseLogAxes(addLabel(CreateLine())), "x"));
        Assert.Equal(2, ReadPlace(addLabel(CreateLine()).WithXAxisStyle<int, int, string>(AxisType: log), "x"));

        // This is either the exponent of 10, or the plot's top.
        Assert.Equal(1, ReadPlace(UseLogAxes(addLabel(CreateLine())), "y"));
    }

    [Fact]
    public void Showing_a_chart_twice_moves_no_label()
    {
        var chart = UseLogAxes(CreateLine()).WithNote(100, 10, "here");

        Assert.Equal(chart.ToJson(), chart.ToJson());
    }

    [Fact]
    public void A_label_at_zero_is_left_out_as_its_point_is()
    {
        var chart = UseLogAxes(CreateLine()).WithMark(0, "here").WithNote(10, 0, "here");

        var layout = chart.ToJsonObject()["layout"]!;
        Assert.Equal(false, (bool?)layout["annotations"]![0]!["visible"]);
        Assert.Equal(false, (bool?)layout["shapes"]![0]!["visible"]);
        Assert.DoesNotContain("here", chart.Alt);
    }

    [Fact]
    public void A_band_from_zero_begins_with_the_data()
    {
        var band = UseLogAxes(CreateLine()).WithBand(0, 50, "here").ToJsonObject()["layout"]!["shapes"]![0]!;

        Assert.Equal((1, 50), ((double)band["x0"]!, (double)band["x1"]!));
    }

    private static GenericChart CreateLine() => Chart.Line([1, 1000], [1, 100]);

    private static GenericChart UseLogAxes(GenericChart chart) =>
        chart.WithLayoutStyle(new { xaxis = new { type = "log" }, yaxis = new { type = "log" } });

    private static double ReadPlace(GenericChart chart, string axis) =>
        (double)chart.ToJsonObject()["layout"]!["annotations"]![0]![axis]!;
}
