using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;

namespace Workbook.Crypto;

/// <summary>A SHA-256 hash, as four words of 64 bits. The word <c>A</c> comes first.</summary>
public readonly record struct TreeHash(ulong A, ulong B, ulong C, ulong D)
{
    /// <summary>The length in bytes.</summary>
    public const int Length = 32;

    /// <summary>Reads it from its bytes.</summary>
    /// <exception cref="ArgumentException">There are not exactly 32 bytes.</exception>
    public static TreeHash Of(ReadOnlySpan<byte> bytes) => bytes.Length == Length
        ? new(ReadWord(bytes, 0), ReadWord(bytes, 8), ReadWord(bytes, 16), ReadWord(bytes, 24))
        : throw new ArgumentException($"A hash has {Length} bytes, not {bytes.Length}.");

    /// <summary>Its first eight hexadecimal digits.</summary>
    public override string ToString() => $"{A >> 32:x8}";

    internal void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64BigEndian(bytes, A);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], B);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[16..], C);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[24..], D);
    }

    private static ulong ReadWord(ReadOnlySpan<byte> bytes, int offset) =>
        BinaryPrimitives.ReadUInt64BigEndian(bytes[offset..]);
}

/// <summary>
/// A hash tree over an append-only list (RFC 6962, §2.1): a few hashes prove that an entry is in
/// the list, and that nothing has been removed. Unlike in Bitcoin's tree, nothing is duplicated,
/// and leaves cannot be mistaken for inner nodes.
/// </summary>
public sealed class HashTree
{
    // Entry [h][i] is the root hash of the 2^h entries that begin at index i · 2^h. So every
    // complete subtree has its hash here.
    private readonly List<List<TreeHash>> _hashesByHeight = [[]];

    /// <summary>The number of entries.</summary>
    public long Count => _hashesByHeight[0].Count;

    /// <summary>The root hash over all entries.</summary>
    public TreeHash Root => RootOf(Count);

    /// <summary>The hash of an entry: SHA-256 of a zero byte and the entry.</summary>
    public static TreeHash HashLeaf(ReadOnlySpan<byte> entry)
    {
        var bytes = new byte[1 + entry.Length];
        entry.CopyTo(bytes.AsSpan(1));
        return HashBytes(bytes);
    }

    /// <summary>
    /// The hash of an inner node: SHA-256 of the byte 1 and both children's hashes.
    /// </summary>
    public static TreeHash HashChildren(TreeHash left, TreeHash right)
    {
        Span<byte> bytes = stackalloc byte[1 + (2 * TreeHash.Length)];
        bytes[0] = 1;
        left.Write(bytes[1..]);
        right.Write(bytes[(1 + TreeHash.Length)..]);
        return HashBytes(bytes);
    }

    /// <summary>Adds an entry at the end.</summary>
    public void Add(ReadOnlySpan<byte> entry) => Add(HashLeaf(entry));

    /// <summary>Adds an entry of which only the hash is known.</summary>
    public void Add(TreeHash leaf)
    {
        _hashesByHeight[0].Add(leaf);

        // Each pair that is now complete gets its parent on the next level.
        for (var height = 0; _hashesByHeight[height].Count % 2 == 0; height++)
        {
            var level = _hashesByHeight[height];
            if (_hashesByHeight.Count == height + 1) _hashesByHeight.Add([]);
            _hashesByHeight[height + 1].Add(HashChildren(level[^2], level[^1]));
        }
    }

    /// <summary>The root at the time when the tree had that many entries.</summary>
    public TreeHash RootOf(long count)
    {
        if (count < 0 || count > Count)
            throw new ArgumentOutOfRangeException(
                nameof(count), count, $"The tree has {Count} entries; give 0 to {Count}.");
        return count == 0 ? HashBytes([]) : HashSubtree(0, count);
    }

    /// <summary>
    /// The hashes, from the leaf up, that prove that an entry is among the given number of initial
    /// entries (§2.1.1).
    /// </summary>
    /// <param name="index">The entry's place, from 0.</param>
    /// <param name="count">
    /// The number of entries in the tree to prove it for; all by default.
    /// </param>
    public IReadOnlyList<TreeHash> ProveInclusion(long index, long? count = null)
    {
        var size = count ?? Count;
        if (size < 1 || size > Count || index < 0 || index >= size)
            throw new ArgumentOutOfRangeException(nameof(index), index,
                $"Give an entry from 0 on, below the {size} of which it is one; the tree has {Count}.");
        var path = new List<TreeHash>();
        AppendPath(0, size, index, path);
        return path;
    }

    /// <summary>
    /// The hashes that prove that an earlier tree is a prefix of a later one (§2.1.2).
    /// </summary>
    /// <param name="first">The size of the earlier tree; 1 or more.</param>
    /// <param name="second">The size of the later tree; the current size by default.</param>
    public IReadOnlyList<TreeHash> ProveConsistency(long first, long? second = null)
    {
        var size = second ?? Count;
        if (first < 1 || first > size || size > Count)
            throw new ArgumentOutOfRangeException(
                nameof(first), first, $"Give two sizes from 1 to {Count}, the smaller one first.");
        var proof = new List<TreeHash>();
        if (first < size) AppendProof(0, size, first, isRootKnown: true, proof);
        return proof;
    }

    /// <summary>Checks that an entry is in a tree (RFC 9162, §2.1.3.2).</summary>
    /// <returns>Null if it is proved; otherwise what is wrong.</returns>
    public static string? CheckInclusion(
        ulong index, ulong count, TreeHash leaf, IReadOnlyList<TreeHash> path, TreeHash root)
    {
        if (index >= count) return $"There is no entry {index} among {count}.";

        var position = new NodePosition(index, LastIndex: count - 1);
        var hash = leaf;
        foreach (var sibling in path)
        {
            if (position.IsRoot) return "There are more hashes than the tree is high.";
            position = position.SkipLevelsWithoutSibling();
            hash = position.IsRightChild ? HashChildren(sibling, hash) : HashChildren(hash, sibling);
            position = position.ToParent();
        }

        if (!position.IsRoot) return "There are fewer hashes than the tree is high.";
        if (hash != root) return "The hashes lead to another root.";
        return null;
    }

    /// <summary>Checks that a tree is the beginning of a later one (RFC 9162, §2.1.4.2).</summary>
    /// <returns>Null if it is proved; otherwise what is wrong.</returns>
    public static string? CheckConsistency(
        ulong first, ulong second, TreeHash firstRoot, TreeHash secondRoot, IReadOnlyList<TreeHash> proof)
    {
        if (first == 0 || first > second) return $"{second} entries cannot go on from {first}.";
        if (first == second && proof.Count > 0) return "Trees of one size need no proof.";
        if (first == second) return firstRoot == secondRoot ? null : "Two trees of one size have different roots.";
        if (proof.Count == 0) return "There is no proof.";

        // The climb begins at the largest complete subtree that ends the first tree. If that is the
        // whole first tree, the proof leaves its hash out.
        var hashes = BitOperations.IsPow2(first) ? [firstRoot, .. proof] : proof;
        var position = new NodePosition(Index: first - 1, LastIndex: second - 1);
        while (position.IsRightChild) position = position.ToParent();

        // Both trees have the siblings on the left. Only the second has those on the right.
        var firstHash = hashes[0];
        var secondHash = hashes[0];
        foreach (var sibling in hashes.Skip(1))
        {
            if (position.IsRoot) return "There are more hashes than the tree is high.";
            position = position.SkipLevelsWithoutSibling();
            if (position.IsRightChild)
            {
                firstHash = HashChildren(sibling, firstHash);
                secondHash = HashChildren(sibling, secondHash);
            }
            else
            {
                secondHash = HashChildren(secondHash, sibling);
            }

            position = position.ToParent();
        }

        if (!position.IsRoot) return "There are fewer hashes than the tree is high.";
        if (firstHash != firstRoot) return "The hashes lead to another first root.";
        if (secondHash != secondRoot) return "The hashes lead to another second root.";
        return null;
    }

    private static TreeHash HashBytes(ReadOnlySpan<byte> bytes)
    {
        Span<byte> hash = stackalloc byte[TreeHash.Length];
        SHA256.HashData(bytes, hash);
        return TreeHash.Of(hash);
    }

    /// <summary>The largest power of two below a number.</summary>
    private static long LeftSubtreeSizeOf(long count) => 1L << BitOperations.Log2((ulong)count - 1);

    private TreeHash HashSubtree(long start, long count)
    {
        if (BitOperations.IsPow2(count))
        {
            var height = BitOperations.Log2((ulong)count);
            return _hashesByHeight[height][(int)(start / count)];
        }

        var leftSize = LeftSubtreeSizeOf(count);
        return HashChildren(HashSubtree(start, leftSize), HashSubtree(start + leftSize, count - leftSize));
    }

    /// <summary>PATH of RFC 6962, §2.1.1. The index counts from the subtree's start.</summary>
    private void AppendPath(long start, long count, long index, List<TreeHash> path)
    {
        if (count == 1) return;
        var leftSize = LeftSubtreeSizeOf(count);
        if (index < leftSize)
        {
            AppendPath(start, leftSize, index, path);
            path.Add(HashSubtree(start + leftSize, count - leftSize));
        }
        else
        {
            AppendPath(start + leftSize, count - leftSize, index - leftSize, path);
            path.Add(HashSubtree(start, leftSize));
        }
    }

    /// <summary>
    /// SUBPROOF of RFC 6962, §2.1.2. The earlier tree has the <paramref name="first"/> entries of
    /// this subtree. If those are the whole earlier tree, the verifier already knows their root.
    /// </summary>
    private void AppendProof(long start, long count, long first, bool isRootKnown, List<TreeHash> proof)
    {
        if (first == count)
        {
            if (!isRootKnown) proof.Add(HashSubtree(start, count));
            return;
        }

        var leftSize = LeftSubtreeSizeOf(count);
        if (first <= leftSize)
        {
            AppendProof(start, leftSize, first, isRootKnown, proof);
            proof.Add(HashSubtree(start + leftSize, count - leftSize));
        }
        else
        {
            AppendProof(start + leftSize, count - leftSize, first - leftSize, isRootKnown: false, proof);
            proof.Add(HashSubtree(start, leftSize));
        }
    }

    /// <summary>A node's index in its level, and the level's last: fn and sn in RFC 9162.</summary>
    private readonly record struct NodePosition(ulong Index, ulong LastIndex)
    {
        public bool IsRoot => LastIndex == 0;

        public bool IsRightChild => Index % 2 == 1;

        private bool HasSibling => IsRightChild || Index < LastIndex;

        public NodePosition ToParent() => new(Index / 2, LastIndex / 2);

        /// <summary>A level's last node may lack a sibling. Its hash moves up unchanged.</summary>
        public NodePosition SkipLevelsWithoutSibling() =>
            IsRoot || HasSibling ? this : ToParent().SkipLevelsWithoutSibling();
    }
}
