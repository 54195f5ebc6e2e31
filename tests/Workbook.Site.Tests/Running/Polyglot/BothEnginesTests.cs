using Workbook.Site.Publishing;
using Workbook.Site.Running;
using Xunit;

namespace Workbook.Site.Tests.Running.Polyglot;

/// <summary>The same cells in both engines: an editor shows what the site shows.</summary>
public sealed class BothEnginesTests
{
    internal static readonly RunOptions Options = new()
    {
        StartTimeout = TimeSpan.FromMinutes(5),
        CellTimeout = TimeSpan.FromMinutes(5),
        WithPlainText = true,
    };

    /// <summary>Cells that update displays, and code that scripts lack.</summary>
    private static readonly (string Source, string Shown)[] Cells =
    [
        ("var early = display(\"0 %\");", "[100 %]"),
        ("early.Update(\"100 %\"); HTML(\"a\").Display().Update(HTML(\"<b>z</b>\"));", "[<b>z</b>]"),
        ("namespace Bank { class Account { } }", "can't declare a namespace: remove it"),
        ("namespace Bank;\nclass Account { }", "can't declare a namespace: remove it"),
        ("static class Sums { public static int Twice(this int n) => 2 * n; }", "remove the class"),
        ("static class Sums { extension(int n) { public int Twice => 2 * n; } }", "as a static method"),
        ("static int Twice(this int n) => 2 * n;\n21.Twice()", "[42]"),
        ("\"✓ 课程\" + \"✓\".Length", "[✓ 课程1]"),
        ("using var text = new System.IO.StringWriter();", "write `using (var …)"),
    ];

    [Fact]
    public async Task Our_engine_updates_displays_and_gives_advice()
    {
        using var folder = new TemporaryFolder();

        var run = await Sketch.RunAsync(folder.Path, Options, [.. Cells.Select(cell => cell.Source)]);

        Assert.All(Cells.Zip(run.Cells), cell => Assert.Contains(cell.First.Shown, cell.Second.Text()));
    }

    [Fact]
    public async Task The_kernel_updates_displays_gives_advice_and_gets_its_packages_restored()
    {
        using var folder = new TemporaryFolder();
        var feed = new TestFeed(folder);
        feed.Add("Acme.Below", "1.0.0",
            "namespace Acme { public static class Below { public static string Text => \"below\"; } }");
        feed.Add(
            "Acme.Above",
            "2.1.0",
            "namespace Acme { public static class Above { public static string Text => \"above \" + Below.Text; } }",
            ("Acme.Below", "1.0.0"));
        var sketch = Sketch.Of(
            folder.Path,
            [
                .. Cells.Select(cell => cell.Source),
                "#r \"nuget: Acme.Above, 2.1.0\"\nusing Acme;\nAbove.Text",
                "Below.Text",
                "Console.ReadLine() is null",
            ]);
        var polyglot = await PolyglotAsync();

        var run = await polyglot.Run(
            sketch,
            Options with { PackageCacheFolder = Path.Combine(folder.Path, "cache") },
            null,
            TestContext.Current.CancellationToken);

        Assert.All(Cells.Zip(run.Cells), cell => Assert.Contains(cell.First.Shown, cell.Second.Text()));
        Assert.Equal(["[above below]", "[below]", "[True]"], run.Cells.Skip(Cells.Length).Select(cell => cell.Text()));
    }

    [Fact]
    public async Task The_kernel_runs_a_long_cell_after_a_slow_one()
    {
        using var folder = new TemporaryFolder();
        var sketch = Sketch.Of(folder.Path, "await Task.Delay(5000);", $"\"{new string('x', 3000)}\".Length");
        var polyglot = await PolyglotAsync();

        var run = await polyglot.Run(sketch, Options, null, TestContext.Current.CancellationToken);

        Assert.Equal("[3000]", run.Cells[1].Text());
    }

    internal static async Task<NotebookEngine> PolyglotAsync()
    {
        try
        {
            return await NotebookEngine.PolyglotAsync(cancellationToken: TestContext.Current.CancellationToken);
        }
        catch (EngineException error) when (error.Message.Contains("NU1301", StringComparison.Ordinal))
        {
            // No package source can be reached.
            Assert.Skip(error.Message);
            throw;
        }
    }
}
