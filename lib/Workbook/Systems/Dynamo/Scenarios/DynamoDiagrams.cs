using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>The words and colors of Dynamo's pictures.</summary>
internal static class DynamoDiagrams
{
    private const int MaxValueLength = 30;
    private const int HueCount = 6;
    private const double MinBarLength = 0.02;

    /// <summary>The labels and colors of messages.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "Dynamo",
        Shows = message => message is not (Gossip or GossipReply or CompareHashes or CompareHashesReply
            or ForwardReply),
        Label = LabelOf,
        Describes = record => record.Kind == TraceKind.Note
            ? $"{record.Node} {record.Text}"
            : Describe(record.Message, record.Node, record.Peer),
        Colors =
        [
            ("copy for a fallback node", message => message is Store { Hint: not null }),
            ("copy for a replica", message => message is Store or Exchange or ExchangeReply),
        ],
    };

    /// <summary><c>eggs, milk</c></summary>
    public static string FormatItems(IReadOnlyList<string> items) =>
        items.Count == 0 ? "empty" : string.Join(", ", items);

    /// <summary>A value as its user sees it: a cart without its tags.</summary>
    public static string FormatValue(string value)
    {
        // A cart's entries look like milk@c1/1.
        var isCart = value == "" || value.Split(' ').All(entry => entry.Contains('@') && entry.Contains('/'));
        return isCart ? FormatItems(ObservedRemoveSet.Parse(value).Items) : value;
    }

    /// <summary><c>x = 1 [A:1] (for B)</c></summary>
    public static string Format(KeyCopy copy)
    {
        var versions = string.Join(" | ", copy.Siblings.Versions.Select(Format));
        if (copy.Hints.Count == 0) return $"{copy.Key} = {versions}";

        var replicas = Words.List(copy.Hints.Select(replica => replica.Name));
        return $"{copy.Key} = {versions} (for {replicas})";
    }

    /// <summary>The values of some siblings: <c>milk | eggs</c>.</summary>
    public static string FormatValues(Siblings siblings)
    {
        var values = siblings.Values.Select(FormatValue).DefaultIfEmpty("nothing");
        return Words.Cut(string.Join(" | ", values), MaxValueLength);
    }

    /// <summary>A row for each node, with its versions of a key.</summary>
    public static StripDiagram DrawCopies(DynamoCluster dynamo, string key)
    {
        var replicas = dynamo.ReplicasOf(key);
        return new($"Each node's versions of “{key}”", dynamo.Servers.Select(DrawRow));

        Strip DrawRow(NodeId node)
        {
            var name = dynamo.Run[node].IsUp ? node.Name : $"{node} (down)";
            if (dynamo.CopyAt(node, key) is not { } copy)
            {
                var label = replicas.Contains(node) ? "nothing" : "not a replica";
                return new(name, [new StripCell(From: 0, To: 1, label, Accent: Accent.Pale)]);
            }

            var hint = copy.Hints.Count == 0 ? "" : $", for {string.Join(" ", copy.Hints)}";
            var cells = new List<StripCell>();
            foreach (var (index, version) in copy.Siblings.Versions.Index())
            {
                var hue = dynamo.Ledger.IndexOf(version) % HueCount;
                cells.Add(new(From: index, To: index + 1, Format(version) + hint, hue));
            }

            return new(name, cells);
        }
    }

    /// <summary>A bar for each row, as long as its share.</summary>
    public static StripDiagram DrawBars(string title, IEnumerable<(string Name, double Share)> bars)
    {
        return new(title, bars.Select(bar => new Strip(bar.Name, [DrawBar(bar.Share)])));

        static StripCell DrawBar(double share) =>
            new(From: 0, To: Math.Max(MinBarLength, share), FormatPercent(share), Hue: 0);
    }

    /// <summary><c>21%</c></summary>
    public static string FormatPercent(double share) => $"{Math.Round(100 * share)}%";

    private static string Format(DataVersion version) => $"{FormatValue(version.Value)} {version.ClockText}";

    private static string? Describe(Message? message, NodeId from, NodeId to) => message switch
    {
        ClientPut put => $"{from} puts {LabelOf(put)} at {to}, with the context {put.Context}",
        Written written => $"{from} tells {to} that it has stored {Format(written.Version)}",
        Versions found =>
            $"{to} gets {FormatValues(found.Siblings)} from {from}, with the context {found.Siblings.Context}",
        _ => null,
    };

    private static string LabelOf(Message message) => message switch
    {
        ClientGet get => $"get {get.Key}",
        ClientPut put => $"{put.Key} = {Words.Cut(FormatValue(put.Value), MaxValueLength)}",
        Forward forward => LabelOf(forward.Put),
        Store store => LabelStore(store),
        Fetch fetch => $"{fetch.Key}?",
        FetchReply reply => FormatValues(reply.Siblings),
        Versions found => FormatValues(found.Siblings),
        StoreReply or ForwardReply => "ok",
        Written => "done",
        Unavailable => "failed",
        CompareHashes hashes => Words.Count(hashes.Places.Count, "hash", "hashes"),
        CompareHashesReply reply => reply.Places.Count == 0 ? "equal" : $"{reply.Places.Count} unequal",
        Exchange exchange => Words.Count(exchange.Keys.Count, "key"),
        ExchangeReply reply => Words.Count(reply.Keys.Count, "key"),
        Gossip or GossipReply => "gossip",
        _ => message.GetType().Name,
    };

    private static string LabelStore(Store store)
    {
        var key = store.Key == DynamoClient.CartKey ? "" : $"{store.Key} = ";
        var hint = store.Hint is { } replica ? $", for {replica}" : "";
        return key + FormatValues(store.Siblings) + hint;
    }
}
