using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>Aurora's stage: the log goes to six copies in three zones (§2, §4).</summary>
public sealed class AuroraStage() : SystemStage<AuroraCluster, AuroraRules>(AuroraRules.Table)
{
    private static readonly Property Durability = new(
        "Durability", "A write that was acknowledged survives a crash.", "A finished put is lost");

    internal const int ReadQuorum = 3;

    private static readonly int PageOfX = Page.First(Page.Root).LeafOf("x");
    private static readonly int Group = LogRecord.GroupOf(PageOfX);

    private readonly RisingValue _x = new();
    private int _quorum;
    private AuroraStageExplanation _explanation = null!;

    protected internal override string Title => "How many copies are enough?";

    protected internal override string Invitation =>
        "Click storage nodes to crash them, then put x. How many can the database do without? Crash db1, too.";

    protected internal override string Introduction =>
        "The database db1 keeps its data on six storage nodes, in three data centers called zones.";

    protected internal override string Opening => """
        seed 1 until 0.008s
        0ms c1 put x
        1.2ms crash C1 — A fire breaks out in zone C.
        1.4ms crash C2 — It takes the whole zone.
        1.6ms c1 put x — Can the database still write?
        4ms db1 forget x
        4.5ms c1 get x
        """;

    protected internal override string Layout => "c1 control | Zone A: A1 A2 / db1 / Zone B: B1 B2 | Zone C: C1 C2";

    protected internal override string Cables => "db1 c1, db1 control, db1 A1, db1 A2, db1 B1, db1 B2, db1 C1, db1 C2";

    protected internal override TimeSpan Pace => 2.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(AuroraRules.WriteQuorumOfFour),
        nameof(AuroraRules.FourAreEnough),
        nameof(AuroraRules.ReadWhereComplete));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        [new("c1", "put x", _x.Put), new("c1", "get x", _x.Get) { IsRead = true }, new("db1", "forget x", Forget)];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("block a put while half of the storage still works", () => _explanation.IsStuck)
        {
            Hint = "Crash a whole zone and one more storage node. Then press “put x”.",
            Lesson = "A write needs four copies, so it waits. But nothing is lost: every finished write is on at least "
                + "one of the three survivors. Aurora's data outlives a zone plus one node, “AZ+1”.",
            Solution = """
                seed 1
                0.1ms crash C1 — Five nodes are enough.
                0.2ms crash C2 — So are four.
                0.3ms crash B2 — Now only three are left.
                0.4ms c1 put x — Will this put finish?
                """,
        },
        new("get a write to a node that db1 can't reach", () => _explanation.HasGossiped)
        {
            Hint = "Cut the cable between db1 and one storage node. Press “put x”, and wait a few seconds.",
            Lesson = "Storage nodes compare their logs and fill each other's gaps. This is called gossip. "
                + "So the database can move on after four answers, and never has to look after the slow nodes.",
            Solution = "seed 1; 0.1ms cut db1 B1 — B1 will miss the next record.; 0.2ms c1 put x — Who will tell B1?",
        },
        new("read an old x from storage", () => Broken is not null && Broken.Property != Durability)
        {
            Hint = "Zone C has missed a put, and now all storage is down. Restart C1, press “forget x”, then “get x”.",
            Lesson = "Aurora reads from a single node, not from a quorum. That is safe only because the database "
                + "numbers its log records, and takes a page only from a node that has all of them.",
            Solution = """
                seed 1 until 0.03s; without ReadWhereComplete
                0ms crash C1; 0ms crash C2; 0.1ms c1 put x
                1.2ms crash A1; 1.2ms crash A2; 1.2ms crash B1; 1.2ms crash B2
                1.5ms restart C1 — Bring back a node that has missed the put.
                1.7ms db1 forget x — Make db1 depend on storage.
                2ms c1 get x — Only C1 can answer.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: ReadPageReply { Page: null } }
                ? $"db1 said which log record the page must include. {record.Peer} lacks that record, so it refused."
                : null,
        },
        new("make db1 lose a put that is done", () => Broken?.Property == Durability)
        {
            Hint = "A put has reached only A1, A2 and B1, and then the power failed. "
                + "Restart the three storage nodes that have missed the put, and db1.",
            Lesson = "Three nodes had the put, and db1 heard from the other three. Real Aurora writes to four and "
                + "recovers from three. 4 + 3 is more than 6, so the two quorums always share a node.",
            Solution = """
                seed 1; without WriteQuorumOfFour
                0ms crash B2; 0ms crash C1; 0ms crash C2; 0.1ms c1 put x
                1.2ms crash A1; 1.2ms crash A2; 1.2ms crash B1; 1.2ms crash db1
                1.5ms restart B2 — B2 has missed the put.
                1.7ms restart C1 — So has C1.
                1.9ms restart C2 — So has C2.
                2.1ms restart db1 — db1 trusts the first three logs that it gets.
                """,
            Stopped = _ => _quorum > ReadQuorum && HasRecoveredBefore(_explanation.OnThreeCopies)
                ? "db1 drops the put, but that put was never done. It had three copies, and “done” takes four."
                : null,
        },
    ];

    protected override AuroraCluster Boot(Schedule schedule, AuroraRules rules)
    {
        _quorum = rules.Quorum;
        var options = new AuroraOptions
        {
            Beat = 1.5 * Pace,
            Lease = 4 * Pace,
            Silence = 5 * Pace,
            RetryAfter = 8 * Pace,
            GossipEvery = 6 * Pace,
            KeepsWholeLog = true,
        };
        var network = new NetworkOptions { Delay = Delay.Constant(0.2.Milliseconds()) };
        var aurora = new AuroraCluster(1, 1, schedule, rules, options, network);
        _explanation = new AuroraStageExplanation(aurora, rules.Quorum, IsFirst);
        aurora.RunFor(2.1.Milliseconds()).Put("x", "0");
        aurora.Run.Always(() => HasRecoveredBefore(_explanation.AnsweredUpTo)
            ? new Violation(Durability, "db1 had said “done”, but finds the put in none of the logs it got.")
            : null);
        return aurora;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name is ['A' or 'B' or 'C', _] ? Shape.Disk : base.ShapeOf(machine);

    protected internal override MachineLook Look(Process process) => process switch
    {
        StorageNode node => new MachineLook("log")
            .With("", node.Copies[Group].Records.Select(record => RisingValue.ChipOf(ValueOf(record)))),
        AuroraDatabase { IsWriter: true } writer => LookOfWriter(writer),
        AuroraDatabase => new("recovers", Emphasis.Active),
        ControlPlane => new("watches db1"),
        _ => new("client"),
    };

    /// <summary>The volume has a second protection group, which stays empty and hidden.</summary>
    protected internal override string? Label(Message message) => message switch
    {
        WriteRecords { Records: [.., var last] } write => write.MinReadPoint.Lsn == 0 ? "log" : $"x = {ValueOf(last)}",
        WriteRecordsReply { Complete: > 0 } => "ok",
        ReadPage read => read.Page == PageOfX ? "page of x?" : "index page?",
        ReadPageReply { Page: { } page } => page.Keys.TryGetValue("x", out var value) ? $"page: x = {value}" : "index",
        ReadPageReply => "I am behind",
        ReadLogState => "log?",
        LogState => "my log",
        GossipReply { Records: [.., var last] } => $"log up to x = {ValueOf(last)}",
        WhoWrites or WriterIs => "",
        _ => RisingValue.Label(message),
    };

    protected internal override Violation? Judge() => _x.Reword(base.Judge());

    protected internal override string? Explain(TraceRecord record) => _explanation.Explain(record);

    /// <summary>The value of x that a record sets.</summary>
    internal static string? ValueOf(LogRecord record) => ((SetKey)record.Change).Value;

    /// <summary>The number of nodes that have acknowledged a record.</summary>
    internal static int Copies(AuroraDatabase writer, LogRecord record) =>
        AuroraCluster.Storage.Count(node => writer.Marks.CompleteAt(node, Group) >= record.Lsn);

    private static async Task<string> Forget(Process process)
    {
        await ((AuroraDatabase)process).Drop(PageOfX);
        return ((AuroraDatabase)process).Cache.ContainsKey(PageOfX) ? "not before x is stored" : "";
    }

    private MachineLook LookOfWriter(AuroraDatabase writer)
    {
        var open = writer.Marks.Open.FirstOrDefault();
        var status = open is null ? "database" : $"{Copies(writer, open)} of {_quorum} copies";
        var look = new MachineLook(status, Emphasis.Leader);
        return writer.Cache.TryGetValue(PageOfX, out var page)
            ? look.With("x =", RisingValue.ChipOf(page.Keys["x"], isTentative: open is not null))
            : look.With("x", "not in memory");
    }

    private bool HasRecoveredBefore(long lsn) =>
        Run["db1"].Process is AuroraDatabase { IsWriter: false, Point.Lsn: > 0 and var end } && end < lsn;
}
