namespace Workbook.Check;

/// <summary>
/// Finds short cycles, by a breadth-first search from every transaction that is in a cycle.
/// </summary>
internal sealed class Circles(PrecedenceGraph graph)
{
    /// <summary>
    /// After looking at this many edges, the search settles for the shortest cycle so far.
    /// </summary>
    private const long Enough = 60_000_000;

    private readonly int[] _seen = new int[graph.Nodes];
    private readonly Edge[] _by = new Edge[graph.Nodes];
    private long _looked;
    private int _search;

    /// <summary>
    /// A shortest cycle with one step of the kind <paramref name="first"/> and all others of the
    /// kinds <paramref name="others"/>. The earliest transaction breaks ties. Null if there is
    /// none.
    /// </summary>
    /// <param name="first">Kinds of the one step.</param>
    /// <param name="others">Kinds of all other steps.</param>
    /// <param name="isSure">
    /// Whether such a cycle certainly exists. The search then goes on until it finds one.
    /// </param>
    public List<Edge>? Shortest(PrecedenceKind first, PrecedenceKind others, bool isSure)
    {
        var tangle = graph.Tangles(first | others);
        var starts = Enumerable.Range(0, graph.Transactions).Where(node => tangle[node] != 0).ToList();
        _looked = 0;
        // Most cycles are short, so we try small depths first.
        foreach (var longest in (int[])[2, 3, 5, int.MaxValue])
        {
            List<Edge>? best = null;
            foreach (var start in starts)
            {
                best = From(start, first, others, tangle, best is null ? longest : best.Count - 1) ?? best;
                if (best?.Count == 2 || (_looked > Enough && (best is not null || !isSure || longest < int.MaxValue)))
                    break;
            }

            if (best is not null) return best;
        }

        return null;
    }

    private List<Edge>? From(int start, PrecedenceKind first, PrecedenceKind others, int[] tangle, int longest)
    {
        _search++;
        var current = new List<int> { start };
        var next = new List<int>();
        for (var steps = 1; steps <= longest && current.Count > 0; steps++)
        {
            var kinds = steps == 1 ? first : others;
            // The list grows by junctions, which are passed within a step.
            for (var at = 0; at < current.Count; at++)
            {
                var edges = graph.From(current[at]);
                _looked += edges.Length;
                foreach (var edge in edges)
                {
                    if ((edge.Because & kinds) == 0) continue;
                    if (edge.To == start) return Path(start, edge);
                    if (_seen[edge.To] == _search || tangle[edge.To] != tangle[start]) continue;
                    (_seen[edge.To], _by[edge.To]) = (_search, edge);
                    (graph.IsJunction(edge.To) ? current : next).Add(edge.To);
                }
            }

            (current, next) = (next, current);
            next.Clear();
        }

        return null;
    }

    /// <summary>The steps from the start round to it, those through junctions as one.</summary>
    private List<Edge> Path(int start, Edge last)
    {
        var steps = new List<Edge>();
        for (var edge = last; ; edge = _by[edge.From])
        {
            var to = edge.To;
            while (graph.IsJunction(edge.From)) edge = _by[edge.From];
            steps.Add(edge with { To = to });
            if (edge.From == start) break;
        }

        steps.Reverse();
        return steps;
    }
}
