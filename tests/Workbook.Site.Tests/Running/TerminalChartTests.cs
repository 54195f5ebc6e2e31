using System.Text.Json;
using Spectre.Console;
using Workbook.Cli.Commands;
using Xunit;

namespace Workbook.Site.Tests.Running;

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
        Assert.Matches(@"From 0 to 499: s2 is down\s+From 0 to 499: s3 is down\s+At 207: s1 is elected\s*$", text);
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

    private static string Print(string json)
    {
        using var text = new StringWriter();
        var console = AnsiConsole.Create(new() { Out = new AnsiConsoleOutput(text) });
        console.Profile.Width = 80;
        console.Write(TerminalChart.Draw(json)!);
        return TerminalText.RemoveColors(text.ToString());
    }
}
