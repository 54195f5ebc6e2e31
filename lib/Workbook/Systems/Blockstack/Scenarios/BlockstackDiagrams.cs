using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>
/// Draws a run with its users and storage. The messages between Bitcoin peers are left out.
/// </summary>
internal static class BlockstackDiagrams
{
    private const int MaxTextLength = 14;

    /// <summary>The labels and colors of messages.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "From a name to a file",
        Shows = message => LabelOf(message) is not null,
        Label = message => LabelOf(message) ?? message.GetType().Name,
        Mark = _ => null,
        // The picture of a failed run blames the last file that a reader has received.
        CanShowViolation = record => record is { Kind: TraceKind.Delivered, Message: GetFileReply },
        Describes = record => record.Message switch
        {
            Lookup lookup => $"{record.Node} asks {record.Peer} who owns {lookup.Name}",
            GetZoneFile => $"{record.Node} asks {record.Peer} for the zone file",
            GetFile get => $"{record.Node} asks {record.Peer} for the file “{get.Name}”",
            PutFileReply { IsKept: true } => $"{record.Node} accepts the write",
            PutFileReply => $"{record.Node} refuses the write",
            null when record.Event is VisitAbandoned => $"{record.Node} {record.Text}",
            _ => null,
        },
        Colors = [("a signed file", message => message is GetFileReply or PutFile)],
    };

    private static string? LabelOf(Message message) => message switch
    {
        Lookup lookup => $"{lookup.Name}?",
        LookupReply { Owner: "" } => "nobody's",
        LookupReply reply => $"hash {reply.ZoneFileHash.PadRight(4)[..4]}…",
        GetZoneFile get => $"zone file {get.Hash[..4]}…?",
        ZoneFileReply reply => ZoneFile.Parse(reply.Text) is { } zone ? $"see {zone.Hub}" : "unknown",
        GetFile get => $"{get.Name}?",
        GetFileReply { File: { } file } => Words.Cut(file.Text.Trim().Replace("\n", ", "), MaxTextLength),
        GetFileReply => "no such file",
        PutFile put => $"v{put.File.Version}: {Words.Cut(put.File.Text, MaxTextLength)}",
        PutFileReply reply => reply.IsKept ? "ok" : "refused",
        PushZoneFile => "zone file",
        PushReply reply => reply.IsKept ? "ok" : "not now",
        _ => null,
    };
}
