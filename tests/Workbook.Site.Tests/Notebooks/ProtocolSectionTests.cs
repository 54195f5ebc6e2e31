using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Publishing;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Notebooks;

/// <summary>The switch and the skeleton are derived from any notebook's protocol.</summary>
public sealed class ProtocolSectionTests
{
    private static readonly Cell Check = Code("check", "new Bank().Play()");

    private static readonly Cell Bank = Code("bank", """
        class Bank
        {
            public int Play()
            {
                var balance = 20;
                balance = 10;   // the key line
                return balance;
            }
        }
        """, CellTag.Protocol);

    [Theory]
    [InlineData("void Run() { Solve(); }", "void Run() { }")]
    [InlineData("void Run() => Solve();", "void Run() { }")]
    [InlineData("async Task Run() { Solve(); }", "async Task Run() { }")]
    [InlineData("void Run() => Spawn(async () => { Solve(); });", "void Run() => Spawn(async () => { });")]
    [InlineData("Task Run() => Solve();", "Task Run() { throw ")]
    [InlineData("async Task<int> Run() { return Solve(); }", "async Task<int> Run() { throw ")]
    public void A_skeleton_empties_only_the_named_method(string method, string emptied)
    {
        var other = $"class Other {{ {method} }}";

        var skeleton = Skeleton.Of($"class Mine {{ {method} }}\n{other}", ["Mine.Run"]);

        var lines = skeleton.Split('\n').Select(line => line.Trim()).Where(line => !line.StartsWith('/'));
        Assert.StartsWith($"class Mine {{ {emptied}", string.Join(' ', lines));
        Assert.EndsWith(other, skeleton);
    }

    [Fact]
    public void A_task_that_names_a_missing_method_is_refused() => Assert.Contains(
        "Bank.Gone", Assert.Throws<NotebookException>(() => Skeleton.Of(Bank.Source, ["Bank.Gone"])).Message);

    [Fact, Slow]
    public async Task The_run_without_the_key_line_changes_neither_classes_nor_numbers_for_later_cells()
    {
        var later = Code("later", "throw new Exception($\"{new Bank().Play()}\");");
        var notebook = KeyLineRuns.AddCopies(Sketch.Of(Path.GetTempPath()) with { Cells = [Bank, Check, later] });

        var run = KeyLineRuns.MergeCopies(
            notebook,
            await NotebookRunner.RunAsync(notebook, new RunOptions(), null, TestContext.Current.CancellationToken));

        Assert.Contains("10", run.Cells[1].Text());
        Assert.Contains("20", Ran("off", [.. run.Cells[1].WithoutKeyLine!]).Text());
        Assert.Equal("10", run.Cells[2].Error().Message);
        Assert.Contains("cell 3", run.Cells[2].Error().Trace);
    }

    [Fact]
    public async Task The_page_itself_has_both_verdicts_but_neither_run()
    {
        var check = Ran("check", Shown(("text/html", "a good run"), ("text/plain", "It passed."))) with
        {
            WithoutKeyLine = [Shown(("text/html", "a bad run"), ("text/plain", "It failed."))],
        };

        var html = await Rendering.HtmlAsync(Notebook("01-sample", (Bank, Ran("bank")), (Check, check)));

        Assert.Matches("<mark>.*the key line.*</mark>", html);
        Assert.Matches("It passed.*It failed", html);
        Assert.DoesNotMatch("a good run|a bad run", html);
    }
}
