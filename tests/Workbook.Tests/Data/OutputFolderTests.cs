using Workbook.Data;

namespace Workbook.Tests.Data;

/// <summary>These tests run alone, because they change the current folder and the environment.</summary>
[CollectionDefinition(DisableParallelization = true)]
[Collection(typeof(OutputFolderTests))]
public sealed class OutputFolderTests : IDisposable
{
    private const string NotesVariable = "WORKBOOK_UNFINISHED_NOTES";

    private readonly TemporaryFolder _folder = new();
    private readonly string _currentFolder = Environment.CurrentDirectory;
    private readonly string? _notesFolder = Environment.GetEnvironmentVariable(NotesVariable);

    private string Output => Path.Combine(_folder.Path, "out");

    private string Link => Path.Combine(_folder.Path, "link");

    public void Dispose()
    {
        Environment.CurrentDirectory = _currentFolder;
        Environment.SetEnvironmentVariable(NotesVariable, _notesFolder);
        _folder.Dispose();
    }

    [Fact]
    public void A_private_folder_stays_private_during_the_job_and_after_it()
    {
        if (OperatingSystem.IsWindows()) return;
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Directory.CreateDirectory(Output, Private);

        using var output = Open(Output);
        Assert.Equal(Private, File.GetUnixFileMode(Path.GetDirectoryName(output.StagingFolder)!));
        output.Publish();

        Assert.Equal(Private, File.GetUnixFileMode(Output));
    }

    [Fact]
    public void The_output_goes_to_the_target_of_a_link()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "A link needs a privilege there.");
        Directory.CreateDirectory(Output);
        Directory.CreateSymbolicLink(Link, "out");

        WriteOutput(Link + "/");

        Assert.Equal("out", new DirectoryInfo(Link).LinkTarget);
        Assert.Single(Directory.GetFiles(Output));
    }

    [Theory]
    [InlineData(".")]
    [InlineData("./")]
    [InlineData("..")]
    [InlineData("../out")]
    public void The_current_folder_is_never_replaced(string output)
    {
        Environment.CurrentDirectory = Directory.CreateDirectory(Output).FullName;

        Assert.Throws<InvalidOperationException>(() => Open(output));
    }

    [Fact]
    public void Links_to_the_current_folder_and_cycles_of_links_are_refused()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "A link needs a privilege there.");
        Environment.CurrentDirectory = Directory.CreateDirectory(Output).FullName;
        Directory.CreateSymbolicLink(Link, _folder.Path);
        Directory.CreateSymbolicLink("loop", "loop/inside");

        Assert.Throws<InvalidOperationException>(() => Open(Path.Combine(Link, "out")));
        Assert.Throws<InvalidOperationException>(() => Open("loop"));
    }

    [Fact]
    public void The_output_may_lie_in_the_temporary_folder_of_a_notebook()
    {
        Environment.SetEnvironmentVariable(NotesVariable, _folder.Path);

        WriteOutput(Output);

        Assert.Equal([Output], Directory.GetFileSystemEntries(_folder.Path));
        Assert.Single(Directory.GetFiles(Output));
    }

    private static OutputFolder Open(string path) =>
        new(path, checkReplaceable: _ => { }, (sentence, cause) => new InvalidOperationException(sentence, cause));

    private static void WriteOutput(string path)
    {
        using var output = Open(path);
        File.WriteAllText(Path.Combine(output.StagingFolder, "part"), "result");
        output.Publish();
    }
}
