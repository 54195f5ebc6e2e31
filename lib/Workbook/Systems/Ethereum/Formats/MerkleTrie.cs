namespace Workbook.Ethereum;

/// <summary>
/// A Merkle-Patricia trie: a hash tree over keys and values (yellow paper, appendix D). Its root
/// does not depend on the order of insertion. A few of its nodes prove a value to anybody who knows
/// the root.
/// </summary>
public sealed class MerkleTrie
{
    /// <summary>The root of a trie without keys: the hash of an empty encoding.</summary>
    public static readonly UInt256 EmptyRoot = Keccak256.Hash([0x80]);

    private readonly (byte[] Path, byte[] Value)[] _leaves;

    /// <param name="entries">The keys and values. A key with an empty value is left out.</param>
    /// <param name="isSecure">Whether keys are hashed first, so that nobody can choose keys that
    /// make the tree deep.</param>
    public MerkleTrie(IEnumerable<(byte[] Key, byte[] Value)> entries, bool isSecure = false)
    {
        _leaves = [.. entries.Where(entry => entry.Value.Length > 0)
            .Select(entry => (Nibbles(isSecure ? Keccak256.Hash(entry.Key).ToBytes() : entry.Key), entry.Value))];
        Array.Sort(_leaves, (left, right) => left.Path.AsSpan().SequenceCompareTo(right.Path));
        Root = _leaves.Length == 0 ? EmptyRoot : Keccak256.Hash(Node(_leaves, 0, null, null).ToBytes());
    }

    /// <summary>The hash of the whole trie.</summary>
    public UInt256 Root { get; }

    /// <summary>
    /// Returns the nodes on the path from the root to a key. They prove the key's value, or its
    /// absence.
    /// </summary>
    /// <param name="key">The key, already hashed if the trie hashes its keys.</param>
    public IReadOnlyList<byte[]> Prove(byte[] key)
    {
        var proof = new List<byte[]>();
        if (_leaves.Length > 0) proof.Add(Node(_leaves, 0, Nibbles(key), proof).ToBytes());
        proof.Reverse();
        return proof;
    }

    /// <summary>Verifies a proof, and returns the key's value.</summary>
    /// <param name="root">The trusted root.</param>
    /// <param name="key">The key, already hashed if the trie hashes its keys.</param>
    /// <param name="proof">The nodes, starting with the root.</param>
    /// <returns>The value, or null if the trie does not contain the key.</returns>
    /// <exception cref="FormatException">The nodes do not belong to that root, or not to that
    /// key.</exception>
    public static byte[]? Verify(in UInt256 root, byte[] key, IReadOnlyList<byte[]> proof)
    {
        ArgumentNullException.ThrowIfNull(proof);
        if (root == EmptyRoot) return null;
        var path = Nibbles(key).AsSpan();
        var next = 0;
        for (var node = Open(root.ToBytes(), proof, ref next); ;)
        {
            Rlp child;
            if (node.Items.Count == 17)
            {
                if (path.IsEmpty) return Value(node.Items[16]);
                child = node.Items[path[0]];
                path = path[1..];
            }
            else
            {
                var (own, isLeaf) = Unpack(node.Items[0].Bytes);
                if (!path.StartsWith(own) || (isLeaf && path.Length > own.Length)) return null;
                if (isLeaf) return Value(node.Items[1]);
                child = node.Items[1];
                path = path[own.Length..];
            }

            if (!child.IsList && child.Bytes.Length == 0) return null;
            node = child.IsList ? child : Open(child.Bytes, proof, ref next);
        }
    }

    private static byte[]? Value(Rlp item) => item.Bytes is { Length: > 0 } bytes ? bytes : null;

    private static Rlp Open(byte[] hash, IReadOnlyList<byte[]> proof, ref int next)
    {
        if (next >= proof.Count || !Keccak256.Hash(proof[next]).ToBytes().AsSpan().SequenceEqual(hash))
            throw new FormatException(next >= proof.Count
                ? "The proof ends too early."
                : $"Node {next + 1} of the proof is not the one that its parent names.");
        var node = Rlp.Parse(proof[next++]);
        return node.Items.Count is 2 or 17 ? node
            : throw new FormatException($"Node {next} of the proof has {node.Items.Count} items, and not 2 or 17.");
    }

    /// <summary>
    /// Builds the node above some leaves whose first <paramref name="depth"/> half-bytes are equal.
    /// </summary>
    private static Rlp Node(
        ReadOnlySpan<(byte[] Path, byte[] Value)> leaves, int depth, byte[]? proven, List<byte[]>? proof)
    {
        var (first, last) = (leaves[0].Path, leaves[^1].Path);
        if (leaves.Length == 1) return Rlp.List(Pack(first.AsSpan(depth), isLeaf: true), leaves[0].Value);
        var shared = first.AsSpan(depth).CommonPrefixLength(last.AsSpan(depth));
        if (shared > 0)
        {
            var isOnWay = proven is not null
                && proven.AsSpan(Math.Min(depth, proven.Length)).StartsWith(first.AsSpan(depth, shared));
            return Rlp.List(
                Pack(first.AsSpan(depth, shared), isLeaf: false),
                Child(leaves, depth + shared, isOnWay ? proven : null, proof));
        }

        var children = new Rlp[17];
        Array.Fill(children, Array.Empty<byte>());
        if (first.Length == depth)
        {
            children[16] = leaves[0].Value;
            leaves = leaves[1..];
        }

        while (!leaves.IsEmpty)
        {
            var (way, count) = (leaves[0].Path[depth], 1);
            while (count < leaves.Length && leaves[count].Path[depth] == way) count++;
            children[way] = Child(
                leaves[..count], depth + 1, proven?.Length > depth && proven[depth] == way ? proven : null, proof);
            leaves = leaves[count..];
        }

        return Rlp.List(children);
    }

    /// <summary>
    /// A parent embeds a child shorter than 32 bytes, and refers to a longer child by its hash.
    /// </summary>
    private static Rlp Child(
        ReadOnlySpan<(byte[] Path, byte[] Value)> leaves, int depth, byte[]? proven, List<byte[]>? proof)
    {
        var node = Node(leaves, depth, proven, proof);
        var bytes = node.ToBytes();
        if (bytes.Length < 32) return node;
        if (proven is not null) proof!.Add(bytes);
        return Keccak256.Hash(bytes).ToBytes();
    }

    private static byte[] Nibbles(byte[] key)
    {
        var nibbles = new byte[2 * key.Length];
        for (var at = 0; at < nibbles.Length; at++)
            nibbles[at] = (byte)(at % 2 == 0 ? key[at / 2] >> 4 : key[at / 2] & 15);
        return nibbles;
    }

    private static byte[] Pack(ReadOnlySpan<byte> path, bool isLeaf)
    {
        var packed = new byte[(path.Length / 2) + 1];
        packed[0] = (byte)((isLeaf ? 0x20 : 0) + (path.Length % 2 == 1 ? 0x10 + path[0] : 0));
        path = path[(path.Length % 2)..];
        for (var at = 0; at < path.Length; at += 2) packed[(at / 2) + 1] = (byte)((path[at] << 4) + path[at + 1]);
        return packed;
    }

    private static (byte[] Path, bool IsLeaf) Unpack(byte[] packed) =>
        packed.Length == 0 ? throw new FormatException("A node of the proof has no path.")
            : (Nibbles(packed)[((packed[0] & 0x10) != 0 ? 1 : 2)..], (packed[0] & 0x20) != 0);
}
