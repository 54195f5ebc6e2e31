namespace Workbook.Bitcoin;

/// <summary>
/// The valid transactions that wait for a block (§5, steps 1 and 2). Each spends unspent outputs of
/// the chain or of the pool, and no two spend the same output.
/// </summary>
public sealed class MemoryPool
{
    private readonly BlockChain _chain;
    private readonly int _capacity;
    private readonly Dictionary<Hash256, PooledTransaction> _entryByTxid = [];
    private readonly Dictionary<TxOutPoint, PooledTransaction> _spenderByOutPoint = [];
    private int _nextOrder;

    /// <summary>Creates an empty pool for transactions that are waiting to enter a chain.</summary>
    /// <param name="chain">The chain; tell the pool of its changes with
    /// <see cref="ApplyChange"/>.</param>
    /// <param name="capacity">
    /// The capacity, in transactions. Those that return from orphaned blocks are always accepted.
    /// </param>
    public MemoryPool(BlockChain chain, int capacity = 50_000)
    {
        ArgumentNullException.ThrowIfNull(chain);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(capacity);
        _chain = chain;
        _capacity = capacity;
    }

    /// <summary>The number of waiting transactions.</summary>
    public int Count => _entryByTxid.Count;

    /// <summary>
    /// The waiting transactions in order of arrival, so parents come before their children.
    /// </summary>
    public IReadOnlyList<PooledTransaction> Transactions =>
        [.. _entryByTxid.Values.OrderBy(entry => entry.ArrivalIndex)];

    /// <summary>The transaction of an id; null if it is not in the pool.</summary>
    public PooledTransaction? Find(Hash256 txid) => _entryByTxid.GetValueOrDefault(txid);

    /// <summary>The transaction of the pool that spends an output; null if none does.</summary>
    public PooledTransaction? SpenderOf(TxOutPoint output) => _spenderByOutPoint.GetValueOrDefault(output);

    /// <summary>
    /// Adds a transaction, if it is valid in the next block together with those in the pool.
    /// </summary>
    /// <returns>
    /// Null on success. Otherwise the error, and the pool is unchanged.
    /// <see cref="BitcoinError.NotUnspent"/> may go away when more transactions arrive.
    /// </returns>
    public BitcoinException? Add(BitcoinTransaction transaction)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        if (Count < _capacity) return ValidateAndAdd(transaction);
        return CreateFault(BitcoinError.PoolFull, transaction,
            $"finds no room: the memory pool holds {Count} transactions, which is its limit");
    }

    /// <summary>
    /// Finds an output that is unspent in the chain or created in the pool, even if the pool spends
    /// it. Returns null if there is none.
    /// </summary>
    public UnspentOutput? FindOutput(TxOutPoint outPoint)
    {
        if (_chain.FindSpendableOutput(outPoint) is { } confirmed) return confirmed;
        if (Find(outPoint.Txid) is not { } parent) return null;
        if (outPoint.Index >= parent.Transaction.Outputs.Count) return null;

        var output = parent.Transaction.Outputs[(int)outPoint.Index];
        if (output.ScriptPubKey.IsUnspendable) return null;
        return new UnspentOutput(output, _chain.Height + 1, IsCoinbase: false);
    }

    /// <summary>
    /// The next block to mine: a coinbase, and the best-paying transactions, parents first.
    /// </summary>
    /// <param name="reward">The output script that the coinbase pays.</param>
    /// <param name="now">
    /// The miner's clock, in seconds since 1970. The block's time is at least one second after the
    /// chain's median time.
    /// </param>
    /// <param name="tag">The text in the coinbase, at most 80 bytes.</param>
    public BlockTemplate CreateTemplate(BitcoinScript reward, long now, string tag = "")
    {
        var emptyTemplate = _chain.Tree.CreateTemplate(_chain.Tip, reward, now, tag);
        var freeWeight = _chain.Rules.TemplateWeight - emptyTemplate.ReservedWeight;
        var coinbaseChecks = SignatureCheckCost.Of(emptyTemplate.BuildCoinbase(extraNonce: 0));
        var freeChecks = BitcoinBlock.MaxSignatureChecks - coinbaseChecks;
        var chosenEntries = BlockPacking.ChooseTransactions(Transactions, freeWeight, freeChecks);
        return emptyTemplate with
        {
            Transactions = [.. chosenEntries.Select(entry => entry.Transaction)],
            Fees = chosenEntries.Sum(entry => entry.Fee),
        };
    }

    private BitcoinException? ValidateAndAdd(BitcoinTransaction transaction)
    {
        if (_entryByTxid.ContainsKey(transaction.Txid))
            return CreateFault(BitcoinError.AlreadyKnown, transaction, "is in the memory pool already");
        if (transaction.FindFault() is { } fault) return fault;
        if (transaction.IsCoinbase)
            return CreateFault(BitcoinError.Coinbase, transaction,
                "is a coinbase, which can only be the first transaction of a block");
        if (FindConflict(transaction) is { } conflict) return conflict;

        var height = _chain.Height + 1;
        var scriptRules = _chain.Rules.ScriptRulesAt(height);
        if (transaction.HasWitness && !scriptRules.HasFlag(ScriptRules.Witness))
            return CreateFault(BitcoinError.WitnessCommitment, transaction,
                $"has a witness, to which no block at height {height} can commit");

        var earliestBlockTime = _chain.Tip.MedianTime + 1;
        var poolScriptRules = scriptRules | _chain.Rules.PoolScripts;
        var check = new SpendCheck(_chain.Rules, _chain.Tip, earliestBlockTime, poolScriptRules, _chain.ScriptCache);
        var spendFault = check.FindFault(transaction, FindOutput, out var spentCoins, out var fee);
        if (spendFault is not null) return spendFault;

        var signatureChecks = SignatureCheckCost.Of(transaction, [.. spentCoins.Select(coin => coin.Output)]);
        AddEntry(transaction, fee, signatureChecks);
        return null;
    }

    /// <summary>
    /// The first transaction to spend an output wins (§5; the notes: "accept first they see, ignore
    /// second").
    /// </summary>
    private BitcoinException? FindConflict(BitcoinTransaction transaction)
    {
        if (!_chain.RulesInForce.SpendOnlyUnspentOnThisBranch) return null;
        foreach (var input in transaction.Inputs)
        {
            if (SpenderOf(input.Previous) is { } firstSpender)
                return CreateFault(BitcoinError.Conflict, transaction,
                    $"spends {input.Previous}, which {firstSpender.Transaction.Txid} "
                        + "of the memory pool spends already; the first one stays");
        }

        if (_chain.BlockOf(transaction.Txid) is null) return null;
        return CreateFault(BitcoinError.AlreadyKnown, transaction, "is already in the chain");
    }

    private void AddEntry(BitcoinTransaction transaction, long fee, long signatureChecks)
    {
        var parents = transaction.Inputs.Select(input => Find(input.Previous.Txid))
            .OfType<PooledTransaction>()
            .Distinct();
        var entry = new PooledTransaction(transaction, fee, signatureChecks, _nextOrder, parents);
        _nextOrder++;
        _entryByTxid.Add(transaction.Txid, entry);
        foreach (var input in transaction.Inputs) _spenderByOutPoint.TryAdd(input.Previous, entry);
    }

    private static BitcoinException CreateFault(BitcoinError error, BitcoinTransaction transaction, string problem) =>
        new(error, $"Transaction {transaction.Txid} {problem}.");

    /// <summary>
    /// Follows a change of the chain. Transactions that new blocks contain, or conflict with, leave
    /// the pool. Transactions of disconnected blocks return to it, parents first, if they are still
    /// valid.
    /// </summary>
    /// <param name="change">The effect of the last block on the chain.</param>
    /// <returns>
    /// The transactions that were dropped, because their inputs are spent by others or no longer
    /// exist.
    /// </returns>
    public IReadOnlyList<BitcoinTransaction> ApplyChange(ChainChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (!change.IsChanged) return [];
        return change.Disconnected.Count == 0
            ? RemoveConfirmedAndConflicting(change.Connected)
            : RebuildAfterReorganization(change.Disconnected);
    }

    private List<BitcoinTransaction> RemoveConfirmedAndConflicting(IReadOnlyList<KnownBlock> connected)
    {
        var dropped = new List<BitcoinTransaction>();
        foreach (var transaction in connected.SelectMany(block => block.Block!.Transactions))
        {
            if (Find(transaction.Txid) is { } confirmed) Remove(confirmed);
            if (!_chain.RulesInForce.SpendOnlyUnspentOnThisBranch) continue;
            foreach (var input in transaction.Inputs)
            {
                if (SpenderOf(input.Previous) is not { } loser) continue;
                var evictedEntries = loser.GetSelfAndDescendants();
                dropped.AddRange(evictedEntries.Select(entry => entry.Transaction));
                foreach (var entry in evictedEntries) Remove(entry);
            }
        }

        return dropped;
    }

    private List<BitcoinTransaction> RebuildAfterReorganization(IReadOnlyList<KnownBlock> disconnected)
    {
        var candidates = new List<BitcoinTransaction>();
        if (_chain.RulesInForce.ReturnOrphanedTransactions)
        {
            // The first transaction is the coinbase, which vanishes with its block.
            foreach (var block in disconnected.Reverse()) candidates.AddRange(block.Block!.Transactions.Skip(1));
        }

        candidates.AddRange(Transactions.Select(entry => entry.Transaction));
        _entryByTxid.Clear();
        _spenderByOutPoint.Clear();

        var dropped = new List<BitcoinTransaction>();
        foreach (var transaction in candidates)
        {
            if (_chain.BlockOf(transaction.Txid) is not null) continue;
            var fault = ValidateAndAdd(transaction);
            if (fault is not null && fault.Error != BitcoinError.AlreadyKnown) dropped.Add(transaction);
        }

        return dropped;
    }

    private void Remove(PooledTransaction entry)
    {
        _entryByTxid.Remove(entry.Transaction.Txid);
        foreach (var input in entry.Transaction.Inputs)
        {
            if (_spenderByOutPoint.GetValueOrDefault(input.Previous) == entry)
                _spenderByOutPoint.Remove(input.Previous);
        }

        foreach (var parent in entry.Parents) parent.ChildList.Remove(entry);
        foreach (var child in entry.Children) child.ParentList.Remove(entry);
    }
}
