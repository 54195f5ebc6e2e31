using Microsoft.Playwright;
using Workbook.Cli.Grading;
using Workbook.Site.Tests.Grading;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

// A lab's page and the grader agree, and a mistake gets a message that leads to it.
public sealed partial class RunningCellsTests
{
    private static readonly LocatorAssertionsToHaveAttributeOptions Changes = new() { Timeout = Timeout.Timeout };

    [Fact]
    public async Task The_page_ticks_only_code_that_the_grader_takes()
    {
        const string Methods = "void Dump() { GetType().GetProperties(); } void Show() { display(HTML(\"\")); }";
        var allowed = ChangeServer("readonly", $"{Methods} readonly")
            .Replace("var missing", "if (stored is null) Show(); var missing", StringComparison.Ordinal);
        var refused = allowed.Replace("Show();", "Dump();", StringComparison.Ordinal);
        await using var open = await OpenWorkbenchAsync(refused, "lab-lock");
        var page = open.Page;

        await page.ClickAsync(".workbench-run");
        await Expect(page.Locator(".workbench-results .failure")).ToContainTextAsync("GetProperties", Soon);
        await Expect(page.Locator(".workbench-code .wrong-line")).ToContainTextAsync("void Dump()");
        await Expect(ChosenPart(page)).ToHaveAttributeAsync("data-result", "failed");
        Assert.Throws<SubmissionException>(() => Grade(refused));

        // Both overlook a method that nobody calls.
        await RunCodeAsync(page, allowed);
        await Expect(ChosenPart(page)).ToHaveAttributeAsync("data-result", "passed");
        Grade(allowed);

        await ChoosePartAsync(page, "Lock A", "LockLab.A.Run(() => new MyServer(1), seeds: 1)");
        await RunCodeAsync(page, ChangeServer("class MyServer", "class MyServer(int size)"));
        await Expect(page.Locator(".workbench [data-passed=true][data-stand-in]")).ToContainTextAsync("constructor");

        await TypeAllAsync(page.Locator(".workbench-results"), "LockLab.A.Run(() => new Mine(), seeds: 1)");
        await RunCodeAsync(page, ChangeServer("class MyServer", "class Mine"));
        await Expect(page.Locator(".workbench [data-passed=true][data-stand-in]")).ToContainTextAsync("MyServer");

        await TypeAllAsync(page.Locator(".workbench-results"), "LockLab.A.Run(() => new Mine.MyServer(), seeds: 1)");
        await RunCodeAsync(page, $"static class Mine {{ {refused.Replace("class My", "public class My")} }}");
        await Expect(page.Locator(".workbench-results .failure")).ToContainTextAsync("GetProperties", Soon);
        Assert.Empty(open.Complaints);

        static void Grade(string code) =>
            Classroom.Compile("lock", "MyServer", isIsolated: true, ("a.ipynb", Classroom.Notebook("lock", code)));
    }

    [Fact]
    public async Task A_run_with_a_setting_that_the_grader_may_not_use_gets_no_tick()
    {
        await using var open = await OpenWorkbenchAsync("", "lab-lock");
        var page = open.Page;
        var server = ChangeServer("class MyServer", "class MyServer(int size = 0)")
            .Replace("readonly", "public int Own; public static int All; int Sum => All + size; readonly");
        await ChoosePartAsync(page, "Lock A", "LockLab.A");
        string[] calls =
        [
            "LockLab.A.Run(() => new MyServer { Own = 1 }, seeds: 1)",
            "MyServer Make() => new(1); LockLab.A.Run(Make, seeds: 1)",
            "LockLab.A.Run(() => { var made = new MyServer(); made.Own = 1; return made; }, seeds: 1)",
            "MyServer.All = 1; LockLab.A.Run(() => new MyServer(), seeds: 1)",
        ];

        foreach (var call in calls)
        {
            await TypeAllAsync(page.Locator(".workbench-results"), call);
            await RunCodeAsync(page, server);
            await Expect(page.Locator(".workbench [data-passed=true][data-stand-in]")).ToContainTextAsync("setting");
            await Expect(page.Locator(".passed:not([hidden])")).ToHaveCountAsync(0);
        }

        await TypeAllAsync(
            page.Locator(".workbench-results"), "MyServer Make() { return new(0); } LockLab.A.Run(Make, seeds: 1)");
        await RunCodeAsync(page, $"{server} var probe = new MyServer {{ Own = 2 }};");
        await Expect(page.Locator(".passed:not([hidden])")).ToHaveCountAsync(1);
    }

    [Fact]
    public async Task A_wrong_using_line_in_a_cell_that_a_part_does_not_use_leaves_its_other_ones()
    {
        await using var open = await OpenWorkbenchAsync("", "lab-lock");
        await open.Page.Locator("[data-workbench-name=MyServer]")
            .EvaluateAsync("cell => cellText.write(cell, 'using No.Such; using Number = System.Int32;')");

        await ChoosePartAsync(
            open.Page, "Lock C", "LockLab.C.Run((clerk, name) => new MyLock(clerk, name), seeds: (Number)1)");
        await open.Page.ClickAsync(".workbench-run");

        await Expect(open.Page.Locator(".workbench-results [data-check]")).ToBeVisibleAsync(Appears);
    }

    [Theory]
    [InlineData("lab-lock", "MyServer", "Lock C", "LockLab.C.Run((clerk, name) => new MyLock(clerk, name), seeds: 1)")]
    [InlineData("lab-3-key-value", "MyClerk", "3B", "Lab3.B.Test(\"TestSnapshotSize\", mine).Run(0)")]
    public async Task An_error_in_a_class_that_a_part_does_not_use_lets_its_tests_run(
        string lab, string unusedClass, string part, string call)
    {
        await using var open = await chromium.OpenFileAsync(
            Path.Combine(Folder, $"{lab}.html"), "#workbench", 1366, 650, ColorScheme.Light, scripts: true);
        await open.Page.Locator($"[data-workbench-name={unusedClass}]").EvaluateAsync("""
            cell => cellText.write(cell, "using No.Such;\n" + cellText.text(cell).replace("override", "override ="))
            """);

        await ChoosePartAsync(open.Page, part, call);
        await open.Page.ClickAsync(".workbench-run");

        await Expect(open.Page.Locator(".workbench-results [data-check]")).ToBeVisibleAsync(Appears);
    }

    [Fact]
    public async Task A_mistake_in_a_class_fails_its_row_and_names_its_line()
    {
        await using var open = await OpenWorkbenchAsync("", "lab-lock");
        var page = open.Page;
        await ChoosePartAsync(page, "Lock A", "LockLab.A.Run(() => new MyServer(), seeds: 1)");
        (string Old, string New, string Words)[] mistakes =
        [
            ("var missing", "System.Diagnostics.Debug.Assert(stored.Count > 9); var missing",
                @"in Receive \(line 6 of MyServer\).*stored.Count > 9"),
            ("var missing", "_ = Call<Message>(from.Node, message, 1.Seconds()).Result; var missing",
                @"line 6 of MyServer.*use await"),
            ("var missing", "while (stored is not null) { } var missing", @"in Receive \(line 6 of MyServer\)"),
            ("readonly", "MyServer other = new(); readonly", @"line 3 of MyServer.*too deep"),
        ];

        foreach (var (old, replacement, words) in mistakes)
        {
            await RunCodeAsync(page, ChangeServer(old, replacement));
            await Expect(page.Locator(".workbench .tt-why").First)
                .ToContainTextAsync(new System.Text.RegularExpressions.Regex(words));
        }
    }

    [Fact]
    public async Task A_run_that_hangs_or_crashes_says_where_it_is()
    {
        await using var open = await OpenWorkbenchAsync($"{StudentsVersionServer}\nwhile (true) {{ }}", "lab-lock");
        var page = open.Page;
        await page.ClickAsync(".workbench-run");
        await Expect(page.Locator(".workbench-results .run-status")).ToContainTextAsync("statements outside", Soon);
        await page.WaitForFunctionAsync(
            "/statements outside.*Still working/.test(document.querySelector('.workbench-results').textContent)",
            null, new() { Timeout = Timeout.Timeout });
        await page.ClickAsync(".workbench-run");

        await RunCodeAsync(
            page, ChangeServer("var missing", "Func<int, int> f = null; f = n => f(n) + 1; f(0); var missing"));

        await Expect(page.Locator(".workbench-results .run-status")).ToContainTextAsync("too deep");
        await Expect(page.Locator(".workbench .tt-row").First).ToHaveAttributeAsync("data-state", "failed");
        await Expect(ChosenPart(page)).ToHaveAttributeAsync("data-result", "failed");
    }

    [Fact]
    public async Task Code_that_has_passed_gets_its_tick_back_after_a_failure_in_another_tab()
    {
        await using var open = await OpenWorkbenchAsync("", "lab-lock");
        var page = open.Page;
        var doneMark = page.Locator(".passed:not([hidden])");
        await RunCodeAsync(page, StudentsVersionServer);
        await Expect(doneMark).ToHaveCountAsync(1);

        var otherTab = await page.Context.NewPageAsync();
        await otherTab.GotoAsync(page.Url);
        await otherTab.Locator(".workbench header").GetByText("Lock A", new() { Exact = true }).ClickAsync();
        await RunCodeAsync(otherTab, "no such code");
        await Expect(doneMark).ToHaveCountAsync(0);
        await Expect(page.Locator(".workbench-code .cm-content")).ToHaveTextAsync("no such code");
        await page.BringToFrontAsync();
        await TypeAllAsync(page.Locator(".workbench-code"), StudentsVersionServer);

        await Expect(doneMark).ToHaveCountAsync(1);
        await page.ReloadAsync();
        await Expect(ChosenPart(page)).ToHaveAttributeAsync("data-result", "done");
    }

    [Fact]
    public async Task The_first_test_of_a_class_runs_from_the_workbench()
    {
        await using var shards = await chromium.OpenFileAsync(
            Path.Combine(Folder, "lab-4-sharded-key-value.html"), "#workbench", 1366, 650, ColorScheme.Light, true);
        await shards.Page.Locator(".workbench-left .workbench-tabs button").Last.ClickAsync();
        await shards.Page.Locator(".workbench-code .cm-content").PressAsync("Control+Enter");
        await Expect(shards.Page.Locator(".workbench-results [data-check]"))
            .ToHaveAttributeAsync("data-check", "TestStaticShards", Changes);
        await Expect(shards.Page.Locator(".workbench-task")).ToContainTextAsync("First, without moves");

        // This test stands in the cell of its classes.
        await using var jobs = await chromium.OpenFileAsync(
            Path.Combine(Folder, "lab-1-mapreduce.html"), "#workbench", 1366, 650, ColorScheme.Light, true);
        await jobs.Page.ClickAsync(".workbench-untested button");
        await Expect(jobs.Page.Locator(".workbench-code [data-check]"))
            .ToHaveAttributeAsync("data-check", "TestWordCount", Changes);
    }

    [Fact]
    public async Task A_failed_row_shows_its_whole_history_and_offers_no_replay_that_is_lost()
    {
        await using var open = await chromium.OpenFileAsync(
            Path.Combine(Folder, "lab-3-key-value.html"), "#workbench", 1280, 720, ColorScheme.Light, scripts: true);
        var page = open.Page;
        await page.Locator(".workbench-code .cell").EvaluateAsync(
            "cell => cellText.write(cell, cellText.text(cell).replace('Err.WrongLeader', 'Err.Ok'))");
        await ChoosePartAsync(page, "3A", "Lab3.A.Test(\"TestBasic\", mine).Run(0)");
        await page.ClickAsync(".workbench-run");

        var history = page.Locator(".workbench .wb-scroll:has(.wb-tl)");
        await Expect(history).ToBeVisibleAsync(Appears);
        Assert.Equal(0, await history.EvaluateAsync<int>("frame => frame.scrollWidth - frame.clientWidth"));

        await page.Locator(".workbench .tt-row").EvaluateAsync("row => { row.dataset.key = 'forgotten'; }");
        await page.ClickAsync(".workbench .tt-bar button");
        await Expect(page.Locator(".workbench .tt-bar")).ToContainTextAsync("run the cell again", Soon);
        await Expect(page.Locator(".workbench .tt-bar button")).ToHaveCountAsync(0);
    }

    private static string ChangeServer(string old, string replacement) =>
        StudentsVersionServer.Replace(old, replacement, StringComparison.Ordinal);

    private static ILocator ChosenPart(IPage page) => page.Locator(".workbench header [aria-pressed=true]");

    /// <summary>Replaces the code in sight, and runs the chosen part to its end.</summary>
    private static async Task RunCodeAsync(IPage page, string code)
    {
        await TypeAllAsync(page.Locator(".workbench-code"), code);
        await page.ClickAsync(".workbench-run");
        await Expect(page.Locator(".workbench-run")).ToContainTextAsync("Run", Soon);
    }
}
