using System.Diagnostics;
using Workbook.Cli.Grading;
using Workbook.Kernel.Running;
using Workbook.Labs;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Grading;

/// <summary>A submission loses points for its own end, and never for the machine's.</summary>
[Slow, Step("grader")]
public sealed class KilledProcessTests : IDisposable
{
    private static readonly string[] Grade = ["grade", "class", "--lab", "2", "--part", "2A", "--seeds", "1"];
    private static readonly string[] GradeForMoodle = [.. Grade, "--worksheet", "w.csv"];
    private static readonly string AllPoints = $"{Lab2.A.Tests.Count}";

    private readonly TemporaryFolder _folder = new();

    public KilledProcessTests()
    {
        _folder.Write("class/Ada_1_assignsubmission_file/a.cs", Classroom.Correct);
        _folder.Write("w.csv", MoodleWorksheetTests.Sheet("1,Ada", "2,Bob"));
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_killed_process_is_tried_again()
    {
        await RunWithKillsAsync(kills: 1, GradeForMoodle);

        Assert.Equal([AllPoints, ""], UploadedGrades());
    }

    [Fact]
    public async Task A_process_that_is_killed_twice_has_no_grade_until_the_next_run()
    {
        _folder.Write("class/Bob_2_assignsubmission_file/a.cs", "class Empty;");

        var (_, output, _) = await RunWithKillsAsync(kills: 2, [.. GradeForMoodle, "--jobs", "1"]);

        Assert.Equal(["", "0"], UploadedGrades());
        Assert.Contains("Ada (1)", output.TrimEnd().Split('\n')[^1]);
        await RunWithKillsAsync(kills: 0, GradeForMoodle);
        Assert.Equal([AllPoints, "0"], UploadedGrades());
    }

    [Fact]
    public async Task Gradescope_gets_no_score_for_a_killed_process()
    {
        var (exitCode, _, errors) = await RunWithKillsAsync(kills: 2, [.. Grade, "--gradescope", "r.json"]);

        Assert.Equal(2, exitCode);
        Assert.Single(errors.Trim().Split('\n'));
        Assert.False(File.Exists(Path.Combine(_folder.Path, "r.json")));
    }

    [Fact]
    public async Task Gradescope_gets_no_score_for_work_that_could_not_be_decoded()
    {
        var file = Path.Combine(_folder.Path, "class/Ada_1_assignsubmission_file/a.cs");
        File.WriteAllText(file, "class MyRaft { int größe; }", System.Text.Encoding.Latin1);

        var (exitCode, _, _) = await RunWithKillsAsync(kills: 0, [.. Grade, "--gradescope", "r.json"]);

        Assert.Equal(2, exitCode);
        Assert.False(File.Exists(Path.Combine(_folder.Path, "r.json")));
    }

    [Theory]
    [InlineData("Start(); Start();")]
    [InlineData("Span<long> all = stackalloc long[servers.Count << 25]; Console.Write(all[0]);")]
    [InlineData("for (var all = new List<byte[]>(); ;) all.Add(new byte[128 << 20]);")]
    [InlineData("Environment.Exit(0);")]
    [InlineData("Environment.Exit(137);")]
    [InlineData("Environment.FailFast(null);")]
    public async Task A_submission_that_ends_its_own_process_scores_0(string statements)
    {
        _folder.Write("class/Ada_1_assignsubmission_file/a.cs", Classroom.Raft(statements));

        await CommandLine.RunAsync(_folder.Path, [.. GradeForMoodle, "--memory", "512M", "--no-isolation"]);

        Assert.Equal(["0", ""], UploadedGrades());
    }

    private IEnumerable<string> UploadedGrades() =>
        File.ReadLines(Path.Combine(_folder.Path, "grades/lab-2/upload.csv")).Skip(1).Select(row => row.Split(',')[3]);

    /// <summary>Runs the command with a bubblewrap whose first processes get SIGKILL.</summary>
    private async Task<(int ExitCode, string Output, string Errors)> RunWithKillsAsync(int kills, string[] arguments)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux uses bubblewrap.");
        using var programs = new TemporaryFolder();
        var starts = programs.Write("starts", "");
        // The first start only tries the sandbox out.
        var bubblewrap = programs.Write("bwrap", $"""
            #!/bin/sh
            start=$(wc -l < "{starts}")
            echo >> "{starts}" || exit 1
            if [ $start -ge 1 ] && [ $start -le {kills} ]; then kill -9 $$; fi
            exec "{DotNet.Path}" exec "{CommandLine.Program}" {SubmissionProgram.Command}
            """);
        if (OperatingSystem.IsLinux())
            File.SetUnixFileMode(bubblewrap, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        File.CreateSymbolicLink(Path.Combine(programs.Path, "unshare"), "/bin/false");

        var info = CommandLine.StartInfo(_folder.Path, arguments);
        info.Environment["PATH"] = $"{programs.Path}:{info.Environment["PATH"]}";
        using var process = Process.Start(info)!;
        return await CommandLine.EndAsync(process);
    }
}
