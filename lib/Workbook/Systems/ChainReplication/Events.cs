using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>The master has given up on these servers, and begins to remove them (§3).</summary>
internal sealed record ServersTakenOut(IReadOnlyList<NodeId> Servers) : TraceEvent
{
    public override string Text => $"takes out {string.Join(" and ", Servers)}";
}
