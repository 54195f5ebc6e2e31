using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Grading;

/// <summary>The commands that fill a folder: <c>fork</c>, <c>labs</c> and <c>new</c>.</summary>
[Slow]
public sealed class ProjectFolderTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fork Seats", "fork-Seats", "judge.ipynb")]
    [InlineData("labs", "labs", "Lab2/MyRaft.cs")]
    [InlineData("new", "course", "election.ipynb")]
    public async Task An_interrupted_command_can_be_run_again(string command, string kind, string missingFile)
    {
        Assert.Equal(0, await RunAsync(command, "mine"));
        var files = ReadFiles();
        File.Delete(PathOf($"mine/{missingFile}"));
        _folder.Write($"mine/.unfinished-{kind}", "");
        _folder.Write($"mine/.unfinished-{kind}.draft", "half a fi");

        Assert.Equal(0, await RunAsync(command, "mine"));

        Assert.Equal(files, ReadFiles());
    }

    [Fact]
    public async Task A_file_that_cannot_be_written_leaves_a_folder_that_the_next_run_finishes()
    {
        _folder.Write("mine/.github", "in the way");
        Assert.Equal(2, await RunAsync("new", "mine"));
        File.Delete(PathOf("mine/.github"));

        Assert.Equal(0, await RunAsync("new", "mine"));

        Assert.True(File.Exists(PathOf("mine/.github/workflows/pages.yml")));
    }

    [Theory]
    [InlineData("Rafts", "new", "Raft, Ray")]
    [InlineData("Raft", "full", "other files")]
    [InlineData("Raft", "clone/mine", "inside the workbook")]
    public async Task A_bad_fork_gets_one_sentence_and_no_file(string system, string folder, string words)
    {
        _folder.Write("full/notes.txt", "mine");
        _folder.Write("clone/Workbook.sln", "");
        var files = ReadFiles();

        var (exitCode, _, errors) = await CommandLine.RunAsync(_folder.Path, "fork", system, folder);

        Assert.Equal(2, exitCode);
        Assert.Contains(words, Assert.Single(errors.TrimEnd().Split('\n')));
        Assert.Equal(files, ReadFiles());
    }

    [Fact]
    public async Task A_forks_notebook_judges_the_saved_edit_and_a_second_fork_keeps_it()
    {
        const string folder = "my fork (ü)";
        await RunAsync("fork seats", folder);
        var client = PathOf($"{folder}/Seats/Customer.cs");
        File.WriteAllText(client, File.ReadAllText(client).Replace("return await answer;", "return Self;"));
        var files = ReadFiles();

        Assert.Equal(2, await RunAsync("fork Seats", folder));
        File.Delete(PathOf($"{folder}/workbook-library.txt"));
        Assert.Equal(0, await RunAsync("fork Seats", folder));
        Assert.Equal(files, ReadFiles());

        var (exitCode, output, _) = await CommandLine.RunAsync(_folder.Path, "run", $"{folder}/judge.ipynb");
        Assert.Equal(0, exitCode);
        Assert.Contains("Unsafe", output);
        Assert.Contains("messages per request", output);
    }

    private string PathOf(string path) => Path.Combine(_folder.Path, path);

    private async Task<int> RunAsync(string command, string folder) =>
        (await CommandLine.RunAsync(_folder.Path, [.. command.Split(' '), folder])).ExitCode;

    private List<(string, string)> ReadFiles() =>
    [
        .. Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => (file, File.ReadAllText(file))),
    ];
}
