namespace Workbook.Check;

/// <summary>
/// A value that was written to a register without a read, and everything derived from it: its
/// readers, the reader that wrote the next value, that value's readers, and so on. Two reigns over
/// one register can't overlap, but nobody saw which came first.
/// </summary>
/// <param name="Key">The register.</param>
/// <param name="Head">The transaction with which it begins.</param>
/// <param name="LastWriter">The transaction that wrote its last value.</param>
/// <param name="Readers">Its other transactions.</param>
internal sealed record VersionChain(int Key, int Head, int LastWriter, IReadOnlyList<int> Readers)
{
    /// <summary>
    /// The node that must follow the last write of the reign before. That is the head, unless the
    /// graph has a start and a commit for each transaction.
    /// </summary>
    public int Start { get; init; } = Head;
}

/// <summary>
/// The known constraints between transactions, derived from the versions that they read and wrote.
/// </summary>
internal sealed class Dependencies
{
    private readonly TransactionHistory _history;
    private readonly ReadsFrom _readsFrom;
    private readonly int[] _nodeOf;
    private readonly bool _hasSnapshots;
    private readonly Lazy<(int, int, int)?> _lostUpdate;

    public Dependencies(TransactionHistory history, ReadsFrom readsFrom, bool inRealTime, bool hasSnapshots)
    {
        (_history, _readsFrom, _hasSnapshots, _lostUpdate) = (history, readsFrom, hasSnapshots, new(FindLostUpdate));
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
    /// The transactions that count, by their call: their places are the numbers in the graph.
    /// </summary>
    public int[] Transactions { get; }

    /// <summary>Values whose order nobody saw, of records that have several.</summary>
    public List<VersionChain> Chains { get; } = [];

    /// <summary>
    /// Two transactions that read the same version of a record and both wrote the next: the
    /// earliest such pair, or null.
    /// </summary>
    public (int First, int Second, int Key)? LostUpdate => _lostUpdate.Value;

    /// <summary>The transaction with this number in the graph.</summary>
    public RecordedTransaction TransactionAt(int node) => _history.Transactions[Transactions[node]];

    private (int, int, int)? FindLostUpdate()
    {
        var updates = new Dictionary<(int Key, int Version), int>();
        foreach (var access in _readsFrom.Accesses.Where(access => access.Writes && access.VersionRead != RecordAccess.NoVersion)
            .OrderBy(access => _nodeOf[access.Transaction]))
        {
            var node = _nodeOf[access.Transaction];
            if (!updates.TryAdd((access.Key, access.VersionRead), node))
                return (updates[(access.Key, access.VersionRead)], node, access.Key);
        }

        return null;
    }

    private ArraySegment<RecordAccess>[] GroupAccessesByRecord()
    {
        var ends = new int[_readsFrom.Records.Count];
        foreach (var access in _readsFrom.Accesses) ends[access.Key]++;
        for (var key = 1; key < ends.Length; key++) ends[key] += ends[key - 1];
        var sorted = new RecordAccess[_readsFrom.Accesses.Count];
        var starts = (int[])ends.Clone();
        for (var at = sorted.Length - 1; at >= 0; at--)
            sorted[--starts[_readsFrom.Accesses[at].Key]] = _readsFrom.Accesses[at];
        return [.. starts.Select((start, key) => new ArraySegment<RecordAccess>(sorted, start, ends[key] - start))];
    }

    private void AddListEdges(int key, ArraySegment<RecordAccess> accesses)
    {
        // An aborted transaction has no place in any order. A read of its element was reported
        // earlier.
        var writers = _readsFrom.Records[key].Writers;
        for (var place = 1; place < writers.Count; place++)
            Graph.Add(_nodeOf[writers[place - 1]], _nodeOf[writers[place]], PrecedenceKind.WriteWrite, key);
        var readers = new List<int>();
        var laterWriters = new List<int>();
        foreach (var access in accesses)
        {
            var node = _nodeOf[access.Transaction];
            if (access.Writes && _readsFrom.IsUnread(access)) laterWriters.Add(node);
            if (access.VersionRead == RecordAccess.NoVersion) continue;
            readers.Add(node);
            if (access.VersionRead > 0) Graph.Add(_nodeOf[writers[access.VersionRead - 1]], node, PrecedenceKind.WriteRead, key);
            if (access.VersionRead < writers.Count) Graph.Add(node, _nodeOf[writers[access.VersionRead]], PrecedenceKind.ReadWrite, key);
        }

        AddLaterWriters(key, writers.Count == 0 ? null : _nodeOf[writers[^1]], readers, laterWriters);

        // Unread appends may come in any order. But with snapshots, no two of them may overlap.
        if (_hasSnapshots && laterWriters.Count > 1) Chains.AddRange(laterWriters.Select(node => new VersionChain(key, node, node, [])));
    }

    /// <summary>Adds writers that are only known to come after everything that was read.</summary>
    private void AddLaterWriters(int key, int? last, List<int> readers, List<int> laterWriters)
    {
        if (laterWriters.Count == 0) return;
        if (last is { } writer)
            laterWriters.ForEach(laterWriter => Graph.Add(writer, laterWriter, PrecedenceKind.WriteWrite, key));
        // A reader that is also a later writer precedes the other writers, but not itself. Two such
        // readers already form a cycle.
        var readingWriters = laterWriters.ToHashSet();
        readingWriters.IntersectWith(readers);
        foreach (var reader in readingWriters.Order().Take(2))
            laterWriters.ForEach(laterWriter => Graph.Add(reader, laterWriter, PrecedenceKind.ReadWrite, key));
        var junction = Graph.AddJunction();
        foreach (var reader in readers.Where(reader => !readingWriters.Contains(reader)))
            Graph.Add(reader, junction, PrecedenceKind.ReadWrite, key);
        laterWriters.ForEach(laterWriter => Graph.Add(junction, laterWriter, PrecedenceKind.ReadWrite, key));
    }

    private void AddRegisterEdges(int key, ArraySegment<RecordAccess> accesses)
    {
        // A transaction that reads a version and writes makes the next version. A second successor
        // is a lost update.
        var nextVersionOf = new Dictionary<int, int>();
        foreach (var access in accesses)
        {
            if (!access.Writes || access.VersionRead == RecordAccess.NoVersion || nextVersionOf.TryAdd(access.VersionRead, access.Transaction)) continue;
            Graph.Add(_nodeOf[nextVersionOf[access.VersionRead]], _nodeOf[access.Transaction], PrecedenceKind.ReadWrite, key);
        }

        var readers = accesses.Where(access => access.VersionRead != RecordAccess.NoVersion)
            .ToLookup(access => access.VersionRead, access => access.Transaction);
        foreach (var access in accesses.Where(access => access.VersionRead != RecordAccess.NoVersion))
        {
            var node = _nodeOf[access.Transaction];
            if (access.VersionRead >= 0)
            {
                Graph.Add(_nodeOf[access.VersionRead], node, PrecedenceKind.WriteRead, key);
                if (access.Writes) Graph.Add(_nodeOf[access.VersionRead], node, PrecedenceKind.WriteWrite, key);
            }

            if (nextVersionOf.TryGetValue(access.VersionRead, out var successor))
                Graph.Add(node, _nodeOf[successor], PrecedenceKind.ReadWrite, key);
        }

        var heads = accesses.Where(access => access.Writes && access.VersionRead == RecordAccess.NoVersion)
            .Select(access => access.Transaction)
            .ToList();
        var (last, first) = FollowChain(RecordAccess.InitialVersion);
        AddLaterWriters(key, last < 0 ? null : _nodeOf[last], first, [.. heads.Select(head => _nodeOf[head])]);
        if (heads.Count < 2) return;
        foreach (var head in heads)
        {
            var (end, members) = FollowChain(head);
            Chains.Add(new(key, _nodeOf[head], _nodeOf[end], members));
        }

        (int Last, List<int> Members) FollowChain(int version)
        {
            var members = new List<int>();
            // Values that grew from each other in a circle are left by themselves: they are a
            // circle of transactions, too.
            while (true)
            {
                members.AddRange(readers[version].Select(reader => _nodeOf[reader]));
                if (!nextVersionOf.TryGetValue(version, out var successor)) return (version, members);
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
        var all = _history.Transactions;
        var returns = Transactions.Index()
            .Where(indexed => all[indexed.Item].Outcome != TransactionOutcome.Unknown)
            .OrderBy(indexed => all[indexed.Item].Returned)
            .ToList();
        var over = 0;
        var junction = -1;
        foreach (var (node, transaction) in Transactions.Index())
        {
            for (; over < returns.Count && all[returns[over].Item].Returned < all[transaction].Invoked; over++)
            {
                var next = Graph.AddJunction();
                if (junction >= 0) Graph.Add(junction, next, PrecedenceKind.RealTime, -1);
                Graph.Add(returns[over].Index, junction = next, PrecedenceKind.RealTime, -1);
            }

            if (junction >= 0) Graph.Add(junction, node, PrecedenceKind.RealTime, -1);
        }
    }
}
