using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// Scenarios with every kind of fault, and the parts that services on Raft share.
/// </summary>
public static partial class RaftScenarios
{
    /// <summary>
    /// The typical times from which the hard scenario draws its faults. Each clock may drift by 5%,
    /// so two clocks run up to 10% apart, which leases allow for.
    /// </summary>
    internal static Swarm HardSwarm { get; } =
        new(Request: 4.Milliseconds(), Timeout: 300.Milliseconds()) { ClockDrift = 0.05 };

    /// <summary>
    /// The <see cref="HardScenario"/>, on a group that starts with one to five servers. Leaders
    /// take commands, confirm reads, take snapshots, hand over and change the group. In the end the
    /// group must commit one more command, and its members must have the same commands.
    /// </summary>
    public static ScenarioRun Hard(Schedule schedule, RaftRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var commandRandom = new Rng(schedule.Seed).Fork("commands");
        var size = random.Pick([1, 2, 3, 3, 3, 3, 3, 4, 5, 5]);
        var snapshotEvery = random.Pick([0, 2, 10]);

        // Check quorum, hand-overs and shrinking groups can hide mistakes, so some runs lack them.
        rules ??= random.Pick([RaftRules.All, RaftRules.Paper]);
        var isGroupFixed = random.Chance(0.4);
        var handsOver = random.Chance(0.6);
        var cluster = new RaftCluster(
            size, schedule, rules, DrawOptions(random), service: _ => new CommandList(snapshotEvery));
        var spareCount = isGroupFixed ? 0 : random.Next(3);
        for (var spare = 0; spare < spareCount; spare++) cluster.Add($"s{cluster.Servers.Count + 1}");

        List<ClientOperation> operations =
        [
            .. CreateLeaderOperations(cluster, "take a command", leader => SubmitCommands(leader, 1)),
            .. CreateLeaderOperations(cluster, "take five commands", leader => SubmitCommands(leader, 5)),
            .. CreateLeaderOperations(cluster, "read", leader => CheckRead(cluster, leader)),
        ];
        if (snapshotEvery != 0)
            operations.AddRange(
                CreateLeaderOperations(cluster, "take a snapshot", leader => TakeSnapshot(cluster, leader)));
        if (handsOver) operations.AddRange(CreateHandOvers(cluster, random));
        if (!isGroupFixed) operations.AddRange(CreateGroupChanges(cluster, random));
        cluster.Run.Operations = operations;

        ReadAtStaleLeaders(cluster);
        cluster.Run.SometimesInTheEnd(
            "a newcomer led the group",
            () => cluster.Safety.LeaderByTerm.Values.Intersect(cluster.Servers.Skip(size)).Any());
        ExpectCoverage(cluster, SecondLeader, EntryCommitted, Compaction, Rollback);
        var result = HardScenario.Play(cluster, HardSwarm);
        var hasFailed = result.HasFinding;
        return hasFailed ? result : cluster.Play(Quiesce);

        void SubmitCommands(NodeId leader, int count)
        {
            for (var command = 0; command < count; command++)
            {
                // Some commands are empty or not ASCII, to test the journal. Null picks a usual
                // one.
                var unusualText = commandRandom.Chance(0.2) ? commandRandom.Pick(["", "x = “1”"]) : null;
                cluster.Run.Ask(cluster.TakeCommand(leader, unusualText));
            }
        }
    }

    /// <summary>
    /// Leaders come and go every few milliseconds, and each reaches only some servers before it is
    /// cut off. Servers reboot and take snapshots, and some messages arrive many terms late. The
    /// servers follow Figure 2 alone, as in the labs, because the later rules hide many mistakes.
    /// The run fails if a property of Figure 3 breaks.
    /// </summary>
    public static ScenarioRun ShortTerms(Schedule schedule, RaftRules? rules = null) =>
        PlayShortTerms(schedule, new() { Rules = (rules ?? RaftRules.All).AsInFigure2() }, withReads: false);

    /// <summary>
    /// <see cref="ShortTerms"/> with all rules, and with leases of a few milliseconds. The run also
    /// fails if a deposed leader confirms a read.
    /// </summary>
    public static ScenarioRun ShortLeases(Schedule schedule, RaftRules? rules = null) => PlayShortTerms(
        schedule, new() { Rules = rules ?? RaftRules.All, ElectionTimeoutMin = 3.Milliseconds() }, withReads: true);

    private static ScenarioRun PlayShortTerms(Schedule schedule, RaftOptions options, bool withReads)
    {
        var random = new Rng(schedule.Seed).Fork("scene");
        options = options with { HeartbeatInterval = 5.Milliseconds(), MaxEntries = random.Pick([1, 2, 1000]) };
        var network = new NetworkOptions
        {
            Reordering = random.Pick([0.05, 0.2]),
            ReorderDelay = Delay.Uniform(TimeSpan.Zero, random.Pick([20, 100]).Milliseconds()),
        };
        var cluster = new RaftCluster(random.Pick([3, 5, 5]), schedule, options: options, network: network);
        var servers = cluster.Servers;
        var commandCount = 0;
        RepeatOldMessages(cluster.Run, random.Fork("repeats"));
        RebootAfterReplies(cluster.Run, random.Fork("reboots"));
        if (withReads) ReadAtStaleLeaders(cluster);

        // A stale read needs a partition that lasts until the other side has committed something.
        var longestPause = withReads ? 8.Milliseconds() : 2.Milliseconds();
        var steps = withReads ? 2000 : 3500;
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Compaction).Play(_ =>
        {
            for (var step = 0; step < steps && !cluster.Run.IsTruncated; step++)
            {
                var server = random.Pick(servers);
                var draw = random.NextDouble();
                if (draw < 0.03) cluster.Heal().StartElection(server).StartElection(random.Pick(servers));
                else if (draw < 0.15) cluster.StartElection(server);
                else if (draw < 0.2) cluster.Crash(server).Restart(server);
                else if (draw < 0.3) TakeSnapshot(cluster, server);
                else if (draw < 0.45) CutOffWithRandomPartner(server);
                else cluster.Invoke(server, StartNextCommand);
                cluster.RunFor(random.Next(TimeSpan.Zero, longestPause));
            }
        });

        void CutOffWithRandomPartner(NodeId server)
        {
            var partner = random.Pick(servers);
            cluster.Heal().Partition(partner == server ? [server] : [server, partner]);
        }

        void StartNextCommand(RaftServer server)
        {
            commandCount++;
            server.Start($"c{commandCount}");
        }
    }

    /// <summary>
    /// Everything happens at once to five servers. The group changes by one server or by many,
    /// leaders hand over, and snapshots replace logs. Servers crash, and their disks fail, fill up
    /// and flip bits. The network is partitioned, and it loses, duplicates and reorders messages.
    /// Half of the seeds use pre-votes. The run fails for the same reasons as
    /// <see cref="ChangingGroup"/>.
    /// </summary>
    public static ScenarioRun MembershipChaos(Schedule schedule, RaftRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("scene");
        var network = new NetworkOptions { Loss = random.Chance(0.5) ? 0.05 : 0, Duplication = 0.05, Reordering = 0.1 };
        var options = new RaftOptions { PreVote = random.Chance(0.5), Rules = rules ?? RaftRules.All };
        var cluster = new RaftCluster(
            servers: 3, schedule, options: options, network: network, service: _ => new CommandList(snapshotEvery: 5));
        cluster.Add("s4").Add("s5");
        cluster.Run.Plan(DrawMembershipChaos(schedule.Seed, cluster.Servers));
        ExpectMembershipCoverage(cluster);
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Compaction, Rollback).Play(_ =>
        {
            for (var command = 0; cluster.Run.Now.SinceStart < FaultsUntil; command++)
            {
                cluster.RunFor(random.Next(10.Milliseconds(), 80.Milliseconds()));
                var other = random.Pick(cluster.Servers);
                var groupSize = random.Next(3, 6);
                var draw = random.NextDouble();
                var newGroup = PickServers(cluster, random, groupSize);
                foreach (var leader in ListLeaders(cluster).ConvertAll(server => server.Self))
                {
                    cluster.Invoke(leader, server => server.Start($"c{command}.{leader}"));
                    if (draw < 0.1) cluster.Invoke(leader, server => server.ChangeServers(newGroup));
                    else if (draw < 0.2) cluster.Invoke(leader, server => AddOrRemoveServer(server, other, minSize: 3));
                    else if (draw < 0.25) cluster.Invoke(leader, server => server.TransferLeadership(other));
                }
            }

            Quiesce(cluster);
        });
    }

    /// <summary>Draws the options that change Raft's messages.</summary>
    internal static RaftOptions DrawOptions(Rng random) => new()
    {
        PreVote = random.Chance(0.4),
        TellCommitsAtOnce = random.Chance(0.5),
        MaxEntries = random.Pick([1, 3, 1000]),
    };

    /// <summary>Operations that make the leader hand over to another server.</summary>
    internal static IEnumerable<ClientOperation> CreateHandOvers(RaftCluster cluster, Rng random) =>
        CreateLeaderOperations(
            cluster,
            "hand over",
            leader => cluster.Invoke(leader, server => server.TransferLeadership(random.Pick(cluster.Servers))));

    /// <summary>Operations that change the group by one server, or by many.</summary>
    internal static IEnumerable<ClientOperation> CreateGroupChanges(RaftCluster cluster, Rng random)
    {
        return CreateLeaderOperations(cluster, "change the group", leader => cluster.Invoke(leader, ChangeGroup));

        void ChangeGroup(RaftServer leader)
        {
            var chosenServer = random.Pick(cluster.Servers);
            if (random.Chance(0.5)) AddOrRemoveServer(leader, chosenServer, minSize: 1);
            else leader.ChangeServers(cluster.Servers.Where(server => server == chosenServer || random.Chance(0.6)));
        }
    }

    /// <summary>
    /// Creates one operation per server. Whichever of them is picked, it acts on every server that
    /// believes that it leads. Otherwise most operations would hit a follower, and test nothing.
    /// </summary>
    private static IEnumerable<ClientOperation> CreateLeaderOperations(
        RaftCluster cluster, string name, Action<NodeId> act)
    {
        return cluster.Servers.Select(server => new ClientOperation(server, $"let leaders {name}", _ =>
        {
            cluster.Run.At(cluster.Run.Now.SinceStart, ActOnLeaders);
            return Task.FromResult("");
        }));

        void ActOnLeaders()
        {
            foreach (var node in cluster.Run.Nodes)
            {
                if (LeaderOn(node) is not null) act(node.Id);
            }
        }
    }

    /// <summary>
    /// Remembers the last message of each type on each link, except for votes. When a candidate
    /// gets the reply to a vote request, the network may repeat the requests that this server sent
    /// as an earlier leader, and their replies. So old messages arrive just as it may lead again.
    /// </summary>
    private static void RepeatOldMessages(Simulation run, Rng random)
    {
        OrderedDictionary<(Link, Type), Delivery> lastByLinkAndType = [];
        run.Network.Arriving += delivery =>
        {
            if (delivery.Message is not (RequestVote or RequestVoteReply))
            {
                lastByLinkAndType[(delivery.Link, delivery.Message.GetType())] = delivery;
            }
            else if (delivery.IsAnswer && random.Chance(0.5))
            {
                foreach (var oldDelivery in lastByLinkAndType.Values)
                {
                    var requester = oldDelivery.IsAnswer ? oldDelivery.To : oldDelivery.From;
                    if (requester == delivery.To) run.Plan(run.Now, oldDelivery.Duplicate());
                }
            }
        };
    }

    /// <summary>
    /// Sometimes reboots a server right after it replies, most often after a vote. The crash must
    /// wait until the handler returns, so the disk fails meanwhile: nothing that the handler writes
    /// after the reply survives.
    /// </summary>
    private static void RebootAfterReplies(Simulation run, Rng random) => run.Network.Sending += sent =>
    {
        var chance = sent.Message is RequestVoteReply { VoteGranted: true } ? 0.2 : 0.005;
        if (!sent.IsAnswer || !random.Chance(chance)) return;
        sent.From.Disk.IsFailing = true;
        run.At(run.Now.SinceStart, () =>
        {
            sent.From.Disk.IsFailing = false;
            run.Crash(sent.From.Id).Restart(sent.From.Id);
        });
    };

    private static void TakeSnapshot(RaftCluster cluster, NodeId server) =>
        cluster.Run.Invoke<Replica>(server, replica => ((CommandList)replica.Service).TakeSnapshot());

    private static RaftServer? LeaderOn(Node node) =>
        node.Process is Replica { Raft: RaftServer { Role: Role.Leader } leader } ? leader : null;

    /// <summary>
    /// A read comes at the worst moments: when a leader first lacks a committed entry, and whenever
    /// its lease begins or ends after that.
    /// </summary>
    private static void ReadAtStaleLeaders(RaftCluster cluster)
    {
        Dictionary<RaftServer, (long Term, bool HasLease)> stateAtLastRead = [];
        Node[] nodes = [.. cluster.Run.Nodes];
        cluster.Run.AfterEach += () =>
        {
            foreach (var node in nodes)
            {
                if (LeaderOn(node) is not { } leader || leader.LastApplied >= cluster.Safety.HighestCommitIndex)
                    continue;
                if (stateAtLastRead.GetValueOrDefault(leader) == (leader.CurrentTerm, leader.HasLease)) continue;
                stateAtLastRead[leader] = (leader.CurrentTerm, leader.HasLease);
                cluster.Run.At(cluster.Run.Now.SinceStart, () => CheckRead(cluster, node.Id));
            }
        };
    }

    private static void CheckRead(RaftCluster cluster, NodeId leader)
    {
        CheckRead(cluster, leader, ReadMode.Lease);
        CheckRead(cluster, leader, ReadMode.ReadIndex);
    }

    /// <summary>A confirmed read must find everything that was committed before it began.</summary>
    private static void CheckRead(RaftCluster cluster, NodeId leader, ReadMode mode)
    {
        if (!cluster.Run[leader].IsUp) return;
        var committed = cluster.Safety.HighestCommitIndex;
        cluster.Invoke(leader, server => server.Read(mode, isConfirmed =>
        {
            if (!isConfirmed || server.LastApplied >= committed) return;
            cluster.Run.ReportViolation(new(
                Property.Linearizability,
                $"{leader} confirms a read at entry {server.LastApplied}, but entry {committed} was committed."));
        }));
    }

    /// <summary>
    /// Bits flip on one disk only: a server that finds its journal damaged does not come back, and
    /// a group of three can spare one.
    /// </summary>
    private static IReadOnlyList<PlannedFault> DrawMembershipChaos(ulong seed, IReadOnlyList<NodeId> servers)
    {
        var faults = new FaultProfile
        {
            Until = FaultsUntil,
            CrashEvery = 3.Seconds(),
            RestartAfter = 0.2.Seconds(),
            PartitionEvery = 1.5.Seconds(),
            PartitionFor = 0.5.Seconds(),
            CutEvery = 2.Seconds(),
            CutFor = 0.5.Seconds(),
            DiskEvery = 6.Seconds(),
            DiskFor = 0.2.Seconds(),
        };
        var bitFlips = new FaultProfile { Until = FaultsUntil, BitFlipEvery = 8.Seconds() };
        var allFaults = faults.Draw(seed, servers).Concat(bitFlips.Draw(seed, [servers[^1]]));
        return [.. allFaults.OrderBy(fault => fault.At)];
    }

    private static void ExpectMembershipCoverage(RaftCluster cluster)
    {
        var run = cluster.Run;
        run.Sometimes(
            "a server was down while the group changed",
            () => cluster.Leader is { Configuration.IsJoint: true } leader && IsAnyMemberDown(leader));
        run.Sometimes(
            "a server was down that a snapshot was on its way to",
            () => cluster.Leader is { } leader && IsSnapshotReceiverDown(leader));
        run.Sometimes("a server halted because its disk refused a write", HasAnyHalted<DiskRefusedWrite>);
        run.Sometimes("a server halted because its journal was damaged", HasAnyHalted<JournalDamaged>);

        bool IsAnyMemberDown(RaftServer leader) => leader.Configuration.Servers.Any(server => !run[server].IsUp);

        bool IsSnapshotReceiverDown(RaftServer leader) =>
            leader.Followers.Any(follower => follower.NextIndex < leader.Log.FirstIndex && !run[follower.Id].IsUp);

        bool HasAnyHalted<TReason>() => run.Nodes.Any(node => node.HaltEvent is TReason);
    }
}
