using Workbook.Labs;
using Workbook.Raft;
using Workbook.Site.Tests.Running;
using Workbook.Stages;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Frozen;

/// <summary>Stored seeds, links, mutants and forks mean what they meant.</summary>
[Slow]
public sealed class FrozenRunTests : IDisposable
{
    private const string ResultMark = " => ";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("2.0", "raft-seeds")]
    [InlineData("2.0", "lab-seeds")]
    [InlineData("2.0", "mutants")]
    [InlineData("2.0", "multi-paxos-stage")]
    [InlineData("3.0", "schedules")]
    public async Task A_notebook_prints_the_same_results(string version, string name)
    {
        var output = await RunAsync($"{version}/notebooks", $"{name}.dib");

        Assert.Equal(ListResults(FrozenSamples.Text($"{version}/notebooks/{name}.txt")), ListResults(output));

        static IEnumerable<string> ListResults(string text) =>
            text.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.Contains(ResultMark));
    }

    [Theory]
    [InlineData("2.0/fork")]
    [InlineData("2.0/forks/raft")]
    [InlineData("2.0/forks/transactions")]
    [InlineData("2.0/forks/cops")]
    public async Task A_fork_keeps_its_change_and_gets_its_verdict(string sample)
    {
        var output = await RunAsync(sample, "judge.ipynb");

        Assert.Contains("Unsafe", output);
    }

    [Theory]
    [InlineData("TestFailAgree")]
    [InlineData("TestRejoin")]
    [InlineData("TestBackup")]
    public void A_debugger_gets_the_failure_of_a_labs_stored_seed(string test)
    {
        var folder = FrozenSamples.Copy("2.0/lab-failures", _folder.Path);
        var careless = RaftOptions.Lab with { Rules = RaftOptions.Lab.Rules with { ElectionRestriction = false } };
        var suite = Lab2.B.ToSuite(servers => new RaftServer(servers, careless));

        var result = suite.Run(test, folder, isDebugging: true);

        Assert.Equal(SuiteVerdict.Failed, result.Verdict);
        Assert.Matches($@"\b{FrozenSamples.Text($"2.0/lab-failures/{test}.seed")}\b", result.Text);
    }

    /// <summary>A mended protocol may send other messages, so the run itself may differ.</summary>
    [Theory]
    [InlineData("2.0/browser/farm-link.txt")]
    [InlineData("2.0/browser/paxos-link.txt")]
    public void A_stage_plays_every_move_of_its_link(string sample)
    {
        var link = FrozenSamples.Text(sample).Split("#stage-")[1].Split(':', 2);
        var stage = typeof(SystemStage).Assembly.GetExportedTypes().Single(type => type.Name == link[0]);
        var text = Uri.UnescapeDataString(link[1]);
        var script = StageScript.Read(text);
        var run = new StageRun(stage, script);
        var playedCount = 0;
        run.Stage.Run.BeforeFault += _ => playedCount++;

        run.PlayTo(run.End);

        Assert.Equal(text, $"{script}");
        Assert.Equal(script.Moves.Count, playedCount);
    }

    private async Task<string> RunAsync(string sample, string notebook)
    {
        var folder = FrozenSamples.Copy(sample, _folder.Path);
        var (exitCode, output, errors) = await CommandLine.RunAsync(folder, "run", notebook, "--timeout", "20m");
        Assert.True(exitCode == 0, output + errors);
        return output;
    }
}
