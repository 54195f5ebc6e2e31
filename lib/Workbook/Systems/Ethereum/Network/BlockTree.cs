namespace Workbook.Ethereum;

/// <summary>A block that the node has run, with the resulting state and receipts.</summary>
internal sealed record KnownBlock(Block Block, KnownBlock? Parent, WorldState State, IReadOnlyList<Receipt> Receipts)
{
    public ulong Number => Block.Header.Number;

    /// <summary>Whether this node has forged the block, or one before it.</summary>
    public bool IsForged { get; init; }

    /// <summary>Whether another block is this block or one of its ancestors.</summary>
    public bool HasInChain(KnownBlock other) =>
        Chain.SkipWhile(block => block.Number > other.Number).First() == other;

    /// <summary>The transactions of this block and of all blocks before it.</summary>
    internal IEnumerable<Transaction> ChainTransactions => Chain.SelectMany(block => block.Block.Transactions);

    /// <summary>This block and those before it, the newest first.</summary>
    public IEnumerable<KnownBlock> Chain
    {
        get
        {
            for (var block = this; block is not null; block = block.Parent) yield return block;
        }
    }
}

/// <summary>
/// All blocks that a node knows. The longest chain wins, and in a tie the one seen first. Uncles do
/// not add to a chain's length.
/// </summary>
internal sealed class BlockTree
{
    private const int MaxUncles = 2;
    private const int MaxUncleAge = 6;

    /// <summary>The reward for a block: one ether.</summary>
    private static readonly UInt256 Reward = 1.Ethers();

    private readonly Dictionary<UInt256, KnownBlock> _blockByHash = [];
    private readonly EthereumRules _rules;
    private readonly ulong _chainId;

    public BlockTree(WorldState genesisState, ulong chainId, EthereumRules rules)
    {
        _rules = rules;
        _chainId = chainId;

        var header = BlockHeader.CreateBlank() with { StateRoot = genesisState.Root };
        var genesis = new Block(header, transactions: [], uncles: []);
        Head = new(genesis, Parent: null, genesisState, Receipts: []);
        _blockByHash[genesis.Hash] = Head;
    }

    /// <summary>The newest block of the winning chain.</summary>
    public KnownBlock Head { get; private set; }

    public KnownBlock? Find(in UInt256 hash) => _blockByHash.GetValueOrDefault(hash);

    /// <summary>
    /// A transaction's receipt, or null if the transaction is not in the winning chain.
    /// </summary>
    public Receipt? ReceiptOf(UInt256 transaction)
    {
        foreach (var block in Head.Chain)
        {
            for (var index = 0; index < block.Receipts.Count; index++)
            {
                if (block.Block.Transactions[index].Hash == transaction) return block.Receipts[index];
            }
        }

        return null;
    }

    /// <summary>Runs a block whose parent is known.</summary>
    /// <returns>The reason why the block is invalid, or null if it was accepted.</returns>
    public string? Add(Block block)
    {
        var header = block.Header;
        var parent = _blockByHash[block.Header.Parent];
        if (!block.HasProofOfWork) return "it has no proof of work";
        if (header.Number != parent.Number + 1 || header.ChainId != _chainId) return "it belongs to another chain";
        if (header.Time < parent.Block.Header.Time) return "it is older than its parent";
        if (header.TransactionsRoot != RootOf(block.Transactions)) return "its header names other transactions";
        if (!HasValidUncles(block, parent)) return "it names uncles that are none";

        var state = parent.State.Copy();
        var run = new TransactionRun(state, CreateContext(header, parent), _rules);
        var receipts = new List<Receipt>();
        foreach (var transaction in block.Transactions)
        {
            if (transaction.RecoverSender() is not { } sender || run.FindRefusal(transaction, sender) is not null)
                return "it has a transaction that cannot be there";
            receipts.Add(run.Run(transaction, sender));
        }

        PayRewards(state, header, block.Uncles);
        var matchesHeader = state.Root == header.StateRoot
            && RootOf(receipts) == header.ReceiptsRoot
            && run.GasUsed == header.GasUsed;
        if (_rules.CheckStateRoot && !matchesHeader) return "whoever runs it comes to another state";
        StoreBlock(new(block, parent, state, receipts) { IsForged = parent.IsForged });
        return null;
    }

    /// <summary>
    /// Mines the next block from the waiting transactions, highest gas price first.
    /// </summary>
    /// <param name="header">The header fields that the miner chooses.</param>
    /// <param name="pool">The transactions that wait.</param>
    /// <param name="forgeState">
    /// A cheating miner's change to the state, made before it computes the root.
    /// </param>
    public Block MineBlock(BlockHeader header, IEnumerable<Transaction> pool, Action<WorldState>? forgeState = null)
    {
        var parent = Head;
        var state = Head.State.Copy();
        header = header with { Parent = parent.Block.Hash, Number = parent.Number + 1, ChainId = _chainId };
        header = header with { Time = Math.Max(header.Time, parent.Block.Header.Time) };

        var run = new TransactionRun(state, CreateContext(header, parent), _rules);
        var transactions = new List<Transaction>();
        var receipts = new List<Receipt>();
        var candidates = pool.ToList();
        while (true)
        {
            var next = candidates
                .Where(candidate => run.FindRefusal(candidate, candidate.RecoverSender()!.Value) is null)
                .OrderByDescending(candidate => candidate.MaxFee)
                .FirstOrDefault();
            if (next is null) break;
            receipts.Add(run.Run(next));
            transactions.Add(next);
            candidates.Remove(next);
        }

        var possibleUncles = _blockByHash.Values.Select(block => block.Block.Header)
            .Where(uncle => IsValidUncle(uncle, parent));
        List<BlockHeader> uncles = [.. possibleUncles.OrderBy(uncle => uncle.Hash).Take(MaxUncles)];
        PayRewards(state, header, uncles);
        forgeState?.Invoke(state);
        header = header with
        {
            GasUsed = run.GasUsed,
            StateRoot = state.Root,
            TransactionsRoot = RootOf(transactions),
            ReceiptsRoot = RootOf(receipts),
            Uncles = [.. uncles.Select(uncle => uncle.Hash)],
        };
        var block = Block.Mine(header, transactions, uncles);
        // Add would refuse a forged block, so the cheating miner stores it directly.
        if (forgeState is not null) StoreBlock(new(block, parent, state, receipts) { IsForged = true });
        return block;
    }

    private void StoreBlock(KnownBlock block)
    {
        _blockByHash[block.Block.Hash] = block;
        if (block.Number > Head.Number) Head = block;
    }

    private static bool HasValidUncles(Block block, KnownBlock parent)
    {
        var distinctHashes = block.Uncles.Select(uncle => uncle.Hash).Distinct();
        return block.Uncles.Count <= MaxUncles
            && block.Header.Uncles.SequenceEqual(distinctHashes)
            && block.Uncles.All(uncle => IsValidUncle(uncle, parent));
    }

    /// <summary>
    /// Whether the next block may include this uncle: a stale block that is one to six blocks
    /// older, is not yet included, and whose parent is among the last seven blocks.
    /// </summary>
    private static bool IsValidUncle(BlockHeader uncle, KnownBlock parent)
    {
        var isTooOld = uncle.Number + MaxUncleAge <= parent.Number;
        var isTooYoung = uncle.Number > parent.Number;
        if (isTooOld || isTooYoung || !Block.MeetsTarget(uncle.Hash)) return false;

        var ancestors = parent.Chain.Take(MaxUncleAge + 1).ToList();
        return ancestors.Exists(IsParentOfUncle) && !ancestors.Exists(IsOrIncludesUncle);

        bool IsParentOfUncle(KnownBlock ancestor) =>
            ancestor.Block.Hash == uncle.Parent && ancestor.Number + 1 == uncle.Number;

        bool IsOrIncludesUncle(KnownBlock ancestor) =>
            ancestor.Block.Hash == uncle.Hash || ancestor.Block.Header.Uncles.Contains(uncle.Hash);
    }

    /// <summary>
    /// Pays one ether for the block, plus 1/32 per uncle. An uncle's miner gets 7/8 of an ether, or
    /// less for an older uncle.
    /// </summary>
    private static void PayRewards(WorldState state, BlockHeader header, IReadOnlyList<BlockHeader> uncles)
    {
        foreach (var uncle in uncles)
        {
            var age = header.Number - uncle.Number;
            CreditMiner(uncle.Coinbase, Reward * (8 - age) / 8);
        }

        CreditMiner(header.Coinbase, Reward + (Reward / 32 * (ulong)uncles.Count));
        state.EndTransaction();

        void CreditMiner(Address miner, in UInt256 amount) => state.SetBalance(miner, state.BalanceOf(miner) + amount);
    }

    private static UInt256 RootOf(IEnumerable<Transaction> transactions) =>
        Block.RootOf(transactions.Select(transaction => transaction.ToBytes()));

    private static UInt256 RootOf(IEnumerable<Receipt> receipts)
    {
        var encodedReceipts = new List<byte[]>();
        long gasBefore = 0;
        foreach (var receipt in receipts)
        {
            encodedReceipts.Add(receipt.ToRlp(gasBefore).ToBytes());
            gasBefore += receipt.GasUsed;
        }

        return Block.RootOf(encodedReceipts);
    }

    private BlockContext CreateContext(BlockHeader header, KnownBlock parent) => new()
    {
        Number = header.Number,
        Time = header.Time,
        Coinbase = header.Coinbase,
        PrevRandao = header.PrevRandao,
        ChainId = _chainId,
        HashOf = number => parent.Chain.FirstOrDefault(block => block.Number == number)?.Block.Hash ?? default,
    };

    /// <summary>The context for a trial call on top of the current head.</summary>
    public BlockContext CreateNextContext(BlockHeader header) =>
        CreateContext(header with { Number = Head.Number + 1 }, Head);
}
