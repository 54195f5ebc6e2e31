namespace Workbook.Bitcoin;

/// <summary>
/// Chooses a block's transactions greedily, by fee per weight, until nothing more fits. A
/// transaction is rated together with its unconfirmed ancestors, so a child can pay for its parent.
/// Such a group is a <em>package</em>, as in Bitcoin Core.
/// </summary>
internal sealed class BlockPacking
{
    private readonly HashSet<PooledTransaction> _chosenSet = [];
    private readonly List<PooledTransaction> _chosenInOrder = [];

    // The queue can't change a priority, so a transaction that is rated again gets a new entry.
    // Only the entry with the latest version counts.
    private readonly Dictionary<PooledTransaction, int> _versionByTransaction = [];
    private readonly PriorityQueue<QueueEntry, (double NegatedFeeRate, int Order)> _queue = new();
    private int _weightLeft;
    private long _signatureChecksLeft;

    private BlockPacking(int weight, long signatureChecks)
    {
        _weightLeft = weight;
        _signatureChecksLeft = signatureChecks;
    }

    /// <summary>The transactions to take, each after its parents.</summary>
    /// <param name="pool">The waiting transactions.</param>
    /// <param name="weight">Their maximum total weight.</param>
    /// <param name="signatureChecks">Their maximum total cost of signature checks.</param>
    public static IReadOnlyList<PooledTransaction> ChooseTransactions(
        IReadOnlyList<PooledTransaction> pool, int weight, long signatureChecks)
    {
        var packing = new BlockPacking(weight, signatureChecks);
        foreach (var transaction in pool) packing.Enqueue(transaction);
        packing.FillBlock();
        return packing._chosenInOrder;
    }

    private void FillBlock()
    {
        while (_queue.TryDequeue(out var entry, out _))
        {
            var isOutdated = entry.Version != _versionByTransaction[entry.Transaction];
            if (isOutdated || _chosenSet.Contains(entry.Transaction)) continue;
            var package = GetPackage(entry.Transaction);
            var weight = package.Sum(member => member.Weight);
            var signatureChecks = package.Sum(member => member.SignatureChecks);
            if (weight > _weightLeft || signatureChecks > _signatureChecksLeft) continue;

            _weightLeft -= weight;
            _signatureChecksLeft -= signatureChecks;
            _chosenInOrder.AddRange(package);
            _chosenSet.UnionWith(package);

            // The descendants no longer need to bring these ancestors along, so rate them again.
            var descendants = package.SelectMany(member => member.GetSelfAndDescendants()).Distinct();
            foreach (var descendant in descendants)
            {
                if (!_chosenSet.Contains(descendant)) Enqueue(descendant);
            }
        }
    }

    private void Enqueue(PooledTransaction transaction)
    {
        var package = GetPackage(transaction);
        var feeRate = (double)package.Sum(member => member.Fee) / package.Sum(member => member.Weight);
        var version = _versionByTransaction.GetValueOrDefault(transaction) + 1;
        _versionByTransaction[transaction] = version;
        _queue.Enqueue(new QueueEntry(transaction, version), (-feeRate, transaction.ArrivalIndex));
    }

    private IReadOnlyList<PooledTransaction> GetPackage(PooledTransaction transaction)
    {
        if (transaction.Parents.Count == 0) return [transaction];
        return [.. transaction.GetSelfAndAncestors().Where(member => !_chosenSet.Contains(member))];
    }

    private readonly record struct QueueEntry(PooledTransaction Transaction, int Version);
}
