namespace Workbook.Check;

/// <summary>
/// Finds short cycles, by a breadth-first search from every transaction that is in a cycle.
/// </summary>
internal sealed class CycleFinder(PrecedenceGraph graph)
{
    /// <summary>
    /// After looking at this many edges, the search settles for the shortest cycle so far.
    /// </summary>
    private const long MaxEdgeVisits = 60_000_000;

    private readonly int[] _lastSearchAtNode = new int[graph.NodeCount];
    private readonly Edge[] _incomingEdge = new Edge[graph.NodeCount];
    private long _edgeVisits;
    private int _searchNumber;

    /// <summary>
    /// A shortest cycle with one step of the kind <paramref name="firstKinds"/> and all others of the
    /// kinds <paramref name="otherKinds"/>. The earliest transaction breaks ties. Null if there is
    /// none.
    /// </summary>
    /// <param name="firstKinds">Kinds of the one step.</param>
    /// <param name="otherKinds">Kinds of all other steps.</param>
    /// <param name="mustExist">
    /// Whether such a cycle certainly exists. The search then goes on until it finds one.
    /// </param>
    public List<Edge>? FindShortest(PrecedenceKind firstKinds, PrecedenceKind otherKinds, bool mustExist)
    {
        var componentOf = graph.FindComponents(firstKinds | otherKinds);
        var starts = Enumerable.Range(0, graph.TransactionCount).Where(node => componentOf[node] != 0).ToList();
        _edgeVisits = 0;
        // Most cycles are short, so we try small depths first.
        foreach (var maxLength in (int[])[2, 3, 5, int.MaxValue])
        {
            List<Edge>? best = null;
            foreach (var start in starts)
            {
                best = FindCycleFrom(start, firstKinds, otherKinds, componentOf, best is null ? maxLength : best.Count - 1) ?? best;
                if (best?.Count == 2 || (_edgeVisits > MaxEdgeVisits && (best is not null || !mustExist || maxLength < int.MaxValue)))
                    break;
            }

            if (best is not null) return best;
        }

        return null;
    }

    private List<Edge>? FindCycleFrom(int start, PrecedenceKind firstKinds, PrecedenceKind otherKinds, int[] componentOf, int maxLength)
    {
        _searchNumber++;
        var current = new List<int> { start };
        var next = new List<int>();
        for (var steps = 1; steps <= maxLength && current.Count > 0; steps++)
        {
            var kinds = steps == 1 ? firstKinds : otherKinds;
            // The list grows by junctions, which are passed within a step.
            for (var at = 0; at < current.Count; at++)
            {
                var edges = graph.EdgesFrom(current[at]);
                _edgeVisits += edges.Length;
                foreach (var edge in edges)
                {
                    if ((edge.Kind & kinds) == 0) continue;
                    if (edge.To == start) return TraceCycle(start, edge);
                    if (_lastSearchAtNode[edge.To] == _searchNumber || componentOf[edge.To] != componentOf[start]) continue;
                    (_lastSearchAtNode[edge.To], _incomingEdge[edge.To]) = (_searchNumber, edge);
                    (graph.IsJunction(edge.To) ? current : next).Add(edge.To);
                }
            }

            (current, next) = (next, current);
            next.Clear();
        }

        return null;
    }

    /// <summary>The steps from the start round to it, those through junctions as one.</summary>
    private List<Edge> TraceCycle(int start, Edge last)
    {
        var steps = new List<Edge>();
        for (var edge = last; ; edge = _incomingEdge[edge.From])
        {
            var to = edge.To;
            while (graph.IsJunction(edge.From)) edge = _incomingEdge[edge.From];
            steps.Add(edge with { To = to });
            if (edge.From == start) break;
        }

        steps.Reverse();
        return steps;
    }
}
