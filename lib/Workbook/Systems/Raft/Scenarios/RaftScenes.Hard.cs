using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>The hard scenario, and the parts of it that services on Raft share.</summary>
public static partial class RaftScenes
{
    /// <summary>The time scales of a group. Leases allow for clocks that run 10% apart.</summary>
    internal static Swarm HardSwarm { get; } =
        new(Request: 4.Milliseconds(), Timeout: 300.Milliseconds()) { ClockDrift = 0.05 };

    /// <summary>
    /// The <see cref="HardScenario"/>, on a group that starts with one to five servers. Leaders
    /// take commands, confirm reads, hand over and change the group. In the end the group must
    /// commit one more command, and its members must have the same commands.
    /// </summary>
    public static SceneRun Hard(Schedule schedule, RaftRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var (size, snapshotEvery) = (random.Pick([1, 2, 3, 3, 3, 4, 5, 5]), random.Pick([0, 2, 10]));
        var cluster = new RaftCluster(
            size, schedule, rules, DrawOptions(random), service: _ => new CommandList(snapshotEvery));
        for (var spare = random.Next(3); spare > 0; spare--) cluster.Add($"s{cluster.Servers.Count + 1}");
        cluster.Run.Operations =
        [
            .. AtLeaders(cluster, "take a command", leader => Take(leader, 1)),
            .. AtLeaders(cluster, "take five commands", leader => Take(leader, 5)),
            .. AtLeaders(cluster, "confirm a read", leader => Read(cluster, leader, ReadMode.ReadIndex)),
            .. AtLeaders(cluster, "read under the lease", leader => Read(cluster, leader, ReadMode.Lease)),
            .. HandOvers(cluster, random),
            .. GroupChanges(cluster, random),
        ];
        cluster.Run.SometimesInTheEnd(
            "a newcomer led the group",
            () => cluster.Safety.Leaders.Values.Intersect(cluster.Servers.Skip(size)).Any());
        var played = HardScenario.Play(Expect(cluster, Reelected, Committed, Compacted, RolledBack), HardSwarm);
        return played.Violation is null ? cluster.Play(EndInPeace) : played;

        void Take(NodeId leader, int commands)
        {
            while (commands-- > 0) cluster.Run.Ask(cluster.TakeCommand(leader));
        }
    }

    /// <summary>Draws the options that change Raft's messages.</summary>
    internal static RaftOptions DrawOptions(Rng random) => new()
    {
        PreVote = random.Chance(0.4),
        TellCommitsAtOnce = random.Chance(0.5),
        MostEntries = random.Pick([1, 3, 1000]),
    };

    /// <summary>Operations that make the leader hand over to another server.</summary>
    internal static IEnumerable<ClientOperation> HandOvers(RaftCluster cluster, Rng random) => AtLeaders(
        cluster,
        "hand over",
        leader => cluster.Tell(leader, server => server.TransferLeadership(random.Pick(cluster.Servers))));

    /// <summary>Operations that change the group by one server, or by many.</summary>
    internal static IEnumerable<ClientOperation> GroupChanges(RaftCluster cluster, Rng random) =>
        AtLeaders(cluster, "change the group", leader => cluster.Tell(leader, server =>
        {
            var any = random.Pick(cluster.Servers);
            if (random.Chance(0.5)) ChangeByOne(server, any, fewest: 1);
            else server.ChangeServers(cluster.Servers.Where(other => other == any || random.Chance(0.6)));
        }));

    /// <summary>
    /// An operation for each server, which passes it to all that believe that they lead. Otherwise
    /// most operations would find a follower, and test nothing.
    /// </summary>
    private static IEnumerable<ClientOperation> AtLeaders(RaftCluster cluster, string name, Action<NodeId> act) =>
        cluster.Servers.Select(server => new ClientOperation(server, $"let leaders {name}", _ =>
        {
            cluster.Run.At(cluster.Run.Now.SinceStart, () =>
            {
                foreach (var leader in cluster.Up.Where(raft => raft.Role == Role.Leader).ToList()) act(leader.Self);
            });
            return Task.FromResult("");
        }));

    /// <summary>A confirmed read must find everything that was committed before it began.</summary>
    private static void Read(RaftCluster cluster, NodeId leader, ReadMode mode)
    {
        var committed = cluster.Safety.Committed;
        cluster.Tell(leader, server => server.Read(mode, isConfirmed =>
        {
            if (!isConfirmed || server.LastApplied >= committed) return;
            cluster.Run.Break(new(
                Guarantee.Linearizability,
                $"{leader} confirms a read at entry {server.LastApplied}, but entry {committed} was committed."));
        }));
    }
}
