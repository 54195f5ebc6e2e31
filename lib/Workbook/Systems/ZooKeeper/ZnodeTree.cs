using System.Runtime.InteropServices;
using Workbook.Data;

namespace Workbook.ZooKeeper;

/// <summary>A node of the tree.</summary>
/// <param name="Data">
/// Its data. For a client on the real protocol, each character is one byte.
/// </param>
/// <param name="Version">0 when it was created, and one more with each change of its data.</param>
/// <param name="Czxid">The zxid of its creation.</param>
/// <param name="Mzxid">The zxid of the last change of its data.</param>
/// <param name="Pzxid">The zxid of the last change among its children.</param>
/// <param name="NextSequence">
/// The number of znodes ever created under it, which is also the number of its next sequential
/// child.
/// </param>
/// <param name="Owner">The session that owns an ephemeral znode; 0 for a regular one.</param>
public sealed record Znode(string Data, int Version, long Czxid, long Mzxid, long Pzxid, int NextSequence, long Owner);

/// <summary>A znode's metadata, as clients see it.</summary>
/// <param name="Czxid">The zxid of its creation.</param>
/// <param name="Mzxid">The zxid of the last change of its data.</param>
/// <param name="Pzxid">The zxid of the last change among its children.</param>
/// <param name="NextSequence">The number of znodes ever created under it.</param>
/// <param name="Owner">The session that owns an ephemeral znode; 0 for a regular one.</param>
/// <param name="Children">The number of its children.</param>
public sealed record Stat(
    int Version, long Czxid, long Mzxid, long Pzxid, int NextSequence, long Owner, int DataLength, int Children);

/// <summary>A client's session.</summary>
/// <param name="Password">Proves that a connection is of the client that began it.</param>
/// <param name="Timeout">The session ends after this much silence.</param>
public sealed record Session(long Password, TimeSpan Timeout);

/// <summary>
/// The replicated state: znodes by path, and sessions. A znode's path alone determines its parent.
/// So a transaction can be applied to a tree that has already seen it, or that lacks znodes which
/// were deleted later (§4.3).
/// </summary>
public sealed class ZnodeTree
{
    private readonly Dictionary<string, Znode> _znodes = new(StringComparer.Ordinal)
    {
        ["/"] = CreateZnode(data: "", zxid: 0, owner: 0),
    };
    private readonly Dictionary<string, SortedSet<string>> _childNamesByPath = new(StringComparer.Ordinal);
    private readonly SortedDictionary<long, Session> _sessions = [];

    /// <summary>The znodes by path, the root included.</summary>
    public IReadOnlyDictionary<string, Znode> Znodes => _znodes;

    /// <summary>The sessions that are not over.</summary>
    public IReadOnlyDictionary<long, Session> Sessions => _sessions;

    /// <summary>A running sum of the znodes' hashes, which is equal for equal trees.</summary>
    internal ulong Digest { get; private set; }

    /// <summary>The znode at that path; null where there is none.</summary>
    public Znode? this[string path] => _znodes.GetValueOrDefault(path);

    /// <summary>The names of a znode's children, in their order.</summary>
    public IReadOnlyCollection<string> ChildrenOf(string path) =>
        _childNamesByPath.TryGetValue(path, out var names) ? names : [];

    /// <summary>A znode's metadata; null if there is no such znode.</summary>
    public Stat? StatOf(string path)
    {
        if (this[path] is not { } node) return null;
        return new(
            node.Version, node.Czxid, node.Mzxid, node.Pzxid, node.NextSequence, node.Owner, node.Data.Length,
            ChildrenOf(path).Count);
    }

    /// <summary>An independent copy of the tree.</summary>
    public ZnodeTree Copy()
    {
        var copy = new ZnodeTree();
        foreach (var (path, znode) in _znodes) copy.Put(path, znode);
        foreach (var (number, session) in _sessions) copy.Put(number, session);
        return copy;
    }

    /// <summary>
    /// Applies a transaction. Applying it again, with all later transactions, gives the same tree.
    /// </summary>
    public void Apply(long zxid, Transaction transaction)
    {
        switch (transaction)
        {
            case CreateSessionTxn newSession:
                Put(zxid, new Session(newSession.Password, newSession.Timeout));
                break;
            case CreateTxn create:
                Put(create.Path, CreateZnode(create.Data, zxid, create.Owner));
                UpdateParent(zxid, create.Path, create.ParentSequence);
                break;
            case SetDataTxn set when this[set.Path] is { } znode:
                Put(set.Path, znode with { Data = set.Data, Version = set.Version, Mzxid = zxid });
                break;
            case DeleteTxn delete:
                RemoveZnode(zxid, delete.Path);
                break;
            case CloseSessionTxn close:
                foreach (var path in close.Paths) RemoveZnode(zxid, path);
                _sessions.Remove(close.Session);
                break;
        }
    }

    /// <summary>The path of the parent. The root is its own parent.</summary>
    public static string ParentOf(string path)
    {
        var lastSlash = path.LastIndexOf('/');
        return lastSlash > 0 ? path[..lastSlash] : "/";
    }

    internal void Put(string path, Znode znode)
    {
        if (_znodes.TryGetValue(path, out var oldZnode)) Digest -= HashOf(path, oldZnode);
        else GetOrAddSiblings(path).Add(NameOf(path));
        Digest += HashOf(path, znode);
        _znodes[path] = znode;
    }

    internal void Put(long number, Session session) => _sessions[number] = session;

    private static Znode CreateZnode(string data, long zxid, long owner) =>
        new(data, Version: 0, Czxid: zxid, Mzxid: zxid, Pzxid: zxid, NextSequence: 0, owner);

    private static string NameOf(string path) => path[(path.LastIndexOf('/') + 1)..];

    private static ulong HashOf(string path, Znode znode)
    {
        var hash = StableHash.Of(MemoryMarshal.AsBytes(path.AsSpan()), (ulong)znode.Version);
        hash = StableHash.Of(MemoryMarshal.AsBytes(znode.Data.AsSpan()), hash + (ulong)znode.Mzxid);

        // Each number is shifted to other bits, so that their changes rarely cancel out.
        return hash + ((ulong)znode.Czxid << 40)
            + ((ulong)znode.Pzxid << 20) + (ulong)znode.NextSequence + ((ulong)znode.Owner << 50);
    }

    private void RemoveZnode(long zxid, string path)
    {
        if (_znodes.Remove(path, out var oldZnode))
        {
            Digest -= HashOf(path, oldZnode);
            var siblings = GetOrAddSiblings(path);
            siblings.Remove(NameOf(path));
            if (siblings.Count == 0) _childNamesByPath.Remove(ParentOf(path));
        }

        // In a fuzzy snapshot the znode may already be gone while its parent is still unchanged.
        UpdateParent(zxid, path, sequence: 0);
    }

    /// <summary>
    /// Notes in a znode's parent that its children have changed. The parent's sequence number never
    /// falls, so a <paramref name="sequence"/> of 0 leaves it as it is.
    /// </summary>
    private void UpdateParent(long zxid, string path, int sequence)
    {
        var parent = ParentOf(path);
        if (this[parent] is { } znode)
            Put(parent, znode with { Pzxid = zxid, NextSequence = Math.Max(znode.NextSequence, sequence) });
    }

    private SortedSet<string> GetOrAddSiblings(string path)
    {
        var parent = ParentOf(path);
        if (!_childNamesByPath.ContainsKey(parent)) _childNamesByPath[parent] = new(StringComparer.Ordinal);
        return _childNamesByPath[parent];
    }
}
