using Workbook.Site.Tests.Notebooks;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

// The sections "Build it" in the page, whose .NET is trimmed.
public sealed partial class RunningCellsTests
{
    /// <summary>The sample has a history, a disk, transactions and cryptography.</summary>
    public static TheoryData<string> BuiltLectures => Combinations.AreAll
        ? [.. BuildIt.Lectures]
        : ["07-linearizability", "11-transactions", "14-farm", "18-sundr"];

    [Theory, HasCombinations]
    [MemberData(nameof(BuiltLectures))]
    public async Task A_reader_deletes_the_key_line_and_sees_the_counterexample(string lecture)
    {
        var built = new BuildIt(lecture);
        await using var open = await OpenAsync($"{lecture}.html");
        var protocol = new CellOnPage(open.Page, built.Cells.Single(cell => cell.Source.Contains(built.KeyLine)).Id);
        var check = new CellOnPage(open.Page, BuildIt.CheckId);
        await open.Page.EvaluateAsync($"location.hash = 'cell-{check.Id}'");
        await Expect(check.Output).ToContainTextAsync("Nothing went wrong");

        await protocol.ReplaceAsync(built.KeyLine, " ");
        await check.Run.ClickAsync();

        await Expect(check.Status).ToContainTextAsync("Ran in", Soon);
        await Expect(check.Output).ToContainTextAsync("The smallest counterexample");
        await Expect(check.Output.Locator("svg:visible").First).ToBeVisibleAsync();
        Assert.Empty(open.Complaints);
        TestContext.Current.TestOutputHelper?.WriteLine($"{lecture}: {await check.Status.InnerTextAsync()}");
    }

    [Fact]
    public async Task An_exception_in_a_process_a_property_or_the_script_names_its_line()
    {
        await using var open = await OpenAsync("07-linearizability.html");
        var protocol = await CellOnPage.OpenAsync(open.Page, "build-protocol");
        var check = await CellOnPage.OpenAsync(open.Page, BuildIt.CheckId);

        await protocol.WriteAsync("""
            class Thrower : Workbook.Sim.Process
            {
                protected override void Start() => throw new FormatException("process");
            }
            """);
        await check.WriteAsync("""
            using Workbook.Check;
            Explore.Runs(2, run => run.Add("s1", () => new Thrower())).Display();
            Explore.Runs(2, run =>
            {
                run.Always("it parses", () => int.Parse("property") > 0);
            }).Display();
            Explore.Runs(2, run =>
            {
                int.Parse("script");
            }).Display();
            """);
        await check.Run.ClickAsync();

        await Expect(check.Status).ToContainTextAsync("Ran in", Soon);
        var shown = string.Concat(await check.Outputs.AllTextContentsAsync());
        Assert.Contains("in Start (line 3", shown);
        Assert.Contains("in the script (line 5", shown);
        Assert.Contains("in the script (line 9", shown);
    }

    [Fact]
    public async Task An_endless_loop_in_a_protocol_ends_its_check_with_a_sentence()
    {
        await using var open = await OpenAsync("extra-paxos.html");
        var check = new CellOnPage(open.Page, BuildIt.CheckId);

        await new CellOnPage(open.Page, "protocol").ReplaceAsync("if (highest is", "while (highest is");
        await check.Run.ClickAsync();

        await Expect(check.Output).ToContainTextAsync("A loop turned 250,000 times", Soon);
    }
}
