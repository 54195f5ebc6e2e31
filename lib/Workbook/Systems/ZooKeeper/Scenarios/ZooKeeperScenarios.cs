using System.Globalization;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// Runs of whole clusters, with requests and faults drawn from the seed.
/// <see cref="ZooKeeperStories"/> has the lecture's and the paper's own examples.
/// </summary>
public static class ZooKeeperScenarios
{
    private static readonly TimeSpan Duration = 3.Seconds();
    private static readonly string[] Paths = ["/a", "/a/b", "/a/c", "/d"];

    /// <summary>
    /// The kinds that <see cref="TimedOperation.RunOn"/> turns into requests. A kind that is listed
    /// twice is drawn twice as often.
    /// </summary>
    private static readonly string[] OperationKinds =
    [
        "create", "create", "ephemeral", "sequential", "delete", "set", "set", "change", "read", "read", "watch",
        "watch", "wait", "list", "sync", "hurry", "hurry",
    ];

    /// <summary>
    /// Five clients run every kind of operation on a few znodes, on five servers, while faults
    /// occur. Machines crash, restart and are partitioned, messages are lost and duplicated, and
    /// snapshots are taken. Then all faults are repaired. The run fails if ZooKeeper's properties
    /// are violated (<see cref="ZooKeeperChecker"/>), a client gets no answer, or an ephemeral
    /// znode outlives its session.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    public static ScenarioRun Workload(Schedule schedule, ZooKeeperRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("scene");
        var options = new ZooKeeperOptions { MaxRaftState = random.Chance(0.5) ? 1500 : null };
        var network = new NetworkOptions
        {
            Loss = random.Chance(0.5) ? 0.005 : 0,
            Duplication = random.Chance(0.5) ? 0.05 : 0,
            Reordering = random.Chance(0.5) ? 0.02 : 0,
        };
        var cluster = new ZooKeeperCluster(servers: 5, clients: 5, schedule, rules, options, network, StayInSession);
        var plan = DrawFaults(schedule.Seed, cluster)
            .Concat(DrawRequests(schedule.Seed, cluster.Clients))
            .Where(step => step.At > cluster.Run.Now.SinceStart)
            .OrderBy(step => step.At);
        cluster.Run.Plan(plan);
        return WithCoverageChecks(cluster).Play(Quiesce);
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on one to five servers. Clients do everything that they do
    /// in <see cref="Workload"/>. They also add to a counter, wait in line for a lock, change
    /// servers and close their sessions, while leaders hand over.
    /// </summary>
    /// <inheritdoc cref="Workload"/>
    public static ScenarioRun Hard(Schedule schedule, ZooKeeperRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = new ZooKeeperOptions
        {
            Raft = RaftScenarios.DrawOptions(random),
            SessionTimeout = random.Pick([500, 1000, 2000]).Milliseconds(),
            MaxRaftState = random.Pick<long?>([null, 500, 3000]),
            SnapshotDelay = random.Pick([1, 30]).Milliseconds(),
        };
        var servers = random.Pick([1, 2, 3, 3, 3, 5, 5]);
        var clients = random.Next(2, 5);
        var cluster = new ZooKeeperCluster(servers, clients, schedule, rules, options, script: StayInSession);

        HashSet<long> holderSessions = [];
        string[] paths = ["/", "/a", .. Paths];
        string[] texts = ["", "x", "yz"];
        int[] versions = [RequestProcessor.AnyVersion, RequestProcessor.AnyVersion, 0, 1];
        string[] kinds =
            ["create", "change", "read", "watch", "wait", "sync", "hurry", "sync and write", "move", "close"];
        cluster.Run.Operations =
        [
            .. cluster.Run.Operations,
            .. kinds.SelectMany(kind => OfferToClients(kind, client => RunOperation(client, kind))),
            .. OfferToClients("ephemeral", client => CreateZnode(client, CreateFlags.Ephemeral)),
            .. OfferToClients("sequential", CreateSequentialZnode),
            .. OfferToClients("delete", client => client.Delete(random.Pick(paths), random.Pick(versions))),
            .. OfferToClients("set", SetRandomData),
            .. OfferToClients("list", client => client.GetChildren(random.Pick(paths), new Watch())),
            .. OfferToClients("wait in line", client => WaitInLine(cluster, client, holderSessions)),
            .. RaftScenarios.CreateHandOvers(cluster.Raft, random),
        ];
        var swarm = RaftScenarios.HardSwarm with { Timeout = 500.Milliseconds() };
        return HardScenario.Play(WithCoverageChecks(cluster), swarm);

        Task RunOperation(ZooKeeperClient client, string kind) =>
            new TimedOperation(client.Time.SinceStart, client.Self, kind, random.Pick(Paths)).RunOn(client);

        Task SetRandomData(ZooKeeperClient client) =>
            client.SetData(random.Pick(paths), random.Pick(texts), random.Pick(versions));

        Task CreateSequentialZnode(ZooKeeperClient client)
        {
            var lifetime = random.Pick([CreateFlags.None, CreateFlags.Ephemeral]);
            return CreateZnode(client, CreateFlags.Sequential | lifetime);
        }

        Task CreateZnode(ZooKeeperClient client, CreateFlags flags) =>
            client.Create(random.Pick(paths), random.Pick(texts), flags);

        IEnumerable<ClientOperation> OfferToClients(string name, Func<ZooKeeperClient, Task> script) =>
            cluster.Clients.Select(client => new ClientOperation(client, name, async process =>
            {
                await script((ZooKeeperClient)process);
                return "done";
            }));
    }

    /// <summary>
    /// c1's write is delayed, so c1 connects again and writes another value. Then the old packet
    /// arrives, with the very number that the new connection expects next.
    /// </summary>
    /// <inheritdoc cref="Workload"/>
    public static ScenarioRun LatePacket(Schedule schedule, ZooKeeperRules? rules = null) =>
        new ZooKeeperCluster(servers: 1, clients: 1, schedule, rules).Play(cluster =>
        {
            cluster.Create("/x");
            var network = cluster.Run.Network;
            network.Hold(held => held.Message is Packet { Content: SetData { Data: "old" } });
            cluster.Do("c1", client => client.SetData("/x", "old")).RunFor(5.Milliseconds());
            cluster.Invoke<ZooKeeperClient>("c1", client => client.Move()).RunFor(5.Milliseconds())
                .SetData("/x", "new");
            network.ReleaseAll();
            cluster.RunFor(50.Milliseconds());
        });

    /// <summary>
    /// c1's server reboots, and a late copy of c1's first packet begins a second session there.
    /// Before c1 notices, it creates an ephemeral znode. The second session must not own it.
    /// </summary>
    /// <inheritdoc cref="Workload"/>
    public static ScenarioRun LateGreeting(Schedule schedule, ZooKeeperRules? rules = null)
    {
        var options = new ZooKeeperOptions { SessionTimeout = 3.Seconds() };
        return new ZooKeeperCluster(servers: 3, clients: 1, schedule, rules, options).Play(cluster =>
        {
            cluster.RunFor(100.Milliseconds());
            var network = cluster.Run.Network;
            network.Hold(held => held.From == "c1");
            cluster.Crash("c1").Restart("c1");
            var greeting = network.Held[0];
            network.ReleaseAll();

            cluster.RunFor(20.Milliseconds()).Crash(greeting.To).Restart(greeting.To).RunFor(200.Milliseconds());
            network.Hold(held => held.To == "c1");
            network.Repeat(greeting);
            cluster.RunFor(20.Milliseconds()).Do("c1", client => client.Create("/c", "", CreateFlags.Ephemeral));
            cluster.RunFor(20.Milliseconds());

            if (cluster.Server("s1").Tree["/c"]?.Owner is not { } owner) return;
            var isOwn = owner == cluster["c1"].Session;
            cluster.Run.Judge(ZooKeeperProperties.Ephemeral, isOwn ? null : $"c1's znode belongs to session {owner}");
        });
    }

    /// <summary>Holds a lock for a moment. No other live session may hold it meanwhile.</summary>
    private static async Task WaitInLine(ZooKeeperCluster cluster, ZooKeeperClient client, HashSet<long> holderSessions)
    {
        await client.Create("/line");
        var lockPath = await client.Lock("/line", cluster.Options.Rules);
        if (lockPath is null) return;

        var session = client.Session;
        holderSessions.RemoveWhere(cluster.Checker.HasSessionEnded);
        if (holderSessions.Count > 0 && !cluster.Checker.HasSessionEnded(session))
        {
            var message = $"Sessions {holderSessions.First()} and {session} both hold the lock.";
            cluster.Run.ReportViolation(new(ZooKeeperProperties.MutualExclusion, message));
        }

        holderSessions.Add(session);
        await client.Sleep(5.Milliseconds());
        holderSessions.Remove(session);
        await client.Leave(lockPath);
    }

    private static ZooKeeperCluster WithCoverageChecks(ZooKeeperCluster cluster)
    {
        cluster.Run
            .SometimesInTheEnd("a second leader", () => cluster.Raft.Safety.LeaderByTerm.Count > 1)
            .SometimesInTheEnd("a session that ended", () => cluster.Checker.EndedSessionCount > 0)
            .SometimesInTheEnd("a client that went to another server", () => cluster.Checker.SessionMoveCount > 0)
            .SometimesInTheEnd(
                "an event that came late because its client had moved", () => cluster.Checker.LateEvents > 0)
            .SometimesInTheEnd(
                "a server that started from a snapshot", () => cluster.Up.Any(server => server.Restores > 0));
        return cluster;
    }

    /// <summary>A client whose session is over begins another one.</summary>
    internal static Task StayInSession(ZooKeeperClient client)
    {
        client.DoInBackground(async _ =>
        {
            while (true)
            {
                await client.Sleep(100.Milliseconds());
                client.BeginSession();
            }
        });
        return Task.CompletedTask;
    }

    /// <summary>
    /// Ends all faults. Every client must then get its answers, and all servers must reach the same
    /// tree.
    /// </summary>
    internal static void Quiesce(ZooKeeperCluster cluster)
    {
        if (!cluster.EndFaults(cluster.Run.Nodes.Select(node => node.Id))) return;
        cluster.Run.Eventually(Property.Answered, () => FindUnansweredClient(cluster), 3.Seconds()).RunToDeadlines();
        cluster.Run.Eventually(
            ZooKeeperProperties.Convergence,
            () => cluster.Up.All(server => server.LastApplied == cluster.Checker.NewestZxid),
            1.Seconds()).RunToDeadlines();
    }

    private static string? FindUnansweredClient(ZooKeeperCluster cluster)
    {
        var waitingClient = cluster.Clients.Select(client => cluster[client])
            .FirstOrDefault(client => client.State != SessionState.Connected || client.OpenRequests > 0);
        if (waitingClient is null) return null;

        var state = waitingClient.State.ToString().ToLowerInvariant();
        return $"{waitingClient.Self} is {state} and waits for {waitingClient.OpenRequests} answers";
    }

    private static IEnumerable<PlannedFault> DrawFaults(ulong seed, ZooKeeperCluster cluster)
    {
        var crashes =
            new FaultProfile { Until = Duration, CrashEvery = 5.Seconds(), RestartAfter = 500.Milliseconds() };
        var links = new FaultProfile
        {
            Until = Duration,
            PartitionEvery = 1.5.Seconds(),
            PartitionFor = 700.Milliseconds(),
            CutEvery = 1.Seconds(),
            CutFor = 500.Milliseconds(),
            SlowLinkEvery = 1.Seconds(),
        };
        NodeId[] machines = [.. cluster.Servers, .. cluster.Clients];
        return [.. crashes.Draw(seed, machines), .. links.Draw(seed, machines)];
    }

    private static IEnumerable<PlannedFault> DrawRequests(ulong seed, IReadOnlyList<NodeId> clients)
    {
        foreach (var client in clients)
        {
            var random = new Rng(seed).Fork("requests").Fork(client.Name);
            var meanPause = 60.Milliseconds();
            var time = 50.Milliseconds();
            while (time < Duration)
            {
                yield return new TimedOperation(time, client, random.Pick(OperationKinds), random.Pick(Paths));
                time += new TimeSpan((long)random.NextExponential(meanPause.Ticks));
            }
        }
    }

    /// <summary>
    /// A client's operation at a fixed time, even if others are still open. It is planned like a
    /// fault, so that shrinking a run can remove it.
    /// </summary>
    private sealed record TimedOperation(TimeSpan At, NodeId Client, string Kind, string Path) : PlannedFault(At)
    {
        private string Value => string.Create(CultureInfo.InvariantCulture, $"{Client}@{At.TotalMilliseconds:0.####}");

        internal override void Apply(Simulation run)
        {
            if (run[Client].Process is ZooKeeperClient client) client.Do(RunOn);
        }

        /// <summary><c>1.204s c2 set /a</c></summary>
        public override string ToString() =>
            string.Create(CultureInfo.InvariantCulture, $"{At.TotalSeconds:0.###}s {Client} {Kind} {Path}");

        public async Task RunOn(ZooKeeperClient client)
        {
            switch (Kind)
            {
                case "create":
                    await client.Create(Path, Value);
                    break;
                case "ephemeral":
                    await client.Create(Path, Value, CreateFlags.Ephemeral);
                    break;
                case "sequential":
                    await client.Create(Path + "-", Value, CreateFlags.Sequential | CreateFlags.Ephemeral);
                    break;
                case "delete":
                    await client.Delete(Path);
                    break;
                case "set":
                    await client.SetData(Path, Value);
                    break;
                case "change":
                    var reply = await client.GetData(Path);
                    if (reply.Stat is { } stat) await client.SetData(Path, Value, stat.Version);
                    break;
                case "read":
                    await client.GetData(Path);
                    break;
                case "watch":
                    await client.GetData(Path, new Watch());
                    break;
                case "wait":
                    await client.Exists(Path, new Watch());
                    break;
                case "list":
                    await client.GetChildren(ZnodeTree.ParentOf(Path), new Watch());
                    break;
                case "sync":
                    _ = client.Sync();
                    await client.GetData(Path);
                    break;
                case "sync and write":
                    await Task.WhenAll(client.Sync(), client.GetData(Path), client.SetData(Path, Value));
                    break;
                case "move":
                    client.Move();
                    break;
                case "close":
                    await client.Close();
                    break;
                case "hurry":
                    // The requests are pipelined: none waits for the reply to the one before.
                    _ = client.SetData(Path, Value);
                    _ = client.GetData(Path);
                    _ = client.SetData(Path, Value + "!");
                    await client.GetData(Path);
                    break;
            }
        }
    }
}
