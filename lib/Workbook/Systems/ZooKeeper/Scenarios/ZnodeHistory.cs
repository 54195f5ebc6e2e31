namespace Workbook.ZooKeeper;

/// <summary>
/// Every state that each znode has had. A reply names its zxid, so this history can check the reply
/// and its effect against §2.2, without the servers' code.
/// </summary>
internal sealed class ZnodeHistory
{
    private const int MaxDataLength = 1 << 20;
    private const int AnyVersion = -1;

    /// <summary>Each znode's states, the oldest first. A null znode marks a deletion.</summary>
    private readonly Dictionary<string, List<(long Zxid, Znode? Znode)>> _statesByPath = new(StringComparer.Ordinal)
    {
        ["/"] = [(0, new ZnodeTree()["/"])],
    };

    /// <summary>The paths of all children that each znode has ever had.</summary>
    private readonly Dictionary<string, List<string>> _childrenByPath = new(StringComparer.Ordinal);

    public IEnumerable<string> Paths => _statesByPath.Keys;

    /// <summary>Records a znode and its parent after a write.</summary>
    public void RecordChange(ZnodeTree tree, string changedPath, long zxid)
    {
        _childrenByPath.TryAdd(ParentOf(changedPath), []);
        if (!_statesByPath.ContainsKey(changedPath)) _childrenByPath[ParentOf(changedPath)].Add(changedPath);
        foreach (var path in new[] { changedPath, ParentOf(changedPath) })
        {
            if (!_statesByPath.ContainsKey(path)) _statesByPath[path] = [];
            _statesByPath[path].Add((zxid, tree[path]));
        }
    }

    public Znode? ZnodeAt(string path, long zxid) =>
        _statesByPath.TryGetValue(path, out var states) ? states.FindLast(state => state.Zxid <= zxid).Znode : null;

    /// <summary>Whether the event has really happened after that zxid.</summary>
    public bool HasHappened(Notification notification, long sinceZxid)
    {
        if (!_statesByPath.TryGetValue(notification.Path, out var states)) return false;

        // A znode has the zxids of its creation (Czxid), of the last change of its data (Mzxid),
        // and of the last change among its children (Pzxid).
        return states.Exists(state => notification.Kind switch
        {
            EventKind.Created => state.Znode?.Czxid > sinceZxid,
            EventKind.DataChanged => state.Znode?.Mzxid > sinceZxid,
            EventKind.ChildrenChanged => state.Znode?.Pzxid > sinceZxid,
            _ => state.Znode is null && state.Zxid > sinceZxid,
        });
    }

    /// <summary>Says what has happened to a read's znode between two zxids, if anything.</summary>
    public string? FindChange(Request read, long sinceZxid, long zxid)
    {
        var path = ZooKeeperClient.PathOf(read);
        var after = ZnodeAt(path, zxid);
        if (ZnodeAt(path, sinceZxid) is null) return after is null ? null : "created";
        if (after is null) return "deleted";
        var lastChangeZxid = read is GetChildren ? after.Pzxid : after.Mzxid;
        return lastChangeZxid > sinceZxid ? "changed" : null;
    }

    /// <summary>Checks a reply. If several errors apply, the server may name any of them.</summary>
    public bool IsCorrectReply(long session, Request request, ZooKeeperReply reply)
    {
        var path = ZooKeeperClient.PathOf(request);

        // A write's reply has the zxid of that write, and a read's the zxid of the state it saw.
        var zxidBefore = request is WriteRequest ? reply.Zxid - 1 : reply.Zxid;
        var errors = FindErrors(request, path, zxidBefore);
        if (!reply.IsOk) return errors.Contains(reply.Error);
        if (errors.Any()) return false;

        return request switch
        {
            Create create => IsCorrectCreate(session, create, reply),
            Delete => ZnodeAt(path, reply.Zxid) is null && IsParentUpdated(path, reply.Zxid),
            SetData set => IsCorrectSetData(set, reply.Zxid) && HasRightStat(path, reply),
            GetChildren => HasRightStat(path, reply) && HasRightChildren(path, reply),
            GetData or Exists => HasRightStat(path, reply),
            _ => true,
        };
    }

    private IEnumerable<ErrorCode> FindErrors(Request request, string path, long zxid)
    {
        var data = (request as Create)?.Data ?? (request as SetData)?.Data;
        if (data?.Length > MaxDataLength || request is Delete { Path: "/" }) yield return ErrorCode.BadArguments;
        if (request is Create create)
        {
            var parent = ZnodeAt(ParentOf(path), zxid);
            if (create.Flags.HasFlag(CreateFlags.Sequential)) path += $"{parent?.NextSequence ?? 0:D10}";
            if (!RequestProcessor.IsPath(path)) yield return ErrorCode.BadArguments;
            if (parent is null) yield return ErrorCode.NoNode;
            if (parent is { Owner: not 0 }) yield return ErrorCode.NoChildrenForEphemerals;
            if (ZnodeAt(path, zxid) is not null) yield return ErrorCode.NodeExists;
            yield break;
        }

        var version = (request as Delete)?.Version ?? (request as SetData)?.Version ?? AnyVersion;
        if (ZnodeAt(path, zxid) is not { } znode) yield return ErrorCode.NoNode;
        else if (version != AnyVersion && version != znode.Version) yield return ErrorCode.BadVersion;
        if (request is Delete && ChildrenAt(path, zxid).Any()) yield return ErrorCode.NotEmpty;
    }

    private bool IsCorrectCreate(long session, Create create, ZooKeeperReply reply)
    {
        var zxid = reply.Zxid;
        var owner = create.Flags.HasFlag(CreateFlags.Ephemeral) ? session : 0;
        if (reply.Path is not { } path || !IsParentUpdated(path, zxid)) return false;

        var expectedZnode = new Znode(
            create.Data, Version: 0, Czxid: zxid, Mzxid: zxid, Pzxid: zxid, NextSequence: 0, owner);
        if (ZnodeAt(path, zxid) != expectedZnode) return false;
        if (!create.Flags.HasFlag(CreateFlags.Sequential)) return path == create.Path;

        // The numbers under one parent must grow, but they may have gaps.
        var sequenceBefore = ZnodeAt(ParentOf(path), zxid - 1)!.NextSequence;
        var sequenceAfter = ZnodeAt(ParentOf(path), zxid)!.NextSequence;
        if (sequenceAfter <= sequenceBefore) return false;

        var allowedNumbers = Enumerable.Range(sequenceBefore, sequenceAfter - sequenceBefore + 1);
        return allowedNumbers.Any(number => path == $"{create.Path}{number:D10}");
    }

    private bool IsCorrectSetData(SetData set, long zxid)
    {
        if (ZnodeAt(set.Path, zxid - 1) is not { } before) return false;

        var expectedZnode = before with { Data = set.Data, Version = before.Version + 1, Mzxid = zxid };
        return ZnodeAt(set.Path, zxid) == expectedZnode;
    }

    private bool IsParentUpdated(string path, long zxid)
    {
        if (ZnodeAt(ParentOf(path), zxid - 1) is not { } before) return false;
        if (ZnodeAt(ParentOf(path), zxid) is not { } after) return false;

        // The parent's sequence number may stay or grow, but must not fall.
        var nextSequence = Math.Max(before.NextSequence, after.NextSequence);
        var expectedParent = before with { Pzxid = zxid, NextSequence = nextSequence };
        return after == expectedParent;
    }

    private bool HasRightStat(string path, ZooKeeperReply reply)
    {
        if (ZnodeAt(path, reply.Zxid) is not { } znode) return false;
        return reply.Stat == new Stat(
            znode.Version, znode.Czxid, znode.Mzxid, znode.Pzxid, znode.NextSequence, znode.Owner, znode.Data.Length,
            ChildrenAt(path, reply.Zxid).Count());
    }

    private bool HasRightChildren(string path, ZooKeeperReply reply) =>
        reply.Children is { } names && ChildrenAt(path, reply.Zxid).ToHashSet().SetEquals(names);

    private IEnumerable<string> ChildrenAt(string path, long zxid) =>
        from child in _childrenByPath.GetValueOrDefault(path) ?? []
        where ZnodeAt(child, zxid) is not null
        select child[(child.LastIndexOf('/') + 1)..];

    private static string ParentOf(string path) => path.LastIndexOf('/') > 0 ? path[..path.LastIndexOf('/')] : "/";
}
