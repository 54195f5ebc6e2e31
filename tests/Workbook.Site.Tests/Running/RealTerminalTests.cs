using System.Diagnostics;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Publishing;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>The screen that a command leaves in a terminal emulator, tmux.</summary>
[Slow]
public sealed class RealTerminalTests : IDisposable
{
    private static readonly string Program = $"'{DotNet.Path}' '{CommandLine.Program}'";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(60)]
    [InlineData(80)]
    public async Task Progress_leaves_no_trace_and_no_line_wraps(int columns)
    {
        RequireTmux();
        Cell[] cells =
        [
            Samples.Code("setup", "#r \"Workbook.dll\"\nusing Plotly.NET.CSharp;\nusing System.Threading;"),
            Samples.Text("## Only prose\n\nWords.\n\n## Job"),
            Samples.Code("job", """
                Workbook.Check.Explore.Measure(1, _ => SpinWait.SpinUntil(() => System.IO.File.Exists("seen"), -1));
                """),
            Samples.Text("## Web"),
            Samples.Code("graph", """
                Chart.Graph([("a", "b")], [("a", 1.0), ("b", 3.0)], _ => "#336699").WithTitle("Ranks")
                """),
        ];
        _folder.Write("mine.ipynb", NotebookFile.Format(new Notebook("mine.ipynb", cells)));
        var command = $"{Program} run mine --timeout 5m; echo exited; sleep 600";

        await RunTmuxAsync("new-session", "-d", "-x", $"{columns}", "-y", "40", command);
        try
        {
            await WaitForScreenAsync("0 of 1");
            _folder.Write("seen", "");
            var screen = await WaitForScreenAsync("exited");

            Assert.Matches(
                @"^\n## Job\n✓ 2 .*…\n\n## Web\n✓ 3 .*…\n +Ranks\n +b +3 +█+\n +a +1 +█+\nmine: .*\nexited\n+$",
                screen);
        }
        finally
        {
            await RunTmuxAsync("kill-server");
        }
    }

    [Fact]
    public async Task A_render_has_bars_only_for_all_and_for_what_runs_and_its_messages_stand_alone()
    {
        RequireTmux();
        using var repository = new SmallRepository();
        repository.Add("01-fails", (Samples.Code("fails", "throw new Exception(\"No.\");"), null));
        repository.Add("02-waits", (Samples.Code("waits", "System.Threading.Thread.Sleep(-1);"), null));

        // Spectre draws no bars where it recognizes a build server.
        var command = $"cd '{repository.Root}'; env -u GITHUB_ACTIONS {Program} render -j 1; echo exited; sleep 600";
        await RunTmuxAsync("new-session", "-d", "-x", "120", "-y", "24", command);
        try
        {
            var lines = (await WaitForScreenAsync("02-waits")).Split('\n');

            Assert.Contains(lines, line => line.Contains("No.", StringComparison.Ordinal));
            Assert.Contains(lines, line => line.StartsWith("1 of 2", StringComparison.Ordinal));
            Assert.All(lines.Where(line => line.Contains('%')), line => Assert.Matches("^(1 of 2|02-waits)", line));
        }
        finally
        {
            await RunTmuxAsync("kill-server");
        }
    }

    private static void RequireTmux()
    {
        var folders = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator);
        Assert.SkipUnless(folders.Any(folder => File.Exists(Path.Combine(folder, "tmux"))), "tmux is not installed.");
    }

    private async Task<string> WaitForScreenAsync(string text)
    {
        while (true)
        {
            var screen = await RunTmuxAsync("capture-pane", "-p");
            if (screen.Contains(text, StringComparison.Ordinal)) return screen;
            Assert.False(screen.Contains("exited", StringComparison.Ordinal), screen);
            await Task.Delay(100);
        }
    }

    /// <summary>The test has a server of its own, without the user's settings.</summary>
    private async Task<string> RunTmuxAsync(params string[] arguments)
    {
        var tmux = new ProcessStartInfo("tmux", ["-u", "-S", "./socket", "-f", "/dev/null", .. arguments])
        {
            WorkingDirectory = _folder.Path,
        };
        var (exitCode, output, errors) = await CommandLine.RunAsync(tmux);
        Assert.True(exitCode == 0, errors);
        return output;
    }
}
