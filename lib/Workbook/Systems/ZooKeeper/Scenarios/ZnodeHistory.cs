namespace Workbook.ZooKeeper;

/// <summary>
/// Every state that each znode has had. A reply names its zxid, so this history can check the reply
/// and its effect against §2.2, without the servers' code.
/// </summary>
internal sealed class ZnodeHistory
{
    private readonly Dictionary<string, List<(long Zxid, Znode? Znode)>> _past = new(StringComparer.Ordinal)
    {
        ["/"] = [(0, new ZnodeTree()["/"])],
    };

    /// <summary>The paths of all children that each znode has ever had.</summary>
    private readonly Dictionary<string, List<string>> _children = new(StringComparer.Ordinal);

    public IEnumerable<string> Paths => _past.Keys;

    /// <summary>Records a znode and its parent after a write.</summary>
    public void RecordChange(ZnodeTree tree, string changed, long zxid)
    {
        _children.TryAdd(ParentOf(changed), []);
        if (!_past.ContainsKey(changed)) _children[ParentOf(changed)].Add(changed);
        foreach (var path in new[] { changed, ParentOf(changed) })
        {
            if (!_past.TryGetValue(path, out var past)) _past[path] = past = [];
            past.Add((zxid, tree[path]));
        }
    }

    public Znode? At(string path, long zxid) =>
        _past.TryGetValue(path, out var past) ? past.FindLast(state => state.Zxid <= zxid).Znode : null;

    /// <summary>Whether the event has really happened after that zxid.</summary>
    public bool HasHappened(Notification told, long since) =>
        _past.TryGetValue(told.Path, out var past) && past.Exists(state => told.Kind switch
        {
            EventKind.Created => state.Znode?.Czxid > since,
            EventKind.DataChanged => state.Znode?.Mzxid > since,
            EventKind.ChildrenChanged => state.Znode?.Pzxid > since,
            _ => state.Znode is null && state.Zxid > since,
        });

    /// <summary>Says what has happened to a read's znode between two zxids, if anything.</summary>
    public string? FindChange(Request read, long since, long zxid)
    {
        var path = ZooKeeperClient.PathOf(read);
        var now = At(path, zxid);
        if (At(path, since) is null) return now is null ? null : "created";
        if (now is null) return "deleted";
        return (read is GetChildren ? now.Pzxid : now.Mzxid) > since ? "changed" : null;
    }

    /// <summary>Checks a reply. If several errors apply, the server may name any of them.</summary>
    public bool IsRight(long session, Request request, ZooKeeperReply reply)
    {
        var path = ZooKeeperClient.PathOf(request);
        var errors = FindErrors(request, path, request is WriteRequest ? reply.Zxid - 1 : reply.Zxid);
        if (!reply.IsOk) return errors.Contains(reply.Error);
        return !errors.Any() && request switch
        {
            Create create => IsCreated(session, create, reply),
            Delete => At(path, reply.Zxid) is null && IsParentUpdated(path, reply.Zxid),
            SetData set => IsSet(set, reply.Zxid) && HasRightStat(path, reply),
            GetChildren => HasRightStat(path, reply) && HasRightChildren(path, reply),
            GetData or Exists => HasRightStat(path, reply),
            _ => true,
        };
    }

    private IEnumerable<ErrorCode> FindErrors(Request request, string path, long zxid)
    {
        var data = (request as Create)?.Data ?? (request as SetData)?.Data;
        if (data?.Length > 1 << 20 || request is Delete { Path: "/" }) yield return ErrorCode.BadArguments;
        if (request is Create create)
        {
            var parent = At(ParentOf(path), zxid);
            if (create.Flags.HasFlag(CreateFlags.Sequential)) path += $"{parent?.NextSequence ?? 0:D10}";
            if (!RequestProcessor.IsPath(path)) yield return ErrorCode.BadArguments;
            if (parent is null) yield return ErrorCode.NoNode;
            if (parent is { Owner: not 0 }) yield return ErrorCode.NoChildrenForEphemerals;
            if (At(path, zxid) is not null) yield return ErrorCode.NodeExists;
            yield break;
        }

        var version = (request as Delete)?.Version ?? (request as SetData)?.Version ?? -1;
        if (At(path, zxid) is not { } znode) yield return ErrorCode.NoNode;
        else if (version != -1 && version != znode.Version) yield return ErrorCode.BadVersion;
        if (request is Delete && ChildrenAt(path, zxid).Any()) yield return ErrorCode.NotEmpty;
    }

    private bool IsCreated(long session, Create create, ZooKeeperReply reply)
    {
        var zxid = reply.Zxid;
        var owner = create.Flags.HasFlag(CreateFlags.Ephemeral) ? session : 0;
        if (reply.Path is not { } path || !IsParentUpdated(path, zxid)) return false;
        if (At(path, zxid) != new Znode(create.Data, 0, zxid, zxid, zxid, 0, owner)) return false;
        if (!create.Flags.HasFlag(CreateFlags.Sequential)) return path == create.Path;
        // The numbers under one parent must grow, but they may have gaps.
        var first = At(ParentOf(path), zxid - 1)!.NextSequence;
        var next = At(ParentOf(path), zxid)!.NextSequence;
        return next > first
            && Enumerable.Range(first, next - first + 1).Any(number => path == $"{create.Path}{number:D10}");
    }

    private bool IsSet(SetData set, long zxid) => At(set.Path, zxid - 1) is { } old
        && At(set.Path, zxid) == old with { Data = set.Data, Version = old.Version + 1, Mzxid = zxid };

    private bool IsParentUpdated(string path, long zxid)
    {
        if (At(ParentOf(path), zxid - 1) is not { } old || At(ParentOf(path), zxid) is not { } now) return false;
        return now == old with { Pzxid = zxid, NextSequence = Math.Max(old.NextSequence, now.NextSequence) };
    }

    private bool HasRightStat(string path, ZooKeeperReply reply) => At(path, reply.Zxid) is { } znode
        && reply.Stat == new Stat(
            znode.Version, znode.Czxid, znode.Mzxid, znode.Pzxid, znode.NextSequence, znode.Owner, znode.Data.Length,
            ChildrenAt(path, reply.Zxid).Count());

    private bool HasRightChildren(string path, ZooKeeperReply reply) =>
        reply.Children is { } names && ChildrenAt(path, reply.Zxid).ToHashSet().SetEquals(names);

    private IEnumerable<string> ChildrenAt(string path, long zxid) =>
        from child in _children.GetValueOrDefault(path) ?? []
        where At(child, zxid) is not null
        select child[(child.LastIndexOf('/') + 1)..];

    private static string ParentOf(string path) => path.LastIndexOf('/') > 0 ? path[..path.LastIndexOf('/')] : "/";
}
