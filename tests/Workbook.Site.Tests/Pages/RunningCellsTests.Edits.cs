using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

/// <summary>A reader's own edit of a system is compiled and judged in the page.</summary>
public sealed partial class RunningCellsTests
{
    /// <summary>One story, because each page takes seconds to start its compiler.</summary>
    [Fact]
    public async Task A_reader_mistypes_loops_stops_and_then_breaks_raft_and_the_edit_outlasts_the_page()
    {
        await using var open = await OpenAsync("05-raft.html");
        var edit = await EditOnPage.OpenAsync(open.Page);

        await edit.JudgeAsync("PersistVote();", "PersistVotes();");
        await Expect(edit.Result).ToContainTextAsync("'PersistVotes' does not exist", Soon);
        await Expect(edit.WrongLine).ToContainTextAsync("PersistVotes();");
        Assert.Equal(["compiler", "library", "mutation", "runtime"], PacksOf(await FetchedAsync(open.Page)));

        await edit.JudgeAsync("PersistVote();", "while (grant) { }");
        await Expect(edit.Result).ToContainTextAsync("loop for ever", Soon);

        await edit.JudgeAsync("PersistVote();", "PersistVote(); PersistVote();");
        await Expect(edit.Count).ToContainTextAsync("runs", Soon);
        await edit.PressAsync("Stop");
        await Expect(edit.Button("Stop")).ToBeHiddenAsync(new() { Timeout = Patience.Timeout });

        await edit.JudgeAsync("VotedFor = request.CandidateId;", "");
        await edit.KeepLookingUntilAsync("Unsafe");
        await Expect(edit.Result.Locator("svg:visible").First).ToBeVisibleAsync(new() { Timeout = Patience.Timeout });
        Assert.Empty(open.Complaints);

        var written = await edit.Field.InputValueAsync();
        await open.Page.ReloadAsync();
        await Expect(edit.Field).ToHaveValueAsync(written);
        await Expect(edit.Result).ToBeEmptyAsync();
        Assert.DoesNotContain("mutation", PacksOf(await FetchedAsync(open.Page)));
    }

    [Fact]
    public async Task A_mutant_is_judged_in_a_cell_of_the_page()
    {
        await using var open = await OpenAsync("06-debugging.html");
        var cell = await CellOnPage.FindAsync(open.Page, "Mutant.Of(");
        var published = await WordsAsync(cell);

        await cell.Run.ClickAsync();

        await Expect(cell.Status).ToContainTextAsync("Ran in", Soon);
        Assert.Equal(published.Split('\n')[0], (await WordsAsync(cell)).Split('\n')[0]);
        Assert.Empty(open.Complaints);
    }
}
