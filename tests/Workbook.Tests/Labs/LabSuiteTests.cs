using System.Text.RegularExpressions;
using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>A lab's part as a test project sees it: one test at a time.</summary>
[Collection("Servers that loop")]
public sealed class LabSuiteTests : IDisposable
{
    private const string Test = "TestReElection";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("replays ");

    private string Folder => Path.Combine(_folder.FullName, "2A");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_test_that_passes_plays_no_other_test_and_removes_its_old_replay()
    {
        Assert.Equal(SuiteVerdict.Failed, Lab2.A.ToSuite(_ => new Silent(), seeds: 1).Run(Test, Folder).Verdict);
        Assert.NotEmpty(Directory.GetFiles(Folder));
        var groupSizes = new HashSet<int>();
        var suite = Lab2.A.ToSuite(Boot, seeds: 1);

        Assert.Equal(new(SuiteVerdict.Passed, ""), suite.Run(Test, Folder));
        Assert.Equal([3], groupSizes);
        Assert.Empty(Directory.GetFiles(Folder));

        RaftPeer Boot(IReadOnlyList<NodeId> servers)
        {
            groupSizes.Add(servers.Count);
            return new SmallRaft(servers);
        }
    }

    [Fact]
    public void The_sentence_the_hint_the_replay_and_the_debugger_follow_one_seed()
    {
        const string name = "TestManyElections";
        var suite = Lab2.A.ToSuite(servers => new StudentRaft(servers, Mutant.VotesForEverybody), seeds: 20);

        var text = suite.Run(name, Folder).Text;

        var failure = Regex.Match(text, @"Seed ([1-9]\d*)\. (.*)");
        var seed = failure.Groups[1].Value;
        Assert.True(failure.Success, text);
        Assert.Contains($"In {name} with seed {seed},", text);
        Assert.Contains($"{name}, seed {seed}", File.ReadAllText(Path.Combine(Folder, $"{name}.html")));
        Assert.Contains($"seed {seed}. {failure.Groups[2]}", suite.Run(name, Folder, isDebugging: true).Text);
    }

    [Fact]
    public void Under_a_debugger_one_seed_plays_once_and_proves_no_pass()
    {
        var boots = 0;
        var suite = Lab2.A.ToSuite(servers =>
        {
            boots++;
            return new SmallRaft(servers);
        });

        Assert.Equal(SuiteVerdict.Skipped, suite.Run(Test, Folder, isDebugging: true).Verdict);
        Assert.Equal(3, boots);
    }

    [Fact]
    public void An_exception_in_a_task_that_nobody_awaits_is_not_lost()
    {
        var suite = Lab2.A.ToSuite(servers => new Spoiled(servers, (peer, _, _) => _ = FailLater(peer)), seeds: 1);

        Assert.Matches(
            @"threw FormatException in FailLater \(LabSuiteTests\.cs, line \d+\)", suite.Run(Test, Folder).Text);

        static async Task FailLater(Spoiled peer)
        {
            await peer.Rest(1.Milliseconds());
            throw new FormatException();
        }
    }

    [Fact, Slow]
    public void A_hang_fails_its_own_test_and_skips_the_rest_of_the_part()
    {
        var stop = false;
        var suite = Lab2.A.ToSuite(servers => new Spoiled(servers, (_, _, _) =>
        {
            while (!Volatile.Read(ref stop))
            {
            }
        }));

        var result = suite.Run(Test, Folder);
        Volatile.Write(ref stop, true);

        Assert.Equal(SuiteVerdict.Hangs, result.Verdict);
        Assert.Contains("It is handling the RequestVote from", result.Text);
        Assert.Equal(new(SuiteVerdict.Skipped, $"Not run, because {Test} hangs."), suite.Run("TestLateVotes", Folder));
    }
}
