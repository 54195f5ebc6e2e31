using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

public sealed class RaftLessonTests
{
    [Fact]
    public void Three_servers_are_enough_for_the_mistake_of_Figure_8()
    {
        var story = RaftMutants.Scripted(5).Story().ToString();

        Assert.Contains("s3 leads term 2, and adds entry 1 to its log. The copies that it sends are lost.", story);
        Assert.Contains("s1 wins term 3", story);
        Assert.Contains("commits entry 1, which is from term 1", story);
        Assert.Null(RaftMistakes.PlayScenario("CommitOnlyOwnTerm", isOn: true)!.Message);
    }

    [Fact]
    public void The_roles_show_that_a_polite_server_never_gets_its_turn()
    {
        var polite = RaftScenarios.OneCanWin(1, new() { ResetTimerSparingly = false });
        var healthy = RaftScenarios.OneCanWin(1).Run.RunFor(1.Seconds());

        Assert.Equal("Nobody leads", polite.Headline);
        Assert.Empty(polite.Run.Roles().Strips[0].Cells);
        Assert.True(polite.Run.Roles().Strips.Sum(strip => strip.Cells.Count) > 5);
        Assert.StartsWith("leads term", healthy.Roles().Strips[0].Cells[^1].Label);
    }

    [Fact]
    public void The_roles_in_words_give_their_times_in_seconds()
    {
        var cluster = new RaftCluster(servers: 3).RunFor(2.Seconds()).Crash("s1").RunFor(3.Seconds());

        Assert.Contains("down (2 to 5)", cluster.Run.Roles().ToString());
    }

    [Fact]
    public void The_note_below_the_roles_explains_only_bars_that_are_drawn()
    {
        var leaderless = RaftScenarios.OneCanWin(1, new() { ResetTimerSparingly = false }).Run.Roles();
        var labels = leaderless.Strips.SelectMany(strip => strip.Cells).Select(bar => bar.Label);

        Assert.Contains(leaderless.Note.Split('“', '”')[1], labels);
        Assert.DoesNotContain("?", new RaftCluster(servers: 3, seed: 1).Run.Roles().Note);
    }

    [Theory]
    [InlineData('a', true, "a b e f")]
    [InlineData('b', false, "b f")]
    [InlineData('c', true, "a b c e f")]
    [InlineData('d', true, "a b c d e f")]
    [InlineData('e', false, "b e f")] // The notes list b and f, and leave out e's own vote.
    [InlineData('f', false, "f")]
    public void Figure_7_a_c_and_d_can_win_b_e_and_f_cannot(char candidate, bool wins, string votes)
    {
        var cluster = RaftCluster.Scripted(LogStage.Figure7Logs, term: 7).Crash("s1");
        var server = cluster[ServerOf(candidate)];
        cluster.StartElection(server.Self).RunFor(1.Seconds());

        Assert.Equal(wins, server.Role == Role.Leader);
        Assert.Equal(votes, string.Join(' ', "abcdef".Where(name => cluster[ServerOf(name)].VotedFor == server.Self)));

        static NodeId ServerOf(char name) => $"s{name - 'a' + 2}";
    }

    [Theory]
    [InlineData(150, 155)]
    [InlineData(12, 24)]
    public void Figure_16_more_randomness_means_shorter_times_without_a_leader(int min, int max)
    {
        var narrow = ElectionTimes.Measure(min.Milliseconds(), (min + 1).Milliseconds(), 30, ElectionTimes.SomeJitter);
        var wide = ElectionTimes.Measure(min.Milliseconds(), (2 * max).Milliseconds(), 30, ElectionTimes.SomeJitter);

        Assert.True(wide.Worst < narrow.Worst, $"{wide}; {narrow}");
    }

    [Fact]
    public void Figure_16_is_met_where_the_jitter_is_some_milliseconds_and_missed_where_there_is_none()
    {
        var some = ElectionTimes.Measure(150.Milliseconds(), 155.Milliseconds(), 120, ElectionTimes.SomeJitter);
        var none = ElectionTimes.Measure(150.Milliseconds(), 155.Milliseconds(), 120, ElectionTimes.NarrowJitter);
        var fast = ElectionTimes.Measure(12.Milliseconds(), 24.Milliseconds(), 120, ElectionTimes.SomeJitter);

        Assert.InRange(some.Median.TotalMilliseconds, 200, 375); // 287 in the paper.
        Assert.InRange(fast.Mean.TotalMilliseconds, 30, 42); // 35 in the paper.
        Assert.True(none.Median > 2 * some.Median, $"{none}; {some}");
    }
}
