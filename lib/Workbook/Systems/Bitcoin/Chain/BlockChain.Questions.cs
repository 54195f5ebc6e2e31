namespace Workbook.Bitcoin;

/// <summary>Queries from wallets, miners and other peers.</summary>
public sealed partial class BlockChain
{
    /// <summary>The block at a height of the chain.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The chain has no such height.</exception>
    public KnownBlock this[int height] => height >= 0 && height <= Height ? _chain[height]
        : throw new ArgumentOutOfRangeException(
            nameof(height), $"The chain has heights 0 to {Height}; there is no height {height}.");

    /// <summary>
    /// The block of a hash, in the chain or on another branch; null if it is not known.
    /// </summary>
    public KnownBlock? Find(Hash256 hash) => Tree.Find(hash);

    /// <summary>Whether a block is known, or waits for its parent.</summary>
    public bool Has(Hash256 hash) => Tree.Find(hash) is not null || _waiting.Contains(hash);

    /// <summary>
    /// The next block to fetch for this one: itself, or the ancestor that it waits for. Null if
    /// none is missing.
    /// </summary>
    internal Hash256? Missing(Hash256 hash) =>
        _waiting.Awaited(hash) is var awaited && Tree.Find(awaited) is null ? awaited : null;

    /// <summary>Whether a block is in the chain.</summary>
    public bool IsInChain(KnownBlock block)
    {
        ArgumentNullException.ThrowIfNull(block);
        return block.Height <= Height && _chain[block.Height] == block;
    }

    /// <summary>
    /// The block of the chain that contains a transaction, or null if there is none.
    /// </summary>
    public KnownBlock? BlockOf(Hash256 txid) => _blockOf.GetValueOrDefault(txid);

    /// <summary>
    /// The number of blocks in the chain that confirm a transaction: 1 if it is in the last block,
    /// 0 if it is in none (z in §11 is one less).
    /// </summary>
    public int Confirmations(Hash256 txid) => BlockOf(txid) is { } block ? Height - block.Height + 1 : 0;

    /// <summary>
    /// Hashes that let another peer find the last common block: the chain's last ten, then at
    /// doubling distances, and finally the first block.
    /// </summary>
    public IReadOnlyList<Hash256> Locator()
    {
        var hashes = new List<Hash256>();
        var step = 1;
        for (var height = Height; height > 0; height -= step)
        {
            hashes.Add(_chain[height].Hash);
            if (hashes.Count >= 10) step *= 2;
        }

        return [.. hashes, _chain[0].Hash];
    }

    /// <summary>
    /// The chain's blocks after the first locator hash that is in the chain, lowest first.
    /// </summary>
    /// <param name="locator">Another peer's <see cref="Locator"/>.</param>
    /// <param name="most">The maximum number of blocks.</param>
    public IReadOnlyList<KnownBlock> After(IReadOnlyList<Hash256> locator, int most = 2000)
    {
        ArgumentNullException.ThrowIfNull(locator);
        var common = locator.Select(Tree.Find).FirstOrDefault(block => block is not null && IsInChain(block))
            ?? _chain[0];
        return [.. _chain.Skip(common.Height + 1).Take(most)];
    }
}
