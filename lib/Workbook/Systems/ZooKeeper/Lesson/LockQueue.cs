using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// The lock on the <see cref="ZooKeeperStage"/>. It runs the paper's recipe for the clients, and
/// knows what each of them believes.
/// </summary>
/// <param name="cluster">The stage's cluster.</param>
internal sealed class LockQueue(ZooKeeperCluster cluster)
{
    public const string Root = "/lock";

    /// <summary>The session and the znode with which each client has taken the lock.</summary>
    private readonly Dictionary<ZooKeeperClient, (long Session, string Path)> _grantByClient = [];
    private readonly Dictionary<ZooKeeperClient, string> _watchedPathByClient = [];
    private readonly HashSet<ZooKeeperClient> _busyClients = [];

    /// <summary>The clients that believe that they have the lock.</summary>
    public IReadOnlyList<ZooKeeperClient> Holders => [.. _grantByClient.Keys.Where(HoldsLock)];

    /// <summary>The paths of the queue's znodes in one tree, the lowest number first.</summary>
    public static IEnumerable<string> ListPaths(ZnodeTree tree) =>
        tree.ChildrenOf(Root).OrderBy(Recipes.SequenceOf).Select(name => $"{Root}/{name}");

    public bool HoldsLock(ZooKeeperClient client)
    {
        var hasCrashed = cluster.Run[client.Self].Process != client;
        if (hasCrashed || client.State == SessionState.Expired) return false;
        return _grantByClient.TryGetValue(client, out var grant) && grant.Session == client.Session;
    }

    /// <summary>The znode that a waiting client watches, if any.</summary>
    public string? WatchedPathOf(ZooKeeperClient client) => _watchedPathByClient.GetValueOrDefault(client);

    /// <summary>Notes which znode a client watches.</summary>
    public void TrackWatch(ZooKeeperClient client, TraceRecord record)
    {
        if (record is { Kind: TraceKind.Sent, Message: Packet { Content: Exists watch } })
            _watchedPathByClient[client] = watch.Path;

        var hasWatchFired = record.Message is Packet { Content: Notification };
        if (!_busyClients.Contains(client) || hasWatchFired) _watchedPathByClient.Remove(client);
    }

    /// <summary>
    /// Finds two holders whose znodes both exist. A holder whose znode is gone does not count: its
    /// session has ended without its knowledge, which ZooKeeper allows.
    /// </summary>
    public Violation? FindTwoHolders(ZnodeTree tree)
    {
        var holders = Holders.Where(client => tree[_grantByClient[client].Path] is not null).ToList();
        if (holders is not [var first, var second, ..]) return null;
        return new(ZooKeeperProperties.MutualExclusion, $"{first.Self} and {second.Self} both have the lock.");
    }

    /// <summary>
    /// Takes or releases the lock for a click. It returns when that is done, or as soon as some
    /// client holds the lock, because only another click can free it. The answer has no text.
    /// </summary>
    public async Task<string> LockOrUnlock(ZooKeeperClient client)
    {
        if (!_busyClients.Add(client)) return "";
        client.DoInBackground(ToggleLock);
        while (_busyClients.Contains(client) && Holders.Count == 0) await client.Sleep(50.Milliseconds());
        return "";
    }

    private async Task ToggleLock(ZooKeeperClient client)
    {
        if (HoldsLock(client))
        {
            _grantByClient.Remove(client, out var grant);
            await client.Leave(grant.Path);
        }
        else
        {
            var path = await client.Lock(Root, cluster.Options.Rules);
            if (path is not null) _grantByClient[client] = (client.Session, path);
        }

        _busyClients.Remove(client);
    }
}
