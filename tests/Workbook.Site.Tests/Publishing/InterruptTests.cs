using System.Text.RegularExpressions;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>
/// A render that is stopped, at whatever moment: the site is whole, the old one or the new one, and
/// nothing runs on.
/// </summary>
[Slow]
public sealed partial class InterruptTests : IDisposable
{
    private static readonly string[] Names = ["01-one", "02-two", "03-three"];

    /// <summary>
    /// The milliseconds at which renders are stopped, from the start of the program to about its
    /// end. Where exactly a signal arrives is chance, what must hold is not. INT and TERM are
    /// answered by the same code, so they share the moments. KILL leaves things lying about, so it
    /// comes last.
    /// </summary>
    private static readonly (string Signal, int[] Waits)[] Stops =
    [
        ("INT", [60, 1400]),
        ("TERM", [500]),
        ("KILL", [250, 900, 1400]),
    ];

    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task At_any_moment_the_site_is_whole_and_nothing_runs_on()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Uses Unix signals and looks into /proc.");
        var version = 0;
        Write(version, running: 0);
        Assert.Equal(0, (await CommandLine.RunAsync(_repository.Root, "render")).ExitCode);
        foreach (var (signal, wait) in Stops.SelectMany(stop => stop.Waits.Select(wait => (stop.Signal, wait))))
        {
            Write(++version, running: 2);
            var mark = Guid.NewGuid().ToString();
            using var program = CommandLine.Start(_repository.Root, mark, "render");
            var end = CommandLine.EndAsync(program);
            await Task.WhenAny(end, Task.Delay(wait, TestContext.Current.CancellationToken));
            CommandLine.Signal(program, signal);
            var (exitCode, _, errors) = await end;

            Assert.Contains(
                exitCode, signal switch { "INT" => [130, 0], "TERM" => [130, 143, 0], _ => (int[])[137, 0] });
            Assert.DoesNotContain("   at ", errors, StringComparison.Ordinal);
            Assert.Empty(await CommandLine.LeftAsync(mark));
            AssertWhole(upTo: version);
            if (signal != "KILL" && exitCode != 0)
                Assert.Empty(Directory.GetFileSystemEntries(_repository.Root, ".site.*"));
        }

        // The next render cleans up any leftovers.
        Write(++version, running: 0);
        Assert.Equal(0, (await CommandLine.RunAsync(_repository.Root, "render")).ExitCode);
        Assert.Equal([version, version, version], AssertWhole(upTo: version));
        Assert.Empty(Directory.GetFileSystemEntries(_repository.Root, ".site.*"));
    }

    [Fact]
    public async Task A_cells_detached_processes_end_when_the_program_is_killed()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Uses Unix signals and looks into /proc.");
        _repository.Add("01-loose", (Code("loose", """
            var shell = System.Diagnostics.Process.Start(new System.Diagnostics.ProcessStartInfo(
                "sh", ["-c", "setsid sh -c 'sleep 1006 > /dev/null & echo $!'"]) { RedirectStandardOutput = true });
            shell.StandardOutput.ReadToEnd();
            System.IO.File.WriteAllText("../begun", "");
            while (true) { }
            """), null));
        var mark = Guid.NewGuid().ToString();
        using var program = CommandLine.Start(_repository.Root, mark, "render");
        while (!File.Exists(Path.Combine(_repository.Root, "begun")))
        {
            Assert.False(program.HasExited);
            await Task.Delay(20, TestContext.Current.CancellationToken);
        }

        CommandLine.Signal(program, "KILL");
        await CommandLine.EndAsync(program);

        Assert.Empty(await CommandLine.LeftAsync(mark));
    }

    [Fact]
    public async Task An_interrupted_render_says_so()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Uses Unix signals.");
        _repository.Add("01-one", (Code("one", "1"), null));
        _repository.Add(
            "02-long", (Code("long", "System.IO.File.WriteAllText(\"../begun\", \"\");\nwhile (true) { }"), null));
        using var program = CommandLine.Start(_repository.Root, "", "render", "--jobs", "2");
        Assert.StartsWith("Open ", await program.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));
        Assert.StartsWith(
            "[1/2] 01-one  1 cell, ",
            await program.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));
        while (!File.Exists(Path.Combine(_repository.Root, "begun")))
            await Task.Delay(20, TestContext.Current.CancellationToken);

        CommandLine.Signal(program, "INT");
        var (exitCode, _, errors) = await CommandLine.EndAsync(program);

        Assert.Equal((130, "Interrupted; the site is unfinished. Render again to finish it.\n"), (exitCode, errors));
    }

    /// <summary>
    /// The first notebooks have a cell to run; the others have none, and are ready at once.
    /// </summary>
    private void Write(int version, int running)
    {
        foreach (var name in Names[..running])
            _repository.Add(name, (Text($"# {name}"), null), (Code("a", $"\"version {version} of {name}\""), null));
        foreach (var name in Names[running..])
            _repository.Add(name, (Text($"# {name}\n\nThis is version {version} of {name}."), null));
    }

    /// <summary>All pages and notebooks are there, to their ends, and all of one version.</summary>
    private int[] AssertWhole(int upTo)
    {
        Assert.EndsWith("</html>", _repository.ReadSite("index.html").TrimEnd(), StringComparison.Ordinal);
        var versions = Names.Select(name =>
        {
            var page = _repository.ReadSite(name + ".html");
            Assert.EndsWith("</html>", page.TrimEnd(), StringComparison.Ordinal);
            var version = Version().Match(page).Groups[1].Value;
            Assert.Contains(
                $"version {version} of {name}", _repository.ReadSite(name + ".ipynb"), StringComparison.Ordinal);
            return int.Parse(version);
        }).ToArray();
        Assert.Single(versions.Distinct());
        Assert.InRange(versions[0], 0, upTo);
        return versions;
    }

    [GeneratedRegex(@"version (\d+) of")]
    private static partial Regex Version();
}
