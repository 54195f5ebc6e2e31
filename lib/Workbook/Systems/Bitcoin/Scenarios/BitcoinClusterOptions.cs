using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>A peer's mining strategy.</summary>
public enum PeerStrategy
{
    /// <summary>Follows the protocol of §5.</summary>
    Honest,

    /// <summary>
    /// Keeps its blocks until others are about to catch up (Eyal and Sirer 2014).
    /// </summary>
    Selfish,

    /// <summary>Pays, and mines in private a chain in which it keeps its coin (§11).</summary>
    DoubleSpend,

    /// <summary>
    /// Secretly mines a chain from the first block on, with false times that keep its difficulty
    /// low. It publishes that chain once it has more blocks than the public one.
    /// </summary>
    TimeWarp,

    /// <summary>Edits an old block, and mines it and all later blocks again (§4).</summary>
    Forge,
}

/// <summary>The configuration of a <see cref="BitcoinCluster"/>.</summary>
public sealed record BitcoinClusterOptions
{
    /// <summary>
    /// The number of honest peers, <c>p1</c>, <c>p2</c>…, 2 or more. All have the same hash power.
    /// The default is 8.
    /// </summary>
    public int Peers { get; init; } = 8;

    /// <summary>The number of connections that each peer opens; 2 by default.</summary>
    public int LinksPerPeer { get; init; } = 2;

    /// <summary>
    /// The network's constants. By default, the target is easy and never changes.
    /// </summary>
    public ChainRules Chain { get; init; } = ChainRules.Small;

    /// <summary>The rules in force.</summary>
    public BitcoinRules Rules { get; init; } = BitcoinRules.All;

    /// <summary>The network. Passing a block to a neighbor takes three messages.</summary>
    public NetworkOptions Network
    {
        get;
        init => field = field.OverrideWith(value);
    } = new() { Delay = Delay.Uniform(0.1.Seconds(), 1.Seconds()) };

    /// <summary>
    /// The number of confirmations that wallets wait for; 6 by default. It is ignored if <see
    /// cref="BitcoinRules.WaitForConfirmations"/> is off.
    /// </summary>
    public int Confirmations { get; init; } = 6;

    /// <summary>
    /// The strategy of an extra peer, <c>attacker</c>, which exists only if its share is above 0.
    /// </summary>
    public PeerStrategy Attacker { get; init; }

    /// <summary>The attacker's share of all hashing, 0 to below 1; with 0 there is none.</summary>
    public double AttackerShare { get; init; }

    /// <summary>
    /// The total hash power of all peers. At the initial target, a power of 1 finds one block per
    /// <see cref="ChainRules.BlockSeconds"/> on average.
    /// </summary>
    public double TotalHashPower { get; init; } = 1;

    /// <summary>Other names for the peers, the attacker's last; empty for the usual ones.</summary>
    internal IReadOnlyList<string> PeerNames { get; init; } = [];

    /// <summary>The output script that pays a peer. The usual one asks for a signature.</summary>
    internal Func<NodeId, BitcoinScript> ScriptOf { get; init; } = BitcoinCluster.ScriptOf;

    /// <summary>The blocks that all peers start with; null for a coin per peer.</summary>
    internal IReadOnlyList<BitcoinBlock>? InitialBlocks { get; init; }
}
