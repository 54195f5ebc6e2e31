using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>The properties of Dynamo. Linearizability is not among them.</summary>
internal static class DynamoProperties
{
    internal static readonly Property NoLostWrite = new(
        "No lost write",
        "An acknowledged put survives, until a client that has read it replaces it.",
        "An acknowledged write is lost");

    internal static readonly Property Convergence = new(
        "Convergence",
        "Once faults and writes have ended, all replicas of a key get the same versions.",
        "A replica stays out of date",
        PropertyKind.Liveness);

    internal static readonly Property AlwaysWriteable = new(
        "Always writeable", "A put succeeds if its coordinator can reach W nodes, itself included.", "A put fails",
        PropertyKind.Liveness);

    internal static readonly Property Cart = new(
        "The cart's contents",
        "An item is in the cart exactly if one of its adds was seen by no remove.",
        "The cart has the wrong items");

    internal static readonly Property Counter = new(
        "The counter's value", "A count is the sum of all amounts that have reached its client.", "The count is wrong");

    internal static readonly Property RightVersions = new(
        "Right versions",
        "Each sibling is a value that was put, and that no other sibling's writer had read.",
        "A key has a wrong version");

    internal static readonly Property Quorums = new(
        "Quorums", "A put is stored on W nodes, and a get merges the versions of R nodes.", "A quorum is too small");

    internal static readonly Property RepairedByRead = new(
        "Repair by reading", "Soon after a get, the replicas that answered it agree.",
        "A replica stays stale after a get", PropertyKind.Cost);

    internal static readonly Property OneRing = new(
        "One ring", "Once the changes have ended, all nodes learn the same ring.", "Two rings never meet",
        PropertyKind.Liveness);

    internal static readonly Property FewMoves = new(
        "Incremental scaling", "A new node moves little more than its own share of the keys.", "Most keys move",
        PropertyKind.Cost);

    internal static readonly Property EvenLoad = new(
        "Even load", "No node has twice its share of the keys.", "One node has far too many keys", PropertyKind.Cost);

    /// <summary>The violation for a put that no version descends from.</summary>
    public static Violation ReportLostPut(PutLedger.Entry put)
    {
        var (promise, headline) = put.Change switch
        {
            { IsAdd: true, Item: var item } => ($"the cart had its {item}", $"The cart loses {put.Client}'s {item}"),
            { Item: var item } => ($"it had removed the {item}", $"{put.Client}'s remove is lost"),
            _ => ($"{put.Put.Key} = {put.Put.Value} was stored", $"{put.Client}'s write is lost"),
        };
        var sentence = $"{put.Client} was told that {promise}, but no node has that write.";
        return new(NoLostWrite, sentence) { Headline = headline };
    }

    /// <summary>
    /// The events that explain a lost put: its acknowledgment, a get whose context covers the put
    /// although its values lack it, and the put that then replaces it.
    /// </summary>
    public static IEnumerable<TraceRecord> ExplainLoss(List<TraceRecord> trace, ClientPut lostPut)
    {
        var acknowledgment = trace.FindArrivals(IsAcknowledgment).FirstOrDefault();
        if (acknowledgment.Message is not Written { Version.Dot: var dot }) return [];

        var misleadingGets = trace.FindArrivals(IsMisleadingGet);
        var replacingPuts = trace.FindArrivals(IsReplacingPut);
        return [acknowledgment, .. misleadingGets.Take(1), .. replacingPuts.Take(1)];

        bool IsAcknowledgment(Message message) => message is Written written && written.Version.Put == lostPut.Name;

        bool IsMisleadingGet(Message message) =>
            message is Versions reply
            && reply.Key == lostPut.Key
            && IsLostPutCoveredBy(reply.Siblings.Context)
            && reply.Siblings.Versions.All(version => version.Put != lostPut.Name);

        bool IsReplacingPut(Message message) =>
            message is ClientPut put && put.Key == lostPut.Key && IsLostPutCoveredBy(put.Context);

        bool IsLostPutCoveredBy(VectorClock context) => context[dot.Node] >= dot.Counter;
    }

    /// <summary>
    /// The violation for a read of the cart. The mistake is an add if the read has an item too
    /// many, and a remove if it lacks one.
    /// </summary>
    public static Violation ReportWrongCart(NodeId client, CartChange mistake)
    {
        if (!mistake.IsAdd)
            return new(Cart, $"{client} finds no {mistake.Item} in the cart, although no remove has seen its add.");

        var sentence = $"{client} finds {mistake.Item} in the cart, after a remove and without a new add.";
        return new(Cart, sentence) { Headline = "A removed item is back" };
    }
}
