namespace Workbook.Check;

/// <summary>
/// A value that was written to a register without a read, and everything derived from it: its
/// readers, the reader that wrote the next value, that value's readers, and so on. Two reigns over
/// one register can't overlap, but nobody saw which came first.
/// </summary>
/// <param name="Key">The register.</param>
/// <param name="Head">The transaction with which it begins.</param>
/// <param name="Last">The transaction that wrote its last value.</param>
/// <param name="Members">Its other transactions.</param>
internal sealed record Reign(int Key, int Head, int Last, IReadOnlyList<int> Members)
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
internal sealed class Precedences
{
    private readonly TransactionHistory _history;
    private readonly Readings _readings;
    private readonly int[] _nodes;
    private readonly bool _hasSnapshots;
    private readonly Lazy<(int, int, int)?> _lostUpdate;

    public Precedences(TransactionHistory history, Readings readings, bool inRealTime, bool hasSnapshots)
    {
        (_history, _readings, _hasSnapshots, _lostUpdate) = (history, readings, hasSnapshots, new(FindLostUpdate));
        Transactions = [.. Enumerable.Range(0, history.Transactions.Count)
            .Where(readings.Counts)
            .OrderBy(index => history.Transactions[index].Invoked)];
        _nodes = new int[history.Transactions.Count];
        foreach (var (node, transaction) in Transactions.Index()) _nodes[transaction] = node;
        Graph = new(Transactions.Length);
        foreach (var (key, touches) in ByRecord().Index())
        {
            if (readings.Records[key].IsList) AddList(key, touches);
            else AddRegister(key, touches);
        }

        if (inRealTime) AddTime();
        Graph.Sort();
    }

    public PrecedenceGraph Graph { get; }

    /// <summary>
    /// The transactions that count, by their call: their places are the numbers in the graph.
    /// </summary>
    public int[] Transactions { get; }

    /// <summary>Values whose order nobody saw, of records that have several.</summary>
    public List<Reign> Reigns { get; } = [];

    /// <summary>
    /// Two transactions that read the same version of a record and both wrote the next: the
    /// earliest such pair, or null.
    /// </summary>
    public (int First, int Second, int Key)? LostUpdate => _lostUpdate.Value;

    /// <summary>The transaction with this number in the graph.</summary>
    public RecordedTransaction Transaction(int node) => _history.Transactions[Transactions[node]];

    private (int, int, int)? FindLostUpdate()
    {
        var updates = new Dictionary<(int Key, int Version), int>();
        foreach (var touch in _readings.Touches.Where(touch => touch.Writes && touch.Read != Touch.Nothing)
            .OrderBy(touch => _nodes[touch.Transaction]))
        {
            var node = _nodes[touch.Transaction];
            if (!updates.TryAdd((touch.Key, touch.Read), node))
                return (updates[(touch.Key, touch.Read)], node, touch.Key);
        }

        return null;
    }

    private ArraySegment<Touch>[] ByRecord()
    {
        var ends = new int[_readings.Records.Count];
        foreach (var touch in _readings.Touches) ends[touch.Key]++;
        for (var key = 1; key < ends.Length; key++) ends[key] += ends[key - 1];
        var sorted = new Touch[_readings.Touches.Count];
        var starts = (int[])ends.Clone();
        for (var at = sorted.Length - 1; at >= 0; at--)
            sorted[--starts[_readings.Touches[at].Key]] = _readings.Touches[at];
        return [.. starts.Select((start, key) => new ArraySegment<Touch>(sorted, start, ends[key] - start))];
    }

    private void AddList(int key, ArraySegment<Touch> touches)
    {
        // An aborted transaction has no place in any order. A read of its element was reported
        // earlier.
        var writers = _readings.Records[key].Writers;
        for (var place = 1; place < writers.Count; place++)
            Graph.Add(_nodes[writers[place - 1]], _nodes[writers[place]], PrecedenceKind.WriteWrite, key);
        var readers = new List<int>();
        var later = new List<int>();
        foreach (var touch in touches)
        {
            var node = _nodes[touch.Transaction];
            if (touch.Writes && _readings.IsUnread(touch)) later.Add(node);
            if (touch.Read == Touch.Nothing) continue;
            readers.Add(node);
            if (touch.Read > 0) Graph.Add(_nodes[writers[touch.Read - 1]], node, PrecedenceKind.WriteRead, key);
            if (touch.Read < writers.Count) Graph.Add(node, _nodes[writers[touch.Read]], PrecedenceKind.ReadWrite, key);
        }

        AddLater(key, writers.Count == 0 ? null : _nodes[writers[^1]], readers, later);

        // Unread appends may come in any order. But with snapshots, no two of them may overlap.
        if (_hasSnapshots && later.Count > 1) Reigns.AddRange(later.Select(node => new Reign(key, node, node, [])));
    }

    /// <summary>Adds writers that are only known to come after everything that was read.</summary>
    private void AddLater(int key, int? last, List<int> readers, List<int> later)
    {
        if (later.Count == 0) return;
        if (last is { } writer)
            later.ForEach(laterWriter => Graph.Add(writer, laterWriter, PrecedenceKind.WriteWrite, key));
        // A reader that is also a later writer precedes the other writers, but not itself. Two such
        // readers already form a cycle.
        var both = later.ToHashSet();
        both.IntersectWith(readers);
        foreach (var reader in both.Order().Take(2))
            later.ForEach(laterWriter => Graph.Add(reader, laterWriter, PrecedenceKind.ReadWrite, key));
        var junction = Graph.AddJunction();
        foreach (var reader in readers.Where(reader => !both.Contains(reader)))
            Graph.Add(reader, junction, PrecedenceKind.ReadWrite, key);
        later.ForEach(laterWriter => Graph.Add(junction, laterWriter, PrecedenceKind.ReadWrite, key));
    }

    private void AddRegister(int key, ArraySegment<Touch> touches)
    {
        // A transaction that reads a version and writes makes the next version. A second successor
        // is a lost update.
        var next = new Dictionary<int, int>();
        foreach (var touch in touches)
        {
            if (!touch.Writes || touch.Read == Touch.Nothing || next.TryAdd(touch.Read, touch.Transaction)) continue;
            Graph.Add(_nodes[next[touch.Read]], _nodes[touch.Transaction], PrecedenceKind.ReadWrite, key);
        }

        var readers = touches.Where(touch => touch.Read != Touch.Nothing)
            .ToLookup(touch => touch.Read, touch => touch.Transaction);
        foreach (var touch in touches.Where(touch => touch.Read != Touch.Nothing))
        {
            var node = _nodes[touch.Transaction];
            if (touch.Read >= 0)
            {
                Graph.Add(_nodes[touch.Read], node, PrecedenceKind.WriteRead, key);
                if (touch.Writes) Graph.Add(_nodes[touch.Read], node, PrecedenceKind.WriteWrite, key);
            }

            if (next.TryGetValue(touch.Read, out var successor))
                Graph.Add(node, _nodes[successor], PrecedenceKind.ReadWrite, key);
        }

        var heads = touches.Where(touch => touch.Writes && touch.Read == Touch.Nothing)
            .Select(touch => touch.Transaction)
            .ToList();
        var (last, first) = Follow(Touch.Beginning);
        AddLater(key, last < 0 ? null : _nodes[last], first, [.. heads.Select(head => _nodes[head])]);
        if (heads.Count < 2) return;
        foreach (var head in heads)
        {
            var (end, members) = Follow(head);
            Reigns.Add(new(key, _nodes[head], _nodes[end], members));
        }

        (int Last, List<int> Members) Follow(int version)
        {
            var members = new List<int>();
            // Values that grew from each other in a circle are left by themselves: they are a
            // circle of transactions, too.
            while (true)
            {
                members.AddRange(readers[version].Select(reader => _nodes[reader]));
                if (!next.TryGetValue(version, out var successor)) return (version, members);
                version = successor;
            }
        }
    }

    /// <summary>
    /// Adds real time with three edges per transaction. The returns form a chain of junctions, and
    /// each call follows the last return before it.
    /// </summary>
    private void AddTime()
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
