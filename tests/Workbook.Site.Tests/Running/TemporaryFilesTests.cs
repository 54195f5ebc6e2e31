using System.Diagnostics;
using Workbook.Kernel.Notebooks;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>A run leaves no temporary files, however it ends.</summary>
[Slow]
public sealed class TemporaryFilesTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("1")]
    [InlineData("System.Diagnostics.Process.GetCurrentProcess().Kill();")]
    public async Task A_cells_temporary_file_ends_with_the_run(string lastCell)
    {
        var run = await Sketch.RunAsync(_folder.Path, "Console.Write(System.IO.Path.GetTempFileName());", lastCell);

        AssertIsGoneWithItsFolder(run.Cells[0].Text());
    }

    [Theory]
    [InlineData("INT")]
    [InlineData("KILL")]
    public async Task A_signal_leaves_no_temporary_file(string signal)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Uses Unix signals.");
        var notebook = Sketch.Of(
            _folder.Path,
            """Console.Write($"{Environment.ProcessId}\n{System.IO.Path.GetTempFileName()}");""",
            "while (true) Console.Write(1);");
        var path = _folder.Write("endless.ipynb", NotebookFile.Format(notebook));
        using var program = CommandLine.Start(_folder.Path, "", "run", path);
        await program.StandardOutput.ReadLineAsync();
        using var host = Process.GetProcessById(int.Parse((await program.StandardOutput.ReadLineAsync())!));
        var file = (await program.StandardOutput.ReadLineAsync())!.Trim();

        CommandLine.Signal(program, signal);
        await CommandLine.EndAsync(program);
        await host.WaitForExitAsync();

        AssertIsGoneWithItsFolder(file);
    }

    [Fact]
    public async Task A_killed_job_leaves_nothing_beside_its_output()
    {
        _folder.Write("in.txt", "a");

        await Sketch.RunAsync(_folder.Path, """
            #r "Workbook.dll"
            using Workbook.Data;
            using Workbook.MapReduce;
            Job.Map((Line line, Emit<string, int> emit) =>
            {
                System.IO.File.WriteAllText("mapped.txt", line.Text);
                System.Diagnostics.Process.GetCurrentProcess().Kill();
            }).Reduce((word, counts) => 0).Run("in.txt", "out");
            """);

        Assert.Equal(
            ["in.txt", "mapped.txt"], Directory.GetFileSystemEntries(_folder.Path).Select(Path.GetFileName).Order());
    }

    private static void AssertIsGoneWithItsFolder(string file)
    {
        Assert.StartsWith(Path.GetTempPath(), file);
        Assert.False(Directory.Exists(Path.GetDirectoryName(file)), file);
    }
}
