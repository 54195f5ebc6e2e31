using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>A node has checked a block from another node, and rejects it.</summary>
internal sealed record BlockRefused(NodeId? From, string Why) : TraceEvent
{
    public override string Text => $"refuses a block of {From}: {Why}";
}
