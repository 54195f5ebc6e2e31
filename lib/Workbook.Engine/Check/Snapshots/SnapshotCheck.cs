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
/// writer commits. Every other constraint leads from a commit to a start.
/// </summary>
/// <remarks>
/// Two misses in a row therefore do not chain: the first ends at a commit, and the second begins at
/// the start before it. So the points have a cycle exactly if the transactions have one without two
/// misses in a row (Cerone and Gotsman 2016).
/// </remarks>
internal sealed class SnapshotCheck(SnapshotIsolation blankVerdict, SearchLimits limits)
    : TransactionCheck<SnapshotIsolation>(blankVerdict, limits)
{
    protected override bool HasSnapshots => true;

    // The graph leaves the order of a lost update's two writes open, so it has no cycle for them.
    protected override bool IsRefuted(Dependencies dependencies, PrecedenceGraph graph, PrecedenceKind timeEdges) =>
        dependencies.LostUpdate is not null || SplitIntoPoints(graph).HasCycle(DataEdges | timeEdges);

    protected override SerialOrderSearch CreateSearch(Dependencies dependencies, SearchLimits limits) => new(
        SplitIntoPoints(dependencies.Graph),
        dependencies.Chains.ConvertAll(reign =>
            new VersionChain(reign.Key, CommitOf(reign.Head), CommitOf(reign.LastWriter), [.. reign.Readers.Select(StartOf)])
            {
                Start = StartOf(reign.Head),
            }),
        limits);

    protected override SnapshotIsolation WithOrder(SnapshotIsolation verdict, Dependencies dependencies, IEnumerable<int> points)
    {
        List<SnapshotStep> steps =
            [.. points.Select(point => new SnapshotStep(dependencies.TransactionAt(point / 2), IsCommit: point % 2 == 1))];
        return verdict with
        {
            Steps = steps,
            Order = [.. steps.Where(step => step.IsCommit).Select(step => step.Transaction)],
        };
    }

    protected override Edge ToTransactionEdge(Edge edge) => edge with { From = edge.From / 2, To = edge.To / 2 };

    protected override Anomaly ClassifyLostUpdate(ReadsFrom readsFrom, List<Edge> cycle) =>
        new("lost update", "", cycle, ExplainFirstCommitterWins(readsFrom, cycle[0].Key));

    /// <summary>
    /// If two writers of one record miss each other, neither order of their writes works. That is
    /// easier to understand than a cycle through one of those orders.
    /// </summary>
    protected override Anomaly ClassifyGSingle(Dependencies dependencies, ReadsFrom readsFrom, List<Edge> cycle) =>
        cycle is [{ IsAssumed: false } miss, { Kind: WriteWrite } write]
        && FindAntiDependency(dependencies.Graph, write.From, write.To) is { } back
            ? new("write conflict", "", [miss, back], ExplainFirstCommitterWins(readsFrom, write.Key))
            : base.ClassifyGSingle(dependencies, readsFrom, cycle);

    protected override Anomaly FindG2Cycle(PrecedenceGraph graph, PrecedenceKind timeEdges)
    {
        var points = new CycleFinder(SplitIntoPoints(graph)).FindShortest(ReadWrite, DataEdges | timeEdges, true)!;
        var cycle = points.ConvertAll(ToTransactionEdge).FindAll(edge => edge.From != edge.To);
        return cycle.Select(edge => edge.Kind).ToList() switch
        {
            [ReadWrite, WriteRead, ReadWrite, WriteRead] => new("G-nonadjacent", "long fork", cycle),

            // In a huge graph, the search for a cycle with one miss may have given up.
            var kinds when kinds.Count(kind => kind == ReadWrite) == 1 => new("G-single", "read skew", cycle),
            _ => new("G-nonadjacent", "", cycle),
        };
    }

    private static int StartOf(int transaction) => 2 * transaction;

    private static int CommitOf(int transaction) => (2 * transaction) + 1;

    /// <summary>The same constraints, between starts and commits.</summary>
    private static PrecedenceGraph SplitIntoPoints(PrecedenceGraph graph)
    {
        var points = new PrecedenceGraph(2 * graph.TransactionCount);
        for (var node = 0; node < graph.NodeCount; node++)
        {
            // A transaction starts before it commits. Any kind but a miss would do for that edge.
            if (graph.IsJunction(node)) points.AddJunction();
            else points.Add(StartOf(node), CommitOf(node), WriteWrite, -1);
            foreach (var edge in graph.EdgesFrom(node))
            {
                var isMiss = edge.Kind == ReadWrite;
                points.Add(edge with { From = PointOf(edge.From, !isMiss), To = PointOf(edge.To, isMiss) });
            }
        }

        points.SortEdges();
        return points;

        int PointOf(int node, bool isCommit) =>
            graph.IsJunction(node) ? graph.TransactionCount + node : isCommit ? CommitOf(node) : StartOf(node);
    }

    /// <summary>The step by which a reader misses a writer; null if there is none.</summary>
    private static Edge? FindAntiDependency(PrecedenceGraph graph, int reader, int writer)
    {
        foreach (var edge in graph.EdgesFrom(reader))
        {
            if (edge.Kind != ReadWrite) continue;
            if (edge.To == writer || (graph.IsJunction(edge.To) && FindAntiDependency(graph, edge.To, writer) is not null))
                return edge with { To = writer };
        }

        return null;
    }

    private static string ExplainFirstCommitterWins(ReadsFrom readsFrom, int key) =>
        $"So the two overlap, and both write {readsFrom.Records[key].Name}. Only the first of them may commit.";
}
