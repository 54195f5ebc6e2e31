namespace Workbook.Check;

/// <summary>
/// Why one transaction must come before another (Adya, Liskov and O'Neil, ICDE 2000).
/// </summary>
[Flags]
public enum PrecedenceKind
{
    /// <summary>The first wrote a value, and the second wrote the next one.</summary>
    WriteWrite = 1,

    /// <summary>The first wrote a value that the second read.</summary>
    WriteRead = 2,

    /// <summary>The first read a value that the second then replaced.</summary>
    ReadWrite = 4,

    /// <summary>The first ended before the second began.</summary>
    RealTime = 8,
}

/// <summary>One transaction must come before another, because of a record or of time.</summary>
/// <param name="From">The earlier one's number.</param>
/// <param name="To">The later one's number.</param>
/// <param name="Kind">The reason.</param>
/// <param name="Key">The record's number.</param>
/// <param name="IsAssumed">Whether the search assumed this edge, rather than deriving it.</param>
internal readonly record struct Edge(int From, int To, PrecedenceKind Kind, int Key, bool IsAssumed = false)
{
    /// <summary>The key of an edge that no record causes.</summary>
    public const int NoKey = -1;
}

/// <summary>
/// The dependencies between transactions: Adya's direct serialization graph. Transactions are
/// numbered by the time of their call. If many must precede many others, a <em>junction</em> node
/// connects them. That keeps the edges about as few as the operations. A path through junctions
/// counts as one step.
/// </summary>
internal sealed class PrecedenceGraph(int transactions)
{
    private readonly List<Edge> _unsortedEdges = [];

    // Sorted by source. A node's edges end where those of the next node begin.
    private Edge[] _edges = [];
    private int[] _firstEdgeOfNode = [];

    public int TransactionCount { get; } = transactions;

    /// <summary>Transactions and junctions.</summary>
    public int NodeCount { get; private set; } = transactions;

    public bool IsJunction(int node) => node >= TransactionCount;

    public int AddJunction() => NodeCount++;

    /// <summary>No transaction comes before itself, so such an edge is left out.</summary>
    public void Add(Edge edge)
    {
        if (edge.From != edge.To) _unsortedEdges.Add(edge);
    }

    public void Add(int from, int to, PrecedenceKind kind, int key) => Add(new(from, to, kind, key));

    /// <summary>The edges that leave a node. Call <see cref="SortEdges"/> first.</summary>
    public ReadOnlySpan<Edge> EdgesFrom(int node)
    {
        var start = _firstEdgeOfNode[node];
        var end = _firstEdgeOfNode[node + 1];
        return _edges.AsSpan(start, end - start);
    }

    /// <summary>The same graph with some edges more.</summary>
    public PrecedenceGraph WithEdges(IEnumerable<Edge> extraEdges)
    {
        var graph = new PrecedenceGraph(TransactionCount) { NodeCount = NodeCount };
        graph._unsortedEdges.AddRange(_edges);
        graph._unsortedEdges.AddRange(extraEdges);
        graph.SortEdges();
        return graph;
    }

    /// <summary>The same graph with each edge turned round.</summary>
    public PrecedenceGraph Transpose()
    {
        var graph = new PrecedenceGraph(TransactionCount) { NodeCount = NodeCount };
        graph._unsortedEdges.AddRange(_edges.Select(edge => edge with { From = edge.To, To = edge.From }));
        graph.SortEdges();
        return graph;
    }

    /// <summary>
    /// Groups the edges by their source with a counting sort, which keeps their order.
    /// </summary>
    public void SortEdges()
    {
        _firstEdgeOfNode = new int[NodeCount + 1];
        foreach (var edge in _unsortedEdges) _firstEdgeOfNode[edge.From + 1]++;
        for (var node = 0; node < NodeCount; node++) _firstEdgeOfNode[node + 1] += _firstEdgeOfNode[node];

        var nextIndexOfNode = _firstEdgeOfNode[..NodeCount];
        _edges = new Edge[_unsortedEdges.Count];
        foreach (var edge in _unsortedEdges)
        {
            _edges[nextIndexOfNode[edge.From]] = edge;
            nextIndexOfNode[edge.From]++;
        }

        _unsortedEdges.Clear();
        _unsortedEdges.TrimExcess();
    }

    /// <summary>Whether edges of these kinds form a cycle.</summary>
    public bool HasCycle(PrecedenceKind kinds) => FindComponents(kinds).AsSpan().ContainsAnyExcept(0);

    /// <summary>
    /// Each node's strongly connected component over edges of these kinds (Tarjan 1972); 0 if the
    /// node is in no cycle.
    /// </summary>
    public int[] FindComponents(PrecedenceKind kinds)
    {
        const int unvisited = 0;
        var componentOf = new int[NodeCount];
        var lowLink = new int[NodeCount];
        var visitNumber = new int[NodeCount];
        var visitCount = 0;
        var componentCount = 0;

        // An explicit stack replaces recursion, because a path may be as long as the history.
        var callStack = new Stack<(int Node, int NextEdge)>();
        var unassignedNodes = new Stack<int>();
        for (var root = 0; root < NodeCount; root++)
        {
            if (visitNumber[root] == unvisited) BeginVisit(root);
            while (callStack.TryPop(out var frame)) ContinueVisit(frame.Node, frame.NextEdge);
        }

        return componentOf;

        void BeginVisit(int node)
        {
            visitCount++;
            visitNumber[node] = visitCount;
            lowLink[node] = visitCount;
            unassignedNodes.Push(node);
            callStack.Push((node, NextEdge: 0));
        }

        void ContinueVisit(int node, int nextEdge)
        {
            LongWork.ThrowIfInterrupted();
            var edges = EdgesFrom(node);
            for (var index = nextEdge; index < edges.Length; index++)
            {
                if ((edges[index].Kind & kinds) == 0) continue;

                var successor = edges[index].To;
                if (visitNumber[successor] == unvisited)
                {
                    // Come back to this edge after the successor's visit.
                    callStack.Push((node, index));
                    BeginVisit(successor);
                    return;
                }

                lowLink[node] = Math.Min(lowLink[node], lowLink[successor]);
            }

            if (lowLink[node] == visitNumber[node]) PopComponent(node);
        }

        void PopComponent(int root)
        {
            var hasCycle = unassignedNodes.Peek() != root;
            if (hasCycle) componentCount++;

            int member;
            do
            {
                member = unassignedNodes.Pop();
                componentOf[member] = hasCycle ? componentCount : 0;

                // A finished node must not lower the link of any other node.
                lowLink[member] = int.MaxValue;
            }
            while (member != root);
        }
    }
}
