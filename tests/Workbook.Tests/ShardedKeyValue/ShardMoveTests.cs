using Workbook.Raft;
using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Tests.ShardedKeyValue;

/// <summary>Moves that could lose a shard, or bring back old contents.</summary>
public sealed class ShardMoveTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_data_outlasts_a_time_without_any_group(int next) => Assert.Equal(
        "1",
        new ShardedKeyValueCluster(groups: 2).Join(1).Put("x", "1").Leave(1).Join(next).RunFor(1.Seconds()).Get("x"));

    [Fact]
    public void A_group_that_has_not_joined_gets_no_shard()
    {
        var store = new ShardedKeyValueCluster(groups: 3).Join(1).Put("x", "1");
        Assert.Throws<InvalidOperationException>(() => store.Move(0, 2));
        Assert.Equal(1, store.LatestConfiguration.Shards[0]);
        Assert.Equal("1", store.Join(3).RunFor(1.Seconds()).Get("x"));
    }

    [Fact]
    public void A_change_that_a_mover_refuses_is_reported()
    {
        var store = new DrivenCluster(groups: 2, replicas: 1).RunMover("m1", mover => mover.Leave(2));

        Assert.Throws<InvalidOperationException>(() => store.RunMover("m1", mover => mover.Move(0, 2)));
        Assert.Throws<InvalidOperationException>(() => store.RunMover("m1", mover => mover.Leave(1)));
    }

    [Fact]
    public void A_move_stays_pending_while_its_group_or_the_controller_is_down()
    {
        var store = new ShardedKeyValueCluster(groups: 2, replicas: 1).Join(1).CrashGroup(2).Join(2);

        Assert.NotNull(store.RunFor(1.Seconds()).DescribePendingMove());
        Assert.NotNull(store.Crash("s1").RestartGroup(2).RunFor(1.Seconds()).DescribePendingMove());
        Assert.Null(store.Restart("s1").RunFor(2.Seconds()).DescribePendingMove());
    }

    [Fact]
    public void A_group_of_one_server_takes_snapshots()
    {
        var store = new ShardedKeyValueCluster(groups: 1, options: new() { MaxRaftState = 100 }, replicas: 1);
        store.Join(1).Put("x", "1").CrashGroup(1).RestartGroup(1);
        Assert.Equal(("1", 1), (store.Get("x"), store["1a"].Restores));
    }

    [Fact]
    public void A_late_release_does_not_delete_the_copy_of_a_later_move()
    {
        var store = new ShardedKeyValueCluster(groups: 2, replicas: 1).Join(1, 2).Put("x", "1");
        store.Move(0, 2).Move(0, 1).RunFor(1.Seconds()).Crash("2a").Move(0, 2).RunFor(1.Seconds());

        store.Run.Call("admin", "1a", new ReleaseShard(0, 2));

        Assert.Equal("1", store.Restart("2a").Get("x"));
    }

    [Fact]
    public void The_controller_survives_a_handmade_move_of_a_shard_that_does_not_exist()
    {
        var store = new ShardedKeyValueCluster(replicas: 1).Join(1).Put("x", "1");

        store.Run.Call("admin", "s1", new Move("stranger", Sequence: 1, Shard: 10, Group: 1));

        Assert.Equal("1", store.Join(2).Get("x"));
    }

    [Fact]
    public void A_group_that_boots_from_a_snapshot_still_refuses_an_old_order()
    {
        var store = new DrivenCluster(groups: 2);
        store.CompareAndSet("x", "", "1 a");
        store.RunMover("m1", mover => mover.Move(0, 2)).RunMover("m1", mover => mover.Move(0, 1));
        for (var entry = 0; entry < 200; entry++) store.Get("x");
        foreach (var server in store.Groups[0].Servers) store.Crash(server).Restart(server);
        store.RunFor(1.Seconds());

        foreach (var server in store.Groups[0].Servers) store.Run.Call("m1", server, new DeleteShard(0, 2));

        Assert.Equal(("1 a", 1), (store.Get("x"), store["1a"].Restores));
    }

    [Fact]
    public void Contents_from_an_earlier_move_are_not_installed_when_the_shard_comes_again()
    {
        var store = new ShardedKeyValueCluster(groups: 2, options: new() { RetryAfter = 20.Seconds() });
        var network = store.Join(1, 2).Put("x", "old").Run.Network;
        Lead("2a");

        // The answer to 2a's fetch is late. Under 2b, x arrives, changes, and goes back to group 1.
        network.Hold(held => held.Message is ShardContents);
        store.Move(0, 2).RunFor(500.Milliseconds());
        var late = Assert.Single(network.Held);
        network.Hold(null);
        Lead("2b");
        store.Put("x", "new").Move(0, 1).RunFor(500.Milliseconds());

        // 2a leads again, and waits for x a second time. Now the first answer arrives.
        Lead("2a");
        network.Hold(held => held.Message is ShardContents);
        store.Move(0, 2).RunFor(500.Milliseconds());
        network.Release(late);
        store.RunFor(100.Milliseconds());
        network.ReleaseAll();

        Assert.Equal("new", store.Get("x"));

        void Lead(NodeId next)
        {
            foreach (var server in store.Groups[1].Servers)
                store.Invoke<Replica>(server, replica => ((RaftServer)replica.Raft).TransferLeadership(next));
            Assert.True(store.RunFor(500.Milliseconds()).Run.Process<Replica>(next).Raft.GetState().IsLeader);
        }
    }
}
