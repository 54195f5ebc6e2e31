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
    private const string Log = "/log";
    private static readonly TimeSpan Until = 5.Seconds();
    private static readonly NodeId[] Servers = ["s1", "s2", "s3", "s4"];

    private static readonly GfsOptions Quick = new()
    {
        ChunkSize = 512,
        Lease = 1.Seconds(),
        HeartbeatInterval = 200.Milliseconds(),
        CacheFor = 1.Seconds(),
        RpcTimeout = 200.Milliseconds(),
        MutationTimeout = 5.Seconds(),
    };

    /// <summary>
    /// A client's operation and its time. It appends a text, or reads the whole file.
    /// </summary>
    private sealed record Deed(TimeSpan At, NodeId Client, string? Text);

    /// <summary>
    /// Servers and the master crash, links are cut, and messages are lost, duplicated, or delayed
    /// by up to 3 s.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Chaos(Schedule schedule, GfsRules? rules = null)
    {
        var faults = new FaultProfile
        {
            Until = Until,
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
        return Play(schedule, rules, faults.Draw(schedule.Seed, [.. Servers, GfsCluster.Master]), network);
    }

    /// <summary>
    /// The network works, but any machine may crash, often several at once. They restart with the
    /// data on their disks.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun Reboots(Schedule schedule, GfsRules? rules = null)
    {
        var faults = new FaultProfile { Until = Until, CrashEvery = 1.Seconds(), RestartAfter = 300.Milliseconds() };
        var network = new NetworkOptions { Delay = Delay.Uniform(1.Milliseconds(), 30.Milliseconds()) };
        return Play(schedule, rules, faults.Draw(schedule.Seed, [.. Servers, GfsCluster.Master]), network);
    }

    /// <summary>
    /// Many messages are late by up to 2 s, and so by more than a lease; nothing else is wrong.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun LateMessages(Schedule schedule, GfsRules? rules = null) =>
        Play(
            schedule,
            rules,
            [],
            new NetworkOptions { Reordering = 0.1, ReorderDelay = Delay.Uniform(0.Seconds(), 2.Seconds()) });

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
        var cuts = new FaultProfile { Until = Until, PartitionEvery = 1.5.Seconds(), PartitionFor = 1.5.Seconds() };
        var faults = from server in Servers.Select((name, place) => (Name: name, Place: (ulong)place))
                     from cut in cuts.Draw((schedule.Seed * 8) + server.Place, [server.Name, GfsCluster.Master])
                         .Cast<LastingFault>()
                     from way in new (NodeId From, NodeId To)[]
                     {
                         (server.Name, GfsCluster.Master),
                         (GfsCluster.Master, server.Name),
                     }
                     orderby cut.At
                     select new OneWayCutFault(cut.At, cut.Length, way.From, way.To);
        return Play(schedule, rules, faults, options: Quick with { Lease = 3.Seconds() });
    }

    /// <summary>Bits flip on the disk of one server.</summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun FlippedBits(Schedule schedule, GfsRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("bits");
        return Play(schedule, rules, Enumerable.Range(1, 8)
            .Select(flip => new BitFlipFault(flip * 500.Milliseconds(), "s1", random.NextDouble())));
    }

    /// <summary>
    /// A reader has cached the chunk's locations. Then one server is cut off from the master and
    /// the other servers, but not from the reader. Another client appends.
    /// </summary>
    /// <inheritdoc cref="Chaos"/>
    public static ScenarioRun OldCopy(Schedule schedule, GfsRules? rules = null) =>
        new GfsCluster(3, 2, schedule, rules, Quick).Play(gfs =>
        {
            gfs.Append(Log, "a");
            var cut = gfs.Servers[gfs.Run.Choose(3)];
            gfs.Invoke<GfsClient>("c1", reader => reader.Nearest = cut).Records(Log);
            gfs.Cut(cut, [GfsCluster.Master, .. gfs.Servers.Where(other => other != cut)]);
            gfs.Append(Log, "b", "c2");
            gfs.Records(Log);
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
        return new GfsCluster(3, 2, schedule, rules, Quick, network).Play(gfs =>
        {
            var written = 0;
            foreach (var client in gfs.Clients)
            {
                gfs.Do(client, async writer =>
                {
                    for (var time = 0; time < 5; time++)
                    {
                        if (await writer.Write(
                            "/data", 0, [.. $"{client} {time}".Select(letter => (byte)letter)]) is Written)
                        {
                            written++;
                        }
                    }
                });
            }

            gfs.Run.RunUntil(() => written == 10, 5.Seconds());
            if (written < 10) return;
            gfs.RunFor(100.Milliseconds());
            var copies = gfs.Copies("/data")
                .Where(copy => copy.Role != "old")
                .DistinctBy(copy => copy.Content)
                .ToList();
            gfs.Run.Judge(GfsProperties.Consistent, copies is [var first, var other, ..]
                ? $"No write failed, yet {first.Server} has “{first.Content}” and {other.Server} has “{other.Content}”."
                : null);
        });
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
        var options = Quick with
        {
            ChunkSize = random.Pick([256, 1024, 8192]),
            Replicas = random.Next(2, 4),
            MaxWriteSize = 16,
            KeepDeleted = 1.Seconds(),
        };
        if (schedule.Seed % 8 == 2) return PlayInTurns(schedule, rules, options with { ChunkSize = 128 }, random);
        var gfs = new GfsCluster(random.Next(2, 6), random.Next(1, 4), schedule, rules, options);
        gfs.Run.Operations = [.. gfs.Clients.SelectMany(new GfsWorkload(gfs).All)];
        gfs.Run.SometimesInTheEnd("a copy made again", () => Sum<GfsMaster>(gfs, master => master.Clones) > 0)
            .SometimesInTheEnd("a refused order", () => Sum<GfsChunkserver>(gfs, server => server.OrdersRefused) > 0);

        // The master waits 10 % longer than a lease, which covers one fast and one slow clock.
        var swarm = new Swarm(Request: 8.Milliseconds(), Timeout: options.Lease) { ClockDrift = 0.04 };
        if (random.Next(3) > 0) return HardScenario.Play(gfs, swarm);
        gfs.Run.Always(() => TwoPrimariesIn(gfs));
        var punctual = FaultKinds.Crashes | FaultKinds.Partitions | FaultKinds.Cuts | FaultKinds.Losses;
        return HardScenario.Play(gfs, swarm with { Kinds = punctual });
    }

    private static ScenarioRun PlayInTurns(Schedule schedule, GfsRules? rules, GfsOptions options, Rng random) =>
        new GfsCluster(random.Next(2, 5), random.Next(1, 3), schedule, rules, options)
            .Play(gfs => new GfsWorkload(gfs).TakeTurns(options, random));

    private static Violation? TwoPrimariesIn(GfsCluster gfs) => gfs.Run.LastRan?.Process is GfsChunkserver server
        ? (from chunk in server.Chunks
           where server.Leads(chunk.Handle)
           from other in gfs.Servers
           where other != server.Self && gfs.Run[other].Process is GfsChunkserver rival && rival.Leads(chunk.Handle)
           select new Violation(GfsProperties.OnePrimary, $"{server.Self} and {other} lead on chunk {chunk.Handle}."))
            .FirstOrDefault()
        : null;

    private static ScenarioRun Play(
        Schedule schedule,
        GfsRules? rules,
        IEnumerable<PlannedFault> faults,
        NetworkOptions? network = null,
        GfsOptions? options = null)
    {
        var gfs = new GfsCluster(Servers.Length, 3, schedule, rules, options ?? Quick, network);
        gfs.Run.Plan(faults.Where(fault => fault.At > gfs.Run.Now.SinceStart));
        foreach (var deed in gfs.Run.Script(Deeds(schedule.Seed, gfs.Clients)))
            gfs.Run.At(deed.At, () => gfs.Do(deed.Client, client => Do(client, deed)));
        gfs.Run.SometimesInTheEnd("a copy made again", () => Sum<GfsMaster>(gfs, master => master.Clones) > 0);
        if (network is { Reordering: > 0 })
        {
            gfs.Run.SometimesInTheEnd(
                "a record that is there twice", () => Sum<GfsClient>(gfs, client => client.Duplicates) > 0)
                .SometimesInTheEnd(
                    "a lease that had to run out", () => Sum<GfsMaster>(gfs, master => master.LeasesOutwaited) > 0)
                .SometimesInTheEnd(
                    "an order of an old primary", () => Sum<GfsChunkserver>(gfs, server => server.OrdersRefused) > 0);
        }

        return gfs.Play(_ => Quiesce(gfs));
    }

    private static Task Do(GfsClient client, Deed deed) =>
        deed.Text is { } text ? client.Append(Log, text) : client.Records(Log);

    private static List<Deed> Deeds(ulong seed, IReadOnlyList<NodeId> clients)
    {
        var deeds = new List<Deed>();
        var random = new Rng(seed).Fork("deeds");
        for (var time = 20.Milliseconds();
            time < Until;
            time += new TimeSpan((long)random.NextExponential(60.Milliseconds().Ticks)))
        {
            deeds.Add(new Deed(time, random.Pick(clients), random.Chance(0.2) ? null : $"r{deeds.Count + 1}"));
        }

        return deeds;
    }

    /// <summary>Repairs all faults, and lets every client read the file once more.</summary>
    private static void Quiesce(GfsCluster gfs)
    {
        if (Until > gfs.Run.Now.SinceStart) gfs.RunFor(Until - gfs.Run.Now.SinceStart);
        gfs.Heal().Run.Network.Options = new NetworkOptions();
        foreach (var node in gfs.Run.Nodes) gfs.Restart(node.Id);
        var reading = gfs.Clients.ToList();
        foreach (var client in gfs.Clients)
        {
            gfs.Do(client, async reader =>
            {
                while ((await reader.Records(Log)).Why is { Error: GfsError.NotNow })
                    await reader.Sleep(100.Milliseconds());
                reading.Remove(client);
            });
        }

        gfs.Run.Eventually(
            Property.Answered,
            () => reading is [var client, ..] ? $"{client} cannot read the file" : null,
            20.Seconds());
    }

    private static int Sum<T>(GfsCluster gfs, Func<T, int> count)
        where T : Process => gfs.Run.Nodes.Select(node => node.Process).OfType<T>().Sum(count);
}
