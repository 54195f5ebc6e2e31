using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>A peer has found the proof of work for a block (§5, step 4).</summary>
internal sealed record BlockMined(int Height) : TraceEvent
{
    public override string Text => $"finds a block at height {Height}";
}

/// <summary>A peer has dropped this many blocks of its chain for a better branch.</summary>
internal sealed record BranchAbandoned(int Blocks) : TraceEvent
{
    public override string Text => $"leaves {Blocks} blocks";
}

/// <summary>A peer has found a block to be invalid.</summary>
internal sealed record BlockRefused(string Reason) : TraceEvent
{
    public override string Text => $"refuses a block: {Reason}";
}
