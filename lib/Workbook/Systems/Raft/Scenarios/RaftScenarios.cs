using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// Runs that show what each of Raft's rules is for: whole clusters under faults drawn from
/// the seed.
/// </summary>
/// <remarks>
/// A scenario is a function of its schedule, and a seed is a schedule:
/// <c>RaftScenarios.Chaos(172)</c>. <see cref="Explore"/> keeps only the trace of the run that it
/// shows.
/// </remarks>
public static partial class RaftScenarios
{
    private static readonly Situation
        Elected = new("a leader was elected", cluster => cluster.Safety.Leaders.Count > 0),
        Reelected = new("a later term had a new leader", cluster => cluster.Safety.Leaders.Count > 1),
        Committed = new("an entry was committed", cluster => cluster.Safety.Committed > 0),
        Compacted = new(
            "a log was replaced by a snapshot", cluster => cluster.Up.Any(server => server.Log.SnapshotIndex > 0)),
        RolledBack = new("a log was rolled back", cluster => cluster.Up.Any(server => server.Log.Rewrites > 0));

    private static readonly TimeSpan FaultsUntil = 7.Seconds();

    /// <summary>
    /// Five servers accept commands during seven seconds of crashes, partitions and unreliable
    /// messages. Figure 3's properties must hold throughout, and the group must then commit a
    /// command within three seconds.
    /// </summary>
    public static ScenarioRun Chaos(Schedule schedule, RaftRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("scene");
        var network = new NetworkOptions
        {
            Loss = random.Chance(0.5) ? 0.05 : 0,
            Duplication = random.Chance(0.5) ? 0.02 : 0,
            Reordering = random.Chance(0.5) ? 0.1 : 0,
        };
        var snapshotEvery = random.Chance(0.5) ? 10 : 0;
        var cluster = new RaftCluster(
            5, schedule, rules, network: network, service: _ => new CommandList(snapshotEvery));
        cluster.Run.Plan(DrawFaults(schedule.Seed, 5));
        return Expect(cluster, Reelected, Committed, Compacted, RolledBack).Play(_ =>
        {
            for (var command = 0; cluster.Run.Now.SinceStart < FaultsUntil; command++)
            {
                cluster.RunFor(random.Next(20.Milliseconds(), 120.Milliseconds()));

                // Every server that believes that it leads accepts commands, even a deposed one.
                foreach (var leader in cluster.Up.Where(server => server.Role == Role.Leader).ToList())
                    leader.Start($"c{command}.{leader.Self}");
            }

            Quiesce(cluster);
        });
    }

    /// <summary>
    /// Tries to trigger the case in Figure 8: leaders keep crashing when only some followers have
    /// their latest entry.
    /// </summary>
    public static ScenarioRun Figure8(Schedule schedule, RaftRules? rules = null)
    {
        var options = new RaftOptions { Rules = rules ?? RaftRules.All, MaxEntries = 1 };
        var cluster = new RaftCluster(5, schedule, options: options);
        var random = new Rng(schedule.Seed).Fork("scene");
        return Expect(cluster, Reelected, Committed, RolledBack).Play(_ =>
        {
            for (var round = 0; round < 40; round++)
            {
                // Each new leader accepts a command, and crashes after a few messages.
                cluster.Run.RunUntil(() => cluster.Leader is not null, 2.Seconds());
                if (cluster.Leader is not { } leader) continue;
                cluster.Start($"c{round}");
                cluster.RunFor(random.Chance(0.3)
                    ? random.Next(20.Milliseconds(), 150.Milliseconds())
                    : random.Next(TimeSpan.Zero, 4.Milliseconds()));
                cluster.Crash(leader);
                var down = cluster.Servers.Where(server => !cluster.Run[server].IsUp).ToList();
                while (down.Count > 2 || (down.Count > 0 && random.Chance(0.4)))
                {
                    var next = down[random.Next(down.Count)];
                    down.Remove(next);
                    cluster.Restart(next);
                }
            }

            Quiesce(cluster);
        });
    }

    /// <summary>
    /// Five of nine servers are up, and only s1 can win. The run fails if nobody leads in 2
    /// seconds.
    /// </summary>
    public static ScenarioRun OneCanWin(Schedule schedule, RaftRules? rules = null)
    {
        var cluster = RaftCluster.WithLogs(["1 1", "1", "1", "1", "1", "1 1", "1 1", "1 1", "1 1"], schedule, rules);
        for (var number = 6; number <= 9; number++) cluster.Crash($"s{number}");
        var timer = rules?.ResetTimerSparingly == false ? "restarts its own timer" : "lets its own timer run on";
        cluster.DrawFromNow("s1", "s2", "s3", "s4", "s5").Explain(record => record switch
        {
            { Kind: TraceKind.Delivered, Node.Name: "s1", Message: RequestVote { Term: 2 } } =>
                "A server with a short log times out. It needs all five votes, and asks s1.",
            { Kind: TraceKind.Sent, Node.Name: "s1", Message: RequestVoteReply { Term: < 5, VoteGranted: false } no } =>
                $"s1 refuses its vote in term {no.Term}, because its log is longer. It {timer}.",
            _ => null,
        });
        return Expect(cluster, Elected).Play(
            _ => cluster.Run.Eventually(RaftProperties.Election, () => NoLeader(cluster), within: 2.Seconds()));
    }

    /// <summary>
    /// Five servers boot at the same time. The run fails if there is no leader after ten seconds.
    /// </summary>
    public static ScenarioRun FirstElection(Schedule schedule, RaftRules? rules = null, RaftOptions? options = null)
    {
        var cluster = new RaftCluster(5, schedule, rules, options).Explain(record => record switch
        {
            { Node.Name: "s1" or "s2", Event: CandidateOfTerm(1 or 2) } =>
                $"At {Words.Time(record.Time.SinceStart)}, {RaftDiagrams.View.Describes(record)}.",
            { Kind: TraceKind.Sent, Node.Name: "s2", Peer.Name: "s1", Message: RequestVoteReply(1, false, _) } =>
                "s2 refuses s1, because it has already voted.",
            _ => null,
        });
        return Expect(cluster, Elected).Play(
            _ => cluster.Run.Eventually(RaftProperties.Election, () => NoLeader(cluster), within: 10.Seconds()));
    }

    /// <summary>
    /// s5 is down, and the leader s1 reaches only s4 (openraft's issue 2080). s2, s3 and s4 still
    /// reach each other. The run fails if they commit nothing within five seconds.
    /// </summary>
    public static ScenarioRun MinorityLeader(Schedule schedule, RaftRules? rules = null) =>
        Expect(new RaftCluster(5, schedule, rules), Reelected).Play(cluster =>
        {
            var run = cluster.StartElection("s1").RunFor(20.Milliseconds()).DrawFromNow().Crash("s5").Run;
            var (before, later) = (cluster.Safety.Committed, run.Now + 500.Milliseconds());
            cluster.Explain(record => (record.Kind, record.Node.Name, record.Peer.Name, record.Message) switch
            {
                _ when record.Event is NodeCrashed => "s5 crashes, and the leader s1 loses its links to s2 and s3.",
                (TraceKind.Sent, "s2" or "s3", "s4", RequestVote) =>
                    "s2 and s3 miss their leader, and start elections. A winner needs s4's vote.",
                (TraceKind.Sent, "s4", _, RequestVoteReply { VoteGranted: false, Term: 1 }) =>
                    "s4 refuses to vote, because it still hears s1.",
                (TraceKind.Delivered, "s4", "s1", AppendEntries { Term: 1 }) when record.Time > later =>
                    "s1 can commit nothing with two of five servers, but its heartbeats keep coming.",
                _ => null,
            });
            foreach (var server in (NodeId[])["s2", "s3"]) run.Cut("s1", server);

            var proposed = 0L;
            run.Eventually(RaftProperties.Availability, Missing, within: 5.Seconds());

            string? Missing()
            {
                if (cluster.Leader is { } leader && proposed < leader.CurrentTerm) proposed = leader.Start("x").Term;
                return cluster.Safety.Committed > before ? null
                    : "s2, s3 and s4 reach each other, but they have committed nothing";
            }
        });

    /// <summary>
    /// Servers crash after voting and reboot immediately, while candidates' requests are delayed.
    /// The run fails if two servers lead the same term.
    /// </summary>
    public static ScenarioRun VotersCrash(Schedule schedule, RaftRules? rules = null)
    {
        // Figure 2 alone: a server that denies votes after its boot hides the mistake (§6).
        var plain = (rules ?? RaftRules.All) with { DenyVotesWhileLeaderIsHeard = false };
        var network =
            new NetworkOptions { Reordering = 0.3, ReorderDelay = Delay.Uniform(TimeSpan.Zero, 60.Milliseconds()) };
        var cluster = new RaftCluster(
            3,
            schedule,
            options: new RaftOptions { ElectionTimeoutMax = 160.Milliseconds(), Rules = plain },
            network: network);
        foreach (var server in cluster.Servers) cluster.Run[server].Disk.CrashLoss = CrashLoss.All;
        var random = new Rng(schedule.Seed).Fork("scene");
        var isHit = false;
        cluster.Run.Sometimes("a voter crashed before there was a leader", () => isHit);
        return Expect(cluster, Committed).Play(_ =>
        {
            for (var round = 0; round < 60; round++)
            {
                cluster.RunFor(random.Next(5.Milliseconds(), 60.Milliseconds()));
                if (cluster.Up.FirstOrDefault(
                    server => server.VotedFor is { } candidate && candidate != server.Self) is { } voter)
                {
                    isHit |= !cluster.Safety.Leaders.ContainsKey(voter.CurrentTerm);
                    cluster.Crash(voter).Restart(voter.Self);
                }
            }

            Quiesce(cluster);
        });
    }

    /// <summary>
    /// s1 and s2 start an election at the same moment, and s3 may reboot. The scenario is small
    /// enough to try every order of its events.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="voterCrashes">Whether the third server crashes and boots, at some time.</param>
    public static ScenarioRun TwoCandidates(Schedule schedule, RaftRules? rules = null, bool voterCrashes = false)
    {
        var plain = (rules ?? RaftRules.All).AsInFigure2();
        var options = new RaftOptions
        {
            ElectionTimeoutMin = 100.Seconds(),
            ElectionTimeoutMax = 200.Seconds(),
            HeartbeatInterval = 90.Seconds(),
            Rules = plain,
        };
        var cluster = new RaftCluster(3, schedule, options: options);
        cluster.Run["s3"].Disk.CrashLoss = CrashLoss.All;
        cluster.Run.At(TimeSpan.Zero, () => cluster["s1"].StartElection())
            .At(TimeSpan.Zero, () => cluster["s2"].StartElection());
        if (voterCrashes) cluster.Run.At(TimeSpan.Zero, () => cluster.Crash("s3").Restart("s3"));
        return Expect(cluster, Elected).Play(_ =>
        {
            cluster.RunFor(1.Seconds());
        });
    }

    /// <summary>
    /// s1 wins with s2's vote while s3 is cut off. Both reboot, and then s3 asks for their
    /// votes in the same term. The run fails if s3 wins, too.
    /// </summary>
    public static ScenarioRun VoterReboots(Schedule schedule, RaftRules? rules = null)
    {
        // Figure 2 alone: a no-op entry would make s3's log too short to win.
        var plain = (rules ?? RaftRules.All).AsInFigure2();
        var cluster = new RaftCluster(3, schedule, plain);
        foreach (var server in cluster.Servers) cluster.Run[server].Disk.CrashLoss = CrashLoss.All;
        return Expect(cluster, Elected).Play(_ =>
        {
            cluster.Partition("s3").StartElection("s1").RunFor(10.Milliseconds());
            cluster.Crash("s1").Crash("s2").Restart("s1").Restart("s2").Heal().StartElection("s3")
                .RunFor(10.Milliseconds());
        });
    }

    /// <summary>
    /// Servers take snapshots every few commands and crash right after them. The run fails if a
    /// committed entry is lost.
    /// </summary>
    public static ScenarioRun CrashAfterSnapshot(Schedule schedule, RaftRules? rules = null)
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

            Quiesce(cluster);
        });
    }

    /// <summary>
    /// A bit flips in a follower's journal, and the follower reboots. It must halt, and not go on
    /// with a damaged entry or vote.
    /// </summary>
    public static ScenarioRun FlippedBit(Schedule schedule, RaftRules? rules = null)
    {
        var cluster = new RaftCluster(3, schedule, rules);
        var place = new Rng(schedule.Seed).Fork("scene").NextDouble();
        cluster.Run.Sometimes("the follower halted", () => cluster.Run["s2"].HaltEvent is JournalDamaged);
        return cluster.Play(_ =>
        {
            cluster.StartElection("s1").Start(new string('x', 500)).RunFor(100.Milliseconds()).Crash("s2");
            cluster.Run.Plan([new BitFlipFault(cluster.Run.Now.SinceStart, "s2", place)]);
            Quiesce(cluster.RunFor(1.Milliseconds()));
        });
    }

    /// <summary>
    /// A follower is cut off while others take snapshots; old messages come late.
    /// </summary>
    public static ScenarioRun LateSnapshots(Schedule schedule, RaftRules? rules = null)
    {
        var network = new NetworkOptions
        {
            Reordering = 0.3,
            ReorderDelay = Delay.Uniform(TimeSpan.Zero, 300.Milliseconds()),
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

            Quiesce(cluster);
        });
    }

    /// <summary>
    /// Restarts all servers and heals the network. The group must then commit one more command
    /// within three seconds, and all members must apply it.
    /// </summary>
    private static void Quiesce(RaftCluster cluster)
    {
        if (cluster.Run.IsTruncated) return;
        cluster.Heal();
        cluster.Run.Network.Options = new NetworkOptions();
        foreach (var server in cluster.Servers) cluster.Restart(server);
        var proposed = 0L;
        cluster.Run.Eventually(RaftProperties.Progress, HasAgreed, within: 3.Seconds()).RunToDeadlines();

        bool HasAgreed()
        {
            // A leader that is about to hand over takes no command.
            if (cluster.Leader is { } leader && proposed < leader.CurrentTerm && leader.Start("the last one").IsLeader)
                proposed = leader.CurrentTerm;
            return AllHaveTheLastOne(cluster);
        }
    }

    private static bool AllHaveTheLastOne(RaftCluster cluster)
    {
        if (cluster.Leader is not { } leader || leader.LastApplied < leader.Log.LastIndex) return false;
        foreach (var server in leader.Configuration.Servers)
        {
            // A server whose journal is damaged does not come back.
            if (cluster.Run[server].Halted is not null) continue;
            if (cluster[server].LastApplied < leader.LastApplied
                || Commands(cluster, server).LastOrDefault() != "the last one")
            {
                return false;
            }
        }

        return true;
    }

    private static IReadOnlyList<string> Commands(RaftCluster cluster, NodeId server) =>
        ((CommandList)cluster.Run.Process<Replica>(server).Service).Commands;

    private static string? NoLeader(RaftCluster cluster) =>
        cluster.Leader is not null ? null
            : $"The servers have reached term {cluster.Up.Max(server => server.CurrentTerm)} without a winner";

    private static IReadOnlyList<PlannedFault> DrawFaults(ulong seed, int servers)
    {
        var random = new Rng(seed).Fork("profile");
        var profile = new FaultProfile
        {
            Until = FaultsUntil,
            CrashEvery = 4.Seconds(),
            RestartAfter = random.Chance(0.5) ? 0.1.Seconds() : 1.Seconds(),
            PartitionEvery = 1.5.Seconds(),
            PartitionFor = 0.7.Seconds(),
        };
        return profile.Draw(seed, [.. Enumerable.Range(1, servers).Select(number => new NodeId($"s{number}"))]);
    }

    /// <summary>
    /// Names the situations that some run of the scenario must reach. Otherwise the scenario tests
    /// nothing.
    /// </summary>
    private static RaftCluster Expect(RaftCluster cluster, params Situation[] situations)
    {
        foreach (var (name, isReached) in situations) cluster.Run.SometimesInTheEnd(name, () => isReached(cluster));
        return cluster;
    }

    private sealed record Situation(string Name, Func<RaftCluster, bool> IsReached);
}
