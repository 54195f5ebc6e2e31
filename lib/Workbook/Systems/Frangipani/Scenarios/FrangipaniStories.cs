using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
internal static class FrangipaniStories
{
    private static readonly NetworkOptions ConstantDelay = new() { Delay = Delay.Constant(0.5.Milliseconds()) };

    /// <summary>A dead workstation's log, with an old delete in it, is replayed.</summary>
    public static ScenarioRun PlayOldLog(FrangipaniRules? rules) => ReplayOldLog(rules).Play(fs =>
    {
        const int versionAfterDelete = 3;
        var replayRequest = fs.Run.Trace.Records.First(record => record.Message is Recover);

        // The picture blames the last write of a block, which is the replay's.
        fs.Run.View = fs.Run.View with { CanShowViolation = record => record.Message is WriteBlock };
        fs.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, WriteBlock { Inode.Names.Count: 0 } write) => record.Index < replayRequest.Index
                ? $"ws1 deletes f, and saves version {write.Inode.Version} of photos."
                : $"The replay writes ws1's version {write.Inode.Version} again.",
            (TraceKind.Delivered, WriteBlock write) when write.Inode.Version > versionAfterDelete =>
                $"ws2 creates a new f, and saves version {write.Inode.Version}.",
            (TraceKind.Fault, _) => "ws1 crashes. Its log still says “delete f”.",
            _ => null,
        });
        if (fs.Disk[FrangipaniCluster.Photos]!.Names!.Count == 0)
            fs.Run.Judge(FrangipaniProperties.Recovery, "ws2's f is gone");
    });

    /// <summary>ws1 moves cat from photos to trash, while ws2 looks for it in both.</summary>
    public static ScenarioRun Move(FrangipaniRules? rules = null) =>
        new FrangipaniCluster(workstations: 2, rules: rules, network: ConstantDelay).Play(fs =>
        {
            fs.Create("photos/cat", "ws1").Sync("ws1").List("trash", "ws2");
            fs.RunFor(1.Milliseconds()).DrawFromNow("ws1", "locks", "ws2");
            fs.Run.Network.SetDelay("ws1", "locks", Delay.Constant(10.Milliseconds()));
            fs.Do("ws1", ws1 => ws1.Move(FrangipaniCluster.Photos, FrangipaniCluster.Trash, "cat"));
            fs.RunFor(1.Milliseconds());
            fs.Run.Network.SetDelay("ws1", "locks", delay: null);
            fs.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
            {
                (TraceKind.Note, "ws1", _) => $"ws1 {record.Text}. Its request for that lock is slow.",
                (TraceKind.Sent, "ws1", Released) => "ws1 unlocks photos, which no longer contains cat.",
                (TraceKind.Note, "ws2", _) => $"ws2 {record.Text}.",
                _ => null,
            });

            var photos = fs.List("photos", "ws2");
            fs.RunFor(1.Milliseconds());
            var trash = fs.List("trash", "ws2");
            var isMissing = photos.Length == 0 && trash.Length == 0;
            fs.Run.Judge(isMissing ? FrangipaniProperties.ForVanishedFile("cat") : null);
        });

    /// <summary>ws1 creates cat, and crashes after its first write to Petal.</summary>
    public static ScenarioRun HalfSaved(FrangipaniRules? rules = null) =>
        new FrangipaniCluster(workstations: 2, rules: rules, network: ConstantDelay).Play(fs =>
        {
            fs.Create("photos/cat", "ws1").RunFor(1.Milliseconds()).DrawFromNow("ws1", "petal", "ws2", "locks");
            fs.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
            {
                (TraceKind.Sent, "ws1", WriteLog) => "ws1 writes the log record that describes the new file.",
                (TraceKind.Sent, "ws1", WriteBlock) => "ws1 writes the directory, which now lists cat.",
                (TraceKind.Fault, _, _) => "ws1 crashes before it writes anything else.",
                (TraceKind.Sent, _, LogRead { Records: [] }) => "ws1's log is empty, so ws2 cannot finish the job.",
                (TraceKind.Sent, "ws2", WriteBlock) => "ws2 finishes the job from ws1's log.",
                _ => null,
            });

            // A message takes 0.5 ms, so ws1 crashes before its first write is acknowledged.
            fs.Do("ws1", ws1 => ws1.Sync()).RunFor(0.75.Milliseconds()).Crash("ws1").RunFor(35.Seconds());

            // The picture blames the reply that carries ws1's log.
            fs.Run.View = fs.Run.View with { CanShowViolation = record => record.Message is LogRead };

            var photos = fs.Disk[FrangipaniCluster.Photos]!;
            var file = fs.Disk[photos.Names!["cat"]];
            fs.Run.Judge(file is null ? FrangipaniProperties.ForDanglingName("cat") : null);
        });

    private static FrangipaniCluster ReplayOldLog(FrangipaniRules? rules) =>
        new FrangipaniCluster(workstations: 3, rules: rules, network: ConstantDelay)
            .Create("photos/f", "ws1").Sync("ws1").Remove("photos/f", "ws1").Sync("ws1")
            .Create("photos/f", "ws2").Sync("ws2").Crash("ws1").RunFor(100.Seconds());
}
