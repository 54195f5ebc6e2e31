using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Site.Notebooks;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Notebooks;

/// <summary>Every system's lecture builds its idea in cells, and a check judges them.</summary>
[Slow]
public sealed partial class BuildItTests
{
    public static TheoryData<string> Lectures => [.. BuildIt.Lectures];

    [Theory]
    [MemberData(nameof(Lectures))]
    public void A_lecture_builds_its_idea_in_a_few_short_cells(string lecture)
    {
        var built = new BuildIt(lecture);

        Assert.InRange(built.Cells.Count(), 1, 3);
        Assert.InRange(built.Protocol.Split('\n').Count(line => line.Length > 0), 25, 75);
    }

    [Theory]
    [MemberData(nameof(Lectures))]
    public void A_page_runs_only_set_up_and_the_section_itself_before_the_check(string lecture) => Assert.Empty(
        from cell in new BuildIt(lecture).BeforeCheck
        where !cell.Has(CellTag.Protocol) && !cell.Id.StartsWith("build-", StringComparison.Ordinal)
        where cell.Source.Split('\n').Length > SetupLines.Count(cell.Source)
        select cell.Id);

    [Theory, HasCombinations]
    [MemberData(nameof(Lectures))]
    public async Task The_check_passes_as_written_and_draws_a_counterexample_without_the_key_line(string lecture)
    {
        var built = new BuildIt(lecture);

        var run = await Sketch.RunAsync(
            BuildIt.Folder, built.Setup,
            built.Protocol, Combinations.AreAll ? SeedCount().Replace(built.Check, "2_000") : built.Check,
            built.Protocol.Replace(built.KeyLine, ""), built.Check,
            HandlerStart().Replace(built.Protocol, "$0 return;"), built.Check);

        Assert.All(run.Cells.Take(6), cell => Assert.True(cell.Outcome == CellOutcome.Succeeded, cell.Text()));
        var (right, broken, deaf) = (run.Cells[2], run.Cells[4], run.Cells[6]);
        Assert.StartsWith("[Nothing went wrong in ", right.Text());
        Assert.DoesNotContain("never happened", right.Text());
        Assert.Contains("The smallest counterexample", broken.Text());
        Assert.DoesNotContain("Exception", broken.Text());
        Assert.Contains("<svg", broken.Outputs.OfType<DisplayOutput>().Single().Data["text/html"]);
        Assert.DoesNotContain("Nothing went wrong", deaf.Text());
    }

    [Theory]
    [InlineData("02-rpc-and-threads")]
    [InlineData("03-gfs")]
    public async Task An_endless_loop_in_a_handler_gets_one_sentence(string lecture)
    {
        var built = new BuildIt(lecture);
        // A cell that awaits gets the same checks in its loops as every cell in an editor.
        var endless = "await Task.Yield();\n" + built.Protocol.Replace(built.KeyLine, "while (true) { }");

        var run = await Sketch.RunAsync(BuildIt.Folder, built.Setup, endless, built.Check);

        Assert.Equal(CellOutcome.Succeeded, run.Cells[2].Outcome);
        Assert.Contains("A loop turned 250,000 times", run.Cells[2].Text());
    }

    [GeneratedRegex(@"(?<=Explore\.\w+\()[\d_]+")]
    private static partial Regex SeedCount();

    [GeneratedRegex(@"void Receive\(.*\)\s*(=> Spawn\(async \(\) =>\s*)?\{")]
    private static partial Regex HandlerStart();
}
