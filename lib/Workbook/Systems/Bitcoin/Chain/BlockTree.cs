namespace Workbook.Bitcoin;

/// <summary>
/// The tree of all known headers, each linked to its parent. The branch with the most work is the
/// chain (§4, §5). In a tie, the branch seen first wins.
/// </summary>
public sealed partial class BlockTree
{
    private readonly Dictionary<Hash256, KnownBlock> _byHash = [];
    private readonly List<KnownBlock> _blocks = [];

    /// <summary>Creates a tree that holds only the network's first block.</summary>
    /// <param name="rules">The network's constants.</param>
    /// <param name="precautions">The rules in force. The default is all of them.</param>
    public BlockTree(ChainRules rules, BitcoinRules? precautions = null)
    {
        ArgumentNullException.ThrowIfNull(rules);
        (Rules, Precautions) = (rules.Checked(), precautions ?? BitcoinRules.All);
        First = Best = Enter(rules.FirstBlock.Header, null);
        First.Block = rules.FirstBlock;
    }

    /// <summary>The network's constants.</summary>
    public ChainRules Rules { get; }

    /// <summary>The rules in force.</summary>
    public BitcoinRules Precautions { get; }

    /// <summary>The network's first block.</summary>
    public KnownBlock First { get; }

    /// <summary>The last block of the best branch.</summary>
    public KnownBlock Best { get; private set; }

    /// <summary>All blocks in the order in which they came.</summary>
    public IReadOnlyList<KnownBlock> Blocks => _blocks;

    /// <summary>
    /// The ends of all branches, in the order in which they came, the invalid ones too.
    /// </summary>
    public IEnumerable<KnownBlock> Ends => _blocks.Where(block => block.ChildList.Count == 0);

    /// <summary>The block of a hash; null if it is not known.</summary>
    public KnownBlock? Find(Hash256 hash) => _byHash.GetValueOrDefault(hash);

    /// <summary>Adds a header whose parent is known.</summary>
    /// <param name="header">The header.</param>
    /// <param name="now">
    /// The clock, in seconds since 1970. Without it, future times are not checked.
    /// </param>
    /// <returns>
    /// The new block in the tree, or the existing one if the header was already known.
    /// </returns>
    /// <exception cref="BitcoinException">See <see cref="Fault"/>. The tree is as
    /// before.</exception>
    public KnownBlock Add(BlockHeader header, long? now = null)
    {
        ArgumentNullException.ThrowIfNull(header);
        if (Find(header.Hash) is { } known) return known;
        if (Fault(header, now) is { } fault) throw fault;
        var block = Enter(header, Find(header.Previous));
        if (IsBetter(block, Best)) Best = block;
        return block;
    }

    /// <summary>
    /// Marks a block and its descendants as invalid. Another branch may become the best.
    /// </summary>
    /// <param name="block">A block of this tree, not the first.</param>
    /// <param name="reason">The reason why it is invalid.</param>
    /// <exception cref="ArgumentException">It is the first block, or of another tree.</exception>
    public void MarkInvalid(KnownBlock block, BitcoinException reason)
    {
        ArgumentNullException.ThrowIfNull(block);
        ArgumentNullException.ThrowIfNull(reason);
        if (block == First || Find(block.Hash) != block)
            throw new ArgumentException(
                "Only a block of this tree that is not its first can be found to be invalid.", nameof(block));
        var left = new Stack<KnownBlock>([block]);
        while (left.TryPop(out var next))
        {
            next.Fault ??= next == block ? reason : InvalidParent(next.Header, block, reason);
            next.ChildList.ForEach(left.Push);
        }

        if (Best.IsValid) return;
        Best = First;
        foreach (var other in _blocks)
        {
            if (other.IsValid && IsBetter(other, Best)) Best = other;
        }
    }

    private KnownBlock Enter(BlockHeader header, KnownBlock? parent)
    {
        var block = new KnownBlock(header, header.Hash, parent, _blocks.Count);
        _byHash.Add(block.Hash, block);
        _blocks.Add(block);
        parent?.ChildList.Add(block);
        return block;
    }

    private bool IsBetter(KnownBlock block, KnownBlock other)
    {
        var more = Precautions.MostWorkWins ? block.Work.CompareTo(other.Work) : block.Height.CompareTo(other.Height);
        return more > 0 || (more == 0 && block.Order < other.Order);
    }
}
