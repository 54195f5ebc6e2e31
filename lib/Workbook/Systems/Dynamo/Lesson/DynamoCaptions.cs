using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Dynamo.DynamoClient;
using static Workbook.Dynamo.DynamoDiagrams;

namespace Workbook.Dynamo;

/// <summary>Follows the cart's versions on the stage, and says what happens to them.</summary>
/// <param name="dynamo">The stage's cluster.</param>
internal sealed class DynamoCaptions(DynamoCluster dynamo, DynamoRules rules)
{
    private readonly Dictionary<NodeId, Siblings> _before = [];

    /// <summary>The most siblings that one node has had.</summary>
    public int MaxSiblings { get; private set; }

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record)
    {
        if (record.Kind != TraceKind.Delivered) return null;
        var node = record.Node;
        if (dynamo.Run[node].Process is not DynamoServer server)
        {
            return record.Message switch
            {
                Versions { Siblings.Versions.Count: > 1 and var count } =>
                    $"{node} gets {count} siblings, and merges them.",
                Unavailable => $"Too few nodes have answered {record.Peer}. {node} will try another node.",
                _ => null,
            };
        }

        var before = _before.GetValueOrDefault(node, Siblings.None);
        var now = server[CartKey];
        _before[node] = now;
        MaxSiblings = Math.Max(MaxSiblings, now.Versions.Count);
        return now.Versions.Except(before.Versions).FirstOrDefault() is { } version
            ? Conflict(node, version, before, now) ?? Arrival(record, version)
            : null;
    }

    private string? Conflict(NodeId node, DataVersion version, Siblings before, Siblings now)
    {
        var unseen = before.Versions.FirstOrDefault(old => !dynamo.Ledger.Descends(version, old));
        return unseen is null ? null
            : now.Versions.Contains(unseen)
                ? $"{node} keeps “{Plain(unseen.Value)}” beside “{Plain(version.Value)}”, because neither writer had "
                    + "seen the other's version. They are siblings."
            : $"{node} drops “{Plain(unseen.Value)}”, because “{Plain(version.Value)}” has "
                + $"{(rules.KeepSiblings ? "a higher clock" : "a later time")}. But its writer never saw that version.";
    }

    private string? Arrival(TraceRecord record, DataVersion version) => record.Message switch
    {
        ClientPut or Forward =>
            $"{record.Node} gives “{Plain(version.Value)}” the clock {version.ClockText}, and waits until "
            + $"{Words.Count(dynamo.Options.W, "node has", "nodes have")} it.",
        Store { Hint: { } replica } =>
            $"{replica} has not answered, so {record.Node} stands in. It keeps the cart, with a hint for {replica}.",
        Store when !dynamo.ReplicasOf(CartKey).Contains(record.Peer) =>
            $"{record.Peer} passes its copy on to {record.Node}.",
        Exchange or ExchangeReply =>
            $"{record.Node} and {record.Peer} compare their keys in the background. {record.Node} catches up.",
        _ => null,
    };
}
