namespace Workbook.Bitcoin;

/// <summary>
/// Blocks or headers whose parent is not known yet. When the list is full, the oldest is dropped.
/// </summary>
internal sealed class WaitingBlocks<T>(int capacity)
{
    private readonly LinkedList<Entry> _entriesInArrivalOrder = [];
    private readonly Dictionary<Hash256, LinkedListNode<Entry>> _nodeByHash = [];
    private readonly Dictionary<Hash256, List<Hash256>> _childrenByParent = [];

    /// <summary>The number of waiting blocks.</summary>
    public int Count => _nodeByHash.Count;

    /// <summary>Whether a block is waiting.</summary>
    public bool Contains(Hash256 hash) => _nodeByHash.ContainsKey(hash);

    /// <summary>
    /// Follows the parents of a waiting block, and returns the first hash that is not waiting. For
    /// a block that is not waiting, that is its own hash.
    /// </summary>
    public Hash256 FindAwaitedAncestor(Hash256 hash)
    {
        while (_nodeByHash.TryGetValue(hash, out var node)) hash = node.Value.Parent;
        return hash;
    }

    /// <summary>Lets a block wait for its parent.</summary>
    public void Add(Hash256 hash, Hash256 parent, T block)
    {
        if (capacity == 0 || Contains(hash)) return;
        if (Count == capacity) Remove(_entriesInArrivalOrder.First!.Value.Hash);

        var node = _entriesInArrivalOrder.AddLast(new Entry(hash, parent, block));
        _nodeByHash.Add(hash, node);
        _childrenByParent.TryAdd(parent, []);
        _childrenByParent[parent].Add(hash);
    }

    /// <summary>
    /// Removes and returns the blocks that waited for this parent, in order of arrival.
    /// </summary>
    public IReadOnlyList<T> TakeChildrenOf(Hash256 parent)
    {
        if (!_childrenByParent.TryGetValue(parent, out var children)) return [];
        List<T> blocks = [.. children.Select(hash => _nodeByHash[hash].Value.Block)];
        foreach (var hash in children.ToArray()) Remove(hash);
        return blocks;
    }

    private void Remove(Hash256 hash)
    {
        if (!_nodeByHash.Remove(hash, out var node)) return;
        _entriesInArrivalOrder.Remove(node);
        var siblings = _childrenByParent[node.Value.Parent];
        siblings.Remove(hash);
        if (siblings.Count == 0) _childrenByParent.Remove(node.Value.Parent);
    }

    private readonly record struct Entry(Hash256 Hash, Hash256 Parent, T Block);
}
