using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Raft;

// Snapshots (§7).
public static partial class RaftScenes
{
    /// <summary>
    /// Servers take snapshots every few commands and crash right after them. The run fails if a
    /// committed entry is lost.
    /// </summary>
    public static SceneRun CrashAfterSnapshot(Schedule schedule, RaftRules? rules = null)
    {
        var cluster = new RaftCluster(3, schedule, rules, service: _ => new CommandList(snapshotEvery: 3));
        var random = new Rng(schedule.Seed).Fork("scene");
        return Expect(cluster, Reelected, Committed, Compacted, RolledBack).Play(_ =>
        {
            for (var round = 0; round < 40; round++)
            {
                cluster.RunUntilLeader();
                if (cluster.Leader is null) continue;
                cluster.Start($"c{round}").RunFor(random.Next(1.Milliseconds(), 8.Milliseconds()));
                if (random.Chance(0.2))
                {
                    foreach (var server in cluster.Servers) cluster.Crash(server);
                }
                else if (random.Chance(0.3))
                {
                    cluster.Crash(cluster.Servers[random.Next(3)]);
                }

                foreach (var server in cluster.Servers) cluster.Restart(server);
            }

            EndInPeace(cluster);
        });
    }

    /// <summary>
    /// A follower is cut off while others take snapshots; old messages come late.
    /// </summary>
    public static SceneRun LateSnapshots(Schedule schedule, RaftRules? rules = null)
    {
        var network = new NetworkOptions
        {
            Reordering = 0.3,
            Straggling = Delay.Uniform(TimeSpan.Zero, 300.Milliseconds()),
            Duplication = 0.1,
        };
        var cluster = new RaftCluster(
            3, schedule, rules, network: network, service: _ => new CommandList(snapshotEvery: 3));
        var random = new Rng(schedule.Seed).Fork("scene");
        return Expect(cluster, Reelected, Committed, Compacted, RolledBack).Play(_ =>
        {
            for (var round = 0; round < 12; round++)
            {
                cluster.RunUntilLeader();
                if (cluster.Leader is not { } leader) continue;
                var lagging = cluster.Servers.Where(server => server != leader.Self).ElementAt(random.Next(2));
                cluster.Partition(lagging);
                for (var command = 0; command < 6; command++)
                {
                    if (cluster.Leader is not null) cluster.Start($"c{round}.{command}");
                    cluster.RunFor(random.Next(2.Milliseconds(), 20.Milliseconds()));
                }

                cluster.Heal().RunFor(random.Next(20.Milliseconds(), 150.Milliseconds()));
            }

            EndInPeace(cluster);
        });
    }
}
