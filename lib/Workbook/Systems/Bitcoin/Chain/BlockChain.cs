namespace Workbook.Bitcoin;

/// <summary>
/// A full peer's blockchain (§5): all known blocks, the best branch, and its unspent outputs. A
/// block's form and header are checked on arrival. Its spending is checked when its branch becomes
/// the best. If that check fails, the chain stays as it was.
/// </summary>
public sealed partial class BlockChain
{
    private readonly WaitingBlocks<Block> _waiting;
    private readonly List<KnownBlock> _chain = [];
    private readonly Dictionary<Hash256, KnownBlock> _blockOf = [];

    /// <summary>Creates a chain that holds only the network's first block.</summary>
    /// <param name="rules">The network's constants.</param>
    /// <param name="precautions">The rules in force. The default is all of them.</param>
    /// <param name="known">
    /// A cache of transactions whose scripts are already checked. By default, the chain has its
    /// own.
    /// </param>
    /// <param name="mostWaiting">
    /// The maximum number of blocks that may wait for an unknown parent, 0 or more.
    /// </param>
    public BlockChain(
        ChainRules rules, BitcoinRules? precautions = null, CheckedScripts? known = null, int mostWaiting = 1000)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(mostWaiting);
        Tree = new BlockTree(rules, precautions);
        (Checked, _waiting) = (known ?? new CheckedScripts(), new WaitingBlocks<Block>(mostWaiting));
        Enter(Tree.First);
    }

    /// <summary>The network's constants.</summary>
    public ChainRules Rules => Tree.Rules;

    /// <summary>The rules in force.</summary>
    public BitcoinRules Precautions => Tree.Precautions;

    /// <summary>All known blocks.</summary>
    public BlockTree Tree { get; }

    /// <summary>The chain's last block.</summary>
    public KnownBlock Tip => _chain[^1];

    /// <summary>The number of blocks before the last one.</summary>
    public int Height => _chain.Count - 1;

    /// <summary>The chain from its first block to its last.</summary>
    public IReadOnlyList<KnownBlock> Blocks => _chain;

    /// <summary>The outputs that are unspent at the end of the chain.</summary>
    public UtxoSet Unspent { get; } = new();

    /// <summary>The number of blocks that wait for their parent.</summary>
    public int WaitingCount => _waiting.Count;

    /// <summary>Transactions whose scripts need not be checked again.</summary>
    public CheckedScripts Checked { get; }

    /// <summary>Adds a block, followed by any blocks that were waiting for it.</summary>
    /// <param name="block">The block.</param>
    /// <param name="now">
    /// The peer's clock, in seconds since 1970. Without it, future times are not checked.
    /// </param>
    /// <returns>
    /// The outcome. If the block is refused, the chain and its unspent outputs are unchanged.
    /// </returns>
    public ChainChange Add(Block block, long? now = null)
    {
        ArgumentNullException.ThrowIfNull(block);
        var (hash, before) = (block.Hash, Tip);
        if (Tree.Find(hash) is { } known)
        {
            return known.Fault is { } reason
                ? Unchanged(hash, BlockOutcome.Refused, reason)
                : Unchanged(hash, BlockOutcome.Known);
        }

        if (_waiting.Contains(hash)) return Unchanged(hash, BlockOutcome.Known);
        if (Place(block, now) is { } fault)
        {
            if (fault.Error != BitcoinError.UnknownParent) return Unchanged(hash, BlockOutcome.Refused, fault);

            // The block's height is not known yet, so use the height that its coinbase states (BIP
            // 34).
            if (block.Fault(Rules.ProofOfWork, HasWitnesses(block.CoinbaseHeight ?? 0)) is { } bad)
                return Unchanged(hash, BlockOutcome.Refused, bad);
            _waiting.Add(hash, block.Header.Previous, block);
            return Unchanged(hash, BlockOutcome.Waiting);
        }

        var placed = Tree.Find(hash)!;
        if (placed.IsValid) PlaceWaiting(hash, now);
        GoToBest();
        return Change(placed, before);
    }

    /// <summary>
    /// Runs the checks that need no unspent outputs, and adds the block to the tree. Returns the
    /// error if it can't be added.
    /// </summary>
    private BitcoinException? Place(Block block, long? now)
    {
        if (Tree.Fault(block.Header, now) is { } wrong) return wrong;
        var height = Tree.Find(block.Header.Previous)!.Height + 1;

        // Anybody can attach wrong transactions or witnesses to a valid header. So the hash is not
        // marked invalid, because the real block may still arrive.
        if (block.BodyFault(HasWitnesses(height)) is { } changed) return changed;
        var fault = block.ContentFault() ?? (height >= Rules.CoinbaseHeightFrom ? block.HeightFault(height) : null);
        var placed = Tree.Add(block.Header, now);
        placed.Block = block;
        foreach (var transaction in Precautions.SpendOnlyUnspentOnThisBranch ? [] : block.Transactions)
            _everMade[transaction.Txid] = (transaction, height);
        if (fault is not null) Tree.MarkInvalid(placed, fault);
        return null;
    }

    private bool HasWitnesses(int height) => Rules.ScriptRulesAt(height).HasFlag(ScriptRules.Witness);

    private void PlaceWaiting(Hash256 parent, long? now)
    {
        var placed = new Queue<Hash256>([parent]);
        while (placed.TryDequeue(out var next))
        {
            foreach (var child in _waiting.TakeChildrenOf(next))
            {
                if (Place(child, now) is null) placed.Enqueue(child.Hash);
            }
        }
    }

    private ChainChange Change(KnownBlock placed, KnownBlock before)
    {
        var fork = Tip.ForkWith(before);
        var (gone, come) = (before.After(fork), Tip.After(fork));
        var outcome = !placed.IsValid ? BlockOutcome.Refused
            : gone.Count > 0 ? BlockOutcome.Reorganised
            : come.Count > 0 ? BlockOutcome.Extended
            : BlockOutcome.OnAnotherBranch;
        return new ChainChange(placed.Hash, outcome, placed.Fault, [.. gone.Reverse()], come);
    }

    private static ChainChange Unchanged(Hash256 hash, BlockOutcome outcome, BitcoinException? fault = null) =>
        new(hash, outcome, fault, [], []);
}
