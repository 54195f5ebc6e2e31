using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>A peer's configuration.</summary>
internal sealed record PeerSettings(
    NodeId Name, BitcoinScript Script, ChainRules Chain, BitcoinRules Rules, CheckedScripts ScriptCache)
{
    /// <summary>Its initial neighbors.</summary>
    public IReadOnlyList<NodeId> Neighbors { get; init; } = [];

    /// <summary>Hashes per second, or 0 for a peer that does not mine.</summary>
    public double HashRate { get; init; }

    /// <summary>The number of confirmations that its wallet waits for.</summary>
    public int Confirmations { get; init; }

    /// <summary>Blocks that it has from the start.</summary>
    public IReadOnlyList<BitcoinBlock> InitialBlocks { get; init; } = [];

    /// <summary>The clock at the start of the run, in seconds since 1970.</summary>
    public long StartUnixTime { get; init; } = ChainRules.FirstTime;

    /// <summary>Called for each block that the peer finds.</summary>
    public Action<NodeId, BitcoinBlock>? OnFound { get; init; }
}

/// <summary>A block or a transaction on a peer's disk, in hexadecimal digits.</summary>
internal sealed record KeptBytes(string Hex);

/// <summary>A peer has abandoned blocks of its chain for a better branch.</summary>
/// <param name="Time">When, since the start of the run.</param>
/// <param name="Peer">The peer that switched.</param>
/// <param name="From">The last block of the chain that it left.</param>
/// <param name="To">The last block of the new chain.</param>
/// <param name="Depth">The number of abandoned blocks.</param>
public sealed record ChainSwitch(TimeSpan Time, NodeId Peer, KnownBlock From, KnownBlock To, int Depth)
{
    /// <summary>Says which peer switched, when, and how many blocks it dropped.</summary>
    public override string ToString()
    {
        var noun = Depth == 1 ? "block" : "blocks";
        return string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"After {Time.TotalMinutes:0.0} minutes, {Peer} dropped {Depth} {noun} "
                + $"and switched to a branch that ends at block {To.Height}");
    }
}
