namespace Workbook.Check;

/// <summary>
/// A blind write of a register, and everything derived from it: its readers, the reader that wrote
/// the next version, that version's readers, and so on. A write is blind if its transaction has not
/// read the register. Two chains of one register can't overlap, but no read shows which came first.
/// </summary>
/// <param name="Key">The register.</param>
/// <param name="Head">The transaction with which it begins.</param>
/// <param name="LastWriter">The transaction that wrote its last value.</param>
/// <param name="Readers">Its other transactions.</param>
internal sealed record VersionChain(int Key, int Head, int LastWriter, IReadOnlyList<int> Readers)
{
    /// <summary>
    /// The node that must come after the previous chain's last write. Usually it is the head. Under
    /// snapshot isolation, the head is a transaction's commit, and this node takes its snapshot.
    /// </summary>
    public int SnapshotNode { get; init; } = Head;
}

/// <summary>Two transactions that read the same version of a record, and both wrote it.</summary>
internal sealed record LostUpdate(int First, int Second, int Key);

/// <summary>
/// Builds the graph of the dependencies that the reads prove (Adya, Liskov and O'Neil 2000). Edges
/// lead from a version's writer to its readers (write-read), to the next version's writer
/// (write-write), and from the readers to that next writer (read-write, an anti-dependency).
/// </summary>
/// <remarks>
/// The order of versions is inferred as in Elle. A list shows the order of its appends, and a
/// transaction that reads a register and then writes it makes the next version. Blind writes leave
/// the order open, so they become <see cref="Chains"/> for the search.
/// </remarks>
internal sealed class Dependencies
{
    private readonly TransactionHistory _history;
    private readonly ReadsFrom _readsFrom;
    private readonly int[] _nodeOf;
    private readonly bool _hasSnapshots;
    private readonly Lazy<LostUpdate?> _lostUpdate;

    public Dependencies(TransactionHistory history, ReadsFrom readsFrom, bool inRealTime, bool hasSnapshots)
    {
        _history = history;
        _readsFrom = readsFrom;
        _hasSnapshots = hasSnapshots;
        _lostUpdate = new(FindLostUpdate);

        Transactions = [.. Enumerable.Range(0, history.Transactions.Count)
            .Where(readsFrom.HasCommitted)
            .OrderBy(index => history.Transactions[index].Invoked)];
        _nodeOf = new int[history.Transactions.Count];
        foreach (var (node, transaction) in Transactions.Index()) _nodeOf[transaction] = node;

        Graph = new(Transactions.Length);
        foreach (var (key, accesses) in GroupAccessesByRecord().Index())
        {
            if (readsFrom.Records[key].IsList) AddListEdges(key, accesses);
            else AddRegisterEdges(key, accesses);
        }

        if (inRealTime) AddRealTimeEdges();
        Graph.SortEdges();
    }

    public PrecedenceGraph Graph { get; }

    /// <summary>
    /// The committed transactions in the order of their calls. Each one's index is its node.
    /// </summary>
    public int[] Transactions { get; }

    /// <summary>The version chains whose order no read shows.</summary>
    public List<VersionChain> Chains { get; } = [];

    /// <summary>The earliest lost update; null if there is none.</summary>
    public LostUpdate? LostUpdate => _lostUpdate.Value;

    /// <summary>The transaction with this number in the graph.</summary>
    public RecordedTransaction TransactionAt(int node) => _history.Transactions[Transactions[node]];

    private LostUpdate? FindLostUpdate()
    {
        var updaterByVersion = new Dictionary<(int Key, int Version), int>();
        var updates = _readsFrom.Accesses.Where(access => access.Reads && access.Writes);
        foreach (var update in updates.OrderBy(update => _nodeOf[update.Transaction]))
        {
            var node = _nodeOf[update.Transaction];
            var version = (update.Key, update.VersionRead);
            var isFirstUpdate = updaterByVersion.TryAdd(version, node);
            if (!isFirstUpdate) return new(updaterByVersion[version], node, update.Key);
        }

        return null;
    }

    /// <summary>Groups the accesses with a counting sort, which keeps their order.</summary>
    private ArraySegment<RecordAccess>[] GroupAccessesByRecord()
    {
        var ends = new int[_readsFrom.Records.Count];
        foreach (var access in _readsFrom.Accesses) ends[access.Key]++;
        for (var key = 1; key < ends.Length; key++) ends[key] += ends[key - 1];
        var sortedAccesses = new RecordAccess[_readsFrom.Accesses.Count];
        var starts = (int[])ends.Clone();
        for (var at = sortedAccesses.Length - 1; at >= 0; at--)
        {
            var access = _readsFrom.Accesses[at];
            starts[access.Key]--;
            sortedAccesses[starts[access.Key]] = access;
        }

        return [.. starts.Zip(ends, (from, to) => new ArraySegment<RecordAccess>(sortedAccesses, from, to - from))];
    }

    private void AddListEdges(int key, ArraySegment<RecordAccess> accesses)
    {
        // All of these writers have committed, so each has a node. If somebody had read an aborted
        // append, the check would have ended before this graph is built.
        var writers = _readsFrom.Records[key].Writers;
        for (var place = 1; place < writers.Count; place++)
            Graph.Add(_nodeOf[writers[place - 1]], _nodeOf[writers[place]], PrecedenceKind.WriteWrite, key);

        var readers = new List<int>();
        var laterWriters = new List<int>();
        foreach (var access in accesses)
        {
            var node = _nodeOf[access.Transaction];
            if (access.Writes && _readsFrom.IsUnread(access)) laterWriters.Add(node);
            if (!access.Reads) continue;

            readers.Add(node);

            // A list's version is its length.
            var length = access.VersionRead;
            if (length > 0) Graph.Add(_nodeOf[writers[length - 1]], node, PrecedenceKind.WriteRead, key);
            if (length < writers.Count) Graph.Add(node, _nodeOf[writers[length]], PrecedenceKind.ReadWrite, key);
        }

        int? lastWriter = writers.Count == 0 ? null : _nodeOf[writers[^1]];
        AddLaterWriters(key, lastWriter, readers, laterWriters);

        // Unread appends may come in any order. But with snapshots, no two of them may overlap.
        if (!_hasSnapshots || laterWriters.Count < 2) return;
        foreach (var node in laterWriters) Chains.Add(new(key, Head: node, LastWriter: node, Readers: []));
    }

    /// <summary>Adds writers that are only known to come after everything that was read.</summary>
    private void AddLaterWriters(int key, int? lastWriter, List<int> readers, List<int> laterWriters)
    {
        if (laterWriters.Count == 0) return;
        if (lastWriter is { } writer) AddEdgesToLaterWriters(writer, PrecedenceKind.WriteWrite);

        // A reader that is also a later writer precedes the other writers, but not itself. Two such
        // readers already form a cycle.
        var readingWriters = laterWriters.ToHashSet();
        readingWriters.IntersectWith(readers);
        foreach (var reader in readingWriters.Order().Take(2)) AddEdgesToLaterWriters(reader, PrecedenceKind.ReadWrite);

        // One helper node connects all other readers with all writers, which saves edges.
        var junction = Graph.AddJunction();
        foreach (var reader in readers.Where(reader => !readingWriters.Contains(reader)))
            Graph.Add(reader, junction, PrecedenceKind.ReadWrite, key);
        AddEdgesToLaterWriters(junction, PrecedenceKind.ReadWrite);

        void AddEdgesToLaterWriters(int from, PrecedenceKind kind)
        {
            foreach (var laterWriter in laterWriters) Graph.Add(from, laterWriter, kind, key);
        }
    }

    private void AddRegisterEdges(int key, ArraySegment<RecordAccess> accesses)
    {
        // A transaction that reads a version and writes makes the next version. A second successor
        // is a lost update. A version has the number of the transaction that wrote it.
        var nextVersionOf = new Dictionary<int, int>();
        foreach (var access in accesses)
        {
            if (!access.Reads || !access.Writes) continue;
            var isFirstUpdate = nextVersionOf.TryAdd(access.VersionRead, access.Transaction);
            if (isFirstUpdate) continue;

            var firstUpdater = nextVersionOf[access.VersionRead];
            Graph.Add(_nodeOf[firstUpdater], _nodeOf[access.Transaction], PrecedenceKind.ReadWrite, key);
        }

        var reads = accesses.Where(access => access.Reads);
        var readersByVersion = reads.ToLookup(read => read.VersionRead, read => read.Transaction);
        foreach (var access in reads)
        {
            var node = _nodeOf[access.Transaction];
            if (access.VersionRead != RecordAccess.InitialVersion)
            {
                Graph.Add(_nodeOf[access.VersionRead], node, PrecedenceKind.WriteRead, key);
                if (access.Writes) Graph.Add(_nodeOf[access.VersionRead], node, PrecedenceKind.WriteWrite, key);
            }

            if (nextVersionOf.TryGetValue(access.VersionRead, out var successor))
                Graph.Add(node, _nodeOf[successor], PrecedenceKind.ReadWrite, key);
        }

        // The chain of the initial version comes before all blind writes.
        var blindWriters = accesses.Where(access => access.Writes && !access.Reads)
            .Select(access => access.Transaction)
            .ToList();
        var initialChain = FollowChain(RecordAccess.InitialVersion);
        var hasWriter = initialChain.LastVersion != RecordAccess.InitialVersion;
        int? lastWriter = hasWriter ? _nodeOf[initialChain.LastVersion] : null;
        AddLaterWriters(key, lastWriter, initialChain.Readers, blindWriters.ConvertAll(writer => _nodeOf[writer]));

        if (blindWriters.Count < 2) return;
        foreach (var head in blindWriters)
        {
            var chain = FollowChain(head);
            Chains.Add(new(key, _nodeOf[head], _nodeOf[chain.LastVersion], chain.Readers));
        }

        // This loop ends, because a chain begins at a version without a predecessor, and no version
        // has two. If other versions form a cycle, the search of the graph finds it.
        (int LastVersion, List<int> Readers) FollowChain(int version)
        {
            var readers = new List<int>();
            while (true)
            {
                readers.AddRange(readersByVersion[version].Select(reader => _nodeOf[reader]));
                if (!nextVersionOf.TryGetValue(version, out var successor)) return (version, readers);
                version = successor;
            }
        }
    }

    /// <summary>
    /// Adds real time with three edges per transaction. The returns form a chain of junctions, and
    /// each call follows the last return before it.
    /// </summary>
    private void AddRealTimeEdges()
    {
        var nodesByReturn = new Queue<int>(Enumerable.Range(0, Transactions.Length)
            .Where(node => TransactionAt(node).Outcome != TransactionOutcome.Unknown)
            .OrderBy(node => TransactionAt(node).Returned));

        int? lastJunction = null;
        for (var node = 0; node < Transactions.Length; node++)
        {
            var invoked = TransactionAt(node).Invoked;
            while (nodesByReturn.TryPeek(out var finishedNode) && TransactionAt(finishedNode).Returned < invoked)
            {
                nodesByReturn.Dequeue();
                var junction = Graph.AddJunction();
                if (lastJunction is not null) AddEdge(lastJunction.Value, junction);
                AddEdge(finishedNode, junction);
                lastJunction = junction;
            }

            if (lastJunction is not null) AddEdge(lastJunction.Value, node);
        }

        void AddEdge(int from, int to) => Graph.Add(from, to, PrecedenceKind.RealTime, Edge.NoKey);
    }
}
