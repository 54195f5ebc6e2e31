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
    private readonly Dictionary<string, HashSet<Connection>> _dataWatches = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<Connection>> _childWatches = new(StringComparer.Ordinal);

    public void Add(WatchKind kind, string path, Connection connection)
    {
        var watches = kind == WatchKind.Children ? _childWatches : _dataWatches;
        if (!watches.ContainsKey(path)) watches[path] = [];
        watches[path].Add(connection);
    }

    /// <summary>
    /// Removes the watches that a transaction fires, and returns their connections and
    /// notifications.
    /// </summary>
    public IReadOnlyList<(Connection Connection, Notification Event)> FireWatches(Transaction transaction)
    {
        if (_dataWatches.Count + _childWatches.Count == 0) return [];
        var events = new List<(Connection, Notification)>();
        switch (transaction)
        {
            case CreateTxn create:
                AddNotifications(TakeWatchers(_dataWatches, create.Path), create.Path, EventKind.Created);
                FireParentWatches(create.Path);
                break;
            case SetDataTxn set:
                AddNotifications(TakeWatchers(_dataWatches, set.Path), set.Path, EventKind.DataChanged);
                break;
            case DeleteTxn delete:
                FireDeletion(delete.Path);
                break;
            case CloseSessionTxn close:
                foreach (var path in close.Paths) FireDeletion(path);
                break;
        }

        return events;

        // A client that watches both data and children gets one notification.
        void FireDeletion(string path)
        {
            var dataWatchers = TakeWatchers(_dataWatches, path);
            var childWatchers = TakeWatchers(_childWatches, path);
            AddNotifications(dataWatchers.Union(childWatchers), path, EventKind.Deleted);
            FireParentWatches(path);
        }

        void FireParentWatches(string path)
        {
            var parent = ZnodeTree.ParentOf(path);
            AddNotifications(TakeWatchers(_childWatches, parent), parent, EventKind.ChildrenChanged);
        }

        void AddNotifications(IEnumerable<Connection> connections, string path, EventKind kind) =>
            events.AddRange(connections.Select(connection => (connection, new Notification(path, kind))));
    }

    /// <summary>Removes the watches of a connection that has ended.</summary>
    public void RemoveConnection(Connection connection)
    {
        foreach (var watches in new[] { _dataWatches, _childWatches })
        {
            foreach (var (path, connections) in watches)
            {
                var wasWatching = connections.Remove(connection);
                if (wasWatching && connections.Count == 0) watches.Remove(path);
            }
        }
    }

    private static HashSet<Connection> TakeWatchers(Dictionary<string, HashSet<Connection>> watches, string path) =>
        watches.Remove(path, out var connections) ? connections : [];
}
