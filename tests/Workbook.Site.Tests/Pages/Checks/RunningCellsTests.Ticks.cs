using AngleSharp.Html.Parser;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

// A tick means that the student's own code has passed.
public sealed partial class RunningCellsTests
{
    internal const string StudentsVersionServer = """
        class MyServer : Process
        {
            readonly Dictionary<string, VersionReply> stored = [];
            protected override void Receive(Message message, Sender from)
            {
                var missing = new VersionReply(VersionResult.NoKey);
                if (message is GetVersion get) from.Reply(stored.GetValueOrDefault(get.Key, missing));
                if (message is not PutVersion put) return;
                var old = stored.GetValueOrDefault(put.Key, missing);
                if (old.Version == put.Version) stored[put.Key] = new(VersionResult.Done, put.Value, put.Version + 1);
                var refusal = old == missing ? VersionResult.NoKey : VersionResult.WrongVersion;
                from.Reply(new VersionReply(old.Version == put.Version ? VersionResult.Done : refusal));
            }
        }
        """;

    [Fact]
    public void Each_exercise_of_a_lab_tests_all_the_classes_that_it_needs_for_its_tick() =>
        Assert.All(Directory.GetFiles(Folder, "lab-*.html"), file => Assert.Empty(
            new HtmlParser().ParseDocument(File.ReadAllText(file)).QuerySelectorAll("[data-checks] [data-stand-in]")));

    [Fact]
    public async Task A_part_is_neither_done_nor_failed_while_the_library_stands_in()
    {
        await using var open = await OpenWorkbenchAsync("no such code", "lab-commit");
        var failedPart = open.Page.Locator(".workbench header [data-result=failed]");
        await open.Page.ClickAsync(".workbench-run");
        await Expect(failedPart).ToBeVisibleAsync(Appears);

        await TypeAllAsync(open.Page.Locator(".workbench-code"),
            "var mine = new LabBank { Participant = records => LabBank.Library.Participant(records) };");
        await open.Page.ClickAsync(".workbench-run");

        await Expect(open.Page.Locator(".workbench [data-passed=true]")).ToContainTextAsync("MyCoordinator", Soon);
        await Expect(open.Page.Locator(".workbench header [data-result=passed]")).ToHaveCountAsync(0);
        await open.Page.ReloadAsync();
        await Expect(open.Page.Locator(".workbench")).ToBeVisibleAsync();
        await Expect(failedPart).ToHaveCountAsync(0);
        await Expect(open.Page.Locator(".passed:not([hidden])")).ToHaveCountAsync(0);
    }

    [Theory]
    [InlineData("put.Version + 2")]
    [InlineData("no such code")]
    public async Task A_reload_shows_the_latest_result_and_a_tick_has_its_seeds(string mistake)
    {
        await using var open = await OpenWorkbenchAsync(StudentsVersionServer, "lab-lock");
        var page = open.Page;
        var tab = page.Locator(".workbench header .workbench-tabs button").First;
        var doneMark = page.Locator(".passed:not([hidden])");
        await page.ClickAsync(".workbench-run");
        await Expect(tab).ToHaveAttributeAsync("data-result", "passed", new() { Timeout = Timeout.Timeout });
        await Expect(doneMark).ToContainTextAsync("5");
        await page.EvaluateAsync("""
            progress.update(state => {
              for (const result of Object.values(state.lectures[progress.page].results)) result.at += 3_600_000;
            })
            """);
        var olderFile = await page.EvaluateAsync<string>("progress.toFile()");

        await TypeAllAsync(page.Locator(".workbench-code"),
            StudentsVersionServer.Replace("put.Version + 1", mistake, StringComparison.Ordinal));
        await page.ClickAsync(".workbench-run");
        await Expect(tab).ToHaveAttributeAsync("data-result", "failed", new() { Timeout = Timeout.Timeout });
        await page.ReloadAsync();
        await page.EvaluateAsync(
            "file => progress.update(state => progress.merge(state, progress.fromFile(JSON.parse(file))))", olderFile);

        await Expect(tab).ToHaveAttributeAsync("data-result", "failed");
        await Expect(doneMark).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task A_tab_that_the_part_does_not_use_says_so_and_can_be_tested()
    {
        await using var open = await OpenWorkbenchAsync("var mine = new LabStore();", "lab-3-key-value");
        var page = open.Page;
        var tab = page.Locator(".workbench-left .workbench-tabs button", new() { HasTextString = "MyClerk" });
        var code = page.Locator(".workbench-code");
        await Expect(page.Locator(".workbench-untested")).ToBeHiddenAsync();
        await tab.ClickAsync();
        await Expect(page.Locator(".workbench-task")).ToContainTextAsync("Your clerk");
        var skeleton = await code.Locator(".cell").EvaluateAsync<string>("cell => cellText.text(cell)");

        await TypeAllAsync(code, $"// mine\n{skeleton}");
        await Expect(tab).ToHaveAttributeAsync("data-code", "untested");
        await page.Locator(".workbench-untested").GetByRole(AriaRole.Button).ClickAsync();
        await Expect(page.Locator(".workbench-results [data-check=TestBasic]")).ToBeVisibleAsync(Appears);

        await RunCodeAsync(page, $"int broken = \"x\";\n{skeleton}");
        await Expect(tab).ToHaveAttributeAsync("data-code", "error");
        Assert.Empty(open.Complaints);
    }
}
