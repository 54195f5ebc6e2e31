using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// The master, which lecture 3 calls the coordinator. It knows which chunks make up a file, and
/// never touches the data (§2.4). It learns from the servers' heartbeats where the chunks are.
/// </summary>
public sealed partial class GfsMaster(GfsRules rules, GfsOptions options) : Process
{
    /// <summary>The operation log (§2.6.3): the files, their chunks, and the versions.</summary>
    private MasterLog _log = null!;

    // The chunks' locations and leases are only in memory (§2.6.2).
    private readonly Dictionary<long, ChunkState> _chunks = [];
    private readonly SortedDictionary<string, Instant> _lastHeartbeatByServer = new(StringComparer.Ordinal);
    private readonly Dictionary<NodeId, long> _incarnationByServer = [];
    private Instant _bootedAt;

    // The locked files (§4.1), and the chunks whose lease or replicas a task is changing.
    private readonly HashSet<string> _busyFiles = [];
    private readonly HashSet<long> _busyChunks = [];

    private sealed class ChunkState
    {
        /// <summary>The version that each server has.</summary>
        public SortedDictionary<string, long> VersionByServer { get; } = new(StringComparer.Ordinal);

        /// <summary>The current or last primary.</summary>
        public NodeId? Primary { get; set; }

        /// <summary>The replicas at the time of that lease.</summary>
        public IReadOnlyList<NodeId> Replicas { get; set; } = [];

        /// <summary>The time until which the master sends clients to the primary.</summary>
        public Instant LeaseEnd { get; set; }

        /// <summary>The time by which the lease has ended, even on a slow clock.</summary>
        public Instant LatestLeaseEnd { get; set; }
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        _log = new MasterLog(Disk);
        _bootedAt = Now;

        // The master has forgotten its leases, so it grants no new one until they must have ended.
        foreach (var handle in _log.Versions.Keys)
            _chunks[handle] = new ChunkState { LatestLeaseEnd = Now + options.LongestLease };
        Spawn(MaintainPeriodically);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        var caller = from.Caller;
        switch (message)
        {
            case FindLocation request:
                from.Reply(LocateChunk(request.File, request.Index));
                break;
            case FindLeaseHolder request:
                SpawnChange(request.File, caller, () => FindPrimary(request));
                break;
            case HeartBeat heartbeat:
                from.Reply(OnHeartBeat(heartbeat, from.Node));
                break;
            case Handshake:
                from.Reply(new Done());
                break;
            case FileOrder order:
                SpawnChange(order.File, caller, () => ExecuteOrder(order));
                break;
        }
    }

    /// <summary>A reader's request (§2.4, Figure 1): the chunk's handle and locations.</summary>
    private Message LocateChunk(string file, int index)
    {
        if (!_log.Files.TryGetValue(file, out var metadata)) return RefuseMissingFile(file);
        if (index >= metadata.Chunks.Count)
            return new Refused(GfsError.EndOfFile, $"{file} ends before chunk {index}.");

        var handle = metadata.Chunks[index];
        var replicas = CurrentReplicasOf(handle);
        return replicas.Count > 0
            ? new ChunkLocation(index, handle, VersionOf(handle), replicas)
            : RefuseUnavailable(file, index, handle);
    }

    /// <summary>The servers that are up and have the current version of a chunk.</summary>
    internal List<NodeId> CurrentReplicasOf(long handle)
    {
        var replicas = new List<NodeId>();
        foreach (var (server, version) in _chunks[handle].VersionByServer)
        {
            if (version >= VersionOf(handle) && IsUp(server)) replicas.Add(new NodeId(server));
        }

        return replicas;
    }

    /// <summary>The current version of a chunk.</summary>
    public long VersionOf(long handle) => _log.Versions[handle].Version;

    private bool IsUp(string server) =>
        _lastHeartbeatByServer.TryGetValue(server, out var lastHeartbeat)
        && Now - lastHeartbeat < options.FailureTimeout;

    /// <summary>Notes a server's chunks, and replies with extended leases and garbage.</summary>
    private HeartBeatReply OnHeartBeat(HeartBeat heartbeat, NodeId server)
    {
        _lastHeartbeatByServer[server.Name] = Now;
        _incarnationByServer[server] = Math.Max(heartbeat.Incarnation, _incarnationByServer.GetValueOrDefault(server));
        var versionByHandle = heartbeat.Chunks.ToDictionary(chunk => chunk.Handle, chunk => chunk.Version);
        foreach (var (handle, chunk) in _chunks)
        {
            if (!versionByHandle.TryGetValue(handle, out var version))
                chunk.VersionByServer.Remove(server.Name);
            else if (version > chunk.VersionByServer.GetValueOrDefault(server.Name))
                chunk.VersionByServer[server.Name] = version;
        }

        foreach (var faultyReplica in heartbeat.Failures) Spawn(() => ExcludeReplica(faultyReplica));

        var extendedLeases = new List<HeldChunk>();
        foreach (var lease in heartbeat.LeasesToExtend)
        {
            if (TryExtendLease(lease, server)) extendedLeases.Add(lease);
        }

        return new HeartBeatReply([.. extendedLeases], [.. heartbeat.Chunks.Where(IsGarbage)]);
    }

    /// <summary>
    /// Executes a client's order at most once. A late copy might otherwise hit another file with
    /// the same name. For the same reason, an order that was refused stays refused.
    /// </summary>
    private async Task<Message> ExecuteOrder(FileOrder order)
    {
        if (!IsValidPath(order.File)) return RefuseMissingFile(order.File);
        if (_log.OutcomeOf(order.Id) is { } earlierReply) return earlierReply;
        var reply = order switch
        {
            Snapshot snapshot => await TakeSnapshot(snapshot),
            Delete => await HideFile(order),
            _ => RestoreFile(order),
        };
        if (reply is Refused { Error: GfsError.NoSuchFile } refused) _log.RecordRefusal(order.Id, refused.Why);
        return reply;
    }

    /// <summary>A snapshot revokes the leases, and lets two files share chunks (§3.4).</summary>
    private async Task<Message> TakeSnapshot(Snapshot order)
    {
        if (!_log.Files.TryGetValue(order.From, out var file)) return RefuseMissingFile(order.From);
        if (!IsValidPath(order.To)) return RefuseInvalidPath(order.To);
        if (_log.Files.ContainsKey(order.To)) return RefuseExistingFile(order.To);
        if (_busyFiles.Contains(order.To)) return RefuseBusyFile(order.From);

        var isQuiet = await TryStopMutations(file);
        if (!isQuiet) return RefuseBusyFile(order.From);

        // Another request may have taken the new name while the master waited.
        if (_busyFiles.Contains(order.To) || _log.Files.ContainsKey(order.To)) return RefuseBusyFile(order.To);
        _log.SetFile(order.To, file, order.Id);
        return new Done();
    }

    /// <summary>
    /// Deletes a file by giving it a hidden name that no client can choose (§4.4). The leases are
    /// revoked first, or else clients that know the primary would append to the hidden file.
    /// </summary>
    private async Task<Message> HideFile(FileOrder order)
    {
        if (!_log.Files.TryGetValue(order.File, out var file)) return RefuseMissingFile(order.File);
        if (!await TryStopMutations(file)) return RefuseBusyFile(order.File);
        _log.Rename(order.File, $"{order.File} deleted at {Now}", Now, order.Id);
        return new Done();
    }

    private Message RestoreFile(FileOrder order)
    {
        var newestHiddenPath = FindNewestHiddenPath(order.File);
        if (newestHiddenPath is null) return RefuseMissingFile($"{order.File} among the deleted ones");
        if (_log.Files.ContainsKey(order.File)) return RefuseExistingFile(order.File);

        _log.Rename(newestHiddenPath, order.File, deletedAt: null, order.Id);
        return new Done();
    }

    // Valid paths have no spaces, so only the hidden names from HideFile match.
    private string? FindNewestHiddenPath(string file) => _log.Files.Keys
        .Where(path => path.StartsWith($"{file} ", StringComparison.Ordinal))
        .OrderBy(path => _log.Files[path].DeletedAt?.Ticks)
        .LastOrDefault();

    /// <summary>The servers that are up, the emptiest first.</summary>
    private IEnumerable<NodeId> RankServersByLoad() =>
        from server in _lastHeartbeatByServer.Keys
        where IsUp(server)
        orderby _chunks.Values.Count(chunk => chunk.VersionByServer.ContainsKey(server))
        select new NodeId(server);

    /// <summary>Runs one change to a file at a time (§4.1). Other clients must retry.</summary>
    private void SpawnChange(string file, Caller caller, Func<Task<Message>> change) => Spawn(async () =>
    {
        var hasLock = _busyFiles.Add(file);
        var reply = hasLock ? await change() : RefuseBusyFile(file);
        if (hasLock) _busyFiles.Remove(file);
        Reply(caller, reply);
    });

    // Refusals.

    /// <summary>A writer needs a valid path, and must know if the file was deleted.</summary>
    private Message? RefuseIfUnwritable(FindLeaseHolder request)
    {
        if (!IsValidPath(request.File)) return RefuseInvalidPath(request.File);
        if (_log.Files.ContainsKey(request.File)) return null;
        if (FindNewestHiddenPath(request.File) is not { } hiddenPath) return null;

        var deletedAt = _log.Files[hiddenPath].DeletedAt!.Value.SinceStart;
        return request.DeletedAt == deletedAt ? null : new FileDeleted(deletedAt);
    }

    /// <summary>The master never names a stale replica (§4.5).</summary>
    private Refused RefuseUnavailable(string file, int index, long handle)
    {
        var reason = $"Chunk {index} of {file} is unavailable: no up-to-date replica is running";
        foreach (var (server, version) in _chunks[handle].VersionByServer)
        {
            if (version < VersionOf(handle) && IsUp(server)) reason += $"; {server} has an old copy";
        }

        return new Refused(GfsError.NotNow, $"{reason}.");
    }

    private static bool IsValidPath(string file) =>
        file.StartsWith('/') && !file.Any(letter => char.IsWhiteSpace(letter) || char.IsControl(letter));

    private static Refused RefuseMissingFile(string file)
    {
        var advice = file.StartsWith('/') ? "" : ": begin its path with /";
        return new(GfsError.NoSuchFile, $"There is no file {file}{advice}.");
    }

    private static Refused RefuseExistingFile(string file) =>
        new(GfsError.NoSuchFile, $"There is a file {file} already.");

    private static Refused RefuseInvalidPath(string file) =>
        new(GfsError.Never, $"“{file}” cannot be a file's name: it has to begin with / and to be without spaces.");

    private static Refused RefuseBusyFile(string file) =>
        new(GfsError.NotNow, $"{file} is busy: the master waits for an old lease to end, or for a server to answer.");

    private static Refused RefuseGap(string path, GfsFile file) =>
        new(GfsError.EndOfFile, $"{path} has {file.Chunks.Count} chunks, and the next one comes first.");

    // For checks and pictures.

    /// <inheritdoc/>
    protected override bool AreAllRulesOn { get; } = rules == GfsRules.All;

    /// <summary>The files' paths, without those that are deleted.</summary>
    public IEnumerable<string> Files => _log.Files.Where(file => file.Value.DeletedAt is null).Select(file => file.Key);

    /// <summary>The handles of a file's chunks; none where there is no such file.</summary>
    public IReadOnlyList<long> ChunksOf(string file) => _log.Files.GetValueOrDefault(file)?.Chunks ?? [];

    /// <summary>How often the master has waited for a lease to expire since it booted.</summary>
    public int LeasesOutwaited { get; private set; }

    /// <summary>The number of clones that have finished since the master booted.</summary>
    public int FinishedClones { get; private set; }

    /// <summary>When the latest lease on a chunk is certainly over.</summary>
    internal Instant LatestLeaseEndOf(long handle) => _chunks[handle].LatestLeaseEnd;
}
