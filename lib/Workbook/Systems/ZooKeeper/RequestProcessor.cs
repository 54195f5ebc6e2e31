using System.Globalization;

namespace Workbook.ZooKeeper;

/// <summary>
/// The first box of Figure 4. It computes the result of a request before the leader logs it (§4.1).
/// </summary>
internal static class RequestProcessor
{
    /// <summary>In a request, this version matches every version of a znode.</summary>
    public const int AnyVersion = -1;

    /// <summary>A znode holds at most 1 MB.</summary>
    public const int MaxDataLength = 1 << 20;

    /// <summary>
    /// Computes the transaction that a request causes on this tree. The tree is not changed.
    /// </summary>
    public static Transaction Prepare(this ZnodeTree tree, long session, WriteRequest request)
    {
        return request switch
        {
            Create create => PrepareCreate(create),
            Delete delete => PrepareDelete(delete),
            SetData set => PrepareSetData(set),
            CloseSession => PrepareCloseSession(),
            _ => FailWith(ErrorCode.Unimplemented),
        };

        Transaction PrepareCreate(Create create)
        {
            var isSequential = create.Flags.HasFlag(CreateFlags.Sequential);

            // A sequential path may end in a slash, because a number follows.
            var samplePath = isSequential ? create.Path + "0" : create.Path;
            if (!IsPath(samplePath) || create.Data.Length > MaxDataLength)
                return FailWith(ErrorCode.BadArguments);
            if (tree[ZnodeTree.ParentOf(create.Path)] is not { } parent) return FailWith(ErrorCode.NoNode);

            var path = isSequential
                ? create.Path + parent.NextSequence.ToString("0000000000", CultureInfo.InvariantCulture)
                : create.Path;
            if (tree[path] is not null) return FailWith(ErrorCode.NodeExists);

            // Only an ephemeral znode has an owner.
            if (parent.Owner != 0) return FailWith(ErrorCode.NoChildrenForEphemerals);

            var owner = create.Flags.HasFlag(CreateFlags.Ephemeral) ? session : 0;
            return new CreateTxn(session, request.Xid, path, create.Data, owner, parent.NextSequence + 1);
        }

        Transaction PrepareDelete(Delete delete)
        {
            if (tree[delete.Path] is not { } znode) return FailWith(ErrorCode.NoNode);
            if (!IsVersionMatch(delete.Version, znode)) return FailWith(ErrorCode.BadVersion);
            if (tree.ChildrenOf(delete.Path).Count > 0) return FailWith(ErrorCode.NotEmpty);
            if (delete.Path == "/") return FailWith(ErrorCode.BadArguments);
            return new DeleteTxn(session, request.Xid, delete.Path);
        }

        Transaction PrepareSetData(SetData set)
        {
            if (set.Data.Length > MaxDataLength) return FailWith(ErrorCode.BadArguments);
            if (tree[set.Path] is not { } znode) return FailWith(ErrorCode.NoNode);
            if (!IsVersionMatch(set.Version, znode)) return FailWith(ErrorCode.BadVersion);
            return new SetDataTxn(session, request.Xid, set.Path, set.Data, znode.Version + 1);
        }

        Transaction PrepareCloseSession()
        {
            var ephemeralPaths = tree.Znodes.Where(znode => znode.Value.Owner == session).Select(znode => znode.Key);
            return new CloseSessionTxn(session, request.Xid, [.. ephemeralPaths.Order(StringComparer.Ordinal)]);
        }

        Transaction FailWith(ErrorCode error) => new ErrorTxn(session, request.Xid, error);
    }

    /// <summary>
    /// Whether a text is the path of a znode: it begins with a slash, ends in none, and no part of
    /// it is empty or made of dots alone.
    /// </summary>
    public static bool IsPath(string path)
    {
        if (path == "/") return true;
        var parts = path.Split('/').Skip(1);
        return path.StartsWith('/') && !path.Contains('\0') && parts.All(part => part is not ("" or "." or ".."));
    }

    private static bool IsVersionMatch(int version, Znode znode) => version == AnyVersion || version == znode.Version;
}
