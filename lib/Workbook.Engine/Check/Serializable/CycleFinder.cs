namespace Workbook.Check;

/// <summary>
/// Finds short cycles, as Elle does. It computes the strongly connected components, and then
/// searches breadth first from each transaction in one, without leaving that component.
/// </summary>
internal sealed class CycleFinder(PrecedenceGraph graph)
{
    /// <summary>
    /// After looking at this many edges, the search settles for the shortest cycle so far.
    /// </summary>
    private const long MaxEdgeVisits = 60_000_000;

    private const int MinCycleLength = 2;
    private const int NoLimit = int.MaxValue;

    /// <summary>Most cycles are short, so we try small lengths first.</summary>
    private static readonly int[] LengthLimits = [MinCycleLength, 3, 5, NoLimit];

    // Each search has a number, and stamps it on the nodes that it visits. So these arrays need no
    // clearing between searches: an entry counts only if its node has the current stamp.
    private readonly int[] _lastSearchAtNode = new int[graph.NodeCount];
    private readonly Edge[] _incomingEdge = new Edge[graph.NodeCount];
    private long _edgeVisits;
    private int _searchNumber;

    /// <summary>
    /// A shortest cycle whose steps have the given kinds. The earliest transaction breaks ties.
    /// Null if there is none.
    /// </summary>
    /// <param name="firstKinds">The kinds allowed for the cycle's first step.</param>
    /// <param name="otherKinds">The kinds allowed for all other steps.</param>
    /// <param name="mustExist">
    /// Whether such a cycle certainly exists. The search then goes on until it finds one.
    /// </param>
    public List<Edge>? FindShortest(PrecedenceKind firstKinds, PrecedenceKind otherKinds, bool mustExist)
    {
        var componentOf = graph.FindComponents(firstKinds | otherKinds);

        // Component 0 holds the nodes that are in no cycle.
        var starts = Enumerable.Range(0, graph.TransactionCount).Where(node => componentOf[node] != 0).ToList();
        _edgeVisits = 0;

        foreach (var lengthLimit in LengthLimits)
        {
            List<Edge>? best = null;
            foreach (var start in starts)
            {
                var maxLength = best is null ? lengthLimit : best.Count - 1;
                best = FindCycleFrom(start, firstKinds, otherKinds, componentOf, maxLength) ?? best;
                if (best?.Count == MinCycleLength) break;

                var mustContinue = mustExist && best is null && lengthLimit == NoLimit;
                if (_edgeVisits > MaxEdgeVisits && !mustContinue) break;
            }

            if (best is not null) return best;
        }

        return null;
    }

    private List<Edge>? FindCycleFrom(
        int start, PrecedenceKind firstKinds, PrecedenceKind otherKinds, int[] componentOf, int maxLength)
    {
        _searchNumber++;
        var current = new List<int> { start };
        var next = new List<int>();
        for (var steps = 1; steps <= maxLength && current.Count > 0; steps++)
        {
            var kinds = steps == 1 ? firstKinds : otherKinds;

            // A junction is a helper node and no transaction, so passing it costs no step. It joins
            // the current list, which therefore grows during this loop.
            for (var at = 0; at < current.Count; at++)
            {
                var edges = graph.EdgesFrom(current[at]);
                _edgeVisits += edges.Length;
                foreach (var edge in edges)
                {
                    if ((edge.Kind & kinds) == 0) continue;
                    if (edge.To == start) return TraceCycle(start, edge);
                    if (_lastSearchAtNode[edge.To] == _searchNumber) continue;
                    if (componentOf[edge.To] != componentOf[start]) continue;

                    _lastSearchAtNode[edge.To] = _searchNumber;
                    _incomingEdge[edge.To] = edge;
                    if (graph.IsJunction(edge.To)) current.Add(edge.To);
                    else next.Add(edge.To);
                }
            }

            (current, next) = (next, current);
            next.Clear();
        }

        return null;
    }

    /// <summary>Follows the edges back to the start. A path over junctions is one step.</summary>
    private List<Edge> TraceCycle(int start, Edge last)
    {
        var steps = new List<Edge>();
        var edge = last;
        while (true)
        {
            var to = edge.To;
            while (graph.IsJunction(edge.From)) edge = _incomingEdge[edge.From];
            steps.Add(edge with { To = to });
            if (edge.From == start) break;
            edge = _incomingEdge[edge.From];
        }

        steps.Reverse();
        return steps;
    }
}
