using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>The pictures of Aurora.</summary>
internal static class AuroraDiagrams
{
    /// <summary>Each epoch has its own color, counted from this one.</summary>
    private const int BaseEpochHue = 4;

    /// <summary>
    /// The labels of messages. Heartbeats, gossip without news and streams to replicas are hidden.
    /// </summary>
    public static TraceView View { get; } = new()
    {
        Title = "Aurora",
        Shows = message => !IsBackgroundTraffic(message),
        Label = LabelOf,
        Describes = record => record.Kind == TraceKind.Note && record.Node != AuroraCluster.ControlPlaneId
            ? $"{record.Node} {record.Text}"
            : Describe(record.Message, record.Node, record.Peer) ?? StoreWords.Describe(record),
        Colors =
        [
            ("log records", message => message is WriteRecords),
            ("acknowledgment", message => message is WriteRecordsReply),
            ("state of the log", message => message is ReadLogState or LogState),
            ("page", message => message is ReadPage or ReadPageReply),
        ],
        State = record => record.Event is BecameWriter writer ? (writer.Text, BaseEpochHue + writer.Epoch) : null,
        Mark = record => record.Kind == TraceKind.State ? null : record.Text,
    };

    private static bool IsBackgroundTraffic(Message message) =>
        message is GetWriter or GetWriterReply or Gossip or GossipReply { Records.Count: 0 }
            or LogStream or OldestRead or Transfer or ReplicaRead or ReplicaReadReply;

    private static string? Describe(Message? message, NodeId from, NodeId to) => message switch
    {
        WriteRecords { Records: [] } write => $"{from} tells {to} where epoch {write.Epoch} begins",
        WriteRecords { Records: [var record] } when record.Change is SetKey set =>
            $"{from} sends record {record.Lsn} ({set.Key} = {set.Value}) to {to}",
        WriteRecords { Records.Count: 1 } write => $"{from} sends record {LabelOf(write)} to {to}",
        WriteRecords write => $"{from} sends records {LabelOf(write)} to {to}",
        WriteRecordsReply reply => $"{from} tells {to} that it has its records up to {reply.Complete}",
        ReadLogState read => $"{from} starts epoch {read.Epoch}, and asks {to} for its log",
        LogState => $"{from} sends its log to {to}",
        ReadPage read => $"{from} asks {to} for page {read.Page} as of record {read.Point.Lsn}",
        ReadPageReply { Page: null } => $"{from} tells {to} to ask another node",
        ReadPageReply => $"{from} sends the page to {to}",
        GossipReply => $"{from} passes missing records on to {to}",
        ReplicaReadReply reply => $"{from} answers the auditor as of record {reply.At}",
        _ => null,
    };

    private static string LabelOf(Message message) => message switch
    {
        KeyValueRequest or KeyValueReply => StoreWords.Of(message),
        WriteRecords { Records: [var record] } => $"{record.Lsn}",
        WriteRecords { Records: [var first, .., var last] } => $"{first.Lsn}–{last.Lsn}",
        WriteRecords => "new end of log",
        WriteRecordsReply => "ack",
        ReadLogState read => $"epoch {read.Epoch}: log?",
        LogState => "its log",
        ReadPage read => $"page {read.Page} at {read.Point.Lsn}",
        ReadPageReply { Page: null } => "ask another",
        ReadPageReply => "page",
        GossipReply => "missing records",
        ReplicaRead => "balances?",
        ReplicaReadReply => "balances",
        _ => message.GetType().Name,
    };

    /// <summary>
    /// Draws each storage node's records, with a hole for each missing one. The nodes must keep
    /// their whole logs.
    /// </summary>
    public static StripDiagram DrawCopies(AuroraCluster db)
    {
        var lsns = db.Log.Select(record => record.Lsn).ToList();
        return new("Records in storage", AuroraCluster.Storage.Select(DrawNode));

        Strip DrawNode(NodeId node)
        {
            if (db.Run[node].Process is not StorageNode storage)
                return new(node.Name, [new StripCell(0, lsns.Count, "down", Accent: Accent.Pale)]);
            return new(node.Name, [.. lsns.Select((lsn, column) => DrawCell(storage, lsn, column))]);
        }

        static StripCell DrawCell(StorageNode storage, long lsn, int column) =>
            storage.Copies.SelectMany(copy => copy.Records).Any(record => record.Lsn == lsn)
                ? new(column, column + 1, $"{lsn}", Hue: 1)
                : new(column, column + 1, "missing", Accent: Accent.Pale);
    }
}
