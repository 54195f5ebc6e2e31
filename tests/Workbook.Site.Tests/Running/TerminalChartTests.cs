using System.Text.Json;
using System.Text.Json.Nodes;
using Spectre.Console;
using Workbook.Cli.Commands;
using Workbook.Draw;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>A chart in words: in a terminal, and in its description for screen readers.</summary>
public sealed class TerminalChartTests
{
    [Fact]
    public void A_short_gap_a_line_without_values_and_all_bands_and_marks_are_printed()
    {
        var x = Enumerable.Range(0, 500).ToList();
        object[] data =
        [
            new { name = "s1", x, y = x.Select(time => time == 123 ? (int?)null : time) },
            new { name = "s2, s3", x, y = new int?[x.Count] },
        ];
        object[] shapes =
        [
            new { x0 = 207, x1 = 207, name = "s1 is elected" },
            new { x0 = 0, x1 = 499, name = "s2 is down" },
            new { x0 = 0, x1 = 499, name = "s3 is down" },
        ];

        var text = Print(JsonSerializer.Serialize(new { data, layout = new { shapes } }));

        Assert.Matches(@"122 +122 +–\s+123 +– +–\s+124 +124 +–", text);
        Assert.Matches("207 +207", text);
        Assert.Matches(@"s2 is down.*0 to 499.*\s+s3 is down.*0 to 499.*\s+s1 is elected.*at 207", text);
    }

    [Fact]
    public void Bars_and_a_line_with_the_same_keys_share_their_rows()
    {
        var text = Print("""
            {"data": [{"type": "bar", "name": "mined", "x": [64, 192], "y": [120, 70]},
                      {"name": "theory", "x": [64, 192], "y": [118, 71.6]}]}
            """);

        Assert.Matches(@"mined +theory\s+64 +120 +118\s+192 +70 +71\.6", text);
    }

    [Theory]
    [InlineData("")]
    [InlineData("""{"data": []}""")]
    [InlineData("""{"data": [{"type": "bar", "x": [], "y": []}]}""")]
    public void An_empty_chart_is_left_to_its_sentence(string json) => Assert.Null(TerminalChart.Draw(json));

    [Fact]
    public void Money_keeps_its_cents_and_an_empty_line_hides_no_other() => Assert.Matches(
        @"(?s)1,234\.56.*12\.35",
        Print("""{"data": [{"name": "paid", "x": [1, 2], "y": [1234.56, 12.35]}, {"x": [], "y": []}]}"""));

    [Theory]
    [InlineData("""{"type": "histogram", "x": [1, 2, 2, 9]}""")]
    [InlineData("""{"type": "histogram", "x": [1, 2], "xbins": {"start": 0, "size": 1, "end": 1}}""")]
    [InlineData("""{"type": "histogram", "x": [1, 2, 2], "cumulative": {"enabled": true}}""")]
    [InlineData("""{"type": "histogram", "x": ["a", "a"], "y": [1, 2], "histfunc": "avg"}""")]
    [InlineData("""{"type": "box", "y": [1, 2, 3, 4]}""")]
    [InlineData("""{"type": "violin", "y": [1, 2, 3, 4]}""")]
    [InlineData("""{"type": "heatmap", "z": [[1, 2], [3, 4]]}""")]
    [InlineData("""{"type": "pie", "labels": ["a", "a"], "values": [1, 2]}""")]
    [InlineData("""{"type": "bar", "x": ["a", "a"], "y": [1, 2]}""")]
    [InlineData("""{"type": "bar", "x": [["a", "a"], ["b", "c"]], "y": [1, 2]}""")]
    [InlineData("""{"type": "bar", "orientation": "h", "y": ["a"], "x": [2], "base": [5]}""")]
    [InlineData("""{"type": "bar", "orientation": "h", "y": [], "x": [], "base": []}""")]
    [InlineData("""{"type": "bar", "x": ["a"], "y": [1], "visible": false}""")]
    [InlineData("""{"x": [1, 2], "y": [1, 2], "visible": "legendonly"}""")]
    [InlineData("""{"x": [1, 2], "y": [1, 2], "stackgroup": "all", "groupnorm": "percent"}""")]
    [InlineData("""{"x": [1, 2], "y": [1, 2], "transforms": [{"type": "filter", "value": 1}]}""")]
    [InlineData("""{"x": [3, 1, 2], "y": [1, 2, 3]}""")]
    [InlineData("""{"x": ["2024-03-02", "2024-03-01"], "y": [1, 2]}""")]
    [InlineData("""{"x": ["a", "b", "a"], "y": [1, 2, 3]}""")]
    [InlineData("""{"y": [1, 2], "x0": 5}""")]
    [InlineData("""{"x": [1, null], "y": [1, 2]}""")]
    [InlineData("""{"x": [1, 2, 3], "y": [1, 2]}""")]
    [InlineData("""{"x": [1, 2, 3], "y": [1, 2, "7"]}""")]
    public void A_trace_that_is_not_drawn_as_its_numbers_stand_gets_no_numbers(string trace) =>
        AssertNoNumbers($$"""{"data": [{{trace}}]}""");

    [Theory]
    [InlineData("""{"barnorm": "percent"}""")]
    [InlineData("""{"yaxis": {"type": "log"}}""")]
    [InlineData("""{"xaxis": {"type": "log"}}""")]
    [InlineData("""{"yaxis": {"range": [0, 4]}}""")]
    [InlineData("""{"xaxis": {"type": "date"}}""")]
    [InlineData("""{"xaxis": {"tickvals": [0, 1], "ticktext": ["no", "yes"]}}""")]
    public void A_layout_that_changes_or_hides_numbers_leaves_no_numbers(string layout) =>
        AssertNoNumbers($$"""{"data": [{"type": "bar", "x": [0, 1], "y": [0, 5]}], "layout": {{layout}} }""");

    [Theory]
    [InlineData("<unk>", "<unk>")]
    [InlineData("a<b", "a<b")]
    [InlineData("List<int>", "List<int>")]
    [InlineData("&copy; &lt;b&gt; &#39;", "&copy; <b> '")]
    [InlineData("<B>a</B><br><a href='x'>b</a> <em>c</em>", "a b c")]
    [InlineData("10<sup>3</sup>", "10^3")]
    public void A_text_reads_as_in_the_picture(string text, string shown)
    {
        var json = JsonSerializer.Serialize(new
        {
            data = new[] { new { type = "bar", name = text, x = new[] { text, "c>d" }, y = new[] { 7, 8 } } },
            layout = new { title = new { text } },
        });

        Assert.All([Print(json), Describe(json)], words =>
        {
            Assert.Equal(3, words.Split(shown).Length - 1);
            Assert.Matches("(?s) 7.*c>d +8", words);
        });
    }

    [Theory]
    [InlineData("""{"x": [1, 2], "y": [1.00001, 1.00002]}""", @"1\.00001.*1\.00002")]
    [InlineData("""{"x": [1, 2], "y": [1000000, 0.5]}""", @"1,000,000.*0\.5")]
    [InlineData("""{"x": [1, 2], "y": [0.1, 0.30000000000000004]}""", @"0\.3\b")]
    [InlineData("""{"x": [2023, 2024, 2025], "y": [1, 9, 2]}""", @"2024")]
    [InlineData("""{"x": [1, 2, 3], "y": ["NaN", 4, 6]}""", @"4.*6")]
    [InlineData("""{"type": "bar", "x": [5.0000001, 5.0000002], "y": [3, 4]}""", @"5\.0000001 +3.*5\.0000002 +4")]
    [InlineData("""{"type": "bar", "orientation": "h", "y": ["a", "b"], "x": [3, 4]}""", @"b +4.*a +3")]
    public void A_number_reads_as_in_the_picture(string trace, string pattern)
    {
        var json = $$"""{"data": [{{trace}}]}""";

        Assert.All([Print(json), Describe(json)], words => Assert.Matches($"(?s){pattern}", words));
    }

    [Theory]
    [InlineData("""{"name": "here", "type": "line", "yref": "paper", "x0": 5, "x1": 5}""", @"^(?!.*Shaded).*here")]
    [InlineData("""{"name": "here", "yref": "paper", "x0": 5, "x1": 5}""", @"^(?!.*Shaded).*here\D*5\D*$")]
    [InlineData("""{"name": "here", "yref": "paper", "x0": 5, "x1": 6}""", @"Shaded.*here\D*5\D+6")]
    [InlineData("""{"name": "here", "type": "line", "yref": "paper", "x0": 5, "x1": 6}""", @"^\D*$")]
    [InlineData("""{"name": "here", "xref": "paper", "x0": 0, "x1": 1, "y0": 5, "y1": 6}""", @"^\D*$")]
    public void Only_a_range_of_the_x_axis_is_called_shaded(string shape, string pattern) =>
        Assert.Matches(pattern, Describe($$"""{"layout": {"shapes": [{{shape}}]} }"""));

    [Fact]
    public void Dots_alone_make_no_table() => Assert.Null(
        TerminalChart.Draw("""{"data": [{"mode": "markers", "x": [1, 2, 3], "y": [-20, 15, 5]}]}"""));

    [Fact]
    public void A_line_keeps_its_table_beside_dots_stars_and_a_histogram()
    {
        var text = Print("""
            {"data": [{"name": "ours", "x": [1, 2], "y": [10, 20]},
                      {"name": "paper", "mode": "markers", "x": [1, 2], "y": [11, 21]},
                      {"name": "wins", "mode": "markers+text", "x": [1.5], "y": [15], "text": ["s4"]},
                      {"type": "histogram", "x": [77, 77]}]}
            """);

        Assert.Matches(@"(?s)1 +10 +11\s+2 +20 +21\s+wins.*s4.*1\.5.*Histogram\s*$", text);
    }

    [Fact]
    public void A_graph_becomes_a_ranking() => Assert.Matches(@"Wiki +3 +█", Print("""
        {"data": [{"mode": "markers+text", "x": [0], "y": [1], "meta": {"type": "bar", "x": ["Wiki"], "y": [3]}}],
         "layout": {"xaxis": {"visible": false, "range": [-1, 1]}}}
        """));

    private static void AssertNoNumbers(string json)
    {
        Assert.Null(TerminalChart.Draw(json));
        Assert.DoesNotMatch(@"\d", Describe(json));
    }

    private static string Describe(string json) => ForeignChartAlt.Of(JsonNode.Parse(json)!.AsObject());

    private static string Print(string json)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(text) });
        console.Profile.Width = 80;
        console.Write(TerminalChart.Draw(json)!);
        return TerminalText.RemoveColors(text.ToString());
    }
}
