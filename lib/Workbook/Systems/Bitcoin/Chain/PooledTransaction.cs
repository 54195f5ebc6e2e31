using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>A transaction that waits in the memory pool to be put in a block.</summary>
[TypeFormatterSource]
public sealed class PooledTransaction : IDisplay
{
    internal PooledTransaction(
        BitcoinTransaction transaction, long fee, long signatureChecks, int order,
        IEnumerable<PooledTransaction> parents)
    {
        Transaction = transaction;
        Fee = fee;
        SignatureChecks = signatureChecks;
        ArrivalIndex = order;
        ParentList = [.. parents];
        Weight = transaction.Weight;
        foreach (var parent in ParentList) parent.ChildList.Add(this);
    }

    /// <summary>The transaction.</summary>
    public BitcoinTransaction Transaction { get; }

    /// <summary>The miner's fee, in satoshis.</summary>
    public long Fee { get; }

    /// <summary>
    /// Its size toward a block's limit: a witness byte counts 1, and any other byte 4.
    /// </summary>
    public int Weight { get; }

    /// <summary>The cost of its signature checks, which counts toward a block's limit.</summary>
    public long SignatureChecks { get; }

    /// <summary>The number of transactions that entered the pool before it.</summary>
    public int ArrivalIndex { get; }

    /// <summary>
    /// The transactions of the pool that it spends from: they must come before it.
    /// </summary>
    public IReadOnlyList<PooledTransaction> Parents => ParentList;

    /// <summary>The transactions of the pool that spend from it.</summary>
    public IReadOnlyList<PooledTransaction> Children => ChildList;

    internal List<PooledTransaction> ParentList { get; }

    internal List<PooledTransaction> ChildList { get; } = [];

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The id and the fee.</summary>
    public override string ToString() => $"{Transaction.Txid}: fee {Satoshis.Format(Fee)}, weight {Weight}";

    /// <summary>The transaction and all its ancestors, in order of arrival.</summary>
    internal IReadOnlyList<PooledTransaction> GetSelfAndAncestors() => FindReachable(entry => entry.Parents);

    /// <summary>The transaction and all its descendants, in order of arrival.</summary>
    internal IReadOnlyList<PooledTransaction> GetSelfAndDescendants() => FindReachable(entry => entry.Children);

    private IReadOnlyList<PooledTransaction> FindReachable(
        Func<PooledTransaction, IReadOnlyList<PooledTransaction>> neighborsOf)
    {
        var visited = new HashSet<PooledTransaction> { this };
        var toVisit = new Stack<PooledTransaction>([this]);
        while (toVisit.TryPop(out var entry))
        {
            foreach (var neighbor in neighborsOf(entry))
            {
                if (visited.Add(neighbor)) toVisit.Push(neighbor);
            }
        }

        return [.. visited.OrderBy(entry => entry.ArrivalIndex)];
    }
}
