using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>A computer becomes the primary or the backup of a pair.</summary>
internal sealed record PairJoined(FtRole Role, int Pair) : TraceEvent
{
    public override string Text => Role == FtRole.Primary ? $"primary of pair {Pair}" : $"backup of pair {Pair}";
}

/// <summary>The other side of the pair has been silent for the whole timeout (§2.3).</summary>
internal sealed record PeerFellSilent(NodeId Peer) : TraceEvent
{
    public override string Text => $"no longer hears {Peer}";
}

/// <summary>A backup takes over without replaying the entries that it has acknowledged.</summary>
internal sealed record LogSkipped : TraceEvent
{
    public override string Text => "skips the rest of its log";
}

/// <summary>A computer begins to serve alone (§2.3).</summary>
internal sealed record WentLive : TraceEvent
{
    public override string Text => "live";
}

/// <summary>A guest is about to take an input.</summary>
internal sealed record InputDelivered(LogEntry Entry);
