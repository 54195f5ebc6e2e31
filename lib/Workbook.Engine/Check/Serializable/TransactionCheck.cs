using System.Globalization;
using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// One check of one history. It matches reads with writes, derives constraints, and finds an order
/// or the anomaly that forbids one. A level of isolation says which cycles it forbids, and which
/// points of a transaction the order holds.
/// </summary>
/// <typeparam name="TVerdict">The level's verdict.</typeparam>
/// <param name="blankVerdict">A verdict that holds only the question.</param>
/// <param name="limits">The search's limits.</param>
internal abstract class TransactionCheck<TVerdict>(TVerdict blankVerdict, SearchLimits limits)
    where TVerdict : TransactionVerdict
{
    protected const PrecedenceKind WriteWrite = PrecedenceKind.WriteWrite, WriteRead = PrecedenceKind.WriteRead,
        ReadWrite = PrecedenceKind.ReadWrite, DataEdges = WriteWrite | WriteRead | ReadWrite;

    private readonly TransactionHistory _history = blankVerdict.History;

    /// <summary>Whether a transaction reads at its start, and writes at its commit.</summary>
    protected abstract bool HasSnapshots { get; }

    public TVerdict Run()
    {
        var readsFrom = new ReadsFrom(_history);
        if (readsFrom.Refusal is { } refusal) return blankVerdict with { IsUnsupported = true, Reason = refusal };
        if (!_history.Transactions.Any(transaction => transaction.Outcome == TransactionOutcome.Committed))
            return blankVerdict with { Reason = HistoryGaps.NoCommit };
        if ((readsFrom.ImpossibleRead ?? readsFrom.AbortedRead ?? readsFrom.IntermediateRead) is { } readAnomaly)
        {
            return Reject(readAnomaly.Anomaly, readAnomaly.Sentence) with
            {
                Core = [.. readAnomaly.Transactions.Distinct().Select(index => _history.Transactions[index])],
                UnwrittenValue = readAnomaly.UnwrittenValue,
            };
        }

        var dependencies = new Dependencies(_history, readsFrom, blankVerdict.IsInRealTime, HasSnapshots);
        if (IsRefuted(dependencies, dependencies.Graph, PrecedenceKind.RealTime)) return ExplainCycle(dependencies, dependencies.Graph, readsFrom);
        if ((dependencies.Chains.Count > 0 || HasSnapshots) && !blankVerdict.IsInRealTime && TryRealTimeOrder(readsFrom) is { } order)
            return order;
        var search = CreateSearch(dependencies, limits);
        return search.Find() switch
        {
            SearchEnd.Found => Accept(dependencies, search),
            SearchEnd.NoOrder => ExplainCycle(dependencies, dependencies.Graph.WithEdges(search.ForcedEdges.Select(ToTransactionEdge)), readsFrom),
            SearchEnd.OutOfSteps => ReportUndecided(string.Create(
                CultureInfo.InvariantCulture, $"took all of its {limits.Steps:N0} steps and had not decided")),
            _ => ReportUndecided($"did not end within {Words.Time(limits.Time)}"),
        };

        TVerdict ReportUndecided(string outcome) => blankVerdict with
        {
            Reason = dependencies.Chains.Exists(reign => readsFrom.Records[reign.Key].IsList)
                ? $"The search for an order of the writes whose order no read shows {outcome}."
                : $"The search for an order of the values that were written to registers unread {outcome}.",
        };
    }

    /// <summary>Whether the constraints rule out every order.</summary>
    /// <param name="dependencies">The constraints that the reads show.</param>
    /// <param name="graph">Their graph, perhaps with edges that the search has supposed.</param>
    /// <param name="timeEdges">Real time, if its edges count; else no kind.</param>
    protected abstract bool IsRefuted(Dependencies dependencies, PrecedenceGraph graph, PrecedenceKind timeEdges);

    /// <summary>The search for an order of the transactions' points.</summary>
    protected abstract SerialOrderSearch CreateSearch(Dependencies dependencies, SearchLimits limits);

    /// <summary>Adds the order that the search has found to a yes.</summary>
    protected abstract TVerdict WithOrder(TVerdict verdict, Dependencies dependencies, IEnumerable<int> points);

    /// <summary>An edge between two points, as one between their transactions.</summary>
    protected abstract Edge ToTransactionEdge(Edge edge);

    /// <summary>A forbidden cycle, if several of its transactions must miss a write.</summary>
    protected abstract Anomaly FindG2Cycle(PrecedenceGraph graph, PrecedenceKind timeEdges);

    /// <summary>Names a cycle in which one transaction misses a write.</summary>
    protected virtual Anomaly ClassifyGSingle(Dependencies dependencies, ReadsFrom readsFrom, List<Edge> cycle) =>
        new("G-single", "read skew", cycle);

    /// <summary>Names two transactions that both replaced the version that they read.</summary>
    protected virtual Anomaly ClassifyLostUpdate(ReadsFrom readsFrom, List<Edge> cycle) => new("lost update", "", cycle);

    /// <summary>
    /// Tries an order that respects real time first. It serves as well as any other, and real time
    /// leaves little to search. It also keeps a client's snapshots from overlapping without need.
    /// </summary>
    private TVerdict? TryRealTimeOrder(ReadsFrom readsFrom)
    {
        var dependencies = new Dependencies(_history, readsFrom, inRealTime: true, HasSnapshots);
        if (IsRefuted(dependencies, dependencies.Graph, PrecedenceKind.RealTime)) return null;
        var search = CreateSearch(dependencies, limits with { Time = limits.Time / 2 });
        return search.Find() == SearchEnd.Found ? Accept(dependencies, search) : null;
    }

    /// <summary>
    /// The first anomaly of the list that the graph has; those that need no clock come first.
    /// </summary>
    private TVerdict ExplainCycle(Dependencies dependencies, PrecedenceGraph graph, ReadsFrom readsFrom)
    {
        var timeEdges = IsRefuted(dependencies, graph, 0) ? 0
            : IsRefuted(dependencies, graph, PrecedenceKind.RealTime) ? PrecedenceKind.RealTime
            : throw new InvalidOperationException(
                "There is no order, and no circle either: the checker contradicts itself.");
        var anomaly = Find(new CycleFinder(graph));
        var cycle = anomaly.Cycle.ConvertAll(new EdgeDescriber(_history, dependencies, readsFrom, HasSnapshots).Describe);
        var name = timeEdges == 0 ? $"{anomaly.Name} {anomaly.CommonName}".TrimEnd() : $"{anomaly.Name} in real time";
        return Reject(name, $"{string.Join(' ', cycle)} {anomaly.Conclusion}".TrimEnd()) with
        {
            Cycle = cycle,
            Conclusion = anomaly.Conclusion,
            Core = [.. cycle.Select(step => step.First).Distinct()],
        };

        Anomaly Find(CycleFinder circles)
        {
            if (graph.HasCycle(WriteWrite | timeEdges))
                return new("G0", "write cycle", circles.FindShortest(WriteWrite, WriteWrite | timeEdges, true)!);
            if (graph.HasCycle(WriteWrite | WriteRead | timeEdges))
                return new("G1c", "circular information", circles.FindShortest(WriteWrite | WriteRead, WriteWrite | WriteRead | timeEdges, true)!);
            if (dependencies.LostUpdate is var (one, other, key))
                return ClassifyLostUpdate(readsFrom, [new(one, other, ReadWrite, key), new(other, one, ReadWrite, key)]);
            return circles.FindShortest(ReadWrite, WriteWrite | WriteRead | timeEdges, false) is { } single
                ? ClassifyGSingle(dependencies, readsFrom, single)
                : FindG2Cycle(graph, timeEdges);
        }
    }

    private TVerdict Accept(Dependencies dependencies, SerialOrderSearch search) =>
        WithOrder(blankVerdict with { Verdict = Verdict.Yes }, dependencies, search.Order);

    private TVerdict Reject(string anomaly, string reason) =>
        blankVerdict with { Verdict = Verdict.No, Anomaly = anomaly, Reason = reason };

    /// <summary>A forbidden cycle with its name.</summary>
    /// <param name="Name">Its name in the literature: <c>G-single</c>.</param>
    /// <param name="CommonName">Its everyday name, if it has one: <c>read skew</c>.</param>
    /// <param name="Cycle">Its edges.</param>
    /// <param name="Conclusion">Why it is forbidden, where its steps do not show that.</param>
    protected sealed record Anomaly(string Name, string CommonName, List<Edge> Cycle, string? Conclusion = null);
}
