namespace Workbook.Check;

/// <summary>
/// Searches for an order by running the transactions one at a time, as a store would. Of those
/// without a waiting predecessor, the earliest call goes first. A register is not overwritten while
/// its value still has readers. If nothing can run, one of two reigns must go first. The search
/// picks the one that closes no cycle, or else guesses and may backtrack. Backtracking repeats only
/// the steps since the guess.
/// </summary>
internal sealed partial class SerialOrder
{
    private readonly PrecedenceGraph _graph;
    private readonly IReadOnlyList<Reign> _reigns;
    private readonly SearchLimits _limits;
    private readonly ILookup<int, int> _begins;
    private readonly ILookup<int, int> _belongs;

    /// <summary>
    /// The nodes that have run, including junctions. Below, each node's place in this list, or -1.
    /// </summary>
    private readonly List<int> _run = [];
    private readonly int[] _place;

    /// <summary>The number of each node's predecessors that have not run yet.</summary>
    private readonly int[] _before;
    private readonly PriorityQueue<int, int> _ready = new();

    /// <summary>Each register's reigns that have begun, with the current one on top.</summary>
    private readonly Dictionary<int, Stack<int>> _over = [];

    /// <summary>
    /// The number of each reign's members that have not run yet, and the reigns that wait for them.
    /// </summary>
    private readonly int[] _left;
    private readonly List<int>[] _kept;
    private readonly SortedSet<int> _inTheWay = [];

    public SerialOrder(PrecedenceGraph graph, IReadOnlyList<Reign> reigns, SearchLimits limits)
    {
        (_graph, _reigns, _limits) = (graph, reigns, limits);
        (_before, _place, _seen) = (new int[graph.Nodes], new int[graph.Nodes], new int[graph.Nodes]);
        Array.Fill(_place, -1);
        (_left, _kept) = ([.. reigns.Select(reign => reign.Members.Count)], [.. reigns.Select(_ => new List<int>())]);
        _begins = reigns.Index().ToLookup(reign => reign.Item.Head, reign => reign.Index);
        _belongs = reigns.Index()
            .SelectMany(reign => reign.Item.Members.Select(member => (member, reign.Index)))
            .ToLookup(pair => pair.member, pair => pair.Index);
        for (var node = 0; node < graph.Nodes; node++)
        {
            foreach (var edge in graph.From(node)) _before[edge.To]++;
        }

        _into = reigns.Count == 0 ? [] : Into();
        for (var node = 0; node < graph.Nodes; node++) Ready(node);
    }

    /// <summary>The order found; complete when <see cref="Find"/> says so.</summary>
    public IEnumerable<int> Order => _run.Where(node => !_graph.IsJunction(node));

    /// <summary>The number of nodes run, in all tries.</summary>
    public long Steps { get; private set; }

    public SearchEnd Find()
    {
        var clock = new SearchClock(_limits.Time);
        while (true)
        {
            while (_ready.TryDequeue(out var node, out _))
            {
                if (_place[node] < 0 && _before[node] == 0 && !MustWait(node)) Run(node);
            }

            if (_run.Count == _graph.Nodes) return SearchEnd.Found;
            if (Steps >= _limits.Steps) return SearchEnd.OutOfSteps;
            if (clock.IsOver) return SearchEnd.Stopped;
            if (!Choose()) return SearchEnd.NoOrder;
        }
    }

    /// <summary>Junctions go first, so that they delay no transaction.</summary>
    private void Ready(int node)
    {
        if (_before[node] == 0) _ready.Enqueue(node, _graph.IsJunction(node) ? -1 : node);
    }

    /// <summary>Whether a transaction would end a reign that has members still to come.</summary>
    private bool MustWait(int node)
    {
        foreach (var own in _begins[node])
        {
            if (!_over.TryGetValue(_reigns[own].Key, out var reigns)
                || !reigns.TryPeek(out var over)
                || _left[over] == 0)
            {
                continue;
            }

            _kept[over].Add(own);
            _inTheWay.Add(over);
            return true;
        }

        return false;
    }

    private void Run(int node)
    {
        Steps++;
        _place[node] = _run.Count;
        _run.Add(node);
        foreach (var reign in _begins[node])
        {
            if (!_over.TryGetValue(_reigns[reign].Key, out var reigns)) _over.Add(_reigns[reign].Key, reigns = []);
            reigns.Push(reign);
        }

        foreach (var reign in _belongs[node])
        {
            if (--_left[reign] == 0) Release(reign);
        }

        foreach (var edge in _graph.From(node)) Pass(edge);
        if (_supposedFrom.TryGetValue(node, out var supposed)) supposed.ForEach(Pass);

        void Pass(Edge edge)
        {
            _before[edge.To]--;
            Ready(edge.To);
        }
    }

    /// <summary>Takes back what was run from a node on.</summary>
    private void TakeBack(int first)
    {
        for (var place = _run.Count - 1; place >= _place[first] && _place[first] >= 0; place--)
        {
            var node = _run[place];
            _run.RemoveAt(place);
            _place[node] = -1;
            foreach (var edge in _graph.From(node)) _before[edge.To]++;
            if (_supposedFrom.TryGetValue(node, out var supposed)) supposed.ForEach(edge => _before[edge.To]++);
            foreach (var reign in _belongs[node]) _left[reign]++;
            foreach (var reign in _begins[node])
            {
                _over[_reigns[reign].Key].Pop();
                Release(reign);
            }

            Ready(node);
        }
    }

    private void Release(int reign)
    {
        if (!_inTheWay.Remove(reign)) return;
        _kept[reign].ForEach(waiting => Ready(_reigns[waiting].Head));
        _kept[reign].Clear();
    }
}
