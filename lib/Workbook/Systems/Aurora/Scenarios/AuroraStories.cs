using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
public static class AuroraStories
{
    /// <summary>One record is lost, the next reaches all copies, and the writer crashes.</summary>
    public static Story TellGapStory(AuroraRules? rules = null)
    {
        var db = StartCluster(rules).Put("a", "old").Put("e", "old").RunFor(2.Milliseconds());
        List<StoryFrame> frames = [];
        frames.Add(DrawFrame(db, "The keys a and e are both “old”, and all six nodes have both records."));

        db.Run.Network.Hold(held => held.Message is WriteRecords { Group: 0 } && held.From == "db1");
        db.Do("c1", client => client.Put("a", "new")).RunFor(3.Milliseconds());
        frames.Add(DrawFrame(db, $"c1 writes the key a. Its record {db.Log.Last().Lsn} is stuck in the network."));

        db.Do("c2", client => client.Put("e", "new")).RunFor(8.Milliseconds());
        var isDone = db.History.Operations[^1].Outcome != Outcome.Unknown;
        var answer = isDone ? "c2 is told “done”" : "c2 still has to wait";
        var afterGap = DrawFrame(db, $"c2 writes e = new. Its record reaches all six nodes, and {answer}.");
        frames.Add(afterGap with { IsWhereRuleActs = true });

        db.Crash("db1").Crash("c1").Crash("c2").Restart("c2");
        var value = db.Get("e", "c2");
        frames.Add(DrawFrame(
            db, $"The database crashes. Recovery discards the record after the gap, and c2 reads e = {value}."));
        return isDone && value != "new"
            ? new("c2's write is lost", frames) { Subtitle = Property.Linearizability.Subtitle }
            : new("No finished write is lost", frames);
    }

    /// <summary>db2 takes over while db1 is still alive, and c2 still writes to db1.</summary>
    public static ScenarioRun OldWriter(AuroraRules? rules = null) => StartCluster(rules).Play(db =>
    {
        db.Put("x", "old").CutOneWay("db1", AuroraCluster.ControlPlaneId);
        db.CutOneWay("c1", "db1");
        db.Put("x", "old").RunFor(5.Milliseconds()).DrawFromNow("c2", "db1", "A1", "db2", "c1");
        db.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
        {
            (TraceKind.Sent, "c2", Put) => "db2 has taken over, with epoch 2. c2 still sends “new” to db1.",
            (TraceKind.Sent, "A1", WriteRecordsReply) =>
                "A1 and the other nodes have seen epoch 2, yet they acknowledge db1's record from epoch 1.",
            (TraceKind.Delivered, "c2", KeyValueReply { Err: Err.Ok }) when record.Peer == "db1" =>
                "db1 has its quorum, and says “done”.",
            (TraceKind.Delivered, "c1", KeyValueReply { Value: "old" }) =>
                "db2 read the log when it took over, and never looks for later records from db1. It answers “old”.",
            _ => null,
        });
        db.Do("c2", client => client.Put("x", "new")).RunFor(8.Milliseconds()).Get("x");
    });

    /// <summary>A cluster whose writer has already cached the page of the key a.</summary>
    private static AuroraCluster StartCluster(AuroraRules? rules)
    {
        var constantDelay = new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) };
        var options = new AuroraOptions { KeepsWholeLog = true, CachedPages = 100 };
        var db = new AuroraCluster(rules: rules, options: options, network: constantDelay);
        db.Get("a");
        return db;
    }

    private static StoryFrame DrawFrame(AuroraCluster db, string sentence) =>
        new(sentence, AuroraDiagrams.DrawCopies(db));
}
