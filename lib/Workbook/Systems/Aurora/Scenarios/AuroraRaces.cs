using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// Runs in which a message or a crash comes at the worst moment, which random faults rarely hit.
/// The seed draws only the delays of messages.
/// </summary>
public static class AuroraRaces
{
    private static readonly Property OneMoment = new(
        "Consistent reads", "A replica shows the database as it was at one moment.", "A read mixes two moments");

    private static readonly Property Current = new(
        "Current replicas", "A replica is only a few milliseconds behind.", "A replica lags", PropertyKind.Cost);

    private static readonly AuroraOptions NoCache = new() { CachedPages = 0 };

    /// <summary>The writer overwrites all keys while a replica is reading them.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun LongRead(Schedule schedule) =>
        new AuroraCluster(seed: schedule, options: new() { CachedPages = schedule.Seed % 2 == 0 ? 0 : 9 }).Play(db =>
        {
            string[] keys = ["a", "b", "bb", "c", "d", "e"];
            foreach (var key in keys) db.Put(key, "old");
            db.RunFor(10.Milliseconds()).Do("c2", async client =>
            {
                foreach (var key in keys) await client.Put(key, "new");
            });
            (string, string)[] puts = [.. keys.Select(key => (key, "old")), .. keys.Select(key => (key, "new"))];
            Expect(db, "db2", keys, puts, done: keys.Length);
            Expect(db.RunFor(100.Milliseconds()), "db2", keys, puts, done: puts.Length);
        });

    /// <summary>c2 reads a key whose new record reaches no node. Then the writer crashes.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun ReadBeforeCommit(Schedule schedule) => new AuroraCluster(seed: schedule).Play(db =>
    {
        db.Put("a", "old").Run.Network.Hold(held => held is { From.Name: "db1", Message: WriteRecords });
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
        var network = db.Put("a", "1").Run.Network;
        network.Hold(held => held is { To.Name: "db1", Message: ReadPageReply });
        db.CutOneWay("db1", AuroraCluster.Control);
        db.Do("c1", client => client.Get("e")).Put("e", "1", "c2").Heal().RunFor(15.Milliseconds()).Put("a", "2", "c2");
        db.RunFor(5.Milliseconds());
        network.ReleaseAll();
        Expect(db.RunFor(5.Milliseconds()), "db1", ["e", "a"], [("a", "1"), ("e", "1"), ("a", "2")], done: 2);
    });

    /// <summary>A writer has used all its record numbers, and is replaced while it waits.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun NoNumbersLeft(Schedule schedule) =>
        new AuroraCluster(seed: schedule, options: new() { Allocation = 4 }).Play(db =>
        {
            var network = db.Put("a", "1").Run.Network;
            network.Hold(held => held is { From.Name: "db1", Message: WriteRecords });
            for (var count = 0; count < 3; count++) db.Run.Call("c1", "db1", new Transfer(1), 10.Milliseconds());
            db.CutOneWay("db1", AuroraCluster.Control);
            db.RunFor(80.Milliseconds()).Heal().RunFor(20.Milliseconds());
            network.ReleaseAll();
            db.Put("a", "2").Quiesce(["a"]);
        });

    /// <summary>All storage nodes reboot, and then a replaced writer sends them a record.</summary>
    /// <inheritdoc cref="LongRead"/>
    public static ScenarioRun OldWriterAfterReboot(Schedule schedule) => new AuroraCluster(seed: schedule).Play(db =>
    {
        db.Put("a", "1").CutOneWay("db1", AuroraCluster.Control);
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
        var network = db.Put("a", "1").Run.Network;
        network.Hold(held => held.Message switch
        {
            WriteRecords write => write.Epoch == 2 || (write.Epoch == 1 && held.To != "A1"),
            ReadLogState read => read.Epoch == 2 && !AuroraCluster.Storage.Take(3).Contains(held.To),
            _ => held.Message is Gossip,
        });
        db.Do("c1", client => client.Put("a", "2")).RunFor(5.Milliseconds()).Crash("db1").Crash("c1");
        db.RunFor(80.Milliseconds()).Run.Call("c2", "db2", new ReplicaRead(["a"]), 100.Milliseconds());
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
            var network = db.Put("a", "1").RunFor(5.Milliseconds()).Run.Network;
            network.Hold(held => held.Message is Gossip || (held.Message is WriteRecords && held.To != "C2"));
            db.Do("c1", client => client.Put("a", "2")).RunFor(10.Milliseconds()).Crash("db1").Crash("c1");
            network.Hold(held => held.Message is Gossip || held.To == "C2");
            db.Put("e", "1", "c2");
            network.Hold(held => held.Message is Gossip || (held.Message is ReadPage && held.To != "C2"));
            db.Get("a", "c2");
            db.Crash("C2").Run.Network.Hold(null);
            db.Get("a", "c2");
        });

    /// <summary>A replica must show a prefix of the puts, with all those that are done.</summary>
    private static void Expect(
        AuroraCluster db, NodeId replica, string[] keys, (string Key, string Value)[] puts, int done)
    {
        // A replica may refuse a read while it catches up, which only sends the client elsewhere.
        var seen = db.Run.Call("c1", replica, new ReplicaRead(keys)) as ReplicaReadReply;
        db.Run.Judge(Current, seen is null ? $"{replica} does not answer." : null);
        var shown = $"{replica} shows {string.Join(", ", keys.Select(key => $"{key} = “{seen!.Values[key]}”"))}.";
        var moment = Enumerable.Range(0, puts.Length + 1).LastOrDefault(IsShown, -1);
        db.Run.Judge(OneMoment, moment < 0 ? shown : null).Judge(Current, moment < done ? shown : null);

        bool IsShown(int count) =>
            keys.All(key => seen!.Values[key] == puts.Take(count).LastOrDefault(put => put.Key == key).Value);
    }
}
