using System.Globalization;
using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// One check of one history, after Adya (1999) and Elle (Kingsbury and Alvaro 2020). It matches
/// reads with writes, builds the graph of dependencies, and looks for a forbidden cycle. If there
/// is none, a search decides the order of the writes that no read shows. Each level of isolation
/// says which cycles it forbids, and which <em>points</em> the search puts in order: whole
/// transactions, or their starts and commits.
/// </summary>
/// <typeparam name="TVerdict">The level's verdict.</typeparam>
/// <param name="blankVerdict">A verdict with the history and the level, but no answer yet.</param>
/// <param name="limits">The search's limits.</param>
internal abstract class TransactionCheck<TVerdict>(TVerdict blankVerdict, SearchLimits limits)
    where TVerdict : TransactionVerdict
{
    protected const PrecedenceKind WriteWrite = PrecedenceKind.WriteWrite;
    protected const PrecedenceKind WriteRead = PrecedenceKind.WriteRead;
    protected const PrecedenceKind ReadWrite = PrecedenceKind.ReadWrite;
    protected const PrecedenceKind DataEdges = WriteWrite | WriteRead | ReadWrite;
    private const PrecedenceKind NoEdges = 0;

    private readonly TransactionHistory _history = blankVerdict.History;

    /// <summary>Whether a transaction reads at its start, and writes at its commit.</summary>
    protected abstract bool HasSnapshots { get; }

    public TVerdict Run()
    {
        var clock = new SearchClock(limits.Time);
        var readsFrom = new ReadsFrom(_history);
        if (readsFrom.Refusal is { } refusal) return blankVerdict with { IsUnsupported = true, Reason = refusal };
        if (!_history.Transactions.Any(transaction => transaction.Outcome == TransactionOutcome.Committed))
            return blankVerdict with { Reason = HistoryGaps.NoCommit };

        var readAnomaly = readsFrom.ImpossibleRead ?? readsFrom.AbortedRead ?? readsFrom.IntermediateRead;
        if (readAnomaly is not null)
        {
            return Reject(readAnomaly.Anomaly, readAnomaly.Sentence) with
            {
                Core = [.. readAnomaly.Transactions.Distinct().Select(index => _history.Transactions[index])],
                UnwrittenValue = readAnomaly.UnwrittenValue,
            };
        }

        var dependencies = new Dependencies(_history, readsFrom, blankVerdict.IsInRealTime, HasSnapshots);

        // The graph has edges of real time only if the level asks for them.
        if (IsRefuted(dependencies, dependencies.Graph, PrecedenceKind.RealTime))
            return ExplainCycle(dependencies, dependencies.Graph, readsFrom);

        var hasChoices = dependencies.Chains.Count > 0 || HasSnapshots;
        if (hasChoices && !blankVerdict.IsInRealTime && TryRealTimeOrder(readsFrom) is { } verdict) return verdict;

        var search = CreateSearch(dependencies, limits with { Time = clock.Remaining });
        var end = search.Find();
        if (end == SearchEnd.Found) return Accept(dependencies, search);
        if (end != SearchEnd.NoOrder) return ReportUndecided(end, dependencies, readsFrom);

        var graph = dependencies.Graph.WithEdges(search.ForcedEdges.Select(ToTransactionEdge));
        return ExplainCycle(dependencies, graph, readsFrom);
    }

    /// <summary>Whether the constraints rule out every order.</summary>
    /// <param name="dependencies">The constraints that the reads show.</param>
    /// <param name="graph">Their graph, perhaps with edges that the search has assumed.</param>
    /// <param name="timeEdges">RealTime if those edges count, and otherwise NoEdges.</param>
    protected abstract bool IsRefuted(Dependencies dependencies, PrecedenceGraph graph, PrecedenceKind timeEdges);

    /// <summary>The search for an order of the transactions' points.</summary>
    protected abstract SerialOrderSearch CreateSearch(Dependencies dependencies, SearchLimits limits);

    /// <summary>Adds the order that the search has found to a yes.</summary>
    protected abstract TVerdict WithOrder(TVerdict verdict, Dependencies dependencies, IEnumerable<int> points);

    /// <summary>An edge between two points, as one between their transactions.</summary>
    protected abstract Edge ToTransactionEdge(Edge edge);

    /// <summary>Finds a forbidden cycle with several anti-dependencies.</summary>
    protected abstract Anomaly FindG2Cycle(PrecedenceGraph graph, PrecedenceKind timeEdges);

    /// <summary>Names a cycle with one anti-dependency: one transaction misses a write.</summary>
    protected virtual Anomaly ClassifyGSingle(Dependencies dependencies, ReadsFrom readsFrom, List<Edge> cycle) =>
        new(Anomalies.GSingle, cycle, Anomalies.ReadSkew);

    /// <summary>Names two transactions that both replaced the version that they read.</summary>
    protected virtual Anomaly ClassifyLostUpdate(ReadsFrom readsFrom, List<Edge> cycle) =>
        new(Anomalies.LostUpdate, cycle);

    /// <summary>
    /// Looks for an order that respects real time, although the level doesn't require that. Such an
    /// order is just as valid, and much quicker to find. In it, a client's transactions also don't
    /// overlap. Null if none is found in half of the allowed time.
    /// </summary>
    private TVerdict? TryRealTimeOrder(ReadsFrom readsFrom)
    {
        var dependencies = new Dependencies(_history, readsFrom, inRealTime: true, HasSnapshots);
        if (IsRefuted(dependencies, dependencies.Graph, PrecedenceKind.RealTime)) return null;
        var search = CreateSearch(dependencies, limits with { Time = limits.Time / 2 });
        return search.Find() == SearchEnd.Found ? Accept(dependencies, search) : null;
    }

    /// <summary>Explains a no. It uses edges of real time only if it has to.</summary>
    private TVerdict ExplainCycle(Dependencies dependencies, PrecedenceGraph graph, ReadsFrom readsFrom)
    {
        var needsRealTime = !IsRefuted(dependencies, graph, NoEdges);
        if (needsRealTime && !IsRefuted(dependencies, graph, PrecedenceKind.RealTime))
            throw new InvalidOperationException(
                "There is no order, and no cycle either: the checker contradicts itself.");

        var timeEdges = needsRealTime ? PrecedenceKind.RealTime : NoEdges;
        var anomaly = FindAnomaly(dependencies, graph, readsFrom, timeEdges);
        var qualifier = needsRealTime ? Anomalies.InRealTime : anomaly.CommonName;
        var name = $"{anomaly.Name} {qualifier}".TrimEnd();

        var describer = new EdgeDescriber(_history, dependencies, readsFrom, HasSnapshots);
        var cycle = anomaly.Cycle.ConvertAll(describer.Describe);
        return Reject(name, $"{string.Join(' ', cycle)} {anomaly.Conclusion}".TrimEnd()) with
        {
            Cycle = cycle,
            Conclusion = anomaly.Conclusion,
            Core = [.. cycle.Select(step => step.First).Distinct()],
        };
    }

    /// <summary>Finds the graph's most basic anomaly: G0, G1c, lost update, G-single, G2.</summary>
    private Anomaly FindAnomaly(
        Dependencies dependencies, PrecedenceGraph graph, ReadsFrom readsFrom, PrecedenceKind timeEdges)
    {
        var finder = new CycleFinder(graph);
        if (graph.HasCycle(WriteWrite | timeEdges))
        {
            var cycle = finder.FindShortest(WriteWrite, WriteWrite | timeEdges, mustExist: true)!;
            return new(Anomalies.G0, cycle, Anomalies.WriteCycle);
        }

        const PrecedenceKind informationFlow = WriteWrite | WriteRead;
        if (graph.HasCycle(informationFlow | timeEdges))
        {
            var cycle = finder.FindShortest(informationFlow, informationFlow | timeEdges, mustExist: true)!;
            return new(Anomalies.G1c, cycle, Anomalies.CircularInformation);
        }

        if (dependencies.LostUpdate is { } update)
        {
            var edge = new Edge(update.First, update.Second, ReadWrite, update.Key);
            var edgeBack = new Edge(update.Second, update.First, ReadWrite, update.Key);
            return ClassifyLostUpdate(readsFrom, [edge, edgeBack]);
        }

        if (finder.FindShortest(ReadWrite, informationFlow | timeEdges, mustExist: false) is { } gSingleCycle)
            return ClassifyGSingle(dependencies, readsFrom, gSingleCycle);
        return FindG2Cycle(graph, timeEdges);
    }

    private TVerdict ReportUndecided(SearchEnd end, Dependencies dependencies, ReadsFrom readsFrom)
    {
        var hasLists = dependencies.Chains.Exists(chain => readsFrom.Records[chain.Key].IsList);
        var subject = hasLists ? "writes whose order no read shows" : "values that were written to registers unread";
        var steps = limits.Steps.ToString("N0", CultureInfo.InvariantCulture);
        var outcome = end == SearchEnd.OutOfSteps
            ? $"took all of its {steps} steps and had not decided"
            : $"did not end within {Words.Time(limits.Time)}";
        return blankVerdict with { Reason = $"The search for an order of the {subject} {outcome}." };
    }

    private TVerdict Accept(Dependencies dependencies, SerialOrderSearch search) =>
        WithOrder(blankVerdict with { Verdict = Verdict.Yes }, dependencies, search.Order);

    private TVerdict Reject(string anomaly, string reason) =>
        blankVerdict with { Verdict = Verdict.No, Anomaly = anomaly, Reason = reason };

    /// <summary>A forbidden cycle with its name.</summary>
    /// <param name="Name">Its name in the literature: <c>G-single</c>.</param>
    /// <param name="Cycle">Its edges.</param>
    /// <param name="CommonName">Its everyday name, if it has one: <c>read skew</c>.</param>
    /// <param name="Conclusion">Why it is forbidden, where its steps do not show that.</param>
    protected sealed record Anomaly(string Name, List<Edge> Cycle, string CommonName = "", string? Conclusion = null);
}
