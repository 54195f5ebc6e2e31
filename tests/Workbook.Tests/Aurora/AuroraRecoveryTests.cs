using Workbook.Aurora;
using Workbook.Sim;

namespace Workbook.Tests.Aurora;

/// <summary>Recoveries that are unfinished or interrupted, and machines that miss one.</summary>
public sealed class AuroraRecoveryTests
{
    [Fact]
    public void A_copy_that_has_missed_a_recovery_serves_no_annulled_record()
    {
        var copy = new Segment(0, AuroraRules.All);
        copy.Add([new(1, 0, 4, new SetKey("a", "kept"), true), new(2, 1, 4, new SetKey("a", "annulled"), true)]);

        // The next writer has written record 1002, but only to the other group.
        Assert.Equal("kept", copy.Read(4, new ReadPoint(1002, [1, 1002]))!.Keys["a"]);
    }

    [Fact]
    public void A_database_shows_nothing_before_its_recovered_log_has_four_copies()
    {
        var db = new AuroraCluster().Put("a", "1").Crash("db1");
        db.Run.Network.Hold(held => held.Message is WriteRecords { Epoch: 2 });
        db.Run.RunUntil(() => db.Run.Network.Held.Count > 0, 1.Seconds());

        Assert.Null(db.Run.Call("c1", "db2", new ReplicaRead(["a"]), 20.Milliseconds()));
    }

    [Fact]
    public void A_database_whose_recovery_is_overtaken_reads_at_the_new_writers_point()
    {
        var db = new AuroraCluster().Put("a", "1").Put("a", "2").Crash("db1");
        db.Run.Network.Hold(held => held.Message is WriteRecordsReply);
        db.Run.RunUntil(() => db["db2"].Epoch == 2 && db.Run.Network.Held.Any(held => held.To == "db2"), 1.Seconds());

        Send(db, "db2", new LogStream(3, 2001, [], 1001, new ReadPoint(1001, [1001, 0])));
        db.Run.Network.ReleaseAll();

        Assert.Equal(
            "1", Assert.IsType<ReplicaReadReply>(db.Run.Call("c1", "db2", new ReplicaRead(["a"]))).Values["a"]);
    }

    /// <summary>Record 2002 takes money from one account, and 2003 gives it to the other.</summary>
    [Fact]
    public void The_range_of_an_interrupted_recovery_does_not_hide_a_later_gap()
    {
        var db = new AuroraCluster(databases: 1).Put("a", "1").Crash("db1").Restart("db1");
        db.Get("a");
        foreach (var node in AuroraCluster.Storage) Send(db, node, new GossipReply(0, [], [new(1003, 2002, 1)]));
        db.Run.Network.Hold(held => held.Message is WriteRecords { Epoch: 2, Group: 0 });
        Send(db, "db1", new Transfer(7));
        Assert.Equal([2002, 2003], db["db1"].Marks.PendingRecords.Select(record => record.Lsn));

        db.Crash("db1").Restart("db1");

        Assert.Equal(("50", "50"), (db.Get("A"), db.Get("B")));
    }

    /// <summary>The old writer has used all its numbers, so the stream has no gap.</summary>
    [Fact]
    public void A_replica_drops_the_old_writers_last_records_when_it_hears_a_new_writer()
    {
        var db = new AuroraCluster().Put("a", "1").RunFor(10.Milliseconds()).Crash(AuroraCluster.ControlPlaneId)
            .Crash("db1");
        db.Run.Call("c1", "db2", new ReplicaRead(["a"]));

        var annulled = new LogRecord(1002, 1001, 4, new SetKey("a", "2"), true);
        Send(db, "db2", new LogStream(1, 1001, [annulled], 1001, db["db2"].DurablePoint));
        Send(db, "db2", new LogStream(2, 1002, [], 1003, new ReadPoint(1003, [1001, 1003])));

        Assert.Equal(
            "1", Assert.IsType<ReplicaReadReply>(db.Run.Call("c1", "db2", new ReplicaRead(["a"]))).Values["a"]);
    }

    [Fact]
    public void A_replica_caches_no_page_while_a_record_that_it_has_missed_is_not_durable()
    {
        var db = new AuroraCluster().Put("a", "1").RunFor(10.Milliseconds());
        db.Run.Network.Hold(held => held is { From.Name: "db1", Message: LogStream });
        db.Put("a", "2").Crash(AuroraCluster.ControlPlaneId).Crash("db1");
        Send(db, "db2", new LogStream(1, 1002, [], 1001, db["db2"].DurablePoint));
        Assert.Equal(
            "1", Assert.IsType<ReplicaReadReply>(db.Run.Call("c1", "db2", new ReplicaRead(["a"]))).Values["a"]);

        Send(db, "db2", new LogStream(1, 1002, [], 1002, new ReadPoint(1002, [1002, 0])));

        Assert.Equal(
            "2", Assert.IsType<ReplicaReadReply>(db.Run.Call("c1", "db2", new ReplicaRead(["a"]))).Values["a"]);
    }

    [Fact]
    public void A_replica_ignores_the_stream_of_an_earlier_writer()
    {
        var db = new AuroraCluster(databases: 3).Put("a", "1").Crash("db1").Put("a", "2")
            .Crash(AuroraCluster.ControlPlaneId);

        Send(db, "db3", new LogStream(1, 1001, [], 1001, new ReadPoint(1001, [1001, 0])));

        Assert.Equal(2, db["db3"].Epoch);
    }

    [Fact]
    public void A_storage_node_refuses_an_earlier_writer_even_after_a_reboot()
    {
        var db = new AuroraCluster();
        db.Run.Call("c1", "A1", new ReadLogState(5));

        db.Crash("A1").Restart("A1");

        Assert.Null(db.Run.Call("c1", "A1", new ReadLogState(4), 10.Milliseconds()));
        Assert.Null(db.Run.Call("c1", "A1", new WriteRecords(4, 0, [], [], new(0, [0, 0])), 10.Milliseconds()));
    }

    [Theory, InlineData(3), InlineData(30), InlineData(300)]
    public void A_slow_network_needs_only_the_longer_times_that_the_readme_names(int milliseconds)
    {
        var delay = milliseconds.Milliseconds();
        var options =
            new AuroraOptions
            {
                HeartbeatInterval = delay,
                Lease = 4 * delay,
                FailureTimeout = 5 * delay,
                RetryAfter = 5 * delay,
            };
        var db = new AuroraCluster(options: options, network: new() { Delay = Delay.Constant(delay) });

        db.RunFor(10 * delay).Put("a", "1").Crash("db1").RunFor(20 * delay);

        Assert.Equal("1", db.Get("a"));
    }

    /// <summary>Recovery 2 has missed record 1001, and recovery 3 has kept it.</summary>
    [Fact]
    public void The_range_of_an_interrupted_recovery_hides_no_record_that_a_later_one_has_kept()
    {
        var db = new AuroraCluster(databases: 1, options: new() { KeepsWholeLog = true }).Put("a", "1");
        while (db["db1"].Epoch < 3) db.Crash("db1").Restart("db1").Get("a");
        foreach (var node in AuroraCluster.Storage) Send(db, node, new GossipReply(0, [], [new(1, 2000, 2)]));

        db.Crash("db1").Restart("db1");

        Assert.Equal("1", db.Get("a"));
    }

    private static void Send(AuroraCluster db, NodeId to, Message message) =>
        db.Run.Call("c1", to, message, 20.Milliseconds());
}
