using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>The words and colors in the pictures of PBFT.</summary>
internal static class PbftDiagrams
{
    /// <summary>The labels and colors of messages.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "PBFT",
        Shows = message => message is not Status,
        Label = LabelOf,
        Describes = DescribeRecord,
        Colors =
        [
            ("pre-prepare", message => message is PrePrepare),
            ("prepare", message => message is Prepare),
            ("commit", message => message is Commit or CommitCertificate),
            ("view change", message => message is ViewChange or NewView),
        ],
    };

    public static string KindOf(Message message) => message switch
    {
        PrePrepare => "pre-prepare",
        StateTransfer => "state",
        _ => Draw.Words.SplitPascalCase(message.GetType().Name).ToLowerInvariant(),
    };

    /// <summary>
    /// A request inside a sentence: <c>Alice's request</c>, <c>c1's put x “1”</c>.
    /// </summary>
    public static string DescribeRequest(Request request) => request.Operation switch
    {
        null => "the null request",
        { Key: SeatSale.Seat } operation => $"{operation.ClientId}'s request",
        var operation => $"{operation.ClientId}'s {StoreWords.Of(operation)}",
    };

    /// <summary>A request on a tile: the name of its client.</summary>
    public static string NameOf(Request request) => request.Operation?.ClientId ?? "null";

    /// <summary>
    /// A sentence for each step that one of these replicas takes for this number.
    /// </summary>
    public static string? ExplainStep(TraceRecord record, long number, params NodeId[] replicas) => record switch
    {
        _ when !replicas.Contains(record.Node) => null,
        { Kind: TraceKind.Delivered, Message: PrePrepare proposal } when proposal.Number == number =>
            $"In view {proposal.View}, {proposal.Signer} proposes "
            + $"{DescribeRequest(proposal.Request)} to {record.Node}.",
        { Event: Prepared(var proposal) } when proposal.Number == number =>
            $"In view {proposal.View}, {record.Node} is prepared for {DescribeRequest(proposal.Request)}.",
        { Event: Executed executed } when executed.Number == number => $"{record.Node} executes number {number}.",
        _ => null,
    };

    public static string RoleOf(PbftReplica replica) => replica switch
    {
        { IsChangingView: true } => $"asks for view {replica.View}",
        { IsPrimary: true } => $"primary of view {replica.View}",
        _ => $"backup in view {replica.View}",
    };

    private static string? DescribeRecord(TraceRecord record)
    {
        if (record.Message is { } message) return $"{record.Node} sends its {KindOf(message)} to {record.Peer}";
        return record.Kind == TraceKind.Note ? $"{record.Node} {record.Text}" : null;
    }

    private static string LabelOf(Message message) => message switch
    {
        Request { Operation: { } operation } => StoreWords.Of(operation),
        PrePrepare proposal => $"pre-prepare {proposal.Number}",
        Reply reply => StoreWords.Of(reply.Answer.Result),
        ViewChange change => $"view change {change.View}",
        NewView newView => $"new view {newView.View}",
        _ => KindOf(message),
    };
}
