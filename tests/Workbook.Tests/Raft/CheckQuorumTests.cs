using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

/// <summary>A leader without a majority steps down (dissertation §6.2).</summary>
public sealed class CheckQuorumTests
{
    [Fact]
    public void A_leader_that_reaches_one_follower_stops_the_group_only_without_the_rule()
    {
        for (var seed = 0UL; seed < 20; seed++)
        {
            Assert.Null(RaftScenarios.MinorityLeader(seed).Message);
            Assert.Equal("Availability", RaftScenarios.MinorityLeader(seed, RaftRules.Paper).Property);
        }
    }

    [Theory, Slow]
    [InlineData(false)]
    [InlineData(true)]
    public void A_connected_majority_commits_whichever_other_links_are_cut(bool preVote)
    {
        for (var seed = 0UL; seed < 200; seed++)
        {
            var random = new Rng(seed);
            var cluster = new RaftCluster(5, seed, options: new() { PreVote = preVote }, trace: TraceLimit.Off)
                .StartElection("s1").RunFor(20.Milliseconds());
            foreach (var outsider in (NodeId[])["s1", "s5"])
            {
                foreach (var server in cluster.Servers.Where(server => server != outsider))
                {
                    if (random.Chance(0.5)) cluster.CutOneWay(outsider, server);
                    if (random.Chance(0.5)) cluster.CutOneWay(server, outsider);
                }
            }

            cluster.Start("x");

            Assert.True(
                cluster.Run.RunUntil(() => cluster.Safety.HighestCommitIndex > 1, 10.Seconds()), $"{seed}\n{cluster}");
        }
    }

    [Fact]
    public void A_leader_steps_down_after_one_timeout_and_keeps_its_term_and_its_vote()
    {
        var cluster = new RaftCluster(3).StartElection("s1").RunFor(10.Milliseconds()).Partition("s1");
        var leader = cluster["s1"];
        bool? isConfirmed = null;
        cluster.Invoke("s1", server => server.Read(ReadMode.ReadIndex, answer => isConfirmed = answer));

        Assert.Equal(Role.Leader, cluster.RunFor(280.Milliseconds())["s1"].Role);
        Assert.Equal(Role.Follower, cluster.RunFor(80.Milliseconds())["s1"].Role);
        Assert.Equal((1, "s1"), (leader.CurrentTerm, $"{leader.VotedFor}"));
        Assert.Null(leader.LeaderId);
        Assert.False(isConfirmed);
    }

    [Fact]
    public void A_bare_majority_keeps_its_leader() => Assert.Equal(
        (1, true), new RaftCluster(5).Crash("s4").Crash("s5").StartElection("s1").RunFor(5.Seconds())["s1"].GetState());

    [Fact]
    public void The_deaf_leader_of_lecture_5_is_replaced_and_its_command_is_committed()
    {
        var cluster = new RaftCluster(5, seed: 7).RunUntilLeader().RunFor(1.Seconds());
        var deaf = cluster.Leader!.Self;
        foreach (var server in cluster.Servers.Where(server => server != deaf)) cluster.CutOneWay(server, deaf);

        var leader = cluster.Start("x=1").RunFor(5.Seconds()).Leader!;

        Assert.NotEqual(deaf, leader.Self);
        Assert.Equal(("x=1", 3), (leader.Log[2].Command, leader.CommitIndex));
    }
}
