using Workbook.Check;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.ZooKeeper.ZooKeeperExplanation;

namespace Workbook.ZooKeeper;

/// <summary>
/// The lecture's and the paper's own examples, as scripts. s1 is the leader, c1 is connected to s2
/// and c2 to s3, and a message takes about 5 ms. Each story depends only on its schedule, which may
/// be just a seed, and on the rules.
/// </summary>
public static class ZooKeeperStories
{
    private static readonly NetworkOptions SteadyNetwork = new()
    {
        Delay = Delay.Uniform(4.5.Milliseconds(), 5.5.Milliseconds()),
    };

    /// <summary>
    /// Both clients create <c>/lock</c> in the same millisecond. The second request is checked
    /// before the first is applied.
    /// </summary>
    internal static ScenarioRun TwoCreates(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules).Play(cluster =>
        {
            foreach (var client in cluster.Clients)
                cluster.Do(client, session => session.Create("/lock", client.Name, CreateFlags.Ephemeral));
            cluster.Explain(ExplainRace).RunFor(100.Milliseconds());
        });

    /// <summary>
    /// The paper's example (§4.3): s3 writes a snapshot that has <c>/goo</c> from before three
    /// changes and <c>/foo</c> from after them. Then s3 boots from that snapshot.
    /// </summary>
    public static ScenarioRun FuzzySnapshot(Schedule schedule, ZooKeeperRules? rules = null)
    {
        var options = new ZooKeeperOptions { SnapshotDelay = 50.Milliseconds() };
        var cluster = CreateCluster(schedule, rules, options: options);
        return cluster.Play(_ =>
        {
            cluster.Create("/foo")
                .Create("/goo")
                .SetData("/foo", "f1")
                .SetData("/goo", "g1")
                .RunFor(50.Milliseconds())
                .DrawFromNow();

            // The snapshot copies one znode per 50 ms, from the last path backwards. So it has just
            // copied /goo when the writes begin.
            cluster.Invoke<Replica>("s3", server => ((ZooKeeperServer)server.Service).BeginSnapshot())
                .RunFor(55.Milliseconds());
            cluster.Do("c1", session => Task.WhenAll(
                session.SetData("/foo", "f2"), session.SetData("/goo", "g2"), session.SetData("/foo", "f3")))
                .RunFor(200.Milliseconds());
            cluster.Explain(ExplainSnapshot).Crash("s3").Restart("s3").RunFor(500.Milliseconds());
        });
    }

    /// <summary>
    /// c1 writes a configuration without waiting for replies, and the message with the second part
    /// is delayed. c2 reads the configuration once <c>/ready</c> exists.
    /// </summary>
    public static ScenarioRun Ready(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules).Play(cluster =>
        {
            CreateConfiguration(cluster);

            // The four writes travel together, so their arrows would hide each other. The picture
            // leaves out c1, and shows only the writes that have a caption.
            HideReplication(cluster.DrawFromNow("s2", "s1", "s3", "c2"))
                .Explain(record => ExplainReady(record, cluster.Options.Rules.KeepClientOrder));
            var shows = cluster.Run.View.Shows;
            cluster.Run.View = cluster.Run.View with
            {
                Shows = message => message is not Packet { Content: Forward } && shows(message),
            };
            cluster.Run.Network.Hold(
                held => held.Message is Packet { Content: Forward { Request: SetData { Path: "/f2" } } });
            cluster.Do("c1", session => session.WriteConfiguration(root: "", [("f1", "new"), ("f2", "new")]))
                .Do("c2", session => KeepReadingConfiguration(session, cluster))
                .RunFor(100.Milliseconds());
            cluster.Run.Network.ReleaseAll();
            cluster.RunFor(200.Milliseconds());
        });

    /// <summary>
    /// The lecture's order of events: c2 sees <c>ready</c> and reads the first part of the
    /// configuration; c1 deletes <c>ready</c> and changes both parts; c2 reads the second part.
    /// </summary>
    public static ScenarioRun LateEvent(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules).Play(cluster =>
        {
            CreateConfiguration(cluster);
            var explainCommit =
                CreateCommitExplainer(cluster, "c1 has deleted /ready. The new parts follow at once", "s3");
            HideReplication(cluster.DrawFromNow("s1", "s3", "c2"))
                .SetTitle("The configuration changes while c2 reads it")
                .Explain(record => explainCommit(record) ?? ExplainReadWithPath(cluster, record));
            cluster.Do("c1", session => session.WriteConfiguration(root: "", [("f1", "new"), ("f2", "new")]))
                .RunFor(5.Milliseconds())
                .Do("c2", session => KeepReadingConfiguration(session, cluster))
                .RunFor(60.Milliseconds());
        });

    /// <summary>c1 sets x and reads it, without waiting in between.</summary>
    public static ScenarioRun OwnWrite(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules).Play(cluster =>
        {
            cluster.Create("/x", "1")
                .DrawFromNow()
                .Explain(record => ExplainWrite(record) ?? ExplainRead(record))
                .Do("c1", session => Task.WhenAll(session.SetData("/x", "2"), session.GetData("/x")))
                .RunFor(100.Milliseconds());
        });

    /// <summary>
    /// s3 receives no log entries for 100 ms. c3 sets x. c1 reads the new value at s2, switches to
    /// s3, and reads again.
    /// </summary>
    public static ScenarioRun Move(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules, clients: 3).Play(cluster =>
        {
            cluster.Create("/x", "old").RunFor(50.Milliseconds()).DrawFromNow("s1", "s2", "c1", "s3");
            cluster.SetTitle("A client moves to a server that lags behind");
            var explainCommit = CreateCommitExplainer(cluster, "/x is “new”", "s2", "s3");
            HideReplication(cluster).Explain(record =>
            {
                if (explainCommit(record) is { } commitCaption) return commitCaption;
                if (ExplainRead(record) is { } readCaption) return readCaption;
                return cluster.Options.Rules.CatchUpBeforeServing ? ExplainCatchUp(record) : null;
            });

            cluster.Run.Network.Hold(held => held.To == "s3" && held.Message is AppendEntries);
            cluster.SetData("/x", "new", client: "c3").RunFor(5.Milliseconds()).GetData("/x");
            cluster.Invoke<ZooKeeperClient>("c1", session => session.Move())
                .Do("c1", session => session.GetData("/x"))
                .RunFor(70.Milliseconds());
            cluster.Run.Network.ReleaseAll();
            cluster.RunFor(100.Milliseconds());
        });

    /// <summary>
    /// s1, which leads, is cut off with s2 and c1. The others elect a new leader, and c2 sets x. c1
    /// asks for a sync and reads x.
    /// </summary>
    public static ScenarioRun SyncAtOldLeader(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules, servers: 5, options: ZooKeeperOptions.WithoutCheckQuorum).Play(cluster =>
        {
            cluster.Create("/x", "1")
                .RunFor(50.Milliseconds())
                .DrawFromNow()
                .Explain(ExplainSyncAtOldLeader)
                .Partition("s1", "s2", "c1")
                .RunFor(500.Milliseconds());

            // An election may take longer, and then c2 loses its connection, or even its session.
            cluster.DoAndWait("c2", async session =>
            {
                ZooKeeperReply reply;
                do
                {
                    session.BeginSession();
                    reply = await session.SetData("/x", "2");
                }
                while (!reply.IsOk);
            });
            cluster.Do("c1", session => Task.WhenAll(session.Sync(), session.GetData("/x"))).RunFor(100.Milliseconds());
        });

    /// <summary>
    /// c1 sets x to 10 at s2, whose link to the leader is stuck. c1 moves to s3 and sets x to 20.
    /// Then the old write arrives: lecture 2's late put.
    /// </summary>
    public static ScenarioRun LateWrite(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules).Play(cluster =>
        {
            cluster.Create("/x", "1").RunFor(50.Milliseconds()).DrawFromNow();
            cluster.Run.Network.Hold(
                held => held is { From.Name: "s2", Message: Packet { Content: Forward or ActiveSessions } });
            cluster.Explain(ExplainLateWrite);
            cluster.Do("c1", session => session.SetData("/x", "10")).RunFor(8.Milliseconds());
            cluster.Invoke<ZooKeeperClient>("c1", session => session.Move());
            cluster.SetData("/x", "20");
            cluster.Run.Network.ReleaseAll();
            cluster.RunFor(200.Milliseconds());
        });

    /// <summary>
    /// c1, the coordinator, is cut off from ZooKeeper but not from the files. When c1's session
    /// ends, c2 takes over and writes. c1 is unaware of this and also writes: first to a file and
    /// then, once it reconnects, to ZooKeeper.
    /// </summary>
    internal static ScenarioRun Deposed(Schedule schedule, ZooKeeperRules? rules = null)
    {
        var cluster = CreateCluster(schedule, rules).AddFileServer();
        return cluster.Play(_ =>
        {
            cluster.Create("/mr").Create("/mr/state");
            var epoch = cluster.DoAndWait("c1", session => session.WinElection("/mr/c"));
            cluster.Do("c2", TakeOverAndWrite).RunFor(50.Milliseconds());

            HideReplication(cluster.DrawFromNow("s1", "s3", "c2", FileServer.Machine, "c1"))
                .Explain(record => ExplainDeposed(record, showsFiles: cluster.Options.Rules.RefuseClosedSessions));
            foreach (var server in cluster.Servers) cluster.CutOneWay("c1", server);
            cluster.RunFor(1.5.Seconds()).Do("c1", session => WriteState(session, epoch))
                .RunFor(500.Milliseconds()).Heal().RunFor(500.Milliseconds());
        });

        static async Task TakeOverAndWrite(ZooKeeperClient client)
        {
            var epoch = await client.WinElection("/mr/c");
            await WriteState(client, epoch);
        }

        static Task WriteState(ZooKeeperClient client, long epoch)
        {
            var fileWrite = client.CallOutside(FileServer.Machine, new WriteFile("state", epoch));
            var znodeWrite = client.SetData("/mr/state", client.Self.Name);
            return Task.WhenAll(fileWrite, znodeWrite);
        }
    }

    /// <summary>
    /// c1 holds the lock, c2 is next, and c3 waits behind c2. When c2 crashes, its znode is deleted
    /// and c3 is woken. Is it c3's turn?
    /// </summary>
    public static ScenarioRun WaiterDies(Schedule schedule, ZooKeeperRules? rules = null) =>
        CreateCluster(schedule, rules, clients: 3).Play(cluster =>
        {
            var holders = new HashSet<NodeId>();
            cluster.Create("/lock");
            cluster.Run.Always(() =>
            {
                if (holders.Count <= 1) return null;
                var names = string.Join(" and ", holders);
                return new(ZooKeeperProperties.MutualExclusion, $"{names} both believe they hold the lock.");
            });

            foreach (var client in cluster.Clients)
            {
                cluster.DrawFromNow().Do(client, async session =>
                {
                    var lockPath = await session.Lock("/lock", rules);
                    if (lockPath is not null) holders.Add(client);
                });
                cluster.RunFor(100.Milliseconds());
            }

            HideReplication(cluster)
                .Explain(record => ExplainWaiter(record, cluster.Options.Rules.LookAgainAfterEvent));
            cluster.Crash("c2").RunFor(1.5.Seconds());
        });

    /// <summary>One client holds a lock and others wait. Each releases it after 20 ms.</summary>
    /// <param name="waiting">The number of waiting clients.</param>
    /// <param name="rules">With <see cref="ZooKeeperRules.WatchOnlyPredecessor"/> everybody watches
    /// the one before; without, all watch the lock.</param>
    /// <returns>The number of notifications until every client has had the lock.</returns>
    public static int CountNotifications(int waiting, ZooKeeperRules? rules = null)
    {
        var cluster = new ZooKeeperCluster(servers: 3, clients: waiting + 1, seed: 1, rules, trace: TraceLimit.Off);
        cluster.Create("/lock");
        var firstLockPath = cluster.DoAndWait("c1", session => session.Lock("/lock", rules));
        var doneCount = 0;
        foreach (var client in cluster.Clients.Skip(1))
        {
            cluster.Do(client, async session =>
            {
                var lockPath = await session.Lock("/lock", rules);
                await session.Sleep(20.Milliseconds());
                await session.Leave(lockPath!);
                doneCount++;
            });
        }

        cluster.RunFor(200.Milliseconds()).Do("c1", session => session.Leave(firstLockPath!));
        cluster.Run.RunUntil(() => doneCount == waiting, 30.Seconds());
        return cluster.Up.Sum(server => server.NotificationCount);
    }

    internal static ZooKeeperCluster CreateCluster(
        Schedule schedule, ZooKeeperRules? rules, int servers = 3, int clients = 2, ZooKeeperOptions? options = null) =>
        new(servers, clients, schedule, rules, options, SteadyNetwork);

    /// <summary>Draws replication only where a caption points at it.</summary>
    private static ZooKeeperCluster HideReplication(ZooKeeperCluster cluster)
    {
        var shows = cluster.Run.View.Shows;
        cluster.Run.View = cluster.Run.View with { Shows = message => message is not RaftMessage && shows(message) };
        return cluster;
    }

    /// <summary>Creates a configuration of two parts.</summary>
    private static void CreateConfiguration(ZooKeeperCluster cluster) =>
        cluster.Create("/f1", "old").Create("/f2", "old").Create("/ready").RunFor(20.Milliseconds()).DrawFromNow();

    /// <summary>
    /// Reads the configuration again and again. The run fails if the client mixes two
    /// configurations.
    /// </summary>
    private static async Task KeepReadingConfiguration(ZooKeeperClient client, ZooKeeperCluster cluster)
    {
        IReadOnlyList<string>? parts = null;
        cluster.Run.Always(() =>
        {
            if (parts is null || parts[0] == parts[1]) return null;
            var message = $"{client.Self} uses the {parts[0]} /f1 with the {parts[1]} /f2.";
            return new(ZooKeeperProperties.WholeConfiguration, message);
        });

        while (true)
        {
            parts = await client.ReadConfiguration(root: "", "f1", "f2");
            if (parts is null) return;
            await client.Sleep(10.Milliseconds());
        }
    }
}
