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
/// <param name="Because">The reason.</param>
/// <param name="Key">The record's number.</param>
/// <param name="IsSupposed">Whether the search assumed this edge, rather than deriving it.</param>
internal readonly record struct Edge(int From, int To, PrecedenceKind Because, int Key, bool IsSupposed = false);

/// <summary>
/// The constraints between transactions, which are numbered by the time of their call. If many must
/// precede many others, a junction node connects them. That keeps the edges about as few as the
/// operations. A path through junctions counts as one step.
/// </summary>
internal sealed class PrecedenceGraph(int transactions)
{
    private readonly List<Edge> _added = [];
    private Edge[] _edges = [];
    private int[] _first = [];

    public int Transactions { get; } = transactions;

    /// <summary>Transactions and junctions.</summary>
    public int Nodes { get; private set; } = transactions;

    public bool IsJunction(int node) => node >= Transactions;

    public int AddJunction() => Nodes++;

    /// <summary>No transaction comes before itself, so such an edge is left out.</summary>
    public void Add(Edge edge)
    {
        if (edge.From != edge.To) _added.Add(edge);
    }

    public void Add(int from, int to, PrecedenceKind because, int key) => Add(new(from, to, because, key));

    /// <summary>The edges that leave a node. Call <see cref="Sort"/> first.</summary>
    public ReadOnlySpan<Edge> From(int node) => _edges.AsSpan(_first[node], _first[node + 1] - _first[node]);

    /// <summary>The same graph with some edges more.</summary>
    public PrecedenceGraph With(IEnumerable<Edge> more)
    {
        var graph = new PrecedenceGraph(Transactions) { Nodes = Nodes };
        graph._added.AddRange(_edges);
        graph._added.AddRange(more);
        graph.Sort();
        return graph;
    }

    /// <summary>The same graph with each edge turned round.</summary>
    public PrecedenceGraph Reversed()
    {
        var graph = new PrecedenceGraph(Transactions) { Nodes = Nodes };
        graph._added.AddRange(_edges.Select(edge => edge with { From = edge.To, To = edge.From }));
        graph.Sort();
        return graph;
    }

    /// <summary>
    /// Puts the edges of each node beside each other, in the order in which they were added.
    /// </summary>
    public void Sort()
    {
        _first = new int[Nodes + 1];
        foreach (var edge in _added) _first[edge.From + 1]++;
        for (var node = 0; node < Nodes; node++) _first[node + 1] += _first[node];
        var next = _first.AsSpan(0, Nodes).ToArray();
        _edges = new Edge[_added.Count];
        foreach (var edge in _added) _edges[next[edge.From]++] = edge;
        _added.Clear();
        _added.TrimExcess();
    }

    /// <summary>Whether edges of these kinds form a cycle.</summary>
    public bool HasCircle(PrecedenceKind kinds) => Tangles(kinds).AsSpan().ContainsAnyExcept(0);

    /// <summary>
    /// Each node's strongly connected component over edges of these kinds (Tarjan 1972); 0 if the
    /// node is in no cycle.
    /// </summary>
    public int[] Tangles(PrecedenceKind kinds)
    {
        var tangle = new int[Nodes];
        var low = new int[Nodes];
        var number = new int[Nodes];
        var path = new Stack<(int Node, int Next)>();
        var open = new Stack<int>();
        var count = 0;
        var tangles = 0;
        for (var root = 0; root < Nodes; root++)
        {
            if (number[root] == 0) Enter(root);
            while (path.TryPop(out var at))
            {
                var (node, next) = at;
                var edges = From(node);
                while (next < edges.Length && ((edges[next].Because & kinds) == 0 || number[edges[next].To] != 0))
                {
                    // Nodes that are done with are as if numbered last.
                    if ((edges[next].Because & kinds) != 0) low[node] = Math.Min(low[node], low[edges[next].To]);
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
