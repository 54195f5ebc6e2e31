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
    public async Task An_endless_loop_in_a_protocol_ends_its_check_with_a_sentence()
    {
        await using var open = await OpenAsync("extra-paxos.html");
        var check = new CellOnPage(open.Page, BuildIt.CheckId);

        await new CellOnPage(open.Page, "protocol").ReplaceAsync("if (highest is", "while (highest is");
        await check.Run.ClickAsync();

        await Expect(check.Output).ToContainTextAsync("A loop turned 250,000 times", Soon);
    }
}
