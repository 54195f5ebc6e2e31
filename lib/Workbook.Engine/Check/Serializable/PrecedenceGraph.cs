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
internal readonly record struct Edge(int From, int To, PrecedenceKind Kind, int Key, bool IsAssumed = false);

/// <summary>
/// The constraints between transactions, which are numbered by the time of their call. If many must
/// precede many others, a junction node connects them. That keeps the edges about as few as the
/// operations. A path through junctions counts as one step.
/// </summary>
internal sealed class PrecedenceGraph(int transactions)
{
    private readonly List<Edge> _unsortedEdges = [];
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
    public ReadOnlySpan<Edge> EdgesFrom(int node) => _edges.AsSpan(_firstEdgeOfNode[node], _firstEdgeOfNode[node + 1] - _firstEdgeOfNode[node]);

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
    /// Puts the edges of each node beside each other, in the order in which they were added.
    /// </summary>
    public void SortEdges()
    {
        _firstEdgeOfNode = new int[NodeCount + 1];
        foreach (var edge in _unsortedEdges) _firstEdgeOfNode[edge.From + 1]++;
        for (var node = 0; node < NodeCount; node++) _firstEdgeOfNode[node + 1] += _firstEdgeOfNode[node];
        var next = _firstEdgeOfNode.AsSpan(0, NodeCount).ToArray();
        _edges = new Edge[_unsortedEdges.Count];
        foreach (var edge in _unsortedEdges) _edges[next[edge.From]++] = edge;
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
        var tangle = new int[NodeCount];
        var low = new int[NodeCount];
        var number = new int[NodeCount];
        var path = new Stack<(int Node, int Next)>();
        var open = new Stack<int>();
        var count = 0;
        var tangles = 0;
        for (var root = 0; root < NodeCount; root++)
        {
            if (number[root] == 0) Enter(root);
            while (path.TryPop(out var at))
            {
                var (node, next) = at;
                var edges = EdgesFrom(node);
                while (next < edges.Length && ((edges[next].Kind & kinds) == 0 || number[edges[next].To] != 0))
                {
                    // Nodes that are done with are as if numbered last.
                    if ((edges[next].Kind & kinds) != 0) low[node] = Math.Min(low[node], low[edges[next].To]);
                    next++;
                }

                if (next < edges.Length)
                {
                    path.Push((node, next));
                    Enter(edges[next].To);
                }
                else if (low[node] == number[node])
                {
                    Close(node);
                }
            }
        }

        return tangle;

        void Enter(int node)
        {
            number[node] = low[node] = ++count;
            open.Push(node);
            path.Push((node, 0));
        }

        void Close(int node)
        {
            if (open.Peek() != node) tangles++;
            var name = open.Peek() != node ? tangles : 0;
            int member;
            do
            {
                member = open.Pop();
                (tangle[member], low[member]) = (name, int.MaxValue);
            }
            while (member != node);
        }
    }
}
