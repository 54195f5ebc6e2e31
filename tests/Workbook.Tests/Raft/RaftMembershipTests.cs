using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

/// <summary>
/// Changes of the group (§6, dissertation §4), and the handing over of leadership (dissertation
/// §3.10), one case at a time.
/// </summary>
public sealed class RaftMembershipTests
{
    [Fact]
    public void Leadership_is_handed_over_to_a_server_that_has_all_entries()
    {
        var cluster = new RaftCluster(3, seed: 5).RunUntilLeader().Start("x=1");
        var (old, next) = (cluster.Leader!, cluster.Servers.First(server => server != cluster.Leader!.Self));

        Assert.True(old.TransferLeadership(next));
        Assert.False(old.Start("refused meanwhile").IsLeader);
        cluster.RunFor(0.1.Seconds());

        Assert.Equal((next, old.CurrentTerm), (cluster.Leader!.Self, cluster.Leader.CurrentTerm));
        Assert.Equal(2, cluster.Leader.CurrentTerm);
    }

    [Fact]
    public void A_server_joins_and_another_leaves_one_at_a_time()
    {
        var cluster = new RaftCluster(3, seed: 6).RunUntilLeader().Start("x=1").Add("s4");
        Assert.True(cluster.Leader!.ChangeServers(["s1", "s2", "s3", "s4"]));
        cluster.RunFor(0.5.Seconds());
        Assert.Equal("s1 s2 s3 s4", cluster["s4"].Configuration.ToString());

        var leader = cluster.Leader!.Self;
        Assert.True(cluster.Leader.ChangeServers(cluster.Servers.Where(server => server != leader)));
        cluster.RunFor(1.Seconds());

        Assert.NotEqual(leader, cluster.Leader!.Self);
        Assert.DoesNotContain(leader, cluster.Leader.Configuration.Servers);
    }

    [Fact]
    public void A_change_waits_until_an_entry_of_the_leader_s_own_term_is_committed()
    {
        // Figure 2 alone: a new leader begins without an entry of its own (raft-dev, 2015).
        var cluster = new RaftCluster(3, seed: 6, RaftRules.All with { NoOpAtTermStart = false })
            .RunUntilLeader()
            .Add("s4");
        Assert.True(cluster.Leader!.ChangeServers(["s1", "s2", "s3", "s4"]));
        cluster.RunFor(0.5.Seconds());
        Assert.Equal("s1 s2 s3", cluster.Leader!.Configuration.ToString());

        cluster.Start("x=1").RunFor(0.5.Seconds());
        Assert.Equal("s1 s2 s3 s4", cluster.Leader!.Configuration.ToString());
    }

    [Fact]
    public void A_newcomer_that_never_answers_can_be_given_up()
    {
        var cluster = new RaftCluster(3, seed: 6).RunUntilLeader().Start("x=1").Add("s4").Add("s5").Crash("s4");
        Assert.True(cluster.Leader!.ChangeServers(["s1", "s2", "s3", "s4"]));
        cluster.RunFor(0.5.Seconds());
        Assert.Equal("s1 s2 s3", cluster.Leader!.Configuration.ToString());

        Assert.True(cluster.Leader!.ChangeServers(["s1", "s2", "s3", "s5"]));
        cluster.RunFor(0.5.Seconds());
        Assert.Equal("s1 s2 s3 s5", cluster.Leader!.Configuration.ToString());
    }

    [Fact]
    public void A_server_that_knows_that_it_was_taken_out_does_not_start_an_election()
    {
        var cluster = new RaftCluster(3, seed: 6).RunUntilLeader().Start("x=1");
        var (old, term) = (cluster.Leader!, cluster.Leader!.CurrentTerm);
        old.ChangeServers(cluster.Servers.Where(server => server != old.Self));
        cluster.RunFor(50.Milliseconds()).Partition(old.Self).RunFor(5.Seconds());

        Assert.Equal((Role.Follower, term), (old.Role, old.CurrentTerm));
    }

    [Fact]
    public void A_client_waits_at_a_server_without_a_leader_until_its_removal_is_committed()
    {
        var cluster = new RaftCluster(3, seed: 6).StartElection("s1").RunUntilLeader();
        var request = cluster.Partition("s2").RunFor(1.Seconds()).Run.Ask("s2", "take a command");
        cluster.RunFor(1.Seconds()).CutOneWay("s1", "s3");
        Assert.True(cluster["s1"].ChangeServers(["s1", "s3"]));
        cluster.RunFor(20.Milliseconds());
        Assert.True(request.IsOpen);

        cluster.Heal().RunFor(1.Seconds());

        Assert.Equal("s1 s2 s3", cluster["s2"].Configuration.ToString());
        Assert.Equal("ask another server", request.Answer);
    }

    [Fact]
    public void A_stranger_does_not_depose_the_leader_of_a_group_of_one()
    {
        var cluster = new RaftCluster(2, seed: 6).RunUntilLeader().Start("x=1");
        var leader = cluster.Leader!;
        leader.ChangeServers([leader.Self]);
        cluster.RunFor(5.Seconds());

        Assert.True(cluster.Up.Single(server => server != leader).CurrentTerm > leader.CurrentTerm);
        Assert.Equal((leader, Role.Leader), (cluster.Leader!, leader.Role));
    }

    [Fact]
    public void A_leader_has_no_lease_after_it_has_asked_a_follower_to_take_over()
    {
        var cluster = new RaftCluster(3, seed: 5).RunUntilLeader().Start("x=1").RunFor(0.1.Seconds());
        var (leader, next) = (cluster.Leader!, cluster.Servers.First(server => server != cluster.Leader!.Self));
        Assert.True(leader.HasLease);

        // The message is lost here; late or doubled it might still come when the leader has long
        // taken up its work again. The other's clock is slow, so that it does not start an
        // election by itself meanwhile.
        cluster.Run[next].Clock.SetDrift(-0.9);
        cluster.CutOneWay(leader.Self, next);
        leader.TransferLeadership(next);
        cluster.RunFor(0.31.Seconds());
        cluster.HealOneWay(leader.Self, next);
        cluster.RunFor(0.1.Seconds());

        Assert.Equal(Role.Leader, leader.Role);
        Assert.True(leader.Start("x=2").IsLeader);
        Assert.False(leader.HasLease);
        bool? answer = null;
        leader.Read(ReadMode.Lease, mayRead => answer = mayRead);
        Assert.Null(answer);
        cluster.RunFor(20.Milliseconds());
        Assert.True(answer);
    }

    [Fact]
    public void An_empty_server_joins_only_under_a_new_name()
    {
        var cluster = new RaftCluster(3).StartElection("s1").Start("a");
        cluster.Invoke("s1", leader => leader.ChangeServers(["s1", "s2"])).RunFor(1.Seconds()).Crash("s3");

        Assert.Throws<ArgumentException>(() => cluster.Add("s3"));
        cluster.Add("s4").Invoke("s1", leader => leader.ChangeServers(["s1", "s2", "s4"])).RunFor(1.Seconds());

        Assert.Equal("s1 s2 s4", cluster["s4"].Configuration.ToString());
    }

    [Theory]
    [InlineData(10, 0, "s1 s2 s3 s4")]
    [InlineData(200, 0, "s1 s2 s3 s4")]
    [InlineData(30, 3, "s1 s2 s3 s4")]
    [InlineData(30, 0, "s1 s4 s5")]
    public void A_distant_newcomer_joins_a_busy_group(int delayMs, int snapshotEvery, string group)
    {
        var cluster = new RaftCluster(3, service: _ => new CommandList(snapshotEvery)).StartElection("s1").Start("a");
        foreach (var name in new[] { "s4", "s5" }) cluster.Add(name).Slow("s1", name, delayMs.Milliseconds());

        Assert.True(cluster["s1"].ChangeServers(RaftConfiguration.Parse(group).Servers));
        for (var number = 0; number < 300; number++) cluster.Start($"c{number}").RunFor(10.Milliseconds());

        Assert.Equal(group, cluster["s4"].Configuration.ToString());
    }

    [Fact]
    public void A_newcomer_that_boots_late_copies_all_that_it_has_missed_before_it_votes()
    {
        var cluster = new RaftCluster(3, options: new() { MaxEntries = 1 }).StartElection("s1").RunUntilLeader();
        cluster.Add("s4").Crash("s4").Invoke("s1", leader => leader.ChangeServers(cluster.Servers));
        for (var number = 0; number < 50; number++) cluster.Start($"c{number}").RunFor(10.Milliseconds());

        cluster.Restart("s4").RunUntil(() => cluster["s1"].Configuration.Contains("s4"));

        Assert.Equal(cluster["s1"].CommitIndex, cluster["s4"].Log.LastIndex);
    }
}
