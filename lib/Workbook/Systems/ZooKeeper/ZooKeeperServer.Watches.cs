namespace Workbook.ZooKeeper;

// Watches: this part notifies clients of changes (§2.3).
public sealed partial class ZooKeeperServer
{
    /// <summary>
    /// Takes over a client's watches from another server. A watch that has missed a change fires at
    /// once, before the client can read the new data.
    /// </summary>
    private void Resume(Connection connection, SetWatches set)
    {
        foreach (var (kind, paths) in (ReadOnlySpan<(WatchKind, IReadOnlyList<string>)>)[
            (WatchKind.Data, set.Data), (WatchKind.Missing, set.Missing), (WatchKind.Children, set.Children)])
        {
            foreach (var path in paths)
            {
                if (Missed(kind, Tree[path], set.LastZxidSeen) is { } missed)
                    Notify([(connection, new Notification(path, missed))]);
                else
                    _watches.Add(kind, path, connection);
            }
        }
    }

    /// <summary>The event that a watch has missed since that zxid; null if there is none.</summary>
    internal static EventKind? Missed(WatchKind kind, Znode? znode, long since) => kind switch
    {
        WatchKind.Missing => znode is null ? null : EventKind.Created,
        _ when znode is null => EventKind.Deleted,
        WatchKind.Data => znode.Mzxid > since ? EventKind.DataChanged : null,
        _ => znode.Pzxid > since ? EventKind.ChildrenChanged : null,
    };

    private void Notify(Transaction transaction) => Notify(_watches.Fire(transaction));

    /// <summary>
    /// An event goes out before anything that this server reads from now on (§2.3).
    /// </summary>
    private void Notify(IReadOnlyList<(Connection Connection, Notification Event)> events)
    {
        Notifications += events.Count;
        if (!Rules.NotifyFirst)
        {
            _late.AddRange(events);
        }
        else
        {
            foreach (var (connection, told) in events) connection.Send(told);
        }
    }

    private void SendLate()
    {
        foreach (var (connection, told) in _late) connection.Send(told);
        _late.Clear();
        After(LateBy, SendLate);
    }
}
