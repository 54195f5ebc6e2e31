using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Dynamo.DynamoClient;
using static Workbook.Dynamo.DynamoDiagrams;

namespace Workbook.Dynamo;

/// <summary>Follows the cart's versions on the stage, and says what happens to them.</summary>
/// <param name="dynamo">The stage's cluster.</param>
internal sealed class DynamoCaptions(DynamoCluster dynamo, DynamoRules rules)
{
    private readonly Dictionary<NodeId, Siblings> _siblingsByNode = [];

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
                Versions reply when reply.Siblings.Versions.Count > 1 =>
                    $"{node} gets {reply.Siblings.Versions.Count} siblings, and merges them.",
                Unavailable => $"Too few nodes have answered {record.Peer}. {node} will try another node.",
                _ => null,
            };
        }

        var oldSiblings = _siblingsByNode.GetValueOrDefault(node, Siblings.None);
        var newSiblings = server[CartKey];
        _siblingsByNode[node] = newSiblings;
        MaxSiblings = Math.Max(MaxSiblings, newSiblings.Versions.Count);

        var newVersion = newSiblings.Versions.Except(oldSiblings.Versions).FirstOrDefault();
        if (newVersion is null) return null;
        return ExplainConflict(node, newVersion, oldSiblings, newSiblings) ?? ExplainArrival(record, newVersion);
    }

    private string? ExplainConflict(NodeId node, DataVersion version, Siblings oldSiblings, Siblings newSiblings)
    {
        var unseenVersion = oldSiblings.Versions.FirstOrDefault(old => !dynamo.Ledger.IsDescendant(version, old));
        if (unseenVersion is null) return null;

        var oldValue = FormatValue(unseenVersion.Value);
        var newValue = FormatValue(version.Value);
        if (newSiblings.Versions.Contains(unseenVersion))
        {
            return $"{node} keeps “{oldValue}” beside “{newValue}”, because neither writer had "
                + "seen the other's version. They are siblings.";
        }

        var advantage = rules.KeepSiblings ? "a higher clock" : "a later time";
        return $"{node} drops “{oldValue}”, because “{newValue}” has {advantage}. "
            + "But its writer never saw that version.";
    }

    private string? ExplainArrival(TraceRecord record, DataVersion version) => record.Message switch
    {
        ClientPut or Forward =>
            $"{record.Node} gives “{FormatValue(version.Value)}” the clock {version.ClockText}, and waits until "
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
