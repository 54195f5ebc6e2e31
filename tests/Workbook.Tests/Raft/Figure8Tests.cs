using Workbook.Check;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

/// <summary>An entry that a majority holds can still be overwritten (§5.4.2).</summary>
public sealed class Figure8Tests
{
    private static readonly TimeSpan Moment = 10.Milliseconds();

    [Fact]
    public void With_the_rule_the_overwritten_entry_was_never_committed()
    {
        var cluster = UntilC(rule: true);
        Assert.Equal("124 12 12 1", Terms(cluster));

        ReturnOfS5(cluster);
        Assert.Equal(("13 13 13 13", 1L), (Terms(cluster), cluster.Safety.HighestCommitIndex));
    }

    [Fact]
    public void Without_the_rule_a_committed_entry_is_lost() => Assert.StartsWith(
        "The new leader lacks a committed entry: Entry 2 from term 2 is committed, but s5",
        Play(rule: false).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Once_the_leaders_own_entry_is_on_a_majority_s5_cannot_win(bool rule)
    {
        var cluster = UntilC(rule).Heal().Partition("s4").RunFor(10 * Moment);
        ReturnOfS5(cluster);

        Assert.Null(cluster.Leader);
        Assert.Equal(("124 124 1 13", 3L), (Terms(cluster), cluster.Safety.HighestCommitIndex));
    }

    internal static ScenarioRun Play(bool rule) => UntilC(rule).Play(ReturnOfS5);

    private static RaftCluster UntilC(bool rule) => RaftCluster.Scripted(5, new() { CommitOnlyOwnTerm = rule })
        .StartElection("s2").RunFor(Moment).Start("").RunFor(9 * Moment).DrawFromNow()
        .StartElection("s1").RunFor(Moment).Partition("s1", "s2").Start("A").RunFor(Moment)
        .Crash("s1").Heal().StartElection("s5").RunFor(Moment).Partition("s5").Start("B").RunFor(Moment)
        .Crash("s5").Heal().Partition("s4").Restart("s1").StartElection("s1").RunFor(Moment).StartElection("s1")
        .RunFor(Moment)
        .Partition("s1").Start("C").RunFor(Moment);

    private static void ReturnOfS5(RaftCluster cluster) =>
        cluster.Crash("s1").Heal().Restart("s5").StartElection("s5").RunFor(Moment).StartElection("s5").RunFor(Moment);

    /// <summary>The logs of the servers that are up.</summary>
    private static string Terms(RaftCluster cluster) =>
        string.Join(' ', cluster.Up.Select(server => string.Concat(server.Log.Entries.Select(entry => entry.Term))));
}
