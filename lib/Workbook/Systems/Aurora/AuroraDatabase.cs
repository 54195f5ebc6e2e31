using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// A database on shared storage. One database writes, and the others answer reads (§4.2). A
/// database has no disk: it changes pages in memory, and sends only log records to storage.
/// </summary>
/// <param name="control">The control plane, which appoints the writer.</param>
/// <param name="storage">The six storage nodes.</param>
/// <param name="others">The other databases.</param>
/// <param name="options">The timeouts and intervals.</param>
public sealed partial class AuroraDatabase(
    NodeId control,
    IReadOnlyList<NodeId> storage,
    IReadOnlyList<NodeId> others,
    AuroraRules rules,
    AuroraOptions options) : Process
{
    private const int ReadQuorum = 3;
    private const int WriteQuorum = 4;
    private const int ReadAttemptsPerNode = 3;

    private readonly Dictionary<int, Page> _cache = [];

    /// <summary>The numbers of the cached pages, least recently used first.</summary>
    private readonly List<int> _lruOrder = [];
    private Instant _leaseUntil;

    /// <summary>When the control plane last answered, or else when this database booted.</summary>
    private Instant _controlHeardAt;

    /// <summary>Rises whenever the cache is emptied, so that older reads can be ignored.</summary>
    private int _cacheGeneration;

    /// <summary>The epoch of the newest writer that this database knows.</summary>
    public int Epoch { get; private set; }

    /// <summary>Whether this database is the writer, and has finished its recovery.</summary>
    public bool IsWriter { get; private set; }

    /// <summary>The durable point (VDL), as far as this database knows. It reads there.</summary>
    public ReadPoint DurablePoint { get; private set; } = new(0, new long[LogRecord.GroupCount]);

    /// <summary>The pages that it has in memory.</summary>
    public IReadOnlyDictionary<int, Page> Cache => _cache;

    protected override bool AreAllRulesOn { get; } = rules == AuroraRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        _controlHeardAt = Now;
        After(options.HeartbeatInterval / 10, SendHeartbeat);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case KeyValueRequest request when IsWriter:
                Spawn(() => RunSerially(() => Execute(request, from.Caller)));
                break;
            case Transfer transfer when IsWriter:
                Spawn(() => RunSerially(() => Execute(transfer)));
                break;
            case LogStream stream when !IsWriter && stream.Epoch >= Epoch:
                ApplyStream(stream, from);
                break;
            case OldestRead oldest:
                _oldestReadByReplica[from] = oldest.Lsn;
                break;
            case ReplicaRead read when !IsWriter && !_isPointTentative && DurablePoint.Lsn > 0:
                Spawn(() => ServeRead(read, from.Caller));
                break;
        }
    }

    private void SendHeartbeat()
    {
        After(options.HeartbeatInterval, SendHeartbeat);
        Spawn(async () =>
        {
            var sentAt = Now;

            // A database that hears nothing must not look alive, so it only asks, as a client does.
            var mayBeDeaf = Now - _controlHeardAt > 4 * options.FailureTimeout;
            var request = new GetWriter(mayBeDeaf ? null : Incarnation);
            var writer = await Call(control, request, options.FailureTimeout);
            if (writer is not null) _controlHeardAt = Now;
            if (writer is null || mayBeDeaf || writer.Epoch < Epoch) return;

            if (writer.Epoch == Epoch)
            {
                _leaseUntil = sentAt + options.Lease;
                SendDurableReplies();
                return;
            }

            StepDown(writer.Epoch);
            if (writer.Node == Self) await Recover();
        });
        if (IsWriter) ResendOpenRecords();
    }

    /// <summary>
    /// An old writer drops its cache, because the cache may hold uncommitted changes.
    /// </summary>
    private void StepDown(int epoch)
    {
        Assert(epoch > Epoch);
        Epoch = epoch;
        if (!IsWriter) return;

        IsWriter = false;
        _marks = new LogMarks(quorum: 0, DurablePoint);
        _pendingReplies.Clear();
        ClearCache();
    }

    /// <summary>Empties the cache. Pages that are still in flight will be ignored.</summary>
    private void ClearCache()
    {
        _cache.Clear();
        _lruOrder.Clear();
        _unappliedRecords.Clear();
        _cacheGeneration++;
    }

    /// <summary>
    /// Gets the current page for the writer. Returns null if the read fails or the writer steps
    /// down.
    /// </summary>
    private async Task<Page?> FetchPage(int number)
    {
        if (_cache.TryGetValue(number, out var cached)) return CachePage(number, cached);
        var page = await ReadFromStorage(number, DurablePoint);
        return page is null ? null : CachePage(number, page);
    }

    /// <summary>
    /// Gets the page as of that point, for a replica. Returns null if no node has that version.
    /// </summary>
    private async Task<Page?> FetchPage(int number, ReadPoint point)
    {
        if (_cache.TryGetValue(number, out var cached) && cached.Lsn <= point.Lsn) return CachePage(number, cached);
        var page = await ReadFromStorage(number, point);

        // The page is not cached if this replica has moved on or has missed later records, because
        // the page would become stale.
        var isCurrent = !IsWriter && point.Lsn == DurablePoint.Lsn && point.Lsn >= _lastMissedLsn;
        return page is not null && isCurrent ? CachePage(number, page) : page;
    }

    /// <summary>
    /// Asks one copy after another, until a copy has all records for the page (§4.2.3). No quorum
    /// is needed, because the read point names the last record of each group. Returns null if the
    /// cache is emptied meanwhile.
    /// </summary>
    private async Task<Page?> ReadFromStorage(int number, ReadPoint point)
    {
        var generation = _cacheGeneration;
        var firstIndex = Random.Next(storage.Count);
        var attempts = new AttemptGroup(answer => answer is ReadPageReply { Page: not null });
        var maxAttempts = ReadAttemptsPerNode * storage.Count;
        for (var attempt = 0; attempt < maxAttempts && _cacheGeneration == generation; attempt++)
        {
            var node = storage[(firstIndex + attempt) % storage.Count];
            var reply = await Call(node, new ReadPage(number, point), options.HeartbeatInterval, attempts);
            if (_cacheGeneration == generation && reply?.Page is { } page) return page;
        }

        return null;
    }

    private Page CachePage(int number, Page page)
    {
        _cache[number] = page;
        _lruOrder.Remove(number);
        _lruOrder.Add(number);
        return page;
    }

    /// <summary>
    /// Drops the least recently used pages. No page is written back, because storage rebuilds it
    /// from the log.
    /// </summary>
    private void EvictPages()
    {
        foreach (var number in _lruOrder.ToList())
        {
            if (_cache.Count <= options.CachedPages) return;
            var hasUncommittedChange = IsWriter && _cache[number].Lsn > DurablePoint.Lsn;
            if (hasUncommittedChange && Obeys(rules.EvictOnlyDurablePages, orNote: new EvictedEarly(number))) continue;
            _cache.Remove(number);
            _lruOrder.Remove(number);
        }
    }

    /// <summary><c>db1, writer 2, durable up to 14, 3 pages in memory</c></summary>
    public override string ToString()
    {
        var role = IsWriter ? "writer" : "replica";
        return $"{Self}, {role} {Epoch}, durable up to {DurablePoint.Lsn}, {_cache.Count} pages in memory";
    }
}
