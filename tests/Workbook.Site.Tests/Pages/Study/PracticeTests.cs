using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Xunit;
using static Microsoft.Playwright.Assertions;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>Practice, with a lecture of one question whose second choice is right.</summary>
public sealed class PracticeTests(SiteInBrowser site)
{
    private const string Study = "05-studying.html", Twin = "04-distant-figure.html", Practice = "practice.html";

    [Fact]
    public void A_question_brings_the_cell_above_or_the_tagged_ones_and_the_run_below()
    {
        Cell[] cells =
        [
            Text("Far."), Text("Near."), Ask("first"), Text("Look."), Code("run", "1"), Text("Tagged.", "context"),
            Text("Between."), Ask("second"), Text("## Next"), Code("unrelated", "2"),
            Ask("third") with { Tags = ["prediction", "context"] },
        ];
        var (notebook, run) = Notebook("01-a", [.. cells.Select(cell => (cell, (CellRun?)null))]);

        Assert.True(LectureReader.CreatePage(LectureReader.CreateCard(notebook, run), notebook, run, []).Practice is
        [
            PracticeCell { Context: [TextBlock { Html: "<p>Near.</p>\n" }], Run: [TextBlock, CodeCellBlock] },
            PracticeCell { Context: [TextBlock { Html: "<p>Tagged.</p>\n" }], Run: [] },
            PracticeCell { Context: [], Section.Text: "Next" },
        ]);

        static Cell Ask(string id) => StudySample.Prediction(id, "Who?\n\n[s1|✗][s2|✓]");
    }

    [Fact]
    public void A_saved_answer_holds_only_for_the_same_words_and_the_same_right_choice()
    {
        var version = ReadVersion("Who?\n\n[s1|✗][s2|✓]");

        // Readers have stored such versions, so a new release must make the same ones.
        Assert.Equal("2 of 2, 0e94e1302d14", version);
        Assert.NotEqual(version, ReadVersion("Who leads?\n\n[The old leader.|✗][The new one.|✓]"));
        Assert.NotEqual(version, ReadVersion("Who?\n\n[s1|✓][s2|✗]"));

        static string ReadVersion(string source)
        {
            var (notebook, run) = Notebook("01-a", [(StudySample.Prediction("guess", source), null)]);
            var page = LectureReader.CreatePage(LectureReader.CreateCard(notebook, run), notebook, run, []);
            return Assert.IsType<PredictionBlock>(page.Practice[0].Question).Version;
        }
    }

    [Fact, Slow]
    public async Task A_missed_question_returns_at_growing_intervals_until_it_is_known()
    {
        await using var host = await StaticHost.StartAsync(await site.FolderAsync());
        await using var open = await site.OpenServedAsync(host.Address(Practice));
        var (page, round) = (open.Page, open.Page.Locator(".round"));
        await Expect(round).ToContainTextAsync("Begin with a lecture");
        await VisitAsync(day: 0, Study);
        await PickAsync(page, 1);
        await page.ClickAsync("#cell-guess .reveal");
        await PickAsync(page, 2);
        await Expect(page.Locator(".bar .due-count")).ToHaveTextAsync("1 due");

        await AnswerAsync(day: 2, 3, "Not quite. This question comes back in your next round.", "1 to try again");
        await AnswerAsync(day: 2, 2, "Right. This question comes back tomorrow.", "1 right once");
        await AnswerAsync(day: 3, 2, "comes back in 3 days", "1 known");
        await VisitAsync(day: 5, Practice);
        await Expect(round).ToContainTextAsync("Nothing is due today");
        await AnswerAsync(day: 6, 2, "comes back in 7 days", "1 known");
        await VisitAsync(day: 13, Practice);
        await page.GetByText("I don't know").ClickAsync();
        await Expect(page.Locator(".mastery li")).ToContainTextAsync("1 to try again");
        Assert.Empty(open.Complaints);

        async Task VisitAsync(int day, string name)
        {
            await page.Clock.SetFixedTimeAsync(new DateTime(2027, 1, 4 + day, 12, 0, 0, DateTimeKind.Utc));
            await page.GotoAsync(host.Address(name).AbsoluteUri);
        }

        async Task AnswerAsync(int day, int choice, string verdict, string standing)
        {
            await VisitAsync(day, Practice);
            await round.Locator($"input[value='{choice}']").PressAsync("Space");
            await Expect(round).Not.ToContainTextAsync("counted twice");
            await page.Keyboard.PressAsync("Enter");
            await Expect(round.Locator(".said")).ToContainTextAsync(verdict);
            await Expect(round).ToContainTextAsync("counted twice");
            await Expect(round.GetByRole(AriaRole.Link)).ToHaveAttributeAsync("href", $"{Study}#choices");
            await Expect(page.Locator(".mastery li")).ToContainTextAsync(standing);
            await page.Keyboard.PressAsync("Enter");
            await Expect(round.Locator("h2")).ToBeFocusedAsync();
        }
    }

    [Fact, Slow]
    public async Task Picks_without_answers_are_judged_and_a_changed_or_damaged_answer_loses_no_other()
    {
        await using var open = await site.OpenAsync(Practice);
        var page = open.Page;
        await page.EvaluateAsync("""
            () => {
              const picked = pick => ({ predictions: { guess: { pick, shown: true, at: Date.now() } } });
              const lectures = { '04-distant-figure': picked(2), '05-studying': picked(1) };
              localStorage.setItem('workbook.progress.v1', JSON.stringify({ version: 1, lectures }));
            }
            """);
        await page.ReloadAsync();
        await Expect(page.Locator(".mastery li")).ToContainTextAsync(["1 right once", "1 to try again"]);

        await page.EvaluateAsync("""
            () => {
              const kept = answers.read(), study = kept.lectures['05-studying'];
              Object.assign(study, { gone: { ...study.guess }, damaged: { box: 'x', choice: 7 }, empty: null });
              study.guess.version = 'older';
              localStorage.setItem('workbook.answers.v1', JSON.stringify(kept));
            }
            """);
        await page.ReloadAsync();

        await Expect(page.Locator(".mastery li")).ToContainTextAsync(["1 right once", "1 not tried yet"]);
        await Expect(page.Locator(".round")).ToContainTextAsync("Nothing is due today");
        await page.GetByText("Try new questions").ClickAsync();
        await Expect(page.Locator(".practice-card")).ToHaveAttributeAsync("data-of", "05-studying");
        await open.FollowAsync($".mastery a[href='{Study}']");
        await Expect(page.Locator("#cell-guess :checked, .reason:visible")).ToHaveCountAsync(0);
        Assert.Empty(open.Complaints);
    }

    [Fact, Slow]
    public async Task An_answer_that_the_storage_refused_is_stored_later_and_keeps_the_other_tabs_answer()
    {
        await using var host = await StaticHost.StartAsync(await site.FolderAsync());
        await using var open = await site.OpenServedAsync(host.Address(Study));
        var (page, other) = (open.Page, await open.Page.Context.NewPageAsync());
        await page.EvaluateAsync(
            "() => { window.keep = Storage.prototype.setItem; Storage.prototype.setItem = null; }");
        await PickAsync(page, 1);
        await page.Locator(".notice:has-text('storage is full') button").ClickAsync();
        await other.GotoAsync(host.Address(Twin).AbsoluteUri);
        await PickAsync(other, 2);
        await Expect(page.Locator("[data-lecture='04-distant-figure'] .words")).ToContainTextAsync("1 of 1 questions");

        await page.EvaluateAsync("() => { Storage.prototype.setItem = keep; }");
        await page.GotoAsync(host.Address(Practice).AbsoluteUri);

        await Expect(page.Locator(".mastery li")).ToContainTextAsync(["1 right once", "1 to try again"]);
    }

    private static Task PickAsync(IPage page, int choice) =>
        page.ClickAsync($"#cell-guess .choice:has([value='{choice}'])");
}
