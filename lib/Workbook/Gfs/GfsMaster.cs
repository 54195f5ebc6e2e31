using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// The master, which lecture 3 calls the coordinator: it knows which chunks make up a file and
/// which servers have them, and never touches the data (§2.4). Where chunks are it asks the
/// servers, who know best. Here is what clients and servers tell it; <c>GfsMaster.Leases.cs</c> has
/// who leads, <c>GfsMaster.Repair.cs</c> clones.
/// </summary>
/// <param name="rules">The precautions.</param>
/// <param name="options">Sizes and times.</param>
public sealed partial class GfsMaster(GfsRules rules, GfsOptions options) : Process
{
    private readonly SortedDictionary<string, Instant> _heard = new(StringComparer.Ordinal);
    private readonly Dictionary<long, ChunkState> _chunks = [];
    private readonly HashSet<string> _busyFiles = [];
    private readonly HashSet<long> _busyChunks = [];
    private MasterLog _log = null!;
    private Instant _booted;

    /// <summary>What a master knows of a chunk, and forgets with a crash.</summary>
    private sealed class ChunkState
    {
        /// <summary>Which server has which version.</summary>
        public SortedDictionary<string, long> Has { get; } = new(StringComparer.Ordinal);

        /// <summary>Who leads, or led last.</summary>
        public NodeId? Primary { get; set; }

        /// <summary>Who led or followed then.</summary>
        public IReadOnlyList<NodeId> Replicas { get; set; } = [];

        /// <summary>Until when clients are sent to the primary.</summary>
        public Instant LeaseLasts { get; set; }

        /// <summary>When the lease is over whatever the primary's clock says.</summary>
        public Instant LeaseIsOver { get; set; }
    }

    /// <summary>The files' paths, without those that are deleted.</summary>
    public IEnumerable<string> Files => _log.Files.Where(file => file.Value.Deleted is null).Select(file => file.Key);

    /// <summary>The handles of a file's chunks; none where there is no such file.</summary>
    public IReadOnlyList<long> ChunksOf(string file) => _log.Files.GetValueOrDefault(file)?.Chunks ?? [];

    /// <summary>The version of a chunk that counts.</summary>
    public long VersionOf(long handle) => _log.Versions[handle].Version;

    /// <inheritdoc/>
    protected override void Start()
    {
        (_log, _booted) = (new MasterLog(Disk), Now);

        // It has forgotten who leads: nobody else may before those leases are over.
        foreach (var handle in _log.Versions.Keys)
            _chunks[handle] = new ChunkState { LeaseIsOver = Now + options.LongestLease };
        Spawn(Care);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        var caller = from.Caller;
        switch (message)
        {
            case FindLocation ask:
                from.Reply(Locate(ask.File, ask.Index));
                break;
            case FindLeaseHolder ask:
                Spawn(async () => Reply(caller, await Alone(ask.File, () => FindLeader(ask))));
                break;
            case HeartBeat beat:
                from.Reply(Listen(beat, from.Node));
                break;
            case FileOrder order:
                Spawn(async () => Reply(caller, await Alone(order.File, () => Do(order))));
                break;
        }
    }

    private Message Locate(string file, int index)
    {
        if (!_log.Files.TryGetValue(file, out var known)) return None(file);
        if (index >= known.Chunks.Count) return new Refused(Obstacle.EndOfFile, $"{file} ends before chunk {index}.");
        var (handle, replicas) = (known.Chunks[index], Current(known.Chunks[index]));
        return replicas.Count > 0
            ? new ChunkLocation(index, handle, VersionOf(handle), replicas)
            : Unavailable(file, index, handle);
    }

    /// <summary>An old copy is no answer: a reader would take it for all there is.</summary>
    private Refused Unavailable(string file, int index, long handle)
    {
        var old = from one in _chunks[handle].Has
                  where one.Value < VersionOf(handle) && IsUp(one.Key)
                  select $"; {one.Key} has an old copy";
        return new Refused(Obstacle.NotNow,
            $"Chunk {index} of {file} is unavailable: no up-to-date replica is running{string.Concat(old)}.");
    }

    /// <summary>
    /// What clients order. The master remembers what it has done: an order that comes again,
    /// because the answer was lost, may find another file under that name.
    /// </summary>
    private async Task<Message> Do(FileOrder order) => order switch
    {
        _ when _log.IsDone(order.Id) => new Done(),
        Snapshot snapshot => await Copy(snapshot),
        Delete => await Hide(order),
        _ => BringBack(order),
    };

    /// <summary>
    /// Deleting gives a file a hidden name, which nobody can have chosen (§4.4). The leases are
    /// taken back first, as for a snapshot: or clients that know who leads would append to the
    /// hidden file.
    /// </summary>
    private async Task<Message> Hide(FileOrder order)
    {
        if (!_log.Files.TryGetValue(order.File, out var file)) return None(order.File);
        if (!await Quieten(file)) return Busy(order.File);
        _log.Rename(order.File, $"{order.File} deleted at {Now}", Now, order.Id);
        return new Done();
    }

    private Message BringBack(FileOrder order)
    {
        var deleted = _log.Files.Where(known => known.Key.StartsWith($"{order.File} ", StringComparison.Ordinal));
        if (deleted.OrderBy(known => known.Value.Deleted?.Ticks).LastOrDefault().Key is not { } hidden)
            return None($"{order.File} among the deleted ones");

        if (_log.Files.ContainsKey(order.File)) return Taken(order.File);
        _log.Rename(hidden, order.File, null, order.Id);
        return new Done();
    }

    /// <summary>
    /// A snapshot takes the leases back, and then only notes that two files have the same chunks
    /// (§3.4).
    /// </summary>
    private async Task<Message> Copy(Snapshot order)
    {
        if (!_log.Files.TryGetValue(order.From, out var file)) return None(order.From);
        if (!IsPath(order.To)) return NoPath(order.To);
        if (_log.Files.ContainsKey(order.To)) return Taken(order.To);
        if (_busyFiles.Contains(order.To) || !await Quieten(file)) return Busy(order.From);
        if (_busyFiles.Contains(order.To) || _log.Files.ContainsKey(order.To)) return Busy(order.To);
        _log.Set(order.To, file, order.Id);
        return new Done();
    }

    /// <summary>Takes in what a server has, and says what it may remove.</summary>
    private HeartBeatReply Listen(HeartBeat beat, NodeId server)
    {
        _heard[server.Name] = Now;
        var has = beat.Chunks.ToDictionary(chunk => chunk.Handle, chunk => chunk.Version);
        foreach (var (handle, chunk) in _chunks)
        {
            if (!has.TryGetValue(handle, out var version)) chunk.Has.Remove(server.Name);
            else if (version > chunk.Has.GetValueOrDefault(server.Name)) chunk.Has[server.Name] = version;
        }

        foreach (var failing in beat.Failures) Spawn(() => Exclude(failing));
        return new HeartBeatReply(
            [.. beat.LeasesToExtend.Where(lease => Extend(lease, server))], [.. beat.Chunks.Where(IsGarbage)]);
    }

    /// <summary>The servers that are up and have all of a chunk.</summary>
    internal List<NodeId> Current(long handle) =>
        [.. _chunks[handle].Has.Where(one => one.Value >= VersionOf(handle) && IsUp(one.Key))
            .Select(one => new NodeId(one.Key))];

    private bool IsUp(string server) => _heard.TryGetValue(server, out var heard) && Now - heard < options.Silence;

    /// <summary>The servers that are up, the emptiest first.</summary>
    private IEnumerable<NodeId> Emptiest() => from server in _heard.Keys
                                              where IsUp(server)
                                              orderby _chunks.Values.Count(chunk => chunk.Has.ContainsKey(server))
                                              select new NodeId(server);

    /// <summary>One change to a file at a time; who comes meanwhile may ask again.</summary>
    private async Task<Message> Alone(string file, Func<Task<Message>> change)
    {
        if (!_busyFiles.Add(file)) return Busy(file);
        var reply = await change();
        _busyFiles.Remove(file);
        return reply;
    }

    private static bool IsPath(string file) =>
        file.StartsWith('/') && !file.Any(letter => char.IsWhiteSpace(letter) || char.IsControl(letter));

    private static Refused None(string file) => new(Obstacle.NoSuchFile, $"There is no file {file}.");

    private static Refused Taken(string file) => new(Obstacle.NoSuchFile, $"There is a file {file} already.");

    private static Refused NoPath(string file) =>
        new(Obstacle.Never, $"“{file}” cannot be a file's name: it has to begin with / and to be without spaces.");

    private static Refused Busy(string file) =>
        new(Obstacle.NotNow, $"Somebody else is changing {file}, or an old lease on it has still to end.");
}
