using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// Runs in which a message or a crash comes at the worst moment, which random faults rarely hit.
/// The seed draws only the delays of messages.
/// </summary>
public static class AuroraRaces
{
    private static readonly Property ConsistentReads = new(
        "Consistent reads", "A replica shows the database as it was at one moment.", "A read mixes two moments");

    private static readonly Property CurrentReplicas = new(
        "Current replicas", "A replica is only a few milliseconds behind.", "A replica lags", PropertyKind.Cost);

    private static readonly AuroraOptions NoCache = new() { CachedPages = 0 };

    /// <summary>The writer overwrites all keys while a replica is reading them.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun LongRead(Schedule schedule)
    {
        // Half of the seeds have no cache, and the others have room for every page.
        var options = new AuroraOptions { CachedPages = schedule.Seed % 2 == 0 ? 0 : 9 };
        return new AuroraCluster(seed: schedule, options: options).Play(db =>
        {
            string[] keys = ["a", "b", "bb", "c", "d", "e"];
            foreach (var key in keys) db.Put(key, "old");
            db.RunFor(10.Milliseconds()).Do("c2", async client =>
            {
                foreach (var key in keys) await client.Put(key, "new");
            });

            (string, string)[] puts = [.. keys.Select(key => (key, "old")), .. keys.Select(key => (key, "new"))];
            CheckReplica(db, "db2", keys, puts, finishedPuts: keys.Length);
            db.RunFor(100.Milliseconds());
            CheckReplica(db, "db2", keys, puts, finishedPuts: puts.Length);
        });
    }

    /// <summary>c2 reads a key whose new record reaches no node. Then the writer crashes.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun ReadBeforeCommit(Schedule schedule) => new AuroraCluster(seed: schedule).Play(db =>
    {
        db.Put("a", "old");
        db.Run.Network.Hold(held => held is { From.Name: "db1", Message: WriteRecords });
        db.Do("c1", client => client.Put("a", "new")).RunFor(5.Milliseconds());
        db.Do("c2", client => client.Get("a")).RunFor(5.Milliseconds()).Crash("db1").Crash("c1");
        db.RunFor(150.Milliseconds()).Get("a", "c2");
    });

    /// <summary>A record reaches one node per zone, and recovery asks the other three.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun OneCopyPerZone(Schedule schedule) => new AuroraCluster(seed: schedule).Play(db =>
    {
        db.Put("a", "old").Cut("db1", "A2", "B2", "C2").Cut("db2", "A1", "B1", "C1");
        db.Do("c1", client => client.Put("a", "new")).RunFor(10.Milliseconds()).Crash("db1");
        db.RunFor(100.Milliseconds()).Quiesce(["a"]);
    });

    /// <summary>A writer asks for a page, and has been replaced when the page arrives.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun LatePage(Schedule schedule) => new AuroraCluster(seed: schedule).Play(db =>
    {
        db.Put("a", "1");
        var network = db.Run.Network;
        network.Hold(held => held is { To.Name: "db1", Message: ReadPageReply });
        db.CutOneWay("db1", AuroraCluster.ControlPlaneId);
        db.Do("c1", client => client.Get("e")).Put("e", "1", "c2");
        db.Heal().RunFor(15.Milliseconds()).Put("a", "2", "c2");
        db.RunFor(5.Milliseconds());
        network.ReleaseAll();
        db.RunFor(5.Milliseconds());
        CheckReplica(db, "db1", keys: ["e", "a"], puts: [("a", "1"), ("e", "1"), ("a", "2")], finishedPuts: 2);
    });

    /// <summary>A writer has used all its record numbers, and is replaced while it waits.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun NoNumbersLeft(Schedule schedule) =>
        new AuroraCluster(seed: schedule, options: new() { LsnAllocationLimit = 4 }).Play(db =>
        {
            db.Put("a", "1");
            var network = db.Run.Network;
            network.Hold(held => held is { From.Name: "db1", Message: WriteRecords });
            for (var count = 0; count < 3; count++) db.Run.Call("c1", "db1", new Transfer(1), 10.Milliseconds());
            db.CutOneWay("db1", AuroraCluster.ControlPlaneId);
            db.RunFor(80.Milliseconds()).Heal().RunFor(20.Milliseconds());
            network.ReleaseAll();
            db.Put("a", "2").Quiesce(["a"]);
        });

    /// <summary>All storage nodes reboot, and then a replaced writer sends them a record.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun OldWriterAfterReboot(Schedule schedule) => new AuroraCluster(seed: schedule).Play(db =>
    {
        db.Put("a", "1").CutOneWay("db1", AuroraCluster.ControlPlaneId);
        db.CutOneWay("c1", "db1");
        db.Put("a", "2").RunFor(10.Milliseconds());
        foreach (var node in AuroraCluster.Storage) db.Crash(node).Restart(node);
        db.Put("a", "3", "c2").Get("a");
    });

    /// <summary>
    /// A recovery finds a record on one node, and a client reads before that record has four
    /// copies. Then the node and the database crash.
    /// </summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun ReadDuringRecovery(Schedule schedule) => new AuroraCluster(seed: schedule).Play(db =>
    {
        db.Put("a", "1");
        var network = db.Run.Network;

        // db1's record (epoch 1) reaches only A1. db2's recovery (epoch 2) reads the first three
        // nodes, A1 among them, and none of its writes arrives.
        network.Hold(held => held.Message switch
        {
            WriteRecords write => write.Epoch == 2 || (write.Epoch == 1 && held.To != "A1"),
            ReadLogState read => read.Epoch == 2 && !AuroraCluster.Storage.Take(3).Contains(held.To),
            _ => held.Message is Gossip,
        });
        db.Do("c1", client => client.Put("a", "2")).RunFor(5.Milliseconds()).Crash("db1").Crash("c1");
        db.RunFor(80.Milliseconds());
        db.Run.Call("c2", "db2", new ReplicaRead(["a"]), 100.Milliseconds());
        db.Crash("db2").Crash("A1").Restart("db1").Get("a", "c2");
    });

    /// <summary>
    /// One storage node has a record that a recovery has annulled without it. The new writer reads
    /// the page there, and then elsewhere.
    /// </summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun ReadAtStaleCopy(Schedule schedule) =>
        new AuroraCluster(seed: schedule, options: NoCache).Play(db =>
        {
            db.Put("a", "1").RunFor(5.Milliseconds());
            var network = db.Run.Network;
            network.Hold(held => held.Message is Gossip || (held.Message is WriteRecords && held.To != "C2"));
            db.Do("c1", client => client.Put("a", "2")).RunFor(10.Milliseconds()).Crash("db1").Crash("c1");
            network.Hold(held => held.Message is Gossip || held.To == "C2");
            db.Put("e", "1", "c2");
            network.Hold(held => held.Message is Gossip || (held.Message is ReadPage && held.To != "C2"));
            db.Get("a", "c2");
            db.Crash("C2");
            network.Hold(condition: null);
            db.Get("a", "c2");
        });

    /// <summary>A replica must show a prefix of the puts, with all those that are done.</summary>
    private static void CheckReplica(
        AuroraCluster db, NodeId replica, string[] keys, (string Key, string Value)[] puts, int finishedPuts)
    {
        // A replica may refuse a read while it catches up, which only sends the client elsewhere.
        var reply = db.Run.Call("c1", replica, new ReplicaRead(keys)) as ReplicaReadReply;
        db.Run.Judge(CurrentReplicas, reply is null ? $"{replica} does not answer." : null);

        var entries = keys.Select(key => $"{key} = “{reply!.Values[key]}”");
        var sentence = $"{replica} shows {string.Join(", ", entries)}.";
        var shownPuts = Enumerable.Range(0, puts.Length + 1).LastOrDefault(IsStateAfter, defaultValue: -1);
        db.Run.Judge(ConsistentReads, shownPuts < 0 ? sentence : null);
        db.Run.Judge(CurrentReplicas, shownPuts < finishedPuts ? sentence : null);

        bool IsStateAfter(int putCount) => keys.All(key => reply!.Values[key] == ValueAfter(putCount, key));

        string? ValueAfter(int putCount, string key) => puts.Take(putCount).LastOrDefault(put => put.Key == key).Value;
    }
}
