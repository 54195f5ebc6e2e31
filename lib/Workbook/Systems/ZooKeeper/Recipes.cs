using System.Globalization;

namespace Workbook.ZooKeeper;

/// <summary>
/// The recipes that clients build on ZooKeeper (§2.4, lecture 9). A recipe gives up and returns
/// null, false or 0 when its session ends, because everything that it held is then gone. It also
/// gives up if the parent znode is missing, or can't have children. No recipe blindly repeats a
/// write that may have succeeded.
/// </summary>
public static class Recipes
{
    /// <summary>The length of the number at the end of a sequential name.</summary>
    internal const int SequenceDigits = 10;

    /// <summary>
    /// Writes a configuration of several znodes, or nothing if a part is missing or too long. Only
    /// one client may publish at a time.
    /// </summary>
    /// <param name="client">The client that writes.</param>
    /// <param name="root">The parent of the parts and of <c>ready</c>.</param>
    /// <param name="parts">The name and the new data of each part. Its znode must exist.</param>
    /// <returns>Whether all parts and <c>ready</c> were written.</returns>
    public static async Task<bool> Publish(
        this ZooKeeperClient client, string root, IEnumerable<(string Name, string Data)> parts)
    {
        // A pipeline goes on after a failed write, so "ready" would announce half a configuration.
        foreach (var (name, data) in parts)
        {
            if (data.Length > RequestProcessor.MaxDataLength) return false;
            if (!await HasZnode(client, $"{root}/{name}")) return false;
        }

        return await client.WriteConfiguration(root, parts);
    }

    /// <summary>
    /// Writes the parts without waiting for replies. It deletes <c>ready</c> first, and creates it
    /// again last (§2.3).
    /// </summary>
    internal static async Task<bool> WriteConfiguration(
        this ZooKeeperClient client, string root, IEnumerable<(string Name, string Data)> parts)
    {
        while (true)
        {
            List<Task<ZooKeeperReply>> writes = [client.Delete($"{root}/ready")];
            foreach (var (name, data) in parts) writes.Add(client.SetData($"{root}/{name}", data));
            writes.Add(client.Create($"{root}/ready"));
            var replies = await Task.WhenAll(writes);

            // A lost connection drops the end of the pipeline. There is only one writer, so it can
            // start over. The delete may fail, because the first configuration finds no "ready".
            if (replies[^1].Error != ErrorCode.ConnectionLoss) return replies.Skip(1).All(reply => reply.IsOk);
        }
    }

    /// <summary>
    /// Reads a consistent configuration. It starts over if <c>ready</c> is deleted meanwhile.
    /// </summary>
    /// <param name="client">The client that reads.</param>
    /// <param name="root">The parent of the parts and of <c>ready</c>.</param>
    /// <param name="parts">The names of the parts. A missing part reads as empty text.</param>
    public static async Task<IReadOnlyList<string>?> ReadConfiguration(
        this ZooKeeperClient client, string root, params IReadOnlyList<string> parts)
    {
        while (client.State != SessionState.Expired)
        {
            var watch = new Watch();
            var readyReply = await Retry(() => client.Exists($"{root}/ready", watch));
            if (!readyReply.IsOk)
            {
                if (readyReply.Error != ErrorCode.NoNode || !await HasZnode(client, root)) return null;
                if (!await WaitForChange(watch)) return null;
                continue;
            }

            var data = new List<string>();
            foreach (var part in parts)
            {
                var reply = await Retry(() => client.GetData($"{root}/{part}"));
                if (reply.Error == ErrorCode.SessionExpired) return null;
                data.Add(reply.Data ?? "");
            }

            if (!watch.Event.IsCompleted) return data;
        }

        return null;
    }

    /// <summary>
    /// Waits until another client writes data into a znode, such as an address that was not known
    /// at the start (§2.4, rendezvous). The znode need not exist yet.
    /// </summary>
    public static async Task<string?> Rendezvous(this ZooKeeperClient client, string path)
    {
        while (true)
        {
            var watch = new Watch();
            var reply = await Retry(() => client.GetData(path, watch));
            if (reply.Error == ErrorCode.NoNode)
            {
                if (!await WaitForCreation(client, path)) return null;
                continue;
            }

            if (reply.Data != "") return reply.Data;
            if (!await WaitForChange(watch)) return null;
        }
    }

    /// <summary>
    /// Joins a group with an ephemeral znode. Other clients see it among the group's children until
    /// its session ends. A session that joins again keeps its first address.
    /// </summary>
    /// <returns>The zxid of its znode's creation.</returns>
    public static Task<long> Join(this ZooKeeperClient client, string group, string address) =>
        ClaimZnode(client, $"{group}/{client.Self}", address);

    /// <summary>
    /// The lecture's election, and the paper's simple lock: one creates the znode, all others watch
    /// it and try again when it is gone. The winner is a session, so its further calls return the
    /// same epoch.
    /// </summary>
    /// <returns>The zxid of the znode's creation: no two winners have the same, and later ones have
    /// greater ones, so it serves as an epoch.</returns>
    public static Task<long> WinElection(this ZooKeeperClient client, string path) =>
        ClaimZnode(client, path, client.Self.Name);

    /// <summary>
    /// Waits for a lock. Each client's sequential znode is its place in the queue, and it watches
    /// the znode before its own (§2.4). Two calls on one client exclude each other, too.
    /// </summary>
    /// <param name="client">The client that wants the lock.</param>
    /// <param name="root">The lock's znode, which must exist.</param>
    /// <param name="rules">Whether it watches only the one before, and looks again when it is
    /// woken.</param>
    /// <param name="isMarked">
    /// Whether the znode's name has a random marker, so that the client can find it if the reply is
    /// lost.
    /// </param>
    /// <returns>The path to pass to <see cref="Leave"/>.</returns>
    public static Task<string?> Lock(
        this ZooKeeperClient client, string root, ZooKeeperRules? rules = null, bool isMarked = true) =>
        rules is { WatchOnlyPredecessor: false }
            ? LockWithHerd(client, $"{root}/lock")
            : WaitInQueue(client, root, "lock", blocks: _ => true, rules, isMarked);

    /// <summary>
    /// Waits until no writer is ahead of this client. Readers do not wait for each other.
    /// </summary>
    public static Task<string?> ReadLock(this ZooKeeperClient client, string root) =>
        WaitInQueue(client, root, "read", blocks: name => !name.Contains("read-", StringComparison.Ordinal));

    /// <summary>Waits until no client is ahead of this one.</summary>
    public static Task<string?> WriteLock(this ZooKeeperClient client, string root) =>
        WaitInQueue(client, root, "write", blocks: _ => true);

    /// <summary>
    /// Waits in a queue until no blocking znode is ahead of this client's. The numbers are the
    /// lines of §2.4's lock without the herd effect.
    /// </summary>
    private static async Task<string?> WaitInQueue(
        ZooKeeperClient client,
        string root,
        string kind,
        Func<string, bool> blocks,
        ZooKeeperRules? rules = null,
        bool isMarked = true)
    {
        // 1. n: create an ephemeral, sequential znode.
        var marker = isMarked ? CreateMarker(client) : "";
        var createReply =
            await client.Create($"{root}/{marker}{kind}-", "", CreateFlags.Ephemeral | CreateFlags.Sequential);
        if (createReply.Error == ErrorCode.NoChildrenForEphemerals) return null;
        var ownName = createReply.Path?[(root.Length + 1)..];

        // Without a name, the create may still have succeeded, with only its reply lost. The
        // client's new server must then catch up, so that the listing shows the znode.
        if (ownName is null) await Retry(() => client.Sync());
        while (true)
        {
            // 2. C: list the queue.
            var listing = await Retry(() => client.GetChildren(root));
            if (listing.Children is null) return null;
            var queue = listing.Children.Where(name => SequenceOf(name) >= 0).OrderBy(SequenceOf).ToList();
            if (isMarked) ownName ??= queue.Find(name => name.StartsWith(marker, StringComparison.Ordinal));
            if (ownName is null) return await WaitInQueue(client, root, kind, blocks, rules, isMarked);
            if (!queue.Contains(ownName)) return null;

            // 3. and 4. If n is the lowest, it has the lock. Otherwise p is the one just before it.
            var predecessor = queue.TakeWhile(name => name != ownName).LastOrDefault(blocks);
            if (predecessor is null) return $"{root}/{ownName}";

            // 5. If p still exists, wait for its watch.
            var watch = new Watch();
            var existsReply = await Retry(() => client.Exists($"{root}/{predecessor}", watch));
            if (!existsReply.IsOk) continue;
            if (!await WaitForChange(watch)) return null;

            // 6. Go back to 2, unless that rule is off: p's client may only have given up.
            if (rules is { LookAgainAfterEvent: false }) return $"{root}/{ownName}";
        }
    }

    /// <summary>Gives a lock back, or leaves the line.</summary>
    public static async Task Leave(this ZooKeeperClient client, string lockPath)
    {
        var zxidAtStart = client.LastZxidSeen;
        while (true)
        {
            var deleteReply = await client.Delete(lockPath);
            if (deleteReply.Error != ErrorCode.ConnectionLoss) return;

            // The delete may have succeeded, and the next holder may have a znode of the same name.
            // That holder may even be another script of this session.
            if (!await client.OwnsLock(lockPath, createdUpTo: zxidAtStart)) return;
        }
    }

    /// <summary>Whether this client's session owns a lock's znode.</summary>
    /// <param name="createdUpTo">A znode that was created after this zxid does not count.</param>
    internal static async Task<bool> OwnsLock(
        this ZooKeeperClient client, string lockPath, long createdUpTo = long.MaxValue)
    {
        // Without the sync, a server may show a lock that has a new holder by now.
        await Retry(() => client.Sync(lockPath));
        var reply = await Retry(() => client.GetData(lockPath));
        return reply.Stat is { } stat && stat.Owner == client.Session && stat.Czxid <= createdUpTo;
    }

    /// <summary>
    /// Waits until <paramref name="count"/> clients have entered the barrier, so that they begin
    /// together (§2.4, double barrier). A client counts once, however often it calls. The barrier
    /// then stays open until <see cref="LeaveBarrier"/> closes it. If the sessions of all clients
    /// inside end, nobody closes it, and later clients pass alone: use a new znode then.
    /// </summary>
    /// <returns>False if the client has given up, and must not begin.</returns>
    public static async Task<bool> EnterBarrier(this ZooKeeperClient client, string barrier, int count)
    {
        var watch = new Watch();
        var readyReply = await Retry(() => client.Exists($"{barrier}/ready", watch));
        if (await client.Join(barrier, "") == 0) return false;

        var listing = await Retry(() => client.GetChildren(barrier));
        if (listing.Children is null) return false;

        // A server that was behind may have shown the last round's "ready".
        if (readyReply.IsOk && !listing.Children.Contains("ready")) return await client.EnterBarrier(barrier, count);
        if (listing.Children.Count >= count) await Retry(() => client.Create($"{barrier}/ready"));
        if (!readyReply.IsOk && !await WaitForChange(watch)) return false;
        return client.State != SessionState.Expired;
    }

    /// <summary>
    /// Leaves the barrier, and waits until all have left (they end together). The first client to
    /// notice deletes <c>ready</c>, so that the next round waits again.
    /// </summary>
    /// <returns>False if the session has ended, so others may still be inside.</returns>
    public static async Task<bool> LeaveBarrier(this ZooKeeperClient client, string barrier)
    {
        var outcome = await DeleteWithRetry(client, $"{barrier}/{client.Self}");
        if (outcome == ErrorCode.SessionExpired) return false;
        if (outcome == ErrorCode.NoNode && !await HasZnode(client, barrier)) return false;
        while (true)
        {
            var watch = new Watch();
            var readyReply = await Retry(() => client.Exists($"{barrier}/ready", watch));
            if (!readyReply.IsOk) return readyReply.Error == ErrorCode.NoNode;

            var listing = await Retry(() => client.GetChildren(barrier, watch));
            if (listing.Children is not { } names) return listing.Error == ErrorCode.NoNode;
            if (names.All(name => name == "ready")) await Retry(() => client.Delete($"{barrier}/ready"));
            else if (!await WaitForChange(watch)) return false;
        }
    }

    /// <summary>Puts something at the end of a queue.</summary>
    /// <returns>The reply. After a connection loss, the item may be in the queue or not.</returns>
    public static Task<ZooKeeperReply> Enqueue(this ZooKeeperClient client, string queue, string item) =>
        client.Create($"{queue}/item-", item, CreateFlags.Sequential);

    /// <summary>
    /// Takes the oldest item of a queue, and waits while the queue is empty. Takers hold a lock,
    /// because after a lost reply, a client could not tell its own delete from another's. An item
    /// is lost if the session ends just after its delete. An item that another client deletes is
    /// skipped, unless the reply to the taker's own delete is lost.
    /// </summary>
    /// <exception cref="InvalidOperationException">The item's znode has children.</exception>
    public static async Task<string?> Dequeue(this ZooKeeperClient client, string queue)
    {
        if (await WaitInQueue(client, queue, "taker", blocks: IsTaker) is not { } lockPath) return null;
        while (true)
        {
            var watch = new Watch();
            var listing = await Retry(() => client.GetChildren(queue, watch));
            if (listing.Children is null) return null;
            if (listing.Children.Where(name => !IsTaker(name)).MinBy(SequenceOf) is not { } oldest)
            {
                if (!await WaitForChange(watch)) return null;
                continue;
            }

            // The lock stops only takers. Any other client may still delete or change the item.
            var path = $"{queue}/{oldest}";
            var item = await Retry(() => client.GetData(path));
            var outcome = item.Stat is { } stat ? await DeleteWithRetry(client, path, stat.Version) : item.Error;
            if (outcome is ErrorCode.NoNode or ErrorCode.BadVersion) continue;

            await client.Leave(lockPath);
            if (outcome == ErrorCode.NotEmpty)
                throw new InvalidOperationException($"The item {path} has children: delete them before you take it.");
            return outcome == ErrorCode.Ok ? item.Data : null;
        }

        static bool IsTaker(string name) => name.Contains("-taker-", StringComparison.Ordinal);
    }

    /// <summary>
    /// Adds to a number. If the version shows that another client wrote in between, it reads again
    /// and retries (lecture 9). Like any read, it may miss a znode that another client has just
    /// created, unless you sync first.
    /// </summary>
    /// <param name="client">The client that adds.</param>
    /// <param name="path">The znode.</param>
    /// <param name="amount">The amount to add.</param>
    /// <param name="isVersioned">
    /// If false, another client's write in between is overwritten.
    /// </param>
    /// <returns>
    /// The outcome, and the number of attempts. After a connection loss, the amount was added at most once.
    /// </returns>
    /// <exception cref="FormatException">The znode holds no whole number.</exception>
    public static async Task<(ErrorCode Outcome, int Attempts)> Add(
        this ZooKeeperClient client, string path, long amount = 1, bool isVersioned = true)
    {
        for (var attempts = 1; ; attempts++)
        {
            var readReply = await Retry(() => client.GetData(path));
            if (readReply.Stat is null) return (readReply.Error, attempts);
            if (!long.TryParse(readReply.Data, CultureInfo.InvariantCulture, out var number))
                throw new FormatException($"{path} holds “{readReply.Data}”: set it to a whole number, such as 0.");

            var sum = checked(number + amount);
            var version = isVersioned ? readReply.Stat.Version : RequestProcessor.AnyVersion;
            var writeReply = await client.SetData(path, sum.ToString(CultureInfo.InvariantCulture), version);
            if (writeReply.Error != ErrorCode.BadVersion) return (writeReply.Error, attempts);
        }
    }

    /// <summary>
    /// Creates an ephemeral znode, and waits while another session owns it. That may be a session
    /// of the same machine, because a crashed process's session expires only later.
    /// </summary>
    private static async Task<long> ClaimZnode(ZooKeeperClient client, string path, string data)
    {
        while (client.State != SessionState.Expired)
        {
            var createReply = await client.Create(path, data, CreateFlags.Ephemeral);
            if (createReply.IsOk) return createReply.Zxid;
            if (createReply.Error is not (ErrorCode.NodeExists or ErrorCode.ConnectionLoss)) return 0;
            var watch = new Watch();
            var existsReply = await client.Exists(path, watch);

            // The znode may be ours, if only the reply was lost. One from our earlier session does
            // not count.
            if (existsReply.Stat is { } stat && stat.Owner == client.Session) return stat.Czxid;
            if (existsReply.IsOk && !await WaitForChange(watch)) return 0;
        }

        return 0;
    }

    /// <summary>The simple lock: each release wakes all waiters (the herd effect).</summary>
    private static async Task<string?> LockWithHerd(ZooKeeperClient client, string path)
    {
        while (true)
        {
            var epoch = await client.WinElection(path);
            if (epoch == 0) return null;
            if (client.TakenLockEpochs.Add(epoch)) return path;

            // The session owns the znode, but another of its scripts holds the lock.
            var watch = new Watch();
            var existsReply = await Retry(() => client.Exists(path, watch));
            if (existsReply.Stat?.Czxid == epoch && !await WaitForChange(watch)) return null;
        }
    }

    /// <summary>
    /// Returns false if the session ends first. The client's state can't tell that, because another
    /// script may have begun a new session already.
    /// </summary>
    private static async Task<bool> WaitForChange(Watch watch)
    {
        var notification = await watch.Event;
        return notification.Kind != EventKind.SessionExpired;
    }

    /// <summary>
    /// Waits until a znode exists. Returns false if its parent is missing, or the session ends.
    /// </summary>
    private static async Task<bool> WaitForCreation(ZooKeeperClient client, string path)
    {
        var watch = new Watch();
        var reply = await Retry(() => client.Exists(path, watch));
        if (reply.Error != ErrorCode.NoNode) return reply.IsOk;

        var parent = path[..path.LastIndexOf('/')];
        return await HasZnode(client, parent) && await WaitForChange(watch);
    }

    /// <summary>Whether a znode exists. The empty path is the root, which always does.</summary>
    private static async Task<bool> HasZnode(ZooKeeperClient client, string path)
    {
        if (path == "") return true;

        // Without the sync, a server that is behind may miss a new znode.
        await Retry(() => client.Sync(path));
        var reply = await Retry(() => client.Exists(path));
        return reply.IsOk;
    }

    /// <summary>
    /// Deletes a znode. If it is gone after a lost reply, that counts as success.
    /// </summary>
    private static async Task<ErrorCode> DeleteWithRetry(
        ZooKeeperClient client, string path, int version = RequestProcessor.AnyVersion)
    {
        var reply = await client.Delete(path, version);
        if (reply.Error != ErrorCode.ConnectionLoss) return reply.Error;

        reply = await Retry(() => client.Delete(path, version));
        return reply.Error == ErrorCode.NoNode ? ErrorCode.Ok : reply.Error;
    }

    /// <summary>A random prefix by which a client recognizes its own znode.</summary>
    private static string CreateMarker(ZooKeeperClient client) =>
        client.ScriptRandom.Next(1 << 30).ToString("x8", CultureInfo.InvariantCulture) + "-";

    /// <summary>
    /// The number at the end of a sequential name; −1 if there is none. It alone orders a queue,
    /// whatever the prefix is.
    /// </summary>
    internal static int SequenceOf(string name)
    {
        if (name.Length < SequenceDigits) return -1;
        var digits = name.AsSpan(name.Length - SequenceDigits);
        return int.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : -1;
    }

    /// <summary>
    /// Repeats a request after each connection loss, so the request must be safe to repeat. A
    /// client that is cut off waits until it is connected.
    /// </summary>
    public static async Task<ZooKeeperReply> Retry(Func<Task<ZooKeeperReply>> request)
    {
        while (true)
        {
            var reply = await request();
            if (reply.Error != ErrorCode.ConnectionLoss) return reply;
        }
    }
}
