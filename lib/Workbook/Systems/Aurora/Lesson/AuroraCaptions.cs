using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Aurora.AuroraStage;

namespace Workbook.Aurora;

/// <summary>
/// Says what happens on the <see cref="AuroraStage"/>, and remembers the facts that its challenges
/// ask about.
/// </summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="quorum">The number of copies that a write needs.</param>
/// <param name="isFirstMention">Whether this pair of a topic and a detail is new.</param>
/// <param name="picture">Knows the disks that each record has reached.</param>
internal sealed class AuroraCaptions(
    AuroraCluster cluster, int quorum, Func<string, object?, bool> isFirstMention, AuroraStagePicture picture)
{
    /// <summary>Whether only one storage node was up when the latest page arrived.</summary>
    private bool _isPageFromLastNode;

    /// <summary>Whether the latest recovery has kept a record that was on only one disk.</summary>
    public bool IsRescuingRecord { get; private set; }

    /// <summary>The durable point when the writer last answered a client.</summary>
    public long AnsweredUpTo { get; private set; }

    /// <summary>Whether the client has got x from storage while only one node was up.</summary>
    public bool HasReadFromLastNode { get; private set; }

    /// <summary>Whether a recovery has copied a record that was on only one disk.</summary>
    public bool HasRescuedRecord { get; private set; }

    /// <summary>Whether gossip has brought a record to a node that db1 can't reach.</summary>
    public bool HasGossiped { get; private set; }

    private Simulation Run => cluster.Run;

    private AuroraDatabase? Database => Run["db1"].Process as AuroraDatabase;

    public string? Explain(TraceRecord record)
    {
        HasRescuedRecord |= IsRescuingRecord && record is { Kind: TraceKind.Delivered, Message: WriteRecordsReply };
        if (record is { Kind: TraceKind.Delivered, Message: ReadPageReply { Page: not null } })
            _isPageFromLastNode = AuroraCluster.Storage.Count(node => Run[node].IsUp) == 1;
        var isValueDelivered = record is { Kind: TraceKind.Delivered, Message: KeyValueReply { Value.Length: > 0 } };
        HasReadFromLastNode |= _isPageFromLastNode && isValueDelivered;

        return DescribeEvent(record);
    }

    private string? DescribeEvent(TraceRecord record) => (record.Kind, record.Message) switch
    {
        _ when record.Event is NodeCrashed && record.Node != "c1" => DescribeCrash(record.Node),
        _ when record.Event is NodeRestarted && record.Node == "db1" => "db1 boots again, with no data.",
        (TraceKind.Sent, WriteRecords { Records: [.., var last] } write) => DescribeWrite(write, last),
        (TraceKind.Delivered, WriteRecordsReply) when Database is { IsWriter: true } writer =>
            DescribeMissingQuorum(writer),
        (TraceKind.Sent, KeyValueReply reply) => DescribeReply(reply),
        (TraceKind.Sent, ReadPage) when isFirstMention("read", Run.Requests.Count) =>
            "The block of data with x, its page, is not in memory. A read needs no quorum: db1 asks one node.",
        (TraceKind.Sent, ReadPageReply { Page.Keys.Count: > 0 }) =>
            $"{record.Node} was never sent the page. It builds it from the records in its log.",
        (TraceKind.Sent, ReadLogState read) when isFirstMention("recovery", read.Epoch) =>
            "db1 does not know where its log ends. It asks all six nodes and needs three answers, its read quorum.",
        _ when record.Event is BecameWriter =>
            "The recovered log is on four nodes, so db1 serves again. It had nothing to replay.",
        (TraceKind.Delivered, GossipReply) => DescribeCatchUp(record),
        _ => null,
    };

    private int CountReachableNodes() =>
        AuroraCluster.Storage.Count(node => Run[node].IsUp && Run.Network.Connects("db1", node));

    private string DescribeCrash(NodeId crashed)
    {
        if (crashed == AuroraCluster.ControlPlaneId)
            return "The control plane is down. db1 needs its permission to answer gets, and to recover.";

        var downNodes = cluster.Servers.Where(node => !Run[node].IsUp).Select(node => node.Name).ToList();
        var verb = downNodes.Count == 1 ? "is" : "are";
        var consequence = crashed == "db1" ? " db1 loses its memory, but its log is on the storage nodes." : "";
        return $"{Words.List(downNodes)} {verb} down.{consequence}";
    }

    private string? DescribeWrite(WriteRecords write, LogRecord last)
    {
        if (Database is { IsWriter: true })
        {
            return isFirstMention("write", last.Lsn)
                ? $"db1 sends all six nodes just a log record: x = {ValueOf(last)}."
                : null;
        }

        // db1 is not the writer yet, so this write comes from its recovery.
        if (!isFirstMention("end", write.Epoch)) return null;
        IsRescuingRecord = picture.CopiesOf(last.Lsn) == 1;
        return $"The newest record in these answers is x = {ValueOf(last)}, so db1 ends the log "
            + "there. It serves again when four nodes have that log.";
    }

    private string? DescribeMissingQuorum(AuroraDatabase writer)
    {
        if (writer.Marks.PendingRecords.FirstOrDefault() is not { } openRecord) return null;
        var copies = CountAcknowledgments(writer, openRecord);

        // The put is stuck only once every node that db1 can reach has answered.
        if (copies < CountReachableNodes()) return null;
        return isFirstMention("stuck", openRecord.Lsn)
            ? $"db1 has heard from only {copies} of the 6 nodes. It needs {quorum}, so the put has to wait."
            : null;
    }

    private string? DescribeReply(KeyValueReply reply)
    {
        AnsweredUpTo = Database!.DurablePoint.Lsn;
        return string.IsNullOrEmpty(reply.Value) && isFirstMention("done", AnsweredUpTo)
            ? $"db1 says “done” as soon as {quorum} of the 6 nodes have the record. That number is its write quorum."
            : null;
    }

    private string? DescribeCatchUp(TraceRecord record)
    {
        if (Run.Process<StorageNode>(record.Node).LastAddedRecords.Count == 0) return null;
        HasGossiped |= !Run.Network.Connects("db1", record.Node);
        return $"{record.Node} has compared logs with {record.Peer}, and copies the records that it missed.";
    }
}
