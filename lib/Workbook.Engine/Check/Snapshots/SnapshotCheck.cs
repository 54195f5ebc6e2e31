namespace Workbook.Check;

public sealed partial class TransactionHistory
{
    /// <summary>
    /// Checks for <see cref="SnapshotIsolation"/>. Times and clients do not matter, so a snapshot
    /// may be old, and may even lack the client's own earlier transactions. The search can reach
    /// its limits, and say <em>unknown</em>, if no read shows the order of some writes.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    /// <exception cref="ArgumentException">A value was read that two transactions wrote to the same
    /// record, and nothing says whose was seen.</exception>
    public SnapshotIsolation IsSnapshotIsolated(SearchLimits? limits = null) =>
        new SnapshotCheck(new(this, isStrong: false), limits ?? new()).Run();

    /// <summary>
    /// Checks for strong snapshot isolation (Daudjee and Salem 2006): a snapshot must also hold
    /// every transaction that ended before its own began.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    /// <exception cref="ArgumentException">A value was read that two transactions wrote to the same
    /// record, and nothing says whose was seen.</exception>
    public SnapshotIsolation IsStronglySnapshotIsolated(SearchLimits? limits = null) =>
        new SnapshotCheck(new(this, isStrong: true), limits ?? new()).Run();
}

/// <summary>
/// Splits each transaction into two points, its start and its commit, and then orders the points as
/// serializability orders transactions. A transaction that misses a write must start before the
/// writer commits (Adya's anti-dependency). Every other constraint leads from a commit to a start.
/// </summary>
/// <remarks>
/// If A misses B's write, and B misses C's, the two edges don't connect: the first ends at B's
/// commit, and the second begins at B's start. So the points have a cycle exactly if the
/// transactions have one without two misses in a row (Cerone and Gotsman 2016).
/// </remarks>
internal sealed class SnapshotCheck(SnapshotIsolation blankVerdict, SearchLimits limits)
    : TransactionCheck<SnapshotIsolation>(blankVerdict, limits)
{
    protected override bool HasSnapshots => true;

    // A lost update needs its own test. Its two transactions miss each other's write, and two
    // misses in a row form no cycle of points.
    protected override bool IsRefuted(Dependencies dependencies, PrecedenceGraph graph, PrecedenceKind timeEdges) =>
        dependencies.LostUpdate is not null || SplitIntoPoints(graph).HasCycle(DataEdges | timeEdges);

    protected override SerialOrderSearch CreateSearch(Dependencies dependencies, SearchLimits limits) =>
        new(SplitIntoPoints(dependencies.Graph), dependencies.Chains.ConvertAll(ToPointChain), limits);

    protected override SnapshotIsolation WithOrder(
        SnapshotIsolation verdict, Dependencies dependencies, IEnumerable<int> points)
    {
        var steps = points
            .Select(point => new SnapshotStep(dependencies.TransactionAt(TransactionOf(point)), IsCommit(point)))
            .ToList();
        return verdict with
        {
            Steps = steps,
            Order = [.. steps.Where(step => step.IsCommit).Select(step => step.Transaction)],
        };
    }

    protected override Edge ToTransactionEdge(Edge edge) =>
        edge with { From = TransactionOf(edge.From), To = TransactionOf(edge.To) };

    protected override Anomaly ClassifyLostUpdate(ReadsFrom readsFrom, List<Edge> cycle) =>
        new(Anomalies.LostUpdate, cycle, Conclusion: ExplainFirstCommitterWins(readsFrom, cycle[0].Key));

    /// <summary>
    /// If two writers of one record miss each other, neither order of their writes works. That is
    /// easier to understand than a cycle through one of those orders.
    /// </summary>
    protected override Anomaly ClassifyGSingle(Dependencies dependencies, ReadsFrom readsFrom, List<Edge> cycle)
    {
        var miss = cycle[0];
        var edgeBack = cycle[^1];
        var areTwoWriters = cycle.Count == 2 && !miss.IsAssumed && edgeBack.Kind == WriteWrite;
        if (areTwoWriters && FindAntiDependency(dependencies.Graph, edgeBack.From, edgeBack.To) is { } missBack)
        {
            var conclusion = ExplainFirstCommitterWins(readsFrom, edgeBack.Key);
            return new(Anomalies.WriteConflict, [miss, missBack], Conclusion: conclusion);
        }

        return base.ClassifyGSingle(dependencies, readsFrom, cycle);
    }

    protected override Anomaly FindG2Cycle(PrecedenceGraph graph, PrecedenceKind timeEdges)
    {
        var finder = new CycleFinder(SplitIntoPoints(graph));
        var pointCycle = finder.FindShortest(ReadWrite, DataEdges | timeEdges, mustExist: true)!;
        var cycle = pointCycle.ConvertAll(ToTransactionEdge).FindAll(edge => edge.From != edge.To);

        var kinds = cycle.ConvertAll(edge => edge.Kind);
        if (kinds is [ReadWrite, WriteRead, ReadWrite, WriteRead])
            return new(Anomalies.GNonadjacent, cycle, Anomalies.LongFork);

        // In a huge graph, the search for a cycle with one miss may have given up.
        if (kinds.Count(kind => kind == ReadWrite) == 1) return new(Anomalies.GSingle, cycle, Anomalies.ReadSkew);
        return new(Anomalies.GNonadjacent, cycle);
    }

    private static int StartOf(int transaction) => 2 * transaction;

    private static int CommitOf(int transaction) => (2 * transaction) + 1;

    private static int TransactionOf(int point) => point / 2;

    private static bool IsCommit(int point) => point % 2 == 1;

    /// <summary>A chain's writes happen at commits, and its reads at starts.</summary>
    private static VersionChain ToPointChain(VersionChain chain) => chain with
    {
        SnapshotNode = StartOf(chain.Head),
        Head = CommitOf(chain.Head),
        LastWriter = CommitOf(chain.LastWriter),
        Readers = [.. chain.Readers.Select(StartOf)],
    };

    /// <summary>The same constraints, between starts and commits.</summary>
    private static PrecedenceGraph SplitIntoPoints(PrecedenceGraph graph)
    {
        var points = new PrecedenceGraph(2 * graph.TransactionCount);
        for (var node = 0; node < graph.NodeCount; node++)
        {
            // A transaction starts before it commits. That edge has no kind of its own. We call it
            // WriteWrite, so that it doesn't count as a miss.
            if (graph.IsJunction(node)) points.AddJunction();
            else points.Add(StartOf(node), CommitOf(node), WriteWrite, Edge.NoKey);

            foreach (var edge in graph.EdgesFrom(node))
            {
                var isMiss = edge.Kind == ReadWrite;
                var from = PointOf(edge.From, isCommit: !isMiss);
                var to = PointOf(edge.To, isCommit: isMiss);
                points.Add(edge with { From = from, To = to });
            }
        }

        points.SortEdges();
        return points;

        int PointOf(int node, bool isCommit)
        {
            // Junctions are numbered after all points, and each transaction has added one point.
            if (graph.IsJunction(node)) return graph.TransactionCount + node;
            return isCommit ? CommitOf(node) : StartOf(node);
        }
    }

    /// <summary>The step by which a reader misses a writer; null if there is none.</summary>
    private static Edge? FindAntiDependency(PrecedenceGraph graph, int reader, int writer)
    {
        foreach (var edge in graph.EdgesFrom(reader))
        {
            if (edge.Kind != ReadWrite) continue;
            var leadsToWriter = edge.To == writer
                || (graph.IsJunction(edge.To) && FindAntiDependency(graph, edge.To, writer) is not null);
            if (leadsToWriter) return edge with { To = writer };
        }

        return null;
    }

    private static string ExplainFirstCommitterWins(ReadsFrom readsFrom, int key) =>
        $"So the two overlap, and both write {readsFrom.Records[key].Name}. Only the first of them may commit.";
}
