using System.Diagnostics;
using Workbook.Trials;
using Program = System.Diagnostics.Process;

namespace Workbook.Tests.Trials;

/// <summary>A trial leaves no process and no folder behind, however it ends.</summary>
[Slow]
public sealed class LeftoverTests
{
    private const string Report = "WORKBOOK_TEST_TRIAL_REPORT";

    /// <summary>
    /// Each of the first three can be found in only one way: by its mark, by its session, by its
    /// parent. The fourth is the server itself.
    /// </summary>
    private const string Family = """
        (setsid sh -c 'echo $$ >>ids; exec sleep 900' &)
        (env -i sh -c 'echo $$ >>ids; exec sleep 900' &)
        env -i setsid sh -c 'echo $$ >>ids; exec sleep 900' &
        sh -c 'echo $$ >>ids; exec sleep 900'
        """;

    [Fact]
    public async Task A_crash_kills_the_whole_family_and_disposing_removes_the_folder()
    {
        await using var trial = TinyServer.NewTrial();
        var (first, second) = (await Start(trial, "s1"), await Start(trial, "s10"));

        trial.Crash("s1");
        Assert.All(first, process => Assert.True(NodeProcesses.IsGone(process)));
        Assert.DoesNotContain(second, NodeProcesses.IsGone);

        await trial.Pause("s10").DisposeAsync();
        Assert.All(second, process => Assert.True(NodeProcesses.IsGone(process)));
        Assert.False(Directory.Exists(Path.GetDirectoryName(trial["s1"].Folder)));
    }

    [Fact]
    public async Task The_temporary_files_of_a_node_go_with_the_trial()
    {
        await using var trial = TinyServer.NewTrial();
        var node = trial.Add("s", _ => "mktemp; sleep 900");
        await trial.RunUntil(() => Task.FromResult(File.Exists(node.LastOutput)), TinyServer.Timeout);
        var file = node.LastOutput;

        await trial.DisposeAsync();

        Assert.False(File.Exists(file));
    }

    /// <summary>The test starts itself again, as the process to be killed.</summary>
    [Theory]
    [InlineData("alone")]
    [InlineData("with its descendants")]
    [InlineData("with all that have its environment")]
    public async Task A_killed_process_leaves_no_server_and_no_folder(string how)
    {
        await using var trial = TinyServer.NewTrial();
        if (Environment.GetEnvironmentVariable(Report) is { } path) await BeKilled(trial, path);
        var report = Path.Combine(trial["report"].Folder, "report");
        using var victim = Program.Start(new ProcessStartInfo(
            Path.ChangeExtension(typeof(LeftoverTests).Assembly.Location, null),
            ["-method", $"{GetType().FullName}.{nameof(A_killed_process_leaves_no_server_and_no_folder)}"])
        {
            Environment = { [Report] = report },
            RedirectStandardOutput = true,
        })!;
        string[] lines;
        try
        {
            await trial.RunUntil(() => Task.FromResult(File.Exists(report)), TinyServer.Timeout);
            lines = File.ReadAllLines(report);
            Assert.Equal(8, lines.Skip(1).Count(line => !NodeProcesses.IsGone(int.Parse(line))));
        }
        finally
        {
            // A notebook's runner cleans up in these ways, and must not hit the watchdog.
            if (how == "with all that have its environment")
                NodeProcesses.SendSignal(Heirs(report), NodeProcesses.KillSignal);
            victim.Kill(entireProcessTree: how == "with its descendants");
        }

        var processes = lines.Skip(1).Select(int.Parse).ToList();
        await trial.RunUntil(
            () => Task.FromResult(!Directory.Exists(lines[0]) && processes.All(NodeProcesses.IsGone)),
            TinyServer.Timeout);
    }

    [Fact]
    public async Task An_old_folder_without_a_keeper_is_removed_and_one_with_a_keeper_is_not()
    {
        await using var running = TinyServer.NewTrial();
        var kept = Path.GetDirectoryName(running["s"].Folder)!;
        // The keeper holds its lock once nobody else can get it.
        running.Add("s", _ => $"while flock -n '{kept}' true; do sleep 0.05; done; touch locked; sleep 900");
        await running.RunUntil(() => Task.FromResult(File.Exists($"{kept}/s/locked")), TinyServer.Timeout);
        var lost = Directory.CreateTempSubdirectory("workbook-trial-").FullName;
        foreach (var folder in new[] { kept, lost })
            Directory.SetLastWriteTimeUtc(folder, DateTime.UtcNow.AddHours(-1));

        await using (var next = new Trial()) _ = next["s"];

        Assert.True(Directory.Exists(kept));
        await running.RunUntil(() => Task.FromResult(!Directory.Exists(lost)));
    }

    private static List<int> Heirs(string report)
    {
        using var grep = Program.Start(
            new ProcessStartInfo("sh", ["-c", "grep -slzF \"$0\" /proc/[0-9]*/environ", $"{Report}={report}"])
            {
                RedirectStandardOutput = true,
            })!;
        var files = grep.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. files.Select(file => int.Parse(file.Split('/')[2]))];
    }

    private static async Task BeKilled(Trial trial, string report)
    {
        int[] processes = [.. await Start(trial, "awake"), .. await Start(trial, "paused")];
        var folder = Path.GetDirectoryName(trial.Pause("paused")["paused"].Folder)!;
        File.WriteAllLines($"{report}.new", [folder, .. processes.Select(process => $"{process}")]);
        File.Move($"{report}.new", report);
        await trial.RunFor(TimeSpan.FromMinutes(10));
        Assert.Fail("Nobody killed this process.");
    }

    private static async Task<int[]> Start(Trial trial, string name)
    {
        var ids = Path.Combine(trial.Add(name, _ => Family).Folder, "ids");
        await trial.RunUntil(() => Task.FromResult(File.ReadAllLines(ids).Length == 4), TinyServer.Timeout);
        return [.. File.ReadAllLines(ids).Select(int.Parse)];
    }
}
