namespace Workbook.Bitcoin;

/// <summary>
/// The tree of hashes over a block's transactions (§7), leaves first: each node is the hash of its
/// two children, and the last node of an odd level is taken twice.
/// </summary>
public sealed class MerkleTree
{
    /// <summary>A tree over the ids of transactions.</summary>
    /// <exception cref="ArgumentException">There is no leaf.</exception>
    public MerkleTree(IReadOnlyList<Hash256> leaves)
    {
        ArgumentNullException.ThrowIfNull(leaves);
        if (leaves.Count == 0)
            throw new ArgumentException(
                "A Merkle tree has at least one leaf; a block has at least its coinbase.", nameof(leaves));
        var levels = new List<IReadOnlyList<Hash256>> { leaves };
        while (levels[^1].Count > 1)
        {
            var children = levels[^1];
            var parents = new Hash256[(children.Count + 1) / 2];
            for (var index = 0; index < parents.Length; index++)
            {
                var left = children[2 * index];
                var hasRightChild = (2 * index) + 1 < children.Count;
                var right = hasRightChild ? children[(2 * index) + 1] : left;
                if (hasRightChild && left == right) HasDuplicates = true;
                parents[index] = Hash256.DoubleSha256(left, right);
            }

            levels.Add(parents);
        }

        Levels = levels;
    }

    /// <summary>The levels from the leaves up to the root.</summary>
    public IReadOnlyList<IReadOnlyList<Hash256>> Levels { get; }

    /// <summary>The root, which the block's header contains.</summary>
    public Hash256 Root => Levels[^1][0];

    /// <summary>
    /// Whether two real siblings are equal. Then a shorter list, without the last leaves, has the
    /// same root (CVE-2012-2459). A valid block never has such a list.
    /// </summary>
    public bool HasDuplicates { get; }

    /// <summary>The tree of a block's transactions.</summary>
    public static MerkleTree Of(IEnumerable<BitcoinTransaction> transactions) =>
        new([.. transactions.Select(transaction => transaction.Txid)]);

    /// <summary>
    /// The number of levels above this many leaves, including the root: 0 for one leaf.
    /// </summary>
    internal static int ComputeDepth(int leafCount)
    {
        var depth = 0;
        for (var width = leafCount; width > 1; width = (width + 1) / 2) depth++;
        return depth;
    }

    /// <summary>The siblings in a level are nodes 0 and 1, nodes 2 and 3, and so on.</summary>
    internal static int SiblingIndexOf(int index) => index ^ 1;

    /// <summary>The proof for a light client that a leaf is in the tree (§8).</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such leaf.</exception>
    public MerkleProof BuildProof(int index)
    {
        var count = Levels[0].Count;
        if (index < 0 || index >= count)
            throw new ArgumentOutOfRangeException(
                nameof(index), $"The tree has {count} leaves; there is no leaf {index}.");
        var branch = new Hash256[Levels.Count - 1];
        for (var level = 0; level < branch.Length; level++)
        {
            var nodes = Levels[level];
            var ancestorIndex = index >> level;

            // A last node without a sibling is paired with itself.
            var siblingIndex = Math.Min(SiblingIndexOf(ancestorIndex), nodes.Count - 1);
            branch[level] = nodes[siblingIndex];
        }

        return new MerkleProof(index, count, branch);
    }
}
