namespace Workbook.Bitcoin;

/// <summary>Updates the pool when blocks are connected and disconnected.</summary>
public sealed partial class MemoryPool
{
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
    public IReadOnlyList<Transaction> Follow(ChainChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (!change.IsChanged) return [];
        return change.Disconnected.Count == 0 ? Forward(change.Connected) : Rebuild(change.Disconnected);
    }

    private List<Transaction> Forward(IReadOnlyList<KnownBlock> connected)
    {
        var dropped = new List<Transaction>();
        foreach (var transaction in connected.SelectMany(block => block.Block!.Transactions))
        {
            if (Find(transaction.Txid) is { } confirmed) Remove(confirmed);
            if (!_chain.Precautions.SpendOnlyUnspentOnThisBranch) continue;
            foreach (var input in transaction.Inputs)
            {
                if (SpenderOf(input.Previous) is not { } loser) continue;
                var lost = PooledTransaction.Closure(loser, pooled => pooled.Children);
                dropped.AddRange(lost.Select(pooled => pooled.Transaction));
                foreach (var pooled in lost) Remove(pooled);
            }
        }

        return dropped;
    }

    private List<Transaction> Rebuild(IReadOnlyList<KnownBlock> disconnected)
    {
        List<Transaction> returned = _chain.Precautions.ReturnOrphanedTransactions
            ? [.. disconnected.Reverse().SelectMany(block => block.Block!.Transactions.Skip(1))] : [];
        List<Transaction> candidates = [.. returned, .. Transactions.Select(pooled => pooled.Transaction)];
        _byId.Clear();
        _spender.Clear();
        return [.. candidates.Where(transaction => _chain.BlockOf(transaction.Txid) is null
            && Take(transaction) is { Error: not BitcoinError.AlreadyKnown })];
    }

    private void Remove(PooledTransaction pooled)
    {
        _byId.Remove(pooled.Transaction.Txid);
        foreach (var input in pooled.Transaction.Inputs)
        {
            if (_spender.GetValueOrDefault(input.Previous) == pooled) _spender.Remove(input.Previous);
        }

        foreach (var parent in pooled.Parents) parent.ChildList.Remove(pooled);
        foreach (var child in pooled.Children) child.ParentList.Remove(pooled);
    }
}
