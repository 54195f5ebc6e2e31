namespace Workbook.ZooKeeper;

/// <summary>The change that a watch waits for.</summary>
public enum WatchKind
{
    /// <summary>A znode's data changes, or the znode is deleted.</summary>
    Data,

    /// <summary>A missing znode is created.</summary>
    Missing,

    /// <summary>A child is created or deleted, or the znode itself is deleted.</summary>
    Children,
}

/// <summary>
/// The watches at one server (§4.4): by path, each for one connection and one event.
/// </summary>
internal sealed class WatchTable
{
    private readonly Dictionary<string, HashSet<Connection>> _data = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<Connection>> _children = new(StringComparer.Ordinal);

    public void Add(WatchKind kind, string path, Connection connection)
    {
        var watches = kind == WatchKind.Children ? _children : _data;
        if (!watches.TryGetValue(path, out var connections)) watches[path] = connections = [];
        connections.Add(connection);
    }

    /// <summary>
    /// Removes the watches that a transaction fires, and returns their connections and
    /// notifications.
    /// </summary>
    public IReadOnlyList<(Connection Connection, Notification Event)> Fire(Transaction transaction)
    {
        if (_data.Count + _children.Count == 0) return [];
        var events = new List<(Connection, Notification)>();
        switch (transaction)
        {
            case CreateTxn create:
                Tell(Take(_data, create.Path), create.Path, EventKind.Created);
                Tell(
                    Take(_children, ZnodeTree.Parent(create.Path)),
                    ZnodeTree.Parent(create.Path),
                    EventKind.ChildrenChanged);
                break;
            case SetDataTxn set:
                Tell(Take(_data, set.Path), set.Path, EventKind.DataChanged);
                break;
            case DeleteTxn delete:
                Deleted(delete.Path);
                break;
            case CloseSessionTxn close:
                foreach (var path in close.Paths) Deleted(path);
                break;
        }

        return events;

        // A client that watches both data and children gets one notification.
        void Deleted(string path)
        {
            Tell(Take(_data, path).Union(Take(_children, path)), path, EventKind.Deleted);
            Tell(Take(_children, ZnodeTree.Parent(path)), ZnodeTree.Parent(path), EventKind.ChildrenChanged);
        }

        void Tell(IEnumerable<Connection> connections, string path, EventKind kind) =>
            events.AddRange(connections.Select(connection => (connection, new Notification(path, kind))));
    }

    /// <summary>Removes the watches of a connection that has ended.</summary>
    public void Forget(Connection connection)
    {
        foreach (var watches in (Dictionary<string, HashSet<Connection>>[])[_data, _children])
        {
            foreach (var (path, connections) in watches)
            {
                if (connections.Remove(connection) && connections.Count == 0) watches.Remove(path);
            }
        }
    }

    private static HashSet<Connection> Take(Dictionary<string, HashSet<Connection>> watches, string path) =>
        watches.Remove(path, out var connections) ? connections : [];
}
