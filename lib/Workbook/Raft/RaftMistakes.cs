using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// Common mistakes, each staged by hand in a few messages. A scene goes wrong without its rule, and
/// ends well with all rules.
/// </summary>
public static class RaftMistakes
{
    /// <summary>Enough time for a request and its reply.</summary>
    private static readonly TimeSpan Pause = 3.Milliseconds();

    /// <summary>s2 votes for s1 and reboots. Then s3 asks for its vote in the same term.</summary>
    public static SceneRun ForgottenVote(RaftRules rules) => Boot(rules).Play(cluster =>
    {
        cluster.Partition("s3").RunFor(Pause).Stand("s1").RunFor(2 * Pause);
        Reboot(cluster).RunFor(Pause).Heal().RunFor(Pause).Stand("s3").RunFor(Pause);
    });

    /// <summary>s2 confirms an entry, and reboots.</summary>
    public static SceneRun ForgottenEntry(RaftRules rules) =>
        Led(rules).FromNow("s1", "s2").Play(cluster => Reboot(Commit(cluster, "A")).RunFor(Pause));

    /// <summary>The message with entry 1 reaches s2 after s2 has confirmed entry 2.</summary>
    public static SceneRun LateAppend(RaftRules rules) => Led(rules).FromNow("s1", "s2").Play(cluster =>
    {
        cluster.Run.Network.SetDelay("s1", "s2", Delay.Constant(3 * Pause));
        Commit(cluster, "A").Run.Network.SetDelay("s1", "s2", null);
        cluster.Start("B").RunFor(3 * Pause);
    });

    /// <summary>s1 sends entry 2 just before s2's reply about entry 1 arrives.</summary>
    public static SceneRun MisreadReply(RaftRules rules) => Led(rules).FromNow("s1", "s2")
        .Play(cluster => cluster.Start("A").RunFor(Pause / 2).Start("B").RunFor(Pause));

    /// <summary>s3 misses a committed entry, and then starts an election.</summary>
    public static SceneRun OutdatedCandidate(RaftRules rules) => Led(rules).FromNow().Play(cluster =>
    {
        Commit(cluster.Partition("s3").RunFor(Pause), "A");
        cluster.Crash("s1").RunFor(Pause).Heal().RunFor(Pause).Stand("s3").RunFor(Pause);
    });

    /// <summary>s2 reboots right after it has replaced its log with a snapshot.</summary>
    public static SceneRun LostSnapshot(RaftRules rules) => Led(rules, snapshotEvery: 2).Play(cluster =>
    {
        Commit(Commit(cluster, "A").FromNow("s1", "s2"), "B");
        cluster.Run.RunUntil(() => cluster["s2"].Log.SnapshotIndex > 0, 1.Seconds());
        Reboot(cluster.RunFor(Pause)).RunFor(Pause);
    });

    /// <summary>s1 sends a snapshot twice. The first copy arrives after s2 has moved on.</summary>
    public static SceneRun LateSnapshot(RaftRules rules) => Led(rules, snapshotEvery: 2).Play(cluster =>
    {
        var run = Commit(cluster.Partition("s2"), "A", "B").Heal().Run;
        run.Network.Hold(held => held.Message is InstallSnapshot);
        run.RunUntil(() => run.Network.Held.Count > 0, 1.Seconds());
        run.Network.Hold(null);
        cluster.FromNow("s1", "s2").RunFor(60.Milliseconds()).Start("C").RunFor(60.Milliseconds());
        run.Network.ReleaseAll();
        cluster.RunFor(Pause);
    });

    /// <summary>Figure 10: s1 adds s4 and s5 to the group while s2 and s3 are cut off.</summary>
    public static SceneRun TwoMajorities(RaftRules rules) => Led(rules).Add("s4").Add("s5").Play(cluster =>
    {
        Commit(cluster, "A").Partition("s2", "s3").Tell("s1", leader => leader.ChangeServers(cluster.Servers));
        cluster.Run.RunUntil(() => cluster["s1"].Log.LastIndex == 2, 1.Seconds());
        cluster.FromNow("s4", "s5", "s1", "s2", "s3").RunFor(Pause).Stand("s2").RunFor(Pause);
    });

    private static RaftCluster Boot(RaftRules rules, int snapshotEvery = 0)
    {
        var figure2 = rules with { DenyVotesWhileLeaderIsHeard = false, NoOpAtTermStart = false };
        return new(3, 1, figure2, RaftStories.Scripted, RaftStories.Even, _ => new CommandList(snapshotEvery));
    }

    private static RaftCluster Led(RaftRules rules, int snapshotEvery = 0) =>
        Boot(rules, snapshotEvery).Stand("s1").RunFor(2 * Pause);

    private static RaftCluster Commit(RaftCluster cluster, params string[] commands)
    {
        foreach (var command in commands) cluster.Start(command).RunFor(Pause);
        return cluster;
    }

    private static RaftCluster Reboot(RaftCluster cluster)
    {
        cluster.Run["s2"].Disk.CrashLoss = CrashLoss.All;
        return cluster.Crash("s2").RunFor(Pause).Restart("s2");
    }
}
