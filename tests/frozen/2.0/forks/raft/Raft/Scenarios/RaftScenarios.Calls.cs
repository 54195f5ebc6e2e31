using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// Scripted scenarios that check the answer to each call. Runs with random faults can't do that,
/// because there a server may rightly refuse any call.
/// </summary>
public static partial class RaftScenarios
{
    /// <summary>
    /// A healthy group is asked for a command, both kinds of read, a hand-over and two changes of
    /// the group. The run fails if the leader does not do one of them, or a follower does.
    /// </summary>
    public static ScenarioRun EveryCall(Schedule schedule, RaftRules? rules = null)
    {
        var options = DrawOptions(new Rng(schedule.Seed).Fork("scene"));
        return new RaftCluster(servers: 3, schedule, rules, options).Add("s4").Add("s5").Play(cluster =>
        {
            cluster.StartElection("s1").RunUntilLeader().Start("x=1");
            cluster.Run.Require(cluster.Leader?.Self == "s1", "s1 has lost the first election.");
            ExpectSoon("s2 does not apply the command", () => CommandsOf(cluster, "s2") is ["x=1"]);

            var follower = cluster["s2"];
            CheckRoleAndReads(cluster["s1"], isLeader: true);
            CheckRoleAndReads(follower, isLeader: false);

            bool? isAccepted = null;
            cluster.Invoke("s2", server => isAccepted = server.Start("x=2").IsLeader);
            ExpectSoon("s2 does not refuse a command", () => isAccepted == false);
            cluster.Invoke("s1", leader => leader.TransferLeadership("s2"));
            ExpectSoon("s2 does not take over", () => cluster.Leader?.Self == "s2");

            ChangeGroup("s1", "s2", "s3", "s4");
            ChangeGroup("s3", "s4", "s5");
            Quiesce(cluster);

            void CheckRoleAndReads(RaftServer server, bool isLeader)
            {
                ExpectSoon($"{server} names the wrong role", () => server.GetState().IsLeader == isLeader);
                foreach (var mode in new[] { ReadMode.ReadIndex, ReadMode.Lease })
                {
                    bool? answer = null;
                    cluster.Invoke(server.Self, raft => raft.Read(mode, isConfirmed => answer = isConfirmed));
                    ExpectSoon($"{server} does not answer a read with “{isLeader}”", () => answer == isLeader);
                }
            }

            void ChangeGroup(params NodeId[] group)
            {
                cluster.RunFor(cluster.Run.ScaleTimeout(100.Milliseconds()));
                cluster.Invoke("s2", leader => leader.ChangeServers(group));
                ExpectSoon($"{string.Join(" ", group)} do not become the group", () => IsLedByMemberOf(group));
            }

            bool IsLedByMemberOf(NodeId[] group) =>
                cluster.Leader is { } leader
                && group.Contains(leader.Self)
                && leader.Configuration.Servers.SequenceEqual(group);

            void ExpectSoon(string complaint, Func<bool> isDone) => cluster.Run
                .Eventually(RaftProperties.Progress, () => isDone() ? null : complaint, 3.Seconds()).RunToDeadlines();
        });
    }

    /// <summary>
    /// The leader is cut off and replaced, and is then asked for both kinds of read. The run fails
    /// if it confirms one. Check quorum is off, so that the old leader does not step down first.
    /// </summary>
    public static ScenarioRun ReadAtOldLeader(Schedule schedule, RaftRules? rules = null) =>
        new RaftCluster(servers: 3, schedule, WithoutCheckQuorum(rules)).Play(cluster =>
        {
            cluster.StartElection("s1").TryRunUntilLeader();
            cluster.RunFor(100.Milliseconds());
            cluster.Partition("s1").RunFor(1.Seconds());
            CheckRead(cluster, "s1", ReadMode.ReadIndex);
            CheckRead(cluster, "s1", ReadMode.Lease);
            cluster.RunFor(100.Milliseconds());
            Quiesce(cluster);
        });
}
