using System.Text.Json.Nodes;
using Workbook.Draw;

namespace Workbook.Tests.Draw;

/// <summary>The names at the ends of a figure's lines, and the note at a point.</summary>
public sealed class LineLabelTests
{
    private static readonly Figure Two = new Figure("t").Line([0, 9], [0, 100], "high").Line([0, 9], [0, 10], "low");

    [Fact]
    public void Lines_are_named_at_their_ends_in_their_colors_and_need_no_legend()
    {
        Assert.Equal(
            [("low", 10, 0, Palette.Color(1)), ("high", 100, 0, Palette.Color(0))],
            Notes(Two).Select(note =>
                (NameOf(note), (int)note["y"]!, (int)note["yshift"]!, (string)note["font"]!["color"]!)));
        Assert.All(Notes(Two), note => Assert.False((bool)note["showarrow"]!));
        Assert.False(HasLegend(Two));
    }

    [Fact]
    public void The_names_of_lines_that_end_together_move_apart()
    {
        var figure = new Figure("t").Line([0, 9], [0, 5], "a").Line([0, 9], [10, 5], "b");

        Assert.Equal([-12, 12], Notes(figure).Select(note => (int)note["yshift"]!));
    }

    [Fact]
    public void A_line_ends_at_its_last_point_that_a_logarithmic_axis_can_show()
    {
        var figure = Two.Line([0, 8, 8.5, 9], [1, 1000, 0, double.NaN], "gaps").YAxis("rate", log: true);

        Assert.Equal([1, 2, 3], Notes(figure).Select(note => (double)note["y"]!));
    }

    [Fact]
    public void A_long_name_is_wrapped_and_stays_literal() => Assert.Equal(
        "a &lt;b> that is<br>much too long",
        NameOf(Notes(Two.Line([0, 9], [0, 50], "a <b> that is much too long"))[1]));

    [Fact]
    public void Points_stay_in_the_legend_beside_labeled_lines()
    {
        var figure = Two.Scatter([1], [1], "measured");

        Assert.True(HasLegend(figure));
        Assert.Equal(
            [false, false, null],
            figure.ToJsonObject()["data"]!.AsArray().Select(trace => (bool?)trace!["showlegend"]));
    }

    [Fact]
    public void The_legend_stays_if_a_line_ends_early_or_the_names_do_not_fit()
    {
        var many = Enumerable.Range(0, 30).Aggregate(Two, (figure, at) => figure.Line([0, 9], [0, at], $"s{at}"));

        Assert.All([Two.Line([0, 4], [0, 1], "short"), many, Two.Layout("showlegend", true)], figure =>
        {
            Assert.True(HasLegend(figure));
            Assert.Empty(Notes(figure));
        });
    }

    [Theory]
    [InlineData(1, "left")]
    [InlineData(8, "right")]
    public void A_note_rings_its_point_and_stands_on_the_side_that_has_room(double x, string anchor)
    {
        var figure = new Figure("t").Line([0, 9], [5, 5]).Note(x, 5, "here");

        Assert.Equal(x, (double)FigureTests.Layout(figure)["shapes"]![0]!["xanchor"]!);
        Assert.Equal(anchor, (string?)Assert.Single(Notes(figure))["xanchor"]);
    }

    [Fact]
    public void A_note_avoids_lines_steps_and_reference_lines()
    {
        var rising = new Figure("t").Line([0, 10], [0, 10]);
        var logarithmic = new Figure("t").Line([0, 10], [1, 1e10]).YAxis("rate", log: true);
        var steps = new Figure("t").Line([0, 4, 10], [0, 10, 10], stepped: true);

        Assert.Equal("bottom right", CornerOf(rising.Note(3, 3, "one call in ten")));
        Assert.Equal("bottom right", CornerOf(logarithmic.Note(3, 1000, "one call in ten")));
        Assert.Equal("bottom right", CornerOf(steps.Note(3, 0, "one call in ten")));
        Assert.Equal("top left", CornerOf(rising.VerticalLine(2).Note(3, 3, "one call in ten")));

        static string CornerOf(Figure figure)
        {
            var note = Assert.Single(Notes(figure));
            return $"{note["yanchor"]} {note["xanchor"]}";
        }
    }

    [Fact]
    public void A_ring_is_a_path_because_a_logarithmic_axis_would_squash_a_circle()
    {
        var figure = Two.YAxis("rate", log: true).Note(9, 10, "here");

        Assert.Equal("path", (string?)FigureTests.Layout(figure)["shapes"]![0]!["type"]);
    }

    /// <summary>A name without the tag that colors it.</summary>
    private static string NameOf(JsonNode note) => ((string)note["text"]!).Split('>', 2)[1].Replace("</span>", "");

    private static bool HasLegend(Figure figure) => (bool)FigureTests.Layout(figure)["showlegend"]!;

    private static List<JsonNode> Notes(Figure figure) =>
        [.. FigureTests.Layout(figure)["annotations"]?.AsArray().OfType<JsonNode>() ?? []];
}
