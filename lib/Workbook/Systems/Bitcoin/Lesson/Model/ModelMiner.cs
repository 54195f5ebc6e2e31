namespace Workbook.Bitcoin;

/// <summary>A miner of the model.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Share">Its share of all hashing, above 0 and at most 1.</param>
public sealed record ModelMiner(string Name, double Share)
{
    /// <summary>The miner's strategy for the blocks that it finds.</summary>
    public MinerStrategy Strategy { get; init; }

    /// <summary>
    /// The number of connections that it opens, or null for the network's default. With more,
    /// blocks reach and leave it sooner.
    /// </summary>
    public int? Links { get; init; }

    /// <summary>Miners of equal shares: <c>m1</c>, <c>m2</c>…</summary>
    /// <param name="count">The number of miners, 1 or more.</param>
    /// <param name="share">Their share together.</param>
    public static IReadOnlyList<ModelMiner> Equal(int count, double share = 1) =>
        [.. Enumerable.Range(1, count).Select(number => new ModelMiner($"m{number}", share / count))];

    /// <summary>One attacker, and honest miners that share the rest of the power equally.</summary>
    /// <param name="strategy">The attacker's strategy.</param>
    /// <param name="share">Its share, above 0 and below 1.</param>
    /// <param name="others">The number of honest miners, 1 or more.</param>
    /// <param name="links">
    /// The number of connections that the attacker opens, or null for the network's default.
    /// </param>
    public static IReadOnlyList<ModelMiner> Against(
        MinerStrategy strategy, double share, int others = 20, int? links = null) =>
        [new ModelMiner("attacker", share) { Strategy = strategy, Links = links }, .. Equal(others, 1 - share)];
}

/// <summary>The strategies of the model's miners.</summary>
public enum MinerStrategy
{
    /// <summary>Mines on the best block it knows, and sends what it finds at once (§5).</summary>
    Honest,

    /// <summary>
    /// Keeps what it finds, and sends it only when others are about to catch up (Eyal and Sirer
    /// 2014, Algorithm 1).
    /// </summary>
    Selfish,

    /// <summary>
    /// Builds only on its own blocks, and publishes them when they are ahead. With a majority of
    /// the power, it makes all other blocks stale (§4, §11).
    /// </summary>
    OnlyItsOwn,

    /// <summary>
    /// Mines its own branch from the first block, with timestamps that lower the difficulty, and
    /// publishes it when it beats the others' chain. It wins if peers count blocks instead of work.
    /// Bitcoin would accept these timestamps: a block need only be later than the median of the
    /// last eleven, so a single block may claim to be late (the "time warp").
    /// </summary>
    CheapBranch,
}
