using Workbook.Raft;
using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Tests.ZooKeeper;

/// <summary>
/// Sessions whose messages are late, lost or repeated. s1 leads; c1 is at s2, c2 at s3, c3 at s1.
/// </summary>
public sealed class ZooKeeperSessionTests
{
    private static readonly TimeSpan Moment = 20.Milliseconds();

    [Fact]
    public void The_story_of_the_old_leader_waits_for_a_slow_election() =>
        Assert.Null(ZooKeeperStories.SyncAtOldLeader(303).Message);

    [Fact]
    public void A_read_between_a_sync_and_a_write_does_not_see_that_write()
    {
        var zk = new ZooKeeperCluster(servers: 1).Create("/x", "1");
        var replies = zk.DoAndWait(
            "c1", client => Task.WhenAll(client.Sync(), client.GetData("/x"), client.SetData("/x", "2")));
        Assert.Equal("1", replies[1].Data);
    }

    [Fact]
    public void A_sync_waits_for_a_write_that_is_logged_and_not_committed()
    {
        var zk = Boot().Create("/x", "1").RunFor(Moment);
        zk.Run.Network.Hold(held => held.Message is AppendEntries { Entries.Count: > 0 });
        string? read = null;
        zk.Do("c1", client => client.SetData("/x", "2")).RunFor(Moment).Do("c2", async client =>
        {
            await client.Sync();
            read = (await client.GetData("/x")).Data;
        });
        zk.RunFor(Moment).Run.Network.ReleaseAll();
        zk.RunFor(100.Milliseconds());
        Assert.Equal("2", read);
    }

    [Fact]
    public void A_deposed_leader_does_not_tell_a_client_that_its_session_is_over()
    {
        var zk = Boot(new() { SessionTimeout = 2.Seconds() });
        var session = zk.Partition("s1").RunFor(4.Seconds())["c1"].Session;

        // s1 has heard no ping, and has logged the session's end. Now clients can reach it again.
        zk.Heal().Run.Network.Hold(held => held.Message is RaftMessage && (held.From == "s1" || held.To == "s1"));
        for (var move = 0; move < 3; move++)
            zk.Invoke<ZooKeeperClient>("c1", client => client.Move()).RunFor(1.Seconds());
        Assert.Equal((session, SessionState.Connected), (zk["c1"].Session, zk["c1"].State));
    }

    [Fact]
    public void A_follower_whose_reset_is_lost_finds_its_way_back_to_the_leader()
    {
        var zk = Boot().Create("/c", "c1", CreateFlags.Ephemeral);
        var network = zk.Run.Network;

        // One report never arrives, so the leader closes the connection. Its reset is lost too.
        network.Hold(held => held is { From.Name: "s2", Message: Packet { Content: ActiveSessions } }
            && network.Held.Count == 0
            || held is { To.Name: "s2", Message: Reset } && network.Held.Count == 1);

        Assert.Equal("c1", zk.RunFor(3.Seconds()).GetData("/c", "c2"));
        Assert.Equal(2, network.Held.Count);
    }

    [Fact]
    public void A_late_copy_of_a_greeting_does_not_put_a_client_into_another_session()
    {
        var zk = Boot(new() { SessionTimeout = 3.Seconds() });
        var network = zk.Run.Network;
        network.Hold(held => held.From == "c1");
        var greeting = Assert.Single(zk.Crash("c1").Restart("c1").Run.Network.Held);
        network.ReleaseAll();
        zk.RunFor(Moment).Crash("s2").Restart("s2").RunFor(200.Milliseconds());
        network.Repeat(greeting);

        zk.RunFor(Moment).Create("/c", flags: CreateFlags.Ephemeral);

        Assert.Equal(zk["c1"].Session, zk.RunFor(Moment).Server("s1").Tree["/c"]!.Owner);
    }

    [Fact]
    public void A_server_hangs_up_on_a_client_that_asks_before_its_session_is_accepted()
    {
        var zk = Boot();
        zk.Run.Network.Hold(held => held.Message is Reset || held is { To.Name: "c2", From.Name: "s2" });

        zk.Invoke<ZooKeeperClient>("c2", client =>
        {
            client.OwnHost.Send("s2", new Packet(long.MaxValue, 1, new Connect(0, 0, 1.Seconds(), 0)));
            client.OwnHost.Send("s2", new Packet(long.MaxValue, 2, new Ping(1)));
        });

        Assert.Equal(new Reset(long.MaxValue), Assert.Single(zk.RunFor(Moment).Run.Network.Held).Message);
    }

    [Fact]
    public void A_session_that_comes_back_from_another_address_loses_its_old_connection()
    {
        var zk = Boot().RunFor(Moment);
        var session = zk["c1"].Session;
        var greeting = new Connect(session, zk.Server("s2").Tree.Sessions[session].Password, 1.Seconds(), 0);
        zk.Run.Network.Hold(held => held.Message is Reset);

        zk.Invoke<ZooKeeperClient>("c2", client => client.OwnHost.Send("s2", new Packet(long.MaxValue, 1, greeting)));

        Assert.Contains(zk.RunFor(Moment).Run.Network.Held, held => held is { From.Name: "s2", To.Name: "c1" });
    }

    [Fact]
    public void A_write_that_a_leader_drops_while_it_hands_over_stops_the_clients_later_writes()
    {
        var zk = Boot().Create("/x", "old");
        zk.Run.Network.Hold(held => held.Message is TimeoutNow);
        zk.Raft.Invoke("s1", leader => leader.TransferLeadership("s3"));

        zk.Do("c1", client => client.SetData("/x", "new")).RunFor(350.Milliseconds());
        zk.Do("c1", client => client.Create("/ready")).RunFor(Moment);

        Assert.Equal(("old", null), (zk.Server("s1").Tree["/x"]!.Data, zk.Server("s1").Tree["/ready"]));
    }

    [Fact]
    public void A_client_whose_create_has_no_reply_does_not_wait_in_line_behind_itself()
    {
        var zk = Boot().Create("/line").RunFor(Moment);
        string? place = null;

        MoveToLaggingServer(zk, async client => place = await client.Lock("/line"));
        zk.RunFor(50.Milliseconds()).Run.Network.ReleaseAll();
        zk.RunFor(1.Seconds());

        Assert.Equal($"/line/{Assert.Single(zk.Server("s1").Tree.ChildrenOf("/line"))}", place);
    }

    [Fact]
    public void A_client_whose_delete_has_no_reply_does_not_take_the_lock_from_its_next_holder()
    {
        var zk = Boot().Ask("c1", "take the lock").RunFor(Moment);
        var giveBack = zk.Run.Operations.First(operation => $"{operation}" == "c1 give the lock back");

        MoveToLaggingServer(zk, giveBack.Do, () => zk.Ask("c3", "take the lock"));
        zk.RunFor(50.Milliseconds()).Run.Network.ReleaseAll();

        Assert.Equal("c3", zk.RunFor(1.Seconds()).GetData("/lock", "c3"));
    }

    [Fact]
    public void A_watch_fires_for_a_change_that_its_server_gets_in_a_snapshot()
    {
        var (zk, watch) = (Boot().Create("/x", "1").RunFor(Moment), new Watch());
        zk.DoAndWait("c2", client => client.GetData("/x", watch));
        zk.Run.Network.Hold(held => held.To == "s3" && held.Message is RaftMessage);
        zk.SetData("/x", "2").Invoke<Replica>("s1", server => ((ZooKeeperServer)server.Service).BeginSnapshot());
        zk.RunFor(Moment).Run.Network.Hold(null);

        Assert.Equal((1, true), (zk.RunFor(1.Seconds()).Server("s3").Restores, watch.Event.IsCompleted));
    }

    /// <summary>A client whose first attempt fails has moved on, so it is led back.</summary>
    private static ZooKeeperCluster Boot(ZooKeeperOptions? options = null)
    {
        var zk = new ZooKeeperCluster(options: options);
        foreach (var (name, server) in zk.Clients.Zip((NodeId[])["s2", "s3", "s1"]))
        {
            while (zk[name].Server != server)
                zk.Invoke<ZooKeeperClient>(name, client => client.Move()).RunFor(2 * Moment);
        }

        return zk;
    }

    /// <summary>c1's write is done. Before c1 hears that, it moves to s3, which lacks it.</summary>
    private static void MoveToLaggingServer(ZooKeeperCluster zk, Func<ZooKeeperClient, Task> write, Action? next = null)
    {
        var before = zk.Checker.NewestZxid;
        zk.Run.Network.Hold(held => held.To == "s3" && held.Message is AppendEntries);
        Assert.True(zk.Do("c1", write).Run.RunUntil(() => zk.Checker.NewestZxid > before, Moment));
        next?.Invoke();
        zk.Invoke<ZooKeeperClient>("c1", client => client.Move());
    }
}
