using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Aurora;

/// <summary>Aurora's stage: the log goes to six copies in three zones (§2, §4).</summary>
public sealed class AuroraStage() : SystemStage<AuroraCluster, AuroraRules>(AuroraRules.Table)
{
    internal static readonly Property Durability = new(
        "Durability", "A write that was acknowledged survives a crash.", "A finished put is lost");

    internal static readonly int PageOfX = Page.CreateInitial(Page.Root).LeafOf("x");
    private static readonly int GroupOfX = LogRecord.GroupOf(PageOfX);

    /// <summary>The log with which the stage begins. These keys share a page.</summary>
    private static readonly SetKey[] FirstChanges = [new("y", "7"), new("z", "4"), new("x", "0")];

    private readonly RisingValue _x = new();
    private AuroraCaptions _captions = null!;
    private AuroraStagePicture _picture = null!;

    protected internal override string Title => "How many copies are enough?";

    protected internal override string FreePlayPrompt =>
        "Click storage nodes to crash them, then put x. How many can the database do without? Crash db1, too.";

    protected internal override string Introduction =>
        "The database db1 keeps its data on six storage nodes, in three data centers called zones.";

    protected internal override IEnumerable<StageScenario> Scenarios => AuroraStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScore(Violation);

    protected internal override StageView Picture => _picture.Draw(Violation, _captions.AnsweredUpTo);

    protected internal override string VisibleMachines => "c1 control A1 A2 db1 B1 B2 C1 C2";

    protected internal override string PeopleAtMachines => "c1 Alice";

    protected internal override string LinkedGroups =>
        "db1 c1, db1 control, db1 A1, db1 A2, db1 B1, db1 B2, db1 C1, db1 C2";

    protected internal override TimeSpan VirtualTimePerSecond => 2.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(AuroraRules.WriteQuorumOfFour),
        nameof(AuroraRules.FourAreEnough),
        nameof(AuroraRules.ReadWhereComplete));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("c1", "put x", _x.Put),
        new("c1", "get x", _picture.GetX) { IsRead = true },
        new("db1", "drop cached x", DropCachedPage),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read x from storage while five disks are down", () => _captions.HasReadFromLastNode)
        {
            Hint = "db1 asks storage only for a page that it does not have in its cache.",
            Lesson = "A normal read needs no quorum. db1 remembers which nodes have confirmed which records, so it "
                + "can ask a single node that is up to date. Only recovery needs three answers.",
            SolutionScript = """
                seed 1 until 0.08s
                0.1ms crash C1 — Five disks are left.
                0.2ms crash C2 — Four.
                0.3ms crash B2 — Three. Puts would have to wait now.
                0.4ms crash B1 — Two.
                0.5ms crash A2 — One.
                0.6ms db1 drop cached x — Make db1 depend on storage.
                0.7ms c1 get x — Is one disk enough?
                """,
        },
        new("get a write to a node that db1 can't reach", () => _captions.HasGossiped)
        {
            Hint = "db1 is not the only machine that talks to a storage node. Be patient.",
            Lesson = "Storage nodes compare their logs and fill each other's gaps. This is called gossip. "
                + "So the database can move on after four answers, and never has to look after the slow nodes.",
            SolutionScript =
                "seed 1; 0.1ms cut db1 B1 — B1 will miss the next record.; 0.2ms c1 put x — Who will tell B1?",
        },
        new("reboot db1, and keep a put with one copy", () => _captions.HasRescuedRecord)
        {
            Hint = "Only A1 has this put. db1 believes the first three logs that it gets after a crash.",
            Lesson = "db1 can't know whether the three silent nodes have the put, too. It may have been done, so db1 "
                + "keeps it, and copies it. A put without an answer may or may not have happened.",
            SolutionScript = """
                seed 1
                0ms crash A2; 0ms crash B1; 0ms crash B2; 0ms crash C1; 0ms crash C2; 0.1ms c1 put x
                1.2ms crash db1 — db1 forgets that this put was never done.
                1.4ms restart B1 — Recovery needs three logs.
                1.6ms restart C1 — A1 has to be one of the three.
                1.8ms restart db1 — One log has the put, and two don't.
                """,
            WhyTooLate = ExplainMissedRescue,
        },
        new("read an old x from storage", () => Violation is not null && Violation.Property != Durability)
        {
            Hint = "All storage is down now. Look at the logs: whose x would be old? And when does db1 ask?",
            Lesson = "Aurora reads from a single node, not from a quorum. That is safe only because the database "
                + "numbers its log records, and takes a page only from a node that has all of them.",
            SolutionScript = """
                seed 1 until 0.03s; without ReadWhereComplete
                0ms crash C1; 0ms crash C2; 0.1ms c1 put x
                1.2ms crash A1; 1.2ms crash A2; 1.2ms crash B1; 1.2ms crash B2
                1.5ms restart C1 — Bring back a node that has missed the put.
                1.7ms db1 drop cached x — Make db1 depend on storage.
                2ms c1 get x — Only C1 can answer.
                """,
            WhyTooLate = () => _picture.NewestRecordCopies == AuroraCluster.Storage.Count && _x.HighestWritten > 0
                ? "All six nodes have caught up, so no disk has an old x."
                : null,
            HowRulePrevents = record => record is { Kind: TraceKind.Delivered, Message: ReadPageReply { Page: null } }
                ? $"db1 said which log record the page must include. {record.Peer} lacks that record, so it refused."
                : null,
        },
    ];

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(AuroraRules.WriteQuorumOfFour) => "A put needs four copies",
        nameof(AuroraRules.FourAreEnough) => "Don't wait for all six copies",
        _ => "Read only from a node with a complete log",
    };

    protected override AuroraCluster Boot(Schedule schedule, AuroraRules rules)
    {
        var options = new AuroraOptions
        {
            HeartbeatInterval = 1.5 * VirtualTimePerSecond,
            Lease = 4 * VirtualTimePerSecond,
            FailureTimeout = 5 * VirtualTimePerSecond,
            RetryAfter = 8 * VirtualTimePerSecond,
            GossipEvery = 6 * VirtualTimePerSecond,
            KeepsWholeLog = true,
        };
        var network = new NetworkOptions { Delay = Delay.Constant(0.2.Milliseconds()) };
        var aurora = new AuroraCluster(databases: 1, clients: 1, schedule, rules, options, network);
        aurora.RunFor(2.1.Milliseconds());
        foreach (var change in FirstChanges) aurora.Put(change.Key, change.Value!);

        _picture = new(aurora.Run, _x, FirstChanges);
        _captions = new(aurora, rules.Quorum, IsFirstMention, _picture);
        aurora.Run.Always(() => IsLogCutBefore(_captions.AnsweredUpTo)
            ? new Violation(Durability, "db1 had said “done”, but finds the put in none of the logs it got.")
            : null);
        return aurora;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        AuroraCluster.Storage.Contains(machine) ? Shape.Disk : base.ShapeOf(machine);

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        StorageNode => _picture.IsInReadQuorum(process.Self) ? new("replied", Emphasis.Active, Hue: 2) : new(""),
        AuroraDatabase { IsWriter: true } => new("database", Emphasis.Leader),
        AuroraDatabase => new("recovers", Emphasis.Active),
        ControlPlane => new(""),
        _ => new("client"),
    };

    /// <summary>
    /// A message without a label is hidden, such as those of the volume's second protection group,
    /// which stays empty.
    /// </summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        WriteRecords when IsLogCutBefore(_captions.AnsweredUpTo) => null,
        // On this stage, only a recovery's write has read point 0. It carries the whole log.
        WriteRecords { Records: [.., var last] } write => write.MinReadPoint.Lsn == 0 ? "log" : $"x = {ValueOf(last)}",
        WriteRecordsReply { Complete: > 0 } => "ok",
        ReadPage read => read.Page == PageOfX ? "page of x?" : "index page?",
        ReadPageReply { Page: { } page } => page.Keys.TryGetValue("x", out var value) ? $"page: x = {value}" : "index",
        ReadPageReply => "I am behind",
        ReadLogState => "log?",
        LogState => "my log",
        GossipReply { Records: [.., var last] } => $"log up to x = {ValueOf(last)}",
        GetWriter or GetWriterReply => "",
        _ => RisingValue.LabelOf(message),
    };

    protected internal override Violation? Judge() => _x.RewordStaleRead(base.Judge());

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.TrackEvent(record);
        return _captions.Explain(record);
    }

    /// <summary>The value of x that a record sets.</summary>
    internal static string? ValueOf(LogRecord record) => ((SetKey)record.Change).Value;

    /// <summary>The number of nodes that have acknowledged a record.</summary>
    internal static int CountAcknowledgments(AuroraDatabase writer, LogRecord record) =>
        AuroraCluster.Storage.Count(node => writer.Marks.CompleteAt(node, GroupOfX) >= record.Lsn);

    private static async Task<string> DropCachedPage(Process process)
    {
        var database = (AuroraDatabase)process;
        await database.DropPage(PageOfX);
        return database.Cache.ContainsKey(PageOfX) ? "not before x is stored" : "";
    }

    private string? ExplainMissedRescue()
    {
        if (_picture.NewestRecordCopies is > 1 and < 6 && !_captions.IsRescuingRecord)
            return "The put has reached a second disk.";
        return _picture.IsNewestDropped ? "db1 has recovered without A1's log, so it has dropped the put." : null;
    }

    /// <summary>Whether db1 is recovering, and has ended the log before that record.</summary>
    private bool IsLogCutBefore(long lsn) =>
        Run["db1"].Process is AuroraDatabase { IsWriter: false, DurablePoint.Lsn: > 0 } database
            && database.DurablePoint.Lsn < lsn;
}
