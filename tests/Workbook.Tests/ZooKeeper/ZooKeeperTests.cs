using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Tests.ZooKeeper;

/// <summary>Sessions, watches, reads and recipes, in runs by script.</summary>
public sealed class ZooKeeperTests
{
    [Fact]
    public void An_ephemeral_znode_goes_when_its_client_was_silent_for_its_sessions_timeout()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/c", "c1", CreateFlags.Ephemeral);
        zk.Crash("c1").RunFor(600.Milliseconds());
        Assert.Equal("c1", zk.GetData("/c", "c2"));
        Assert.Null(zk.RunFor(600.Milliseconds()).GetData("/c", "c2"));
    }

    [Fact]
    public async Task A_session_goes_on_at_another_server_with_its_znodes_and_watches()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/c", "c1", CreateFlags.Ephemeral).Create("/x", "1");
        var (session, server) = (zk["c1"].Session, zk["c1"].Server);
        var watch = new Watch();
        zk.DoAndWait("c1", session => session.GetData("/x", watch));
        zk.Crash(server).SetData("/x", "2", client: "c2").RunFor(900.Milliseconds());
        Assert.Equal((session, SessionState.Connected), (zk["c1"].Session, zk["c1"].State));
        Assert.NotEqual(server, zk["c1"].Server);
        Assert.Equal(new Notification("/x", EventKind.DataChanged), await watch.Event);
        Assert.Equal("c1", zk.GetData("/c", "c2"));
    }

    [Fact]
    public async Task A_client_that_comes_back_too_late_learns_that_its_session_is_over()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/c", "c1", CreateFlags.Ephemeral);
        var watch = new Watch();
        zk.DoAndWait("c1", session => session.GetData("/c", watch));
        zk.Partition("c1").RunFor(1.5.Seconds());
        Assert.Equal(SessionState.Disconnected, zk["c1"].State);
        zk.Heal().RunFor(500.Milliseconds());
        Assert.Equal(SessionState.Expired, zk["c1"].State);
        Assert.Equal(EventKind.SessionExpired, (await watch.Event).Kind);
        Assert.Equal(ErrorCode.SessionExpired, zk.DoAndWait("c1", session => session.GetData("/c")).Error);
        zk.Invoke<ZooKeeperClient>("c1", session => session.BeginSession()).RunFor(100.Milliseconds());
        Assert.Null(zk.GetData("/c"));
    }

    /// <summary>
    /// The table of §2.2 and of the real one's documentation: who is told what when /a/b changes.
    /// </summary>
    [Theory]
    [InlineData("create", "Created", null, "ChildrenChanged")]
    [InlineData("set", "DataChanged", null, null)]
    [InlineData("delete", "Deleted", "Deleted", "ChildrenChanged")]
    public void A_change_fires_the_watches_that_it_concerns(
        string change, string? reader, string? lister, string? above)
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/a");
        if (change != "create") zk.Create("/a/b");
        var watches = new[] { new Watch(), new Watch(), new Watch() };
        zk.DoAndWait("c1", session => session.Exists("/a/b", watches[0]));
        zk.DoAndWait("c2", session => session.GetChildren("/a/b", watches[1]));
        zk.DoAndWait("c3", session => session.GetChildren("/a", watches[2]));
        _ = change switch
        {
            "create" => zk.Create("/a/b"),
            "set" => zk.SetData("/a/b", "x"),
            _ => zk.Delete("/a/b"),
        };
        zk.RunFor(50.Milliseconds());
        Assert.Equal(
            [reader, lister, above],
            watches.Select(watch => watch.Event.IsCompleted ? watch.Event.Result.Kind.ToString() : null));
    }

    /// <summary>§2.4: 10 + 9 + … + 1 without a line.</summary>
    [Fact]
    public void Ten_waiters_need_ten_events_in_a_line_and_55_in_a_herd()
    {
        Assert.Equal(10, ZooKeeperStories.CountNotifications(10));
        Assert.Equal(
            55, ZooKeeperStories.CountNotifications(10, ZooKeeperRules.All with { WatchOnlyPredecessor = false }));
    }

    [Fact]
    public void Each_item_of_a_queue_is_taken_once_and_in_order()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/q");
        var taken = new List<string?>();
        foreach (var client in (NodeId[])["c2", "c3"])
        {
            zk.Do(client, async session =>
            {
                while (true) taken.Add(await session.Dequeue("/q"));
            });
        }

        for (var item = 0; item < 10; item++) zk.DoAndWait("c1", session => session.Enqueue("/q", $"{item}"));
        zk.RunFor(200.Milliseconds());
        Assert.Equal(Enumerable.Range(0, 10).Select(item => $"{item}"), taken.Order());
    }

    [Fact]
    public void Readers_share_a_lock_and_a_writer_has_it_alone()
    {
        var zk = new ZooKeeperCluster(clients: 4, seed: 7).Create("/lock");
        var events = new List<string>();
        Begin("c1", session => session.ReadLock("/lock"));
        Begin("c2", session => session.ReadLock("/lock"));
        Begin("c3", session => session.WriteLock("/lock"));
        Begin("c4", session => session.ReadLock("/lock"));
        zk.RunFor(2.Seconds());
        Assert.Equal(
            ["c1 has it", "c2 has it", "c1 leaves", "c2 leaves", "c3 has it", "c3 leaves", "c4 has it", "c4 leaves"],
            events);

        void Begin(NodeId client, Func<ZooKeeperClient, Task<string?>> enter) => zk.Do(client, async session =>
        {
            var place = await enter(session);
            events.Add($"{client} has it");
            await session.Sleep(200.Milliseconds());
            events.Add($"{client} leaves");
            await session.Leave(place!);
        }).RunFor(50.Milliseconds());
    }

    [Fact]
    public void A_barrier_lets_all_in_together_and_out_together()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/b");
        var (entered, left) = (new List<TimeSpan>(), new List<TimeSpan>());
        foreach (var client in zk.Clients)
        {
            zk.Do(client, async session =>
            {
                await session.EnterBarrier("/b", 3);
                entered.Add(zk.Run.Now.SinceStart);
                await session.Sleep((100 * entered.Count).Milliseconds());
                await session.LeaveBarrier("/b");
                left.Add(zk.Run.Now.SinceStart);
            }).RunFor(100.Milliseconds());
        }

        zk.RunFor(1.Seconds());
        Assert.Equal((3, 3), (entered.Count, left.Count));
        Assert.True(entered.Max() - entered.Min() < 20.Milliseconds() && left.Max() - left.Min() < 20.Milliseconds());
        Assert.True(left.Min() - entered.Max() >= 280.Milliseconds());
    }

    [Fact]
    public void A_barrier_waits_for_all_in_each_round()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/b");
        var arrived = new int[3];
        foreach (var client in zk.Clients)
        {
            zk.Do(client, async session =>
            {
                for (var round = 0; round < arrived.Length; round++)
                {
                    await session.Sleep(session.ScriptRandom.Next(TimeSpan.Zero, 100.Milliseconds()));
                    arrived[round]++;
                    await session.EnterBarrier("/b", 3);
                    Assert.Equal(3, arrived[round]);
                    await session.LeaveBarrier("/b");
                }
            });
        }

        zk.RunFor(2.Seconds());
        Assert.Equal([3, 3, 3], arrived);
    }

    [Fact]
    public void A_client_that_reboots_quickly_is_a_member_again_when_its_old_session_is_over()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/group");
        Join();
        zk.RunFor(50.Milliseconds()).Crash("c1").Restart("c1");
        Join();
        zk.RunFor(3.Seconds());
        Assert.Equal(["c1"], zk.Server("s1").Tree.ChildrenOf("/group"));

        void Join() => zk.Do("c1", session => session.Join("/group", ""));
    }

    [Fact]
    public void A_client_that_waits_for_a_watch_hears_that_its_session_is_over()
    {
        var zk = new ZooKeeperCluster(seed: 7);
        IReadOnlyList<string>? read = [];
        zk.Do("c1", async session => read = await session.ReadConfiguration("", "f1"));
        zk.Partition("c1").RunFor(2.Seconds()).Heal().RunFor(1.Seconds());
        Assert.Null(read);
        Assert.Contains(
            "BeginSession",
            Assert.Throws<InvalidOperationException>(() => zk.GetData("/x")).Message,
            StringComparison.Ordinal);
        Assert.Contains(
            "restart it",
            Assert.Throws<InvalidOperationException>(() => zk.Crash("c2").GetData("/x", "c2")).Message,
            StringComparison.Ordinal);
    }

    [Theory, InlineData("n"), InlineData("/n/"), InlineData("//n"), InlineData(""), InlineData(null)]
    public void A_client_refuses_a_bad_path_and_goes_on(string? path)
    {
        var zk = new ZooKeeperCluster().Create("/n", "0");
        Func<ZooKeeperClient, Task>[] scripts =
        [
            client => client.Create(path!), client => client.Delete(path!), client => client.SetData(path!, "1"),
            client => client.Exists(path!), client => client.GetChildren(path!), client => client.Sync(path!),
            client => client.Lock("n"),
        ];

        Assert.Contains("such as /a/b", Assert.Throws<ArgumentException>(() => zk.GetData(path!)).Message);
        Assert.All(scripts, script => Assert.Throws<ArgumentException>(() => zk.DoAndWait("c1", script)));
        Assert.Equal("2", zk.SetData("/n", "2").Quiesce().GetData("/n"));
    }

    [Fact]
    public void Nobody_waits_at_a_lock_that_is_not_there()
    {
        var zk = new ZooKeeperCluster(seed: 7);
        Assert.Null(zk.DoAndWait("c1", session => session.Lock("/lock")));
        Assert.Equal(0, zk.DoAndWait("c1", session => session.WinElection("/lock/owner")));
        Assert.Contains(
            "none above",
            Assert.Throws<InvalidOperationException>(() => zk.Create("/a/b")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_lock_of_a_client_that_crashed_is_free_after_its_session()
    {
        var zk = new ZooKeeperCluster(seed: 7);
        zk.Ask("c1", "take the lock").RunFor(50.Milliseconds()).Crash("c1").Restart("c1").RunFor(50.Milliseconds());
        zk.Ask("c1", "take the lock")
            .Ask("c2", "take the lock")
            .Ask("c1", "give the lock back")
            .RunFor(2.Seconds())
            .Ask("c2", "take the lock")
            .RunFor(50.Milliseconds());
        Assert.Equal(
            [
                "it has the lock",
                "its session from before the crash has the lock",
                "c1 has the lock",
                "it does not have the lock",
                "it has the lock",
            ],
            zk.Run.Requests.Select(request => request.Answer));
    }

    [Fact]
    public void A_rendezvous_returns_the_address_once_it_is_written()
    {
        var zk = new ZooKeeperCluster(seed: 7).Create("/address");
        string? found = null;
        zk.Do("c2", async session => found = await session.Rendezvous("/address")).RunFor(100.Milliseconds());
        Assert.Null(found);
        zk.SetData("/address", "10.0.0.7").RunFor(50.Milliseconds());
        Assert.Equal("10.0.0.7", found);
    }
}
