using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Workbook.Tests.Conventions;

namespace Workbook.GoLab.Tests;

public sealed class CommandTests(Sample sample)
{
    private static string Dotnet => Path.GetFullPath(Path.Combine(
        RuntimeEnvironment.GetRuntimeDirectory(), "../../..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet"));

    [Fact]
    public async Task The_printed_command_repeats_a_run_with_stalls_in_another_process()
    {
        var (_, output, _) = sample.Command(
            sample.Folder, "--env", "VARIANT=AlwaysTruncates", "--test", "TestLateAppend", "--seed", "1");
        var (repeat, file) = (After("Repeat", output), After("Replay", output));
        var replay = File.ReadAllText(file);
        File.Delete(file);

        var again = await Run(OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd", $"/c {repeat}")
            : new ProcessStartInfo("sh", ["-c", repeat]));

        // A replay has every message and every change of a field, each with its time.
        Assert.Equal((GoCommand.Failed, output), (again.ExitCode, again.Output));
        Assert.Equal(replay, File.ReadAllText(file));
        Assert.Contains("\"votedFor\"", replay);
        Assert.Contains("prints: I lead term", replay);
        Assert.DoesNotContain("GoPeer", replay);

        static string After(string label, string text) => Regex.Match(text, $"{label}: ([^\r\n]*)").Groups[1].Value;
    }

    [Fact]
    public async Task The_packed_tool_runs_without_the_clone()
    {
        var folder = sample.NewFolder();
        await Succeed("pack", Repository.FullPath("lib/Workbook.GoLab"), "--no-build", "-o", "packages");
        await Succeed("tool", "install", "Workbook.GoLab", "--tool-path", "tool", "--source", "packages");

        var searchPath = Path.Combine(folder, "tool") + Path.PathSeparator + Environment.GetEnvironmentVariable("PATH");
        string[] options = [sample.Folder, "--cache", sample.Cache, "--test", "TestBasicAgree", "--seed", "0"];
        var run = await Run(new(Path.Combine(folder, "tool", "workbook-go"), options)
        {
            Environment = { ["PATH"] = searchPath, ["DOTNET_ROOT"] = Path.GetDirectoryName(Dotnet) },
        });

        Assert.True(run.ExitCode == 0, run.Output + run.Errors);
        Assert.DoesNotContain("Repeat: dotnet", run.Output);

        // On macOS, the temporary folder lies behind a link, so the program prints its whole path.
        if (OperatingSystem.IsLinux()) Assert.Contains("Repeat: workbook-go ", run.Output);

        async Task Succeed(params string[] arguments)
        {
            var result = await Run(new(Dotnet, arguments) { WorkingDirectory = folder });
            Assert.True(result.ExitCode == 0, result.Output + result.Errors);
        }
    }

    [Fact]
    public void No_project_of_the_solution_needs_Go_or_Wasmtime()
    {
        Assert.DoesNotContain("GoLab", Repository.Text("Workbook.sln"));
        Assert.All(
            Repository.Files.Where(file => file.EndsWith(".csproj") && !file.Contains("GoLab")),
            project => Assert.DoesNotMatch(@"Wasmtime|GoLab\.csproj", Repository.Text(project)));
    }

    [Fact]
    public async Task Without_Go_one_sentence_says_where_to_get_it()
    {
        var run = await Run(new(Dotnet, [typeof(GoCommand).Assembly.Location, sample.Folder])
        {
            Environment = { ["PATH"] = sample.NewFolder() },
        });

        AssertRefused("not on your PATH: install Go 1.24", run);
    }

    [Fact]
    public void An_old_Go_is_refused()
    {
        var error = Assert.Throws<BadInputException>(() => GoBuild.CheckVersion("go version go1.9.7 linux/amd64"));

        Assert.StartsWith("Go 1.9.7 is too old", error.Message);
        Assert.Equal(new(1, 24), GoBuild.CheckVersion("go version go1.24rc1 darwin/arm64"));
    }

    [Theory]
    [InlineData("src/tester1", "only the Raft lab")]
    [InlineData("missing", "is not a folder")]
    public void A_wrong_folder_gets_one_sentence(string folder, string words) =>
        AssertRefused(words, sample.Command(Path.Combine(sample.Folder, folder)));

    [Theory]
    [InlineData("--test", "TestNothing", "There is no test")]
    [InlineData("--seeds", "0", "a number from 1")]
    [InlineData("--seeds", "-1", "a number from 1")]
    [InlineData("--seed", "-1", "a number from 0")]
    [InlineData("--seed", "many", "See --help")]
    [InlineData("--env", "VERBOSE", "a name and a value")]
    [InlineData("--env", "VARIANT=Skeleton", "write its election first")]
    [InlineData("--env", "VARIANT=ExitsAtStart", "no files and no network")]
    [InlineData("--env", "VARIANT=OpensFile", "no files and no network")]
    [InlineData("--env", "VARIANT=OpensSocket", "no files and no network")]
    public void Bad_input_gets_one_sentence(string option, string value, string words) =>
        AssertRefused(words, sample.Command(sample.Folder, option, value));

    [Theory]
    [InlineData("; missing()", "undefined: missing")]
    [InlineData(")", "expected statement")]
    public void A_compile_error_names_the_students_own_line(string code, string error) => AssertRefused(
        $"fix this first: {Sample.LineOf("Hoards")}: {error}",
        sample.Command(sample.Copy(text => text.Replace("// Hoards", code))));

    [Fact]
    public void The_cache_keeps_only_the_newest_files_of_a_kind()
    {
        var cache = new GoCache(sample.NewFolder());
        cache.Add("Test-0-0123abcd.html", [], maxFiles: 2);
        File.WriteAllText(cache.PathOf("mine.cwasm"), "");
        File.SetLastWriteTimeUtc(cache.PathOf("mine.cwasm"), DateTime.UnixEpoch);

        for (var day = 1; day <= 4; day++)
            File.SetLastWriteTimeUtc(cache.Add($"{day:x24}.cwasm", [], maxFiles: 2), DateTime.UnixEpoch.AddDays(day));

        Assert.Equal(
            [$"{3:x24}.cwasm", $"{4:x24}.cwasm", "Test-0-0123abcd.html", "mine.cwasm"],
            Directory.GetFiles(cache.PathOf("")).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    private static void AssertRefused(string words, (int ExitCode, string Output, string Errors) run)
    {
        Assert.Contains(words, Assert.Single(run.Errors.TrimEnd().Split('\n')));
        Assert.Equal(GoCommand.BadInput, run.ExitCode);
    }

    private static async Task<(int ExitCode, string Output, string Errors)> Run(ProcessStartInfo command)
    {
        command.RedirectStandardOutput = command.RedirectStandardError = true;
        command.StandardOutputEncoding = command.StandardErrorEncoding = Encoding.UTF8;
        var result = await Process.RunAndCaptureTextAsync(command, TestContext.Current.CancellationToken);
        return (result.ExitStatus.ExitCode, result.StandardOutput, result.StandardError);
    }
}
