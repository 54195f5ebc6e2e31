using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Ethereum;

/// <summary>A node's configuration.</summary>
/// <param name="GenesisState">The state before the first block.</param>
/// <param name="Peers">The other nodes.</param>
/// <param name="MeanMiningTime">The mean time that this node alone needs to find a block.</param>
/// <param name="ChainId">The chain that it follows.</param>
/// <param name="Rules">The rules in force.</param>
internal sealed record NodeSettings(
    WorldState GenesisState, IReadOnlyList<NodeId> Peers, TimeSpan MeanMiningTime, ulong ChainId, EthereumRules Rules)
{
    /// <summary>
    /// A cheating node's change to the state of its own blocks, or null for an honest node.
    /// </summary>
    public Action<WorldState>? FalsifyState { get; init; }
}

/// <summary>A block or a transaction on a node's disk, in hexadecimal digits.</summary>
internal sealed record KeptBytes(string Hex);

/// <summary>
/// A node, which runs every transaction and mines. The time to find a block is drawn at random
/// (lecture 19). The node persists its blocks. After a crash, it runs them again, fetches the
/// blocks that it missed, and reaches the same state root as the others.
/// </summary>
public sealed class EthereumNode : Process
{
    private const string TransactionsFile = "transactions";

    private readonly NodeSettings _settings;
    private readonly List<Transaction> _pool = [];

    /// <summary>Blocks whose parents are missing, by their hashes. They may be siblings.</summary>
    private readonly OrderedDictionary<UInt256, Block> _orphans = [];

    internal EthereumNode(NodeSettings settings)
    {
        _settings = settings;
        Tree = new BlockTree(settings.GenesisState, settings.ChainId, settings.Rules);
    }

    /// <summary>The number of blocks in its chain after the genesis block.</summary>
    public ulong Height => Tree.Head.Number;

    /// <summary>
    /// The state after the newest block. It is the same on all nodes that have the same chain.
    /// </summary>
    public WorldState State => Tree.Head.State;

    /// <summary>The transactions that wait for a block. Anybody can read them.</summary>
    public IReadOnlyList<Transaction> Pool => _pool;

    /// <summary>The account that receives this node's rewards.</summary>
    internal Address Coinbase => new(Keccak256.Hash(Self.Name));

    internal BlockTree Tree { get; }

    /// <summary>Accepts a transaction from a wallet, and broadcasts it.</summary>
    /// <returns>The reason for refusing it, or null if it was accepted.</returns>
    internal string? Submit(Transaction transaction)
    {
        var refusal = AddToPool(transaction);
        if (refusal is not null) return refusal;

        var record = new KeptBytes(Convert.ToHexStringLower(transaction.ToBytes()));
        new Journal<KeptBytes>(Disk, TransactionsFile).Append([record]);
        foreach (var node in _settings.Peers) Send(node, new NewTransactions([transaction]));
        return null;
    }

    /// <summary>
    /// Waits until a transaction is in the chain. Returns null if another transaction has used its
    /// nonce.
    /// </summary>
    internal async Task<Receipt?> AwaitReceipt(Transaction transaction)
    {
        while (true)
        {
            if (Tree.ReceiptOf(transaction.Hash) is { } receipt) return receipt;
            if (State.NonceOf(transaction.RecoverSender()!.Value) > transaction.Nonce) return null;
            await Sleep(1.Seconds());
        }
    }

    /// <summary>The chain that it follows.</summary>
    internal ulong ChainId => _settings.ChainId;

    protected override bool AreAllRulesOn => _settings.Rules == EthereumRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        foreach (var record in new Journal<KeptBytes>(Disk).Read())
        {
            // A cheating node does not persist its forged blocks, so a parent may be missing.
            var block = Block.Parse(Convert.FromHexString(record.Hex));
            if (Tree.Find(block.Header.Parent) is not null) Tree.Add(block);
        }

        foreach (var record in new Journal<KeptBytes>(Disk, TransactionsFile).Read())
        {
            var transaction = Transaction.Parse(Convert.FromHexString(record.Hex));
            if (Tree.ReceiptOf(transaction.Hash) is null) AddToPool(transaction);
        }

        foreach (var node in _settings.Peers) After(TimeSpan.Zero, () => Send(node, new GetBlock(Hash: null)));
        ScheduleMining();
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case NewTransactions newTransactions:
                foreach (var transaction in newTransactions.Transactions) AddToPool(transaction);
                break;
            case GetBlock request:
                var knownBlock = request.Hash is { } hash ? Tree.Find(hash) : Tree.Head;
                if (knownBlock is { Number: > 0 }) Send(from, new NewBlock(knownBlock.Block));
                break;
            case NewBlock newBlock:
                AcceptBlock(newBlock.Block, from);
                break;
        }
    }

    /// <summary>
    /// Mining is memoryless, so the timer need not restart when another node finds a block.
    /// </summary>
    private void ScheduleMining()
    {
        var miningSeconds = Random.NextExponential(_settings.MeanMiningTime.TotalSeconds);
        After(TimeSpan.FromSeconds(miningSeconds), () =>
        {
            FindBlock();
            ScheduleMining();
        });
    }

    /// <summary>Finds a block now, as if it were lucky.</summary>
    /// <param name="lie">A change that it makes to the state of this one block.</param>
    internal void FindBlock(Action<WorldState>? lie = null)
    {
        try
        {
            var time = (ulong)Now.SinceStart.TotalSeconds;
            var randomness = new UInt256(Random.NextUInt64(), Random.NextUInt64());
            var header = BlockHeader.CreateBlank() with { Time = time, Coinbase = Coinbase, PrevRandao = randomness };
            var block = Tree.MineBlock(header, _pool, lie ?? _settings.FalsifyState);
            AcceptBlock(block, from: null);

            // Execution is deterministic, so a miner's own block passes the miner's own checks.
            AssertInvariant(Tree.Head.Block == block);
        }
        catch (EndlessProgramException)
        {
            Halt("it runs a program that never ends");
        }
    }

    /// <returns>The reason for refusing the transaction, or null if it was accepted.</returns>
    private string? AddToPool(Transaction transaction)
    {
        if (transaction.RecoverSender() is not { } sender) return "its signature is none";
        if (_settings.Rules.AccountNonces && transaction.Nonce < State.NonceOf(sender))
            return $"its nonce is {transaction.Nonce}, which the sender has used";
        if (_settings.Rules.AccountNonces && _pool.Exists(entry => entry.Hash == transaction.Hash))
            return "it waits here already";
        var run = new TransactionRun(State.Copy(), Tree.CreateNextContext(BlockHeader.CreateBlank()), _settings.Rules);

        // A transaction with a later nonce waits for its predecessors.
        if (transaction.Nonce <= State.NonceOf(sender) && run.FindRefusal(transaction, sender) is { } refusal)
            return refusal;
        _pool.Add(transaction);
        return null;
    }

    /// <summary>Runs and stores a block, and then the orphans that have waited for it.</summary>
    /// <param name="from">The sender, or null if this node has mined the block.</param>
    private void AcceptBlock(Block block, NodeId? from)
    {
        if (block.Header.ChainId != _settings.ChainId) return;
        if (Tree.Find(block.Hash) is null)
        {
            if (Tree.Find(block.Header.Parent) is null)
            {
                HoldOrphan(block, from);
                return;
            }

            var oldHead = Tree.Head;
            var refusal = RunBlock(block);
            if (refusal is not null)
            {
                Note(new BlockRefused(from, refusal));
                return;
            }

            var record = new KeptBytes(Convert.ToHexStringLower(block.ToBytes()));
            new Journal<KeptBytes>(Disk).Append([record]);
            UpdatePool(oldHead);
        }

        if (from is null)
        {
            foreach (var node in _settings.Peers) Send(node, new NewBlock(block));
        }

        var children = _orphans.Values.Where(child => child.Header.Parent == block.Hash).ToList();
        foreach (var child in children)
        {
            _orphans.Remove(child.Hash);
            AcceptBlock(child, from);
        }
    }

    /// <summary>
    /// Keeps a block whose parent is missing, and asks for its newest missing ancestor. A duplicate
    /// asks for nothing, or the requests would multiply with each block of a long gap.
    /// </summary>
    private void HoldOrphan(Block block, NodeId? from)
    {
        var isNew = _orphans.TryAdd(block.Hash, block);
        if (!isNew || from is not { } sender) return;

        while (_orphans.TryGetValue(block.Header.Parent, out var parent)) block = parent;
        Send(sender, new GetBlock(block.Header.Parent));
    }

    private string? RunBlock(Block block)
    {
        try
        {
            return Tree.Add(block);
        }
        catch (EndlessProgramException)
        {
            Halt("it runs a program that never ends");
            return "it never ends";
        }
    }

    /// <summary>
    /// Updates the pool after the head has moved. Mined transactions leave it, and those of
    /// abandoned blocks return to it.
    /// </summary>
    private void UpdatePool(KnownBlock oldHead)
    {
        if (Tree.Head == oldHead) return;

        var computedRoot = State.Root;
        AssertInvariant(Tree.Head.Number > oldHead.Number);
        AssertInvariant(computedRoot == Tree.Head.Block.Header.StateRoot);
        RecordEvent($"block {Tree.Head.Number}: {AbbreviateHash(computedRoot)}");

        var abandonedBlocks = oldHead.Chain.TakeWhile(block => !Tree.Head.HasInChain(block)).ToList();
        _pool.AddRange(abandonedBlocks.SelectMany(block => block.Block.Transactions));

        var newBlocks = Tree.Head.Chain.TakeWhile(block => !oldHead.HasInChain(block));
        foreach (var transaction in newBlocks.SelectMany(block => block.Block.Transactions))
        {
            // Even a failed transaction uses up its nonce, so nobody can replay it.
            AssertInvariant(State.NonceOf(transaction.RecoverSender()!.Value) > transaction.Nonce);
            var index = _pool.FindIndex(entry => entry.Hash == transaction.Hash);
            if (index >= 0) _pool.RemoveAt(index);
        }

        if (_settings.Rules.AccountNonces)
            _pool.RemoveAll(entry => entry.Nonce < State.NonceOf(entry.RecoverSender()!.Value));
    }

    internal static string AbbreviateHash(in UInt256 root) => Convert.ToHexStringLower(root.ToBytes().AsSpan(0, 4));
}
