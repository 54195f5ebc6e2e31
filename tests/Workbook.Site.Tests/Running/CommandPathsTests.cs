using System.Diagnostics;
using Workbook.Kernel.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Grading;
using Workbook.Site.Tests.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Running;

/// <summary>The rules for every path that is given to any command.</summary>
[Slow]
public sealed class CommandPathsTests : IDisposable
{
    private readonly SmallRepository _repository = new();
    private readonly string _notebook;
    private readonly string _history;

    public CommandPathsTests()
    {
        _notebook = _repository.Write(
            "notebooks/01-one.ipynb", NotebookFile.Format(Notebook("01-one", (Text("# One"), null)).Item1));
        _history = _repository.Write("history.txt", "|-Wx1-|\n");
    }

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task No_command_writes_over_a_file_that_it_did_not_make()
    {
        var page = _repository.Write("work.html", "<!DOCTYPE html>\n<html lang=\"en\">years of work</html>\n");
        var before = Files();

        await Task.WhenAll(
            RefusedAsync("render", "--output", _notebook),
            RefusedAsync("check", _history, "--html", page),
            RefusedAsync("check", _history, "--html", _notebook));

        Assert.Equal(before, Files());
    }

    [Fact]
    public async Task Two_results_never_share_a_file()
    {
        var empty = _repository.Write("empty.txt", "");

        await RefusedAsync("check", _history, "--html", empty, "--smallest", empty);
    }

    [Fact]
    public Task An_empty_name_is_refused_with_a_sentence() => Task.WhenAll(
        RefusedAsync("render", "--output", ""),
        RefusedAsync("serve", "--output", ""),
        RefusedAsync("run", ""),
        RefusedAsync("check", ""),
        RefusedAsync("check", _history, "--html", ""));

    [Fact]
    public async Task A_failure_to_print_is_reported_at_the_end()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Prints to a device that is always full.");
        File.WriteAllText(Path.Combine(_repository.Root, "sum.dib"), "#!csharp\n1 + 1\n");

        var ended = await Task.WhenAll(((string[])["render", "run sum.dib", $"check {_history}"])
            .Select(async command =>
            {
                string[] line = ["-c", $"dotnet exec \"$0\" {command} > /dev/full", CommandLine.Program];
                var shell = new ProcessStartInfo("sh", line) { WorkingDirectory = _repository.Root };
                var (exitCode, _, errors) = await CommandLine.RunAsync(shell);
                return (exitCode, errors);
            }));

        Assert.Equal([2, 2, 3], ended.Select(each => each.exitCode));
        Assert.All(
            ended, each => Assert.Equal("Some output could not be printed (No space left on device).\n", each.errors));
        Assert.Contains(">One <", _repository.ReadSite("01-one.html"));
    }

    /// <summary>The shell opens the pipe, too, so its reader ends even if we fail.</summary>
    [Theory]
    [InlineData("check stale.txt --html pipe", "</html>")]
    [InlineData("check stale.txt --html link", "</html>")]
    [InlineData("check stale.txt --html /dev/fd/3", "</html>")]
    [InlineData("check stale.txt --smallest pipe", "Rx1")]
    [InlineData("grade mine.cs --part 2A --seeds 1 --gradescope pipe", "\"tests\"")]
    public async Task A_result_goes_into_a_pipe_which_stays_a_pipe(string command, string expected)
    {
        _repository.Write("mine.cs", Classroom.Correct);

        await RunInShellAsync($"""
            mkfifo pipe && ln -s pipe link
            cat pipe > received &
            exec 3> pipe
            workbook {command}
            exec 3>&-
            wait
            test -p pipe && test -L link
            """);

        Assert.Contains(expected, File.ReadAllText(Path.Combine(_repository.Root, "received")));
    }

    /// <summary>The test uses its own link, so that a bug can't replace one in /dev.</summary>
    [Theory]
    [InlineData("/dev/stdout", "| cat")]
    [InlineData("/dev/stdout", "> log; cat log")]
    [InlineData("/dev/stderr", "> log 2>&1; cat log")]
    public async Task A_result_on_a_standard_stream_overwrites_nothing_printed(string stream, string redirection)
    {
        var output = await RunInShellAsync($"""
            ln -s {stream} link
            (echo before; workbook check stale.txt --html link; echo after) {redirection}
            test -L link
            """);

        Assert.Matches(@"(?s)^before\nno\b.*<!DOCTYPE.*</html>\s*after\n$", output);
    }

    [Fact]
    public Task A_pipe_in_place_of_a_folder_or_a_notebook_is_refused_and_stays() => RunInShellAsync("""
        mkdir class && mkfifo pipe && echo 'class MyRaft;' > class/ada.cs
        for command in 'render --output' 'grade class --lab 2 --output' new labs clean \
            'node rpc-server --folder' 'node zookeeper --client-port 0 --folder'; do
          workbook $command pipe 2> said
          case $? in 1 | 2) test -s said && test -p pipe ;; *) false ;; esac || { echo "$command"; exit 1; }
        done
        """);

    [Fact]
    public async Task A_pipe_in_place_of_a_written_file_is_set_aside_without_being_read()
    {
        var files = new WrittenFiles(_repository.Root, ".list");
        using var setAside = new SetAsideFolder(_repository.Root, report: null);
        files.Write([("grades.csv", [1])], setAside);
        await RunInShellAsync("rm grades.csv && mkfifo grades.csv");

        files.Write([("grades.csv", [2])], setAside);

        await RunInShellAsync("test -p .set-aside/1/grades.csv && test -f grades.csv");
    }

    /// <summary>Runs a script that must succeed, and returns its output.</summary>
    private async Task<string> RunInShellAsync(string script)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Needs a Unix shell.");
        _repository.Write("stale.txt", "|-Wx1-| |-Wx2-| |-Rx1-|\n");
        string[] line = ["-c", "workbook() { dotnet exec \"$0\" \"$@\"; }\n" + script, CommandLine.Program];
        var shell = new ProcessStartInfo("sh", line) { WorkingDirectory = _repository.Root };
        var (exitCode, output, errors) = await CommandLine.RunAsync(shell);
        Assert.True(exitCode == 0, output + errors);
        return output;
    }

    private Dictionary<string, string> Files() =>
        Directory.EnumerateFiles(_repository.Root, "*", SearchOption.AllDirectories)
            .ToDictionary(file => file, File.ReadAllText);

    private async Task RefusedAsync(params string[] arguments)
    {
        var (exitCode, output, errors) = await CommandLine.RunAsync(_repository.Root, arguments);
        Assert.True(exitCode is 1 or 2 or 3, string.Join(' ', arguments));
        Assert.NotEqual("", output + errors);
        Assert.DoesNotContain("   at ", output + errors, StringComparison.Ordinal);
    }
}
