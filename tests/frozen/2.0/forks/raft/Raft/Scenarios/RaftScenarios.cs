using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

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
    private const string LastCommand = "the last one";

    private static readonly CoverageGoal LeaderElected =
        new("a leader was elected", cluster => cluster.Safety.LeaderByTerm.Count > 0);

    private static readonly CoverageGoal SecondLeader =
        new("a later term had a new leader", cluster => cluster.Safety.LeaderByTerm.Count > 1);

    private static readonly CoverageGoal EntryCommitted =
        new("an entry was committed", cluster => cluster.Safety.HighestCommitIndex > 0);

    private static readonly CoverageGoal Compaction =
        new("a log was replaced by a snapshot", cluster => cluster.Up.Any(server => server.Log.SnapshotIndex > 0));

    private static readonly CoverageGoal Rollback =
        new("a log was rolled back", cluster => cluster.Up.Any(server => server.Log.Rewrites > 0));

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
            servers: 5, schedule, rules, network: network, service: _ => new CommandList(snapshotEvery));
        cluster.Run.Plan(DrawFaults(schedule.Seed, servers: 5));
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Compaction, Rollback).Play(_ =>
        {
            for (var command = 0; cluster.Run.Now.SinceStart < FaultsUntil; command++)
            {
                cluster.RunFor(random.Next(20.Milliseconds(), 120.Milliseconds()));

                // Every server that believes that it leads accepts commands, even a deposed one.
                foreach (var leader in ListLeaders(cluster)) leader.Start($"c{command}.{leader.Self}");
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
        // With one entry per message, an old entry can reach a majority before the new leader's
        // own.
        var options = new RaftOptions { Rules = rules ?? RaftRules.All, MaxEntries = 1 };
        var cluster = new RaftCluster(servers: 5, schedule, options: options);
        var random = new Rng(schedule.Seed).Fork("scene");
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Rollback).Play(_ =>
        {
            for (var round = 0; round < 40; round++)
            {
                // Each new leader accepts a command, and crashes after a few messages.
                cluster.Run.RunUntil(() => cluster.Leader is not null, 2.Seconds());
                if (cluster.Leader is not { } leader) continue;
                cluster.TryStart(leader.Self, $"c{round}");
                cluster.RunFor(random.Chance(0.3)
                    ? random.Next(20.Milliseconds(), 150.Milliseconds())
                    : random.Next(TimeSpan.Zero, 4.Milliseconds()));
                cluster.Crash(leader);

                // Enough servers restart to make a majority, and sometimes more.
                var downServers = cluster.Servers.Where(server => !cluster.Run[server].IsUp).ToList();
                while (downServers.Count > 2 || (downServers.Count > 0 && random.Chance(0.4)))
                {
                    var next = downServers[random.Next(downServers.Count)];
                    downServers.Remove(next);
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
        // Each log is written as its terms. Of the servers that stay up, only s1 has two entries.
        var cluster = RaftCluster.WithLogs(["1 1", "1", "1", "1", "1", "1 1", "1 1", "1 1", "1 1"], schedule, rules);
        for (var number = 6; number <= 9; number++) cluster.Crash($"s{number}");
        var timerClause = rules?.ResetTimerSparingly == false ? "restarts its own timer" : "lets its own timer run on";
        cluster.DrawFromNow("s1", "s2", "s3", "s4", "s5").Explain(record => record switch
        {
            { Kind: TraceKind.Delivered, Node.Name: "s1", Message: RequestVote { Term: 2 } } =>
                "A server with a short log times out. It needs all five votes, and asks s1.",
            { Kind: TraceKind.Sent, Node.Name: "s1", Message: RequestVoteReply { Term: < 5, VoteGranted: false } reply }
                => $"s1 refuses its vote in term {reply.Term}, because its log is longer. It {timerClause}.",
            _ => null,
        });
        return ExpectCoverage(cluster, LeaderElected).Play(
            _ => cluster.Run.Eventually(RaftProperties.Election, () => DescribeNoLeader(cluster), within: 2.Seconds()));
    }

    /// <summary>
    /// Five servers boot at the same time. The run fails if there is no leader after ten seconds.
    /// </summary>
    public static ScenarioRun FirstElection(Schedule schedule, RaftRules? rules = null, RaftOptions? options = null)
    {
        var cluster = new RaftCluster(servers: 5, schedule, rules, options).Explain(record => record switch
        {
            { Node.Name: "s1" or "s2", Event: CandidateOfTerm(1 or 2) } =>
                $"At {Words.Time(record.Time.SinceStart)}, {RaftDiagrams.View.Describes(record)}.",
            { Kind: TraceKind.Sent, Node.Name: "s2", Peer.Name: "s1", Message: RequestVoteReply reply }
                when reply is { Term: 1, VoteGranted: false } => "s2 refuses s1, because it has already voted.",
            _ => null,
        });
        return ExpectCoverage(cluster, LeaderElected).Play(_ =>
            cluster.Run.Eventually(RaftProperties.Election, () => DescribeNoLeader(cluster), within: 10.Seconds()));
    }

    /// <summary>
    /// s5 is down, and the leader s1 reaches only s4 (openraft's issue 2080). s2, s3 and s4 still
    /// reach each other. The run fails if they commit nothing within five seconds.
    /// </summary>
    public static ScenarioRun MinorityLeader(Schedule schedule, RaftRules? rules = null) =>
        ExpectCoverage(new RaftCluster(servers: 5, schedule, rules), SecondLeader).Play(cluster =>
        {
            cluster.StartElection("s1").RunFor(20.Milliseconds()).DrawFromNow().Crash("s5");
            var run = cluster.Run;
            var committedBefore = cluster.Safety.HighestCommitIndex;
            var stepDownDeadline = run.Now + 500.Milliseconds();
            cluster.Explain(record => (record.Kind, record.Node.Name, record.Peer.Name, record.Message) switch
            {
                _ when record.Event is NodeCrashed => "s5 crashes, and the leader s1 loses its links to s2 and s3.",
                (TraceKind.Sent, "s2" or "s3", "s4", RequestVote) =>
                    "s2 and s3 miss their leader, and start elections. A winner needs s4's vote.",
                (TraceKind.Sent, "s4", _, RequestVoteReply { VoteGranted: false, Term: 1 }) =>
                    "s4 refuses to vote, because it still hears s1.",
                (TraceKind.Delivered, "s4", "s1", AppendEntries { Term: 1 }) when record.Time > stepDownDeadline =>
                    "s1 can commit nothing with two of five servers, but its heartbeats keep coming.",
                _ => null,
            });
            run.Cut("s1", "s2");
            run.Cut("s1", "s3");

            var lastProposalTerm = 0L;
            run.Eventually(RaftProperties.Availability, ProposeAndCheckProgress, within: 5.Seconds());

            // Gives each new leader one command. Returns null once something is committed.
            string? ProposeAndCheckProgress()
            {
                if (cluster.Leader is { } leader && lastProposalTerm < leader.CurrentTerm)
                    lastProposalTerm = leader.Start("x").Term;
                if (cluster.Safety.HighestCommitIndex > committedBefore) return null;
                return "s2, s3 and s4 reach each other, but they have committed nothing";
            }
        });

    /// <summary>
    /// Servers crash after voting and reboot immediately, while candidates' requests are delayed.
    /// The run fails if two servers lead the same term.
    /// </summary>
    public static ScenarioRun VotersCrash(Schedule schedule, RaftRules? rules = null)
    {
        // Under §6's rule, a rebooted server refuses all votes for a while. That would hide a
        // forgotten vote, so the rule is off.
        var figure2Rules = (rules ?? RaftRules.All) with { DenyVotesWhileLeaderIsHeard = false };
        var network =
            new NetworkOptions { Reordering = 0.3, ReorderDelay = Delay.Uniform(TimeSpan.Zero, 60.Milliseconds()) };
        var cluster = new RaftCluster(
            servers: 3,
            schedule,
            options: new RaftOptions { ElectionTimeoutMax = 160.Milliseconds(), Rules = figure2Rules },
            network: network);
        foreach (var server in cluster.Servers) cluster.Run[server].Disk.CrashLoss = CrashLoss.All;
        var random = new Rng(schedule.Seed).Fork("scene");
        var hasVoterCrashedEarly = false;
        cluster.Run.Sometimes("a voter crashed before there was a leader", () => hasVoterCrashedEarly);
        return ExpectCoverage(cluster, EntryCommitted).Play(_ =>
        {
            for (var round = 0; round < 60; round++)
            {
                cluster.RunFor(random.Next(5.Milliseconds(), 60.Milliseconds()));
                var voter = cluster.Up.FirstOrDefault(server => server.VotedFor is { } vote && vote != server.Self);
                if (voter is not null)
                {
                    hasVoterCrashedEarly |= !cluster.Safety.LeaderByTerm.ContainsKey(voter.CurrentTerm);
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
        var figure2Rules = (rules ?? RaftRules.All).AsInFigure2();
        var options = new RaftOptions
        {
            ElectionTimeoutMin = 100.Seconds(),
            ElectionTimeoutMax = 200.Seconds(),
            HeartbeatInterval = 90.Seconds(),
            Rules = figure2Rules,
        };
        var cluster = new RaftCluster(servers: 3, schedule, options: options);
        cluster.Run["s3"].Disk.CrashLoss = CrashLoss.All;
        cluster.Run.At(TimeSpan.Zero, () => cluster["s1"].StartElection())
            .At(TimeSpan.Zero, () => cluster["s2"].StartElection());
        if (voterCrashes) cluster.Run.At(TimeSpan.Zero, () => cluster.Crash("s3").Restart("s3"));
        return ExpectCoverage(cluster, LeaderElected).Play(_ =>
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
        var figure2Rules = (rules ?? RaftRules.All).AsInFigure2();
        var cluster = new RaftCluster(servers: 3, schedule, figure2Rules);
        foreach (var server in cluster.Servers) cluster.Run[server].Disk.CrashLoss = CrashLoss.All;
        return ExpectCoverage(cluster, LeaderElected).Play(_ =>
        {
            cluster.Partition("s3").StartElection("s1").RunFor(10.Milliseconds());
            cluster.Crash("s1").Crash("s2").Restart("s1").Restart("s2");
            cluster.Heal().StartElection("s3").RunFor(10.Milliseconds());
        });
    }

    /// <summary>
    /// Servers take snapshots every few commands and crash right after them. The run fails if a
    /// committed entry is lost.
    /// </summary>
    public static ScenarioRun CrashAfterSnapshot(Schedule schedule, RaftRules? rules = null)
    {
        var cluster = new RaftCluster(servers: 3, schedule, rules, service: _ => new CommandList(snapshotEvery: 3));
        var random = new Rng(schedule.Seed).Fork("scene");
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Compaction, Rollback).Play(_ =>
        {
            for (var round = 0; round < 40; round++)
            {
                cluster.TryRunUntilLeader();
                if (cluster.Leader is not { } leader) continue;
                cluster.TryStart(leader.Self, $"c{round}");
                cluster.RunFor(random.Next(1.Milliseconds(), 8.Milliseconds()));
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
        var cluster = new RaftCluster(servers: 3, schedule, rules);
        var bitPosition = new Rng(schedule.Seed).Fork("scene").NextDouble();
        cluster.Run.Sometimes("the follower halted", () => cluster.Run["s2"].HaltEvent is JournalDamaged);
        return cluster.Play(_ =>
        {
            // The long command fills most of the journal, so the flipped bit is likely to be in it.
            cluster.StartElection("s1").Start(new string('x', 500)).RunFor(100.Milliseconds()).Crash("s2");
            cluster.Run.Plan([new BitFlipFault(cluster.Run.Now.SinceStart, "s2", bitPosition)]);
            cluster.RunFor(1.Milliseconds());
            Quiesce(cluster);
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
            servers: 3, schedule, rules, network: network, service: _ => new CommandList(snapshotEvery: 3));
        var random = new Rng(schedule.Seed).Fork("scene");
        return ExpectCoverage(cluster, SecondLeader, EntryCommitted, Compaction, Rollback).Play(_ =>
        {
            for (var round = 0; round < 12; round++)
            {
                cluster.TryRunUntilLeader();
                if (cluster.Leader is not { } leader) continue;
                var follower = cluster.Servers.Where(server => server != leader.Self).ElementAt(random.Next(2));
                cluster.Partition(follower);
                for (var command = 0; command < 6; command++)
                {
                    if (cluster.Leader is { } latestLeader) cluster.TryStart(latestLeader.Self, $"c{round}.{command}");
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
        var lastProposalTerm = 0L;
        cluster.Run.Eventually(RaftProperties.Progress, ProposeAndCheckAgreement, within: 3.Seconds()).RunToDeadlines();

        bool ProposeAndCheckAgreement()
        {
            if (cluster.Leader is { } leader && lastProposalTerm < leader.CurrentTerm)
            {
                // A leader that is about to hand over takes no command.
                var isAccepted = leader.Start(LastCommand).IsLeader;
                if (isAccepted) lastProposalTerm = leader.CurrentTerm;
            }

            return HaveAllAppliedLastCommand(cluster);
        }
    }

    private static bool HaveAllAppliedLastCommand(RaftCluster cluster)
    {
        if (cluster.Leader is not { } leader || leader.LastApplied < leader.Log.LastIndex) return false;
        foreach (var server in leader.Configuration.Servers)
        {
            // A server whose journal is damaged does not come back.
            if (cluster.Run[server].Halted is not null) continue;
            if (cluster[server].LastApplied < leader.LastApplied) return false;
            if (CommandsOf(cluster, server).LastOrDefault() != LastCommand) return false;
        }

        return true;
    }

    private static IReadOnlyList<string> CommandsOf(RaftCluster cluster, NodeId server) =>
        ((CommandList)cluster.Run.Process<Replica>(server).Service).Commands;

    private static string? DescribeNoLeader(RaftCluster cluster)
    {
        if (cluster.Leader is not null) return null;
        var latestTerm = cluster.Up.Max(server => server.CurrentTerm);
        return $"The servers have reached term {latestTerm} without a winner";
    }

    /// <summary>All servers that believe that they lead, including deposed ones.</summary>
    /// <remarks>The list is empty after the run's cutoff, so that nobody gets a command.</remarks>
    private static List<RaftServer> ListLeaders(RaftCluster cluster) =>
        cluster.Run.IsTruncated ? [] : [.. cluster.Up.Where(server => server.Role == Role.Leader)];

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
    private static RaftCluster ExpectCoverage(RaftCluster cluster, params CoverageGoal[] goals)
    {
        foreach (var (name, isReached) in goals) cluster.Run.SometimesInTheEnd(name, () => isReached(cluster));
        return cluster;
    }

    private sealed record CoverageGoal(string Name, Func<RaftCluster, bool> IsReached);
}
