using CliWrap;
using Workbook.Kernel.Notebooks;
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
                var shell = new Command("sh").WithArguments(line).WithWorkingDirectory(_repository.Root);
                var (exitCode, _, errors) = await CommandLine.RunAsync(shell);
                return (exitCode, errors);
            }));

        Assert.Equal([2, 2, 3], ended.Select(each => each.exitCode));
        Assert.All(
            ended, each => Assert.Equal("Some output could not be printed (No space left on device).\n", each.errors));
        Assert.Contains(">One <", _repository.ReadSite("01-one.html"));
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
