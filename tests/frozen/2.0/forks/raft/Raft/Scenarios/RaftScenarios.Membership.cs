using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// Scenarios in which the group changes (§6), or a server returns after a partition.
/// </summary>
public static partial class RaftScenarios
{
    /// <summary>
    /// Three of five servers make up the group, and the members keep changing during partitions.
    /// The run fails if one of Figure 3's properties breaks, or if the group cannot commit one more
    /// command in the end.
    /// </summary>
    public static ScenarioRun ChangingGroup(Schedule schedule, RaftRules? rules = null)
    {
        var cluster = new RaftCluster(servers: 3, schedule, WithoutCheckQuorum(rules));
        cluster.Add("s4").Add("s5");
        var random = new Rng(schedule.Seed).Fork("scene");
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Rollback).Play(_ =>
        {
            for (var round = 0; round < 12; round++)
            {
                cluster.TryRunUntilLeader();
                if (cluster.Run.IsTruncated) return;
                if (cluster.Leader is not { } leader) continue;
                leader.ChangeServers(PickServers(cluster, random, count: 3));
                cluster.RunFor(random.Next(TimeSpan.Zero, 10.Milliseconds()));
                cluster.Partition([.. cluster.Servers.Where(_ => random.Chance(0.5))]);
                for (var command = 0; command < 4; command++)
                {
                    cluster.RunFor(random.Next(50.Milliseconds(), 250.Milliseconds()));
                    foreach (var server in ListLeaders(cluster)) server.Start($"c{round}.{command}.{server.Self}");
                }

                cluster.Heal().RunFor(random.Next(20.Milliseconds(), 200.Milliseconds()));
            }

            Quiesce(cluster);
        });
    }

    /// <summary>
    /// Each new leader adds or removes one server, and a partition follows at once. So uncommitted
    /// changes come back later. The run fails for the same reasons as <see cref="ChangingGroup"/>.
    /// </summary>
    public static ScenarioRun SingleChanges(Schedule schedule, RaftRules? rules = null)
    {
        var network = new NetworkOptions { Loss = 0.3 };
        var cluster = new RaftCluster(servers: 4, schedule, WithoutCheckQuorum(rules), network: network);
        cluster.Add("s5");
        var random = new Rng(schedule.Seed).Fork("scene");
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Rollback).Play(_ =>
        {
            for (var round = 0; round < 30; round++)
            {
                var term = cluster.Leader?.CurrentTerm ?? 0;
                cluster.Heal().Partition(PickServers(cluster, random, count: 2));
                cluster.Run.RunUntil(() => cluster.Leader?.CurrentTerm > term, 0.6.Seconds());
                foreach (var leader in ListLeaders(cluster))
                    AddOrRemoveServer(leader, random.Pick(cluster.Servers), minSize: 2);

                cluster.RunFor(random.Next(TimeSpan.Zero, 8.Milliseconds()));
            }

            Quiesce(cluster);
        });
    }

    /// <summary>
    /// A server is removed from the group and never finds out. The run fails if the other servers,
    /// which all stay up, change leaders in the next five seconds.
    /// </summary>
    public static ScenarioRun RemovedServer(Schedule schedule, RaftRules? rules = null)
    {
        var cluster = new RaftCluster(servers: 5, schedule, rules);
        NodeId removedServer = default;
        cluster.Run.Sometimes(
            "the removed server started an election",
            () => cluster.Up.Any(server => server.Self == removedServer && server.Role == Role.Candidate));
        return ExpectCoverage(cluster, EntryCommitted).Play(_ =>
        {
            cluster.RunUntilLeader().RunFor(0.2.Seconds());
            if (cluster.Leader is not { } leader) throw new TimeoutException("There is no leader.");
            removedServer = leader.Self == "s5" ? "s4" : "s5";
            var term = leader.CurrentTerm;
            cluster.DrawFromNow().Explain(record => record switch
            {
                { Kind: TraceKind.Delivered, Message: AppendEntries { Entries.Count: > 0 } } =>
                    $"The leader removes {removedServer} from the group, and stops sending to it.",
                { Event: ElectionTimedOut } when record.Node == removedServer =>
                    $"{removedServer} hears no more heartbeats, so it starts an election.",
                { Kind: TraceKind.Delivered, Message: RequestVote } when record.Node == leader.Self =>
                    $"A request with a later term reaches the leader, {leader.Self}.",
                { Kind: TraceKind.State } when record.Node == leader.Self => $"{leader.Self} steps down.",
                _ => null,
            });
            leader.ChangeServers(cluster.Servers.Where(server => server != removedServer));
            cluster.RunFor(5.Seconds());
            cluster.Run.Judge(FindLeaderChange(cluster, term, removedServer));
        });
    }

    /// <summary>
    /// A server comes back after being cut off for two seconds. The run fails if the other servers,
    /// which all stay up, then change leaders.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="preVote">Whether servers ask first if an election could be won (dissertation
    /// §9.6).</param>
    public static ScenarioRun ReturningServer(Schedule schedule, bool preVote = true)
    {
        var cluster = new RaftCluster(servers: 5, schedule, options: new RaftOptions { PreVote = preVote });
        NodeId isolatedServer = default;
        cluster.Run.Sometimes(
            "the server that was away lost its leader",
            () => cluster.Up.Any(server => server.Self == isolatedServer && server.LeaderId is null));
        return ExpectCoverage(cluster, EntryCommitted).Play(_ =>
        {
            cluster.RunUntilLeader().RunFor(0.2.Seconds());
            if (cluster.Leader is not { } leader) throw new TimeoutException("There is no leader.");
            var term = leader.CurrentTerm;
            isolatedServer = leader.Self == "s5" ? "s4" : "s5";
            cluster.Partition(isolatedServer).RunFor(2.Seconds()).Heal().RunFor(2.Seconds());
            cluster.Run.Judge(FindLeaderChange(cluster, term, isolatedServer));
        });
    }

    /// <summary>
    /// Without CheckQuorum, a leader that is cut off does not step down. That gives a mistake more
    /// time to do harm.
    /// </summary>
    internal static RaftRules WithoutCheckQuorum(RaftRules? rules) =>
        (rules ?? RaftRules.All) with { CheckQuorum = false };

    private static NodeId[] PickServers(RaftCluster cluster, Rng random, int count) =>
        [.. cluster.Servers.OrderBy(_ => random.NextDouble()).Take(count)];

    private static Violation? FindLeaderChange(RaftCluster cluster, long term, NodeId disruptor)
    {
        var latestTerm = cluster.Up.Where(server => server.Self != disruptor).Max(server => server.CurrentTerm);
        if (latestTerm == term) return null;
        return new(RaftProperties.StableLeader,
            $"No other server failed, yet {disruptor} has pushed the group from term {term} to term {latestTerm}.")
        {
            // No data is harmed, so this must not count as a safety violation. Shrinking would then
            // lose messages, which could depose the leader for a good reason.
            IsLiveness = true,
        };
    }

    /// <summary>
    /// Adds the server if it is not in the group. Otherwise removes it, if enough servers remain.
    /// </summary>
    private static void AddOrRemoveServer(RaftServer leader, NodeId other, int minSize)
    {
        var group = leader.Configuration.Target.Servers;
        if (!group.Contains(other)) leader.ChangeServers([.. group, other]);
        else if (group.Count > minSize) leader.ChangeServers(group.Where(server => server != other));
    }
}
