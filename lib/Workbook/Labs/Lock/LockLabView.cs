using Workbook.Draw;
using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>The labels and captions of the lock lab's pictures.</summary>
internal static class LockLabView
{
    public static TraceView View { get; } = new()
    {
        Title = "A store with versions",
        // Only the reply to a successful get has a version above 0.
        Label = message => message is VersionReply { Result: VersionResult.Done, Version: > 0 }
            ? $"Done: {LabelOf(message)}"
            : LabelOf(message),
        Colors = [("put", message => message is PutVersion), ("get", message => message is GetVersion)],
    };

    public static string LabelOf(Message message) => message switch
    {
        GetVersion get => $"get {get.Key}",
        PutVersion put => $"put “{put.Value}” if version {put.Version}",
        VersionReply { Result: VersionResult.Done, Version: > 0 } reply => $"“{reply.Value}”, version {reply.Version}",
        VersionReply reply => $"{reply.Result}",
        _ => message.GetType().Name,
    };

    /// <summary>Tells the first loss among one client's messages, and the retry after it.</summary>
    public static IEnumerable<Caption> DescribeLoss(IReadOnlyList<Packet> packets)
    {
        var lostPacket = packets.FirstOrDefault(packet => packet.ArrivedAt is null && IsAboutPut(packet))
            ?? packets.FirstOrDefault(packet => packet.ArrivedAt is null);
        if (lostPacket is null) yield break;

        var request = lostPacket.RequestOrSelf;
        yield return lostPacket.ToCaption(lostPacket.Message is VersionReply reply
            ? $"The server answers {lostPacket.To}'s {OperationOf(request)} with {reply.Result}, but the reply is lost."
            : $"{lostPacket.From}'s {OperationOf(request)} is lost on its way to the server.");

        var lastReply = packets.LastOrDefault(packet => packet.Request?.Message.GetType() == request.Message.GetType());
        if (lastReply?.Message is not VersionReply answer || !lostPacket.SentAt.IsBefore(lastReply.SentAt)) yield break;

        var action = lastReply.Request!.Message is PutVersion put && put != request.Message
            ? $"then sends a put for version {put.Version}"
            : "tries again";
        yield return lastReply.ToCaption($"{lastReply.To} {action}, and the server answers {answer.Result}.");
    }

    /// <summary>
    /// The library's server shows its keys, and a reader's class shows its fields.
    /// </summary>
    public static IEnumerable<(string Field, ReplayView View)> FieldsOf(Process process)
    {
        if (process is not VersionServer server) return ProcessFields.OfStudentClass(process);

        List<string> lines = [];
        foreach (var (key, record) in server.Data) lines.Add($"{key}=“{record.Value}” v{record.Version}");
        return [("data", ReplayView.List(lines))];
    }

    private static bool IsAboutPut(Packet packet) => packet.RequestOrSelf.Message is PutVersion;

    private static string OperationOf(Packet request) => request.Message is PutVersion ? "put" : "get";
}
