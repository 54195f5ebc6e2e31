using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>The optional parts of a lecture.</summary>
public sealed class FoldTests
{
    private const string Hide = "hide-cell";

    [Fact]
    public void Hidden_neighbors_open_with_one_click_and_headings_stay_in_sight()
    {
        var blocks = Page(
            Text("## Fit\n\nIs 1.5 *close*? Yes.", Hide), Code("table", "Fit()", Hide),
            Text("It is.\n\n## Next\n\nMore:", Hide), Text("The main path.")).Blocks;

        Assert.True(blocks is
        [
            TextBlock { Level: 2 },
            FoldBlock { Summary: "Is 1.5 close?", Blocks: [_, CodeCellBlock { IsInputFolded: false }, _] },
            TextBlock { Level: 2 },
            FoldBlock { Summary: "More" },
            TextBlock,
        ]);
    }

    [Theory]
    [InlineData(CellKind.Code, "// Three networks\nFit()", "Three networks")]
    [InlineData(CellKind.Code, "#r \"nuget: Polly, 8.0.0\"", "An example with Polly")]
    [InlineData(CellKind.Code, "Fit()", "Election times")]
    [InlineData(CellKind.Markdown, "<details><summary>For .NET people</summary>\n\nA\n\n</details>", "For .NET people")]
    public void A_fold_says_what_is_inside(CellKind kind, string source, string summary) => Assert.Equal(
        summary, Assert.IsType<FoldBlock>(Page(new Cell("table", kind, source, [Hide])).Blocks[0]).Summary);

    [Fact]
    public void The_picture_of_a_blocked_call_has_no_words_but_its_fold_has_a_title()
    {
        var page = Page(Code("blocked", "Wait()", Hide));

        Assert.NotEmpty(Assert.IsType<FoldBlock>(page.Blocks[0]).Summary);
    }

    [Fact]
    public void A_failure_is_not_folded() => Assert.IsType<CodeCellBlock>(Page(Code("fails", "1", Hide)).Blocks[0]);

    [Fact]
    public void A_heading_does_not_cut_a_fold_in_two() =>
        Assert.Equal(2, Page(Text("<details><summary>A</summary>\n\n### B\n\nC\n\n</details>\n\n## D")).Blocks.Count);

    private static LecturePage Page(params Cell[] cells)
    {
        var notebook = new Notebook("01-n.ipynb", cells);
        var table = Ran("table", Shown(("text/html", "<p class=\"wb-table\">"), ("text/plain", "Election times\n1 2")));
        var blocked = Ran("blocked", Shown(("text/html", "<svg class=\"wb-run\"/>"), ("text/plain", "")));
        var run = new NotebookRun([table, blocked, Ran("fails") with { Outcome = CellOutcome.Failed }], TimeSpan.Zero);
        return LectureReader.CreatePage(LectureReader.CreateCard(notebook, run), notebook, run, []);
    }
}
