using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// Common mistakes, each scripted by hand in a few messages. A scenario goes wrong without its
/// rule, and ends well with all rules.
/// </summary>
public static class RaftMistakes
{
    /// <summary>Enough time for a request and its reply.</summary>
    private static readonly TimeSpan RoundTrip = 3.Milliseconds();

    /// <summary>Keeps two faults apart in a picture.</summary>
    private static readonly TimeSpan Pause = 1.Milliseconds();

    /// <summary>Enough time for a leader's next heartbeat and its reply.</summary>
    private static readonly TimeSpan HeartbeatWait = 60.Milliseconds();

    /// <summary>s2 votes for s1 and reboots. Then s3 asks for its vote in the same term.</summary>
    private static ScenarioRun PlayForgottenVote(RaftRules rules) => Boot(rules).Play(cluster =>
    {
        cluster.Partition("s3").RunFor(Pause).StartElection("s1").RunFor(RoundTrip + Pause);
        RebootS2(cluster).RunFor(Pause).Heal().RunFor(Pause).StartElection("s3").RunFor(RoundTrip);
    });

    /// <summary>s2 acknowledges an entry, and reboots.</summary>
    private static ScenarioRun PlayForgottenEntry(RaftRules rules) =>
        BootWithLeader(rules).DrawFromNow("s1", "s2").Play(cluster =>
        {
            ProposeCommands(cluster, "A");
            RebootS2(cluster).RunFor(RoundTrip);
        });

    /// <summary>The message with entry 1 reaches s2 after s2 has confirmed entry 2.</summary>
    public static ScenarioRun LateAppend(RaftRules rules) =>
        BootWithLeader(rules).DrawFromNow("s1", "s2").Play(cluster =>
        {
            cluster.Run.Network.SetDelay("s1", "s2", Delay.Constant(3 * RoundTrip));
            ProposeCommands(cluster, "A");
            cluster.Run.Network.SetDelay("s1", "s2", delay: null);
            cluster.Start("B").RunFor(3 * RoundTrip);
        });

    /// <summary>s1 sends entry 2 just before s2's reply about entry 1 arrives.</summary>
    public static ScenarioRun MisreadReply(RaftRules rules) => Boot(rules).DrawFromNow("s1", "s2").Play(cluster =>
    {
        cluster.StartElection("s1").RunFor(RoundTrip + Pause).Start("A").RunFor(Pause);
        foreach (var follower in cluster.Servers)
            cluster.Run.Network.SetDelay("s1", follower, Delay.Constant(RoundTrip));
        cluster.Start("B").RunFor(2 * RoundTrip);
    });

    /// <summary>s3 misses a committed entry, and then starts an election.</summary>
    public static ScenarioRun OutdatedCandidate(RaftRules rules) => BootWithLeader(rules).DrawFromNow().Play(cluster =>
    {
        cluster.Partition("s3").RunFor(Pause);
        ProposeCommands(cluster, "A");
        cluster.Crash("s1").RunFor(Pause).Heal().RunFor(Pause).StartElection("s3").RunFor(RoundTrip);
    });

    /// <summary>s2 reboots right after it has replaced its log with a snapshot.</summary>
    public static ScenarioRun LostSnapshot(RaftRules rules) => BootWithLeader(rules, snapshotEvery: 2).Play(cluster =>
    {
        ProposeCommands(cluster, "A", "B");
        cluster.DrawFromNow("s1", "s2");
        ProposeCommands(cluster, "C");
        RebootS2(cluster).RunFor(RoundTrip);
    });

    /// <summary>s1 sends a snapshot twice. The first copy arrives after s2 has moved on.</summary>
    public static ScenarioRun LateSnapshot(RaftRules rules) => BootWithLeader(rules, snapshotEvery: 2).Play(cluster =>
    {
        cluster.Partition("s2");
        ProposeCommands(cluster, "A", "B");
        cluster.Heal();

        // The network holds back the first snapshot, and no later one.
        var run = cluster.Run;
        run.Network.Hold(held => held.Message is InstallSnapshot);
        run.RunUntil(() => run.Network.Held.Count > 0, 1.Seconds());
        run.Network.Hold(null); // Later messages pass freely.

        cluster.DrawFromNow("s1", "s2").RunFor(HeartbeatWait).Start("C").RunFor(HeartbeatWait);
        run.Network.ReleaseAll();
        cluster.RunFor(RoundTrip);
    });

    /// <summary>Figure 10: s1 adds s4 and s5 to the group while s2 and s3 are cut off.</summary>
    private static ScenarioRun PlayTwoMajorities(RaftRules rules) =>
        BootWithLeader(rules).Add("s4").Add("s5").Play(cluster =>
        {
            ProposeCommands(cluster, "A");
            cluster.Partition("s2", "s3").Invoke("s1", leader => leader.ChangeServers(cluster.Servers));

            // Entry 1 is A, and entry 2 is the change of the group.
            cluster.Run.RunUntil(() => cluster["s1"].Log.LastIndex == 2, 1.Seconds());
            cluster.DrawFromNow("s4", "s5", "s1", "s2", "s3").RunFor(RoundTrip + Pause);
            cluster.StartElection("s2").RunFor(RoundTrip);
        });

    /// <summary>s1 and s3 cannot hear each other, and both ask s2 for its vote.</summary>
    private static ScenarioRun PlaySecondVote(RaftRules rules) => Boot(rules).Play(cluster =>
    {
        cluster.Cut("s1", "s3");
        cluster.RunFor(Pause).DrawFromNow().StartElection("s1").RunFor(RoundTrip).StartElection("s3").RunFor(RoundTrip);
    });

    /// <summary>s1 and s2 each write an entry 1. Then s1 hears from a third leader.</summary>
    private static ScenarioRun PlayConflictingEntry(RaftRules rules) => BootWithLeader(rules).Play(cluster =>
    {
        cluster.Partition("s1");
        ProposeCommands(cluster, "A");

        cluster.StartElection("s2").RunFor(2 * RoundTrip);
        ProposeCommands(cluster, "B");

        cluster.RunFor(HeartbeatWait).StartElection("s3").RunFor(RoundTrip);
        cluster.Heal().RunFor(HeartbeatWait);
    });

    /// <summary>Figure 8 with three servers: s1 and s3 are cut off in turn, and s2 votes.</summary>
    private static ScenarioRun PlayOldEntry(RaftRules rules) => BootWithLeader(rules).Play(cluster =>
    {
        // Only s1 has A.
        cluster.Partition("s1").RunFor(Pause);
        ProposeCommands(cluster, "A");

        // Only s3 has B, at the same index and from a later term.
        cluster.StartElection("s3").RunFor(2 * RoundTrip);
        cluster.Heal().Partition("s3").RunFor(Pause);
        ProposeCommands(cluster, "B");

        // s1 leads again, and copies A to s2. Then s3 wins without A.
        cluster.RunFor(HeartbeatWait).StartElection("s1").RunFor(3 * RoundTrip);
        cluster.Heal().Partition("s1").RunFor(HeartbeatWait).StartElection("s3").RunFor(RoundTrip);
    });

    /// <summary>In a group of four, s1 begins to add s5. s2 takes over and removes s1.</summary>
    private static ScenarioRun PlayRivalChanges(RaftRules rules) => Boot(rules, servers: 4).Add("s5").Play(cluster =>
    {
        cluster.StartElection("s1").RunFor(2 * RoundTrip).DrawFromNow().Partition("s1", "s5");
        cluster.Invoke("s1", leader => leader.ChangeServers(cluster.Servers)).RunFor(2 * RoundTrip);
        cluster.StartElection("s2").RunFor(2 * RoundTrip).Heal().Partition("s2", "s3");
        cluster.Invoke("s2", leader => leader.ChangeServers(["s2", "s3", "s4"])).RunFor(HeartbeatWait);
        cluster.StartElection("s1").RunFor(RoundTrip);
    });

    /// <summary>Tells what goes wrong without a rule; null where that takes a random run.</summary>
    internal static Story? TellStory(string rule) =>
        PlayScenario(rule, isOn: false)?.Story(PlayScenario(rule, isOn: true));

    internal static ScenarioRun? PlayScenario(string rule, bool isOn)
    {
        var rules = isOn ? RaftRules.All : RaftRules.Table[rule].Without!;
        return rule switch
        {
            nameof(rules.CommitOnlyOwnTerm) => PlayOldEntry(rules),
            nameof(rules.ElectionRestriction) => OutdatedCandidate(rules),
            nameof(rules.OneVotePerTerm) => PlaySecondVote(rules),
            nameof(rules.PersistVote) => PlayForgottenVote(rules),
            nameof(rules.PersistLog) => PlayForgottenEntry(rules),
            nameof(rules.ConsistencyCheck) => PlayConflictingEntry(rules),
            nameof(rules.TruncateOnlyOnConflict) => LateAppend(rules),
            nameof(rules.IgnoreOldReplies) => MisreadReply(rules),
            nameof(rules.IgnoreOldSnapshots) => LateSnapshot(rules),
            nameof(rules.PersistSnapshotWithLog) => LostSnapshot(rules),
            nameof(rules.JointConsensus) => PlayTwoMajorities(rules),
            nameof(rules.CommitBeforeChange) => PlayRivalChanges(rules),
            _ => null,
        };
    }

    private static RaftCluster Boot(RaftRules rules, int snapshotEvery = 0, int servers = 3) =>
        RaftCluster.Scripted(servers, rules, snapshotEvery);

    /// <summary>Boots three servers, and elects s1.</summary>
    private static RaftCluster BootWithLeader(RaftRules rules, int snapshotEvery = 0) =>
        Boot(rules, snapshotEvery).StartElection("s1").RunFor(2 * RoundTrip);

    private static void ProposeCommands(RaftCluster cluster, params string[] commands)
    {
        foreach (var command in commands) cluster.Start(command).RunFor(RoundTrip);
    }

    private static RaftCluster RebootS2(RaftCluster cluster)
    {
        cluster.Crash("s2");
        cluster.Run.At(cluster.Run.Now.SinceStart + Pause, () => cluster.Restart("s2"));
        return cluster.RunFor(Pause);
    }
}
