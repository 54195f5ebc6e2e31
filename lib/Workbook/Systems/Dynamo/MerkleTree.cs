using System.Text;
using Workbook.Crypto;

namespace Workbook.Dynamo;

/// <summary>
/// A tree of hashes over a node's keys (§4.7). Each leaf hashes the keys in one slice of the ring,
/// and each parent hashes its two children. So equal hashes mean that everything below is equal.
/// </summary>
/// <remarks>The root has place 1, and the children of place p have places 2p and 2p + 1.</remarks>
internal sealed class MerkleTree
{
    public const int Root = 1;

    private readonly int _leafCount;
    private readonly ILookup<int, Store> _keysByLeaf;
    private readonly Dictionary<int, TreeHash> _hashesByPlace = [];

    /// <param name="leaves">The number of leaves: a power of 2.</param>
    /// <param name="keys">The keys with their versions, sorted.</param>
    public MerkleTree(int leaves, IEnumerable<Store> keys)
    {
        _leafCount = leaves;

        // The leaves have the places from _leafCount on. A key's position, from 0 to 1, picks one.
        _keysByLeaf = keys.ToLookup(stored => leaves + (int)(HashRing.PositionOf(stored.Key) * leaves));
    }

    /// <summary>The hash at a place. It is zero if no key lies below.</summary>
    public TreeHash this[int place]
    {
        get
        {
            if (!_hashesByPlace.ContainsKey(place)) _hashesByPlace[place] = ComputeHash(place);
            return _hashesByPlace[place];
        }
    }

    public static IEnumerable<int> ChildrenOf(int place) => [2 * place, 2 * place + 1];

    public bool IsLeaf(int place) => place >= _leafCount;

    public IReadOnlyList<Store> KeysAt(IEnumerable<int> leaves) => [.. leaves.SelectMany(leaf => _keysByLeaf[leaf])];

    private TreeHash ComputeHash(int place)
    {
        if (IsLeaf(place))
        {
            if (!_keysByLeaf.Contains(place)) return default;

            var lines =
                from stored in _keysByLeaf[place]
                from version in stored.Siblings.Versions
                select $"{stored.Key} {version.Dot} {version.Put}";
            var bytes = Encoding.UTF8.GetBytes(string.Join('\n', lines));
            return HashTree.HashLeaf(bytes);
        }

        var left = this[2 * place];
        var right = this[2 * place + 1];
        return left == default && right == default ? default : HashTree.HashChildren(left, right);
    }
}
