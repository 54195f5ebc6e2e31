using System.Text;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// Runs that show what each rule is for: clients append to a file and read all of it, under
/// faults drawn from the seed. At the end, all faults are repaired, and every client reads the file
/// once more. Leases last one second here, and some messages are delayed for longer than that.
/// </summary>
public static class GfsScenarios
{
    private const string LogPath = "/log";
    private static readonly TimeSpan Duration = 5.Seconds();
    private static readonly NodeId[] Servers = ["s1", "s2", "s3", "s4"];

    private static readonly GfsOptions QuickOptions = new()
    {
        ChunkSize = 512,
        Lease = 1.Seconds(),
        HeartbeatInterval = 200.Milliseconds(),
        CacheFor = 1.Seconds(),
        RpcTimeout = 200.Milliseconds(),
        MutationTimeout = 5.Seconds(),
    };

    /// <summary>
    /// A client's operation and its time. It appends the text, or reads the whole file if the text
    /// is null.
    /// </summary>
    private sealed record TimedOperation(TimeSpan At, NodeId Client, string? Text);

    /// <summary>
    /// Servers and the master crash, links are cut, and messages are lost, duplicated, or delayed
    /// by up to 3 s.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Chaos(Schedule schedule, GfsRules? rules = null)
    {
        var faults = new FaultProfile
        {
            Until = Duration,
            CrashEvery = 4.Seconds(),
            RestartAfter = 500.Milliseconds(),
            CutEvery = 500.Milliseconds(),
            CutFor = 500.Milliseconds(),
        };
        var network = new NetworkOptions
        {
            Loss = 0.01,
            Duplication = 0.01,
            Reordering = 0.02,
            ReorderDelay = Delay.Uniform(0.Seconds(), 3.Seconds()),
        };
        return PlayWorkload(schedule, rules, faults.Draw(schedule.Seed, [.. Servers, GfsCluster.Master]), network);
    }

    /// <summary>
    /// The network works, but any machine may crash, often several at once. They restart with the
    /// data on their disks.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun Reboots(Schedule schedule, GfsRules? rules = null)
    {
        var faults = new FaultProfile { Until = Duration, CrashEvery = 1.Seconds(), RestartAfter = 300.Milliseconds() };
        var network = new NetworkOptions { Delay = Delay.Uniform(1.Milliseconds(), 30.Milliseconds()) };
        return PlayWorkload(schedule, rules, faults.Draw(schedule.Seed, [.. Servers, GfsCluster.Master]), network);
    }

    /// <summary>
    /// Many messages are late by up to 2 s, and so by more than a lease; nothing else is wrong.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun LateMessages(Schedule schedule, GfsRules? rules = null)
    {
        var network = new NetworkOptions { Reordering = 0.1, ReorderDelay = Delay.Uniform(0.Seconds(), 2.Seconds()) };
        return PlayWorkload(schedule, rules, faults: [], network);
    }

    /// <summary>
    /// The scenario <see cref="WithoutMaster"/> without versions in orders, so that only the lease
    /// fences off an old primary.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun TwoPrimaries(Schedule schedule, GfsRules? rules = null) =>
        WithoutMaster(schedule, (rules ?? GfsRules.All) with { OrdersCarryVersion = false });

    /// <summary>
    /// Servers lose only their links to the master. Leases last three seconds, so that some outlive
    /// the master's timeout.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun WithoutMaster(Schedule schedule, GfsRules? rules = null)
    {
        var profile = new FaultProfile
        {
            Until = Duration,
            PartitionEvery = 1.5.Seconds(),
            PartitionFor = 1.5.Seconds(),
        };
        var cuts = new List<OneWayCutFault>();
        foreach (var (index, server) in Servers.Index())
        {
            // There are fewer than 8 servers, so each server of each run gets a seed of its own.
            var serverSeed = (schedule.Seed * 8) + (ulong)index;
            foreach (var partition in profile.Draw(serverSeed, [server, GfsCluster.Master]).Cast<LastingFault>())
            {
                cuts.Add(new(partition.At, partition.Length, server, GfsCluster.Master));
                cuts.Add(new(partition.At, partition.Length, GfsCluster.Master, server));
            }
        }

        // Without a rule, the story should show what two primaries do to the data.
        var hasAllRules = (rules ?? GfsRules.All) == GfsRules.All;
        var longLeases = QuickOptions with { Lease = 3.Seconds() };
        return PlayWorkload(
            schedule, rules, cuts.OrderBy(cut => cut.At), options: longLeases, checksLeases: hasAllRules);
    }

    /// <summary>Bits flip on the disk of one server.</summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun FlippedBits(Schedule schedule, GfsRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("bits");
        var flips = Enumerable.Range(1, 8)
            .Select(flip => new BitFlipFault(flip * 500.Milliseconds(), "s1", random.NextDouble()));
        return PlayWorkload(schedule, rules, flips);
    }

    /// <summary>
    /// A reader has cached the chunk's locations. Then one server is cut off from the master and
    /// the other servers, but not from the reader. Another client appends.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun OldCopy(Schedule schedule, GfsRules? rules = null) =>
        new GfsCluster(chunkservers: 3, clients: 2, schedule, rules, QuickOptions).Play(gfs =>
        {
            gfs.Append(LogPath, "a");
            var staleServer = gfs.Servers[gfs.Run.Choose(3)];
            gfs.Invoke<GfsClient>("c1", reader => reader.Nearest = staleServer);
            gfs.ReadRecords(LogPath);

            gfs.Cut(staleServer, [GfsCluster.Master, .. gfs.Servers.Where(other => other != staleServer)]);
            gfs.Append(LogPath, "b", "c2");
            gfs.ReadRecords(LogPath);
        });

    /// <summary>
    /// Two clients repeatedly write to the same offset at the same time, and some messages overtake
    /// others. The replicas must be equal in the end.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun TwoWriters(Schedule schedule, GfsRules? rules = null)
    {
        var network =
            new NetworkOptions { Reordering = 0.1, ReorderDelay = Delay.Uniform(0.Milliseconds(), 40.Milliseconds()) };
        var gfs = new GfsCluster(chunkservers: 3, clients: 2, schedule, rules, QuickOptions, network);
        return gfs.Play(WriteConcurrently);
    }

    private static void WriteConcurrently(GfsCluster gfs)
    {
        const int writesPerClient = 5;
        var totalWrites = writesPerClient * gfs.Clients.Count;
        var successfulWrites = 0;
        foreach (var client in gfs.Clients) gfs.Do(client, WriteRepeatedly);
        gfs.Run.RunUntil(() => successfulWrites == totalWrites, 5.Seconds());
        if (successfulWrites < totalWrites) return;

        gfs.RunFor(100.Milliseconds());
        var distinctCopies = gfs.CopiesOf("/data")
            .Where(copy => copy.Role != ChunkCopy.StaleRole)
            .DistinctBy(copy => copy.Content)
            .ToList();
        var problem = distinctCopies is [var first, var other, ..]
            ? $"No write failed, yet {first.Server} has “{first.Content}” and {other.Server} has “{other.Content}”."
            : null;
        gfs.Run.Judge(GfsProperties.Consistent, problem);

        async Task WriteRepeatedly(GfsClient writer)
        {
            for (var round = 0; round < writesPerClient; round++)
            {
                var reply = await writer.Write("/data", offset: 0, Encoding.UTF8.GetBytes($"{writer.Self} {round}"));
                if (reply is Written) successfulWrites++;
            }
        }
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, with small chunks and two to five chunkservers. A lease
    /// counts from its arrival, so a late one can make a second primary, which only versions stop.
    /// In a third of the runs no message is late, and there must never be two primaries.
    /// One run in eight has no faults, because only then does GFS define every answer.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun Hard(Schedule schedule, GfsRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = QuickOptions with
        {
            ChunkSize = random.Pick([256, 1024, 8192]),
            Replicas = random.Next(2, 4),
            MaxWriteSize = 16,
            KeepDeleted = 1.Seconds(),
        };
        var isFaultFree = schedule.Seed % 8 == 2;
        if (isFaultFree) return PlayInTurns(schedule, rules, options with { ChunkSize = 128 }, random);

        var gfs = new GfsCluster(chunkservers: random.Next(2, 6), clients: random.Next(1, 4), schedule, rules, options);
        gfs.Run.Operations = [.. gfs.Clients.SelectMany(new GfsWorkload(gfs).ListAllOperations)];
        ExpectSometimes<GfsMaster>(gfs, "a copy made again", master => master.FinishedClones);
        ExpectSometimes<GfsChunkserver>(gfs, "a refused order", server => server.OrdersRefused);

        // The master waits 10 % longer than a lease, which covers one fast and one slow clock.
        var swarm = new Swarm(Request: 8.Milliseconds(), Timeout: options.Lease) { ClockDrift = 0.04 };
        var allowsLateMessages = random.Next(3) > 0;
        if (allowsLateMessages) return HardScenario.Play(gfs, swarm);

        gfs.Run.Always(() => FindTwoPrimaries(gfs));
        var faultsWithoutDelays = FaultKinds.Crashes | FaultKinds.Partitions | FaultKinds.Cuts | FaultKinds.Losses;
        return HardScenario.Play(gfs, swarm with { Kinds = faultsWithoutDelays });
    }

    private static ScenarioRun PlayInTurns(Schedule schedule, GfsRules? rules, GfsOptions options, Rng random) =>
        new GfsCluster(chunkservers: random.Next(2, 5), clients: random.Next(1, 3), schedule, rules, options)
            .Play(gfs => new GfsWorkload(gfs).TakeTurns(options, random));

    private static Violation? FindTwoPrimaries(GfsCluster gfs)
    {
        if (gfs.Run.LastActiveNode?.Process is not GfsChunkserver server) return null;

        foreach (var chunk in server.Chunks.Where(chunk => server.IsPrimaryOf(chunk.Handle)))
        {
            foreach (var other in gfs.Servers)
            {
                if (other == server.Self) continue;
                if (gfs.Run[other].Process is GfsChunkserver rival && rival.IsPrimaryOf(chunk.Handle))
                    return new(GfsProperties.OnePrimary, $"{server.Self} and {other} lead on chunk {chunk.Handle}.");
            }
        }

        return null;
    }

    private static ScenarioRun PlayWorkload(
        Schedule schedule,
        GfsRules? rules,
        IEnumerable<PlannedFault> faults,
        NetworkOptions? network = null,
        GfsOptions? options = null,
        bool checksLeases = false)
    {
        var gfs = new GfsCluster(Servers.Length, clients: 3, schedule, rules, options ?? QuickOptions, network);
        if (checksLeases) gfs.Run.Always(() => FindTwoPrimaries(gfs));
        gfs.Run.Plan(faults.Where(fault => fault.At > gfs.Run.Now.SinceStart));
        foreach (var operation in gfs.Run.Script(PlanOperations(schedule.Seed, gfs.Clients)))
            gfs.Run.At(operation.At, () => gfs.Do(operation.Client, client => RunOperation(client, operation)));

        ExpectSometimes<GfsMaster>(gfs, "a copy made again", master => master.FinishedClones);
        if (network is { Reordering: > 0 })
        {
            ExpectSometimes<GfsClient>(gfs, "a record that is there twice", client => client.DuplicatesFound);
            ExpectSometimes<GfsMaster>(gfs, "a lease that had to run out", master => master.LeasesOutwaited);
            ExpectSometimes<GfsChunkserver>(gfs, "an order of an old primary", server => server.OrdersRefused);
        }

        return gfs.Play(_ => HealAndReadAgain(gfs));
    }

    private static Task RunOperation(GfsClient client, TimedOperation operation) =>
        operation.Text is { } text ? client.Append(LogPath, text) : client.ReadRecords(LogPath);

    private static List<TimedOperation> PlanOperations(ulong seed, IReadOnlyList<NodeId> clients)
    {
        var operations = new List<TimedOperation>();
        var random = new Rng(seed).Fork("deeds");
        var meanGap = 60.Milliseconds();
        var time = 20.Milliseconds();
        while (time < Duration)
        {
            var client = random.Pick(clients);
            var isRead = random.Chance(0.2);
            var text = isRead ? null : $"r{operations.Count + 1}";
            operations.Add(new TimedOperation(time, client, text));
            time += new TimeSpan((long)random.NextExponential(meanGap.Ticks));
        }

        return operations;
    }

    /// <summary>Repairs all faults, and lets every client read the file once more.</summary>
    private static void HealAndReadAgain(GfsCluster gfs)
    {
        if (Duration > gfs.Run.Now.SinceStart) gfs.RunFor(Duration - gfs.Run.Now.SinceStart);
        gfs.Heal();
        gfs.Run.Network.Options = new NetworkOptions();
        foreach (var node in gfs.Run.Nodes) gfs.Restart(node.Id);

        var pendingReaders = gfs.Clients.ToList();
        foreach (var client in gfs.Clients)
        {
            gfs.Do(client, async reader =>
            {
                while (true)
                {
                    var (_, refusal) = await reader.ReadRecords(LogPath);
                    if (refusal?.Error != GfsError.NotNow) break;
                    await reader.Sleep(100.Milliseconds());
                }

                pendingReaders.Remove(client);
            });
        }

        gfs.Run.Eventually(
            Property.Answered,
            () => pendingReaders is [var client, ..] ? $"{client} cannot read the file" : null,
            20.Seconds());
    }

    /// <summary>Expects that some runs end with a process whose counter is above zero.</summary>
    private static void ExpectSometimes<T>(GfsCluster gfs, string situation, Func<T, int> counterOf)
        where T : Process
    {
        gfs.Run.SometimesInTheEnd(situation, () => SumCounters() > 0);

        int SumCounters() => gfs.Run.Nodes.Select(node => node.Process).OfType<T>().Sum(counterOf);
    }
}
