using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// A fast model of miners and peers, for statistics over months (§4, §5). A block has only a miner,
/// a time, a parent and its work. Blocks appear at random and spread from peer to peer. <see
/// cref="BitcoinCluster"/> has complete peers with real blocks.
/// </summary>
/// <example><code>
/// new MiningNetwork { Interval = TimeSpan.FromSeconds(12) }.Run(blocks: 50_000, seed: 1)
/// </code></example>
public sealed record MiningNetwork
{
    /// <summary>The number of blocks in 365 days, at one per ten minutes.</summary>
    public const int BlocksOfAYear = 52_560;

    private readonly IReadOnlyList<ModelMiner>? _miners;

    /// <summary>The number of peers that relay blocks, 2 or more.</summary>
    public int Peers { get; init; } = 100;

    /// <summary>
    /// The number of connections that each peer opens, 1 or more. It accepts about as many.
    /// </summary>
    public int Links { get; init; } = 8;

    /// <summary>
    /// The time for a block to go from a peer to its neighbour, including validation.
    /// </summary>
    public Delay Delay { get; init; } = Delay.Exponential(TimeSpan.FromSeconds(0.2), TimeSpan.FromSeconds(1.8));

    /// <summary>
    /// The miners, each at its own peer. Their shares add up to 1. The default is twenty equal
    /// miners, or one per peer if there are fewer peers.
    /// </summary>
    public IReadOnlyList<ModelMiner> Miners
    {
        get => _miners ?? ModelMiner.Equal(Math.Clamp(Peers, 1, 20));
        init => _miners = value;
    }

    /// <summary>The intended mean time per block.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The number of blocks between difficulty adjustments (§4): 2 or more, or 0 for never. One
    /// adjustment changes it by at most a factor of 4.
    /// </summary>
    public int RetargetEvery { get; init; } = 2016;

    /// <summary>The total hash power of all miners.</summary>
    public HashPower Power { get; init; } = HashPower.Constant();

    /// <summary>
    /// Whether the chain with the most work counts (§4); otherwise the one with the most blocks
    /// does.
    /// </summary>
    public bool MostWork { get; init; } = true;

    /// <summary>
    /// Runs until the chain has this many blocks, and all peers have heard of them.
    /// </summary>
    /// <param name="blocks">The length of the chain, 1 to 10 million.</param>
    /// <param name="seed">The seed of the run.</param>
    /// <exception cref="ArgumentException">A number is out of range.</exception>
    public MiningHistory Run(int blocks, ulong seed = 1)
    {
        if (blocks is < 1 or > 10_000_000)
            throw new ArgumentException(
                $"A run of {blocks} blocks cannot be had; give 1 to 10,000,000.", nameof(blocks));
        Check();
        return new MiningLoop(this, seed).Run(blocks);
    }

    private void Check()
    {
        if (Peers is < 2 or > 10_000)
            throw new ArgumentException($"A network of {Peers} peers cannot be run; give 2 to 10,000.");
        if (Links < 1)
            throw new ArgumentException($"Each peer has to open a connection: give 1 link or more, not {Links}.");
        if (Miners.Count < 1 || Miners.Count > Peers)
            throw new ArgumentException(
                $"There are {Miners.Count} miners at {Peers} peers; give at least one, and a peer for each.");
        if (Miners.Any(miner => miner.Share is not (> 0 and <= 1)))
            throw new ArgumentException("Each miner has a share of the hashing above 0, at most 1.");
        if (Math.Abs(Miners.Sum(miner => miner.Share) - 1) > 1e-9)
            throw new ArgumentException($"The miners' shares add up to {Miners.Sum(miner => miner.Share)}; make it 1.");
        if (Miners.Any(miner => miner.Links < 1))
            throw new ArgumentException("Each miner has to open a connection: give 1 link or more.");
        if (Miners.All(miner => miner.Strategy != MinerStrategy.Honest))
            throw new ArgumentException("Somebody has to mine honestly, or there is nothing to attack.");
        if (Interval <= TimeSpan.Zero)
            throw new ArgumentException("A block takes some time on average; give an interval above 0.");
        if (RetargetEvery is < 0 or 1)
            throw new ArgumentException(
                "The time of one block says nothing of the power: let the difficulty follow after 2 blocks or more, or never (0).");
    }
}
