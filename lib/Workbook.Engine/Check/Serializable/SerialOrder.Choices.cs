namespace Workbook.Check;

/// <summary>Chooses the order of two reigns if nobody saw it.</summary>
internal sealed partial class SerialOrder
{
    /// <summary>
    /// So many reigns that wait are looked at before one of them is chosen without a reason.
    /// </summary>
    private const int MostLookedAt = 64;

    private readonly Stack<Choice> _choices = [];
    private readonly List<Edge> _supposed = [];
    private readonly Dictionary<int, List<Edge>> _supposedFrom = [];
    private readonly Dictionary<int, List<Edge>> _supposedInto = [];
    private readonly int[][] _into;
    private readonly int[] _seen;
    private int _search;
    private int _open;

    /// <summary>
    /// One reign before another, and whether the other way round is still to be tried.
    /// </summary>
    private readonly record struct Choice(Reign First, Reign Second, bool IsOpen);

    /// <summary>
    /// The assumed edges when the search ended. After a no, the graph has a cycle with them.
    /// </summary>
    public IReadOnlyList<Edge> Supposed => _supposed;

    /// <summary>
    /// Called when no transaction can run. It puts one reign before another, or backtracks. False
    /// if there is no choice left to undo.
    /// </summary>
    private bool Choose()
    {
        Choice? choice = null;
        var looked = 0;
        foreach (var (over, own) in InTheWay())
        {
            // The reign that began cannot be first if one of its members must come after the
            // other's head; nor the other way round.
            var ownIsFirst = Reaches(own.Head, over.Members);
            if (ownIsFirst && Reaches(over.Head, [own.Last, .. own.Members]))
            {
                if (_open == 0) Suppose(new(own, over, false));
                return Reconsider();
            }

            if (ownIsFirst || choice is null) choice = new(own, over, !ownIsFirst);
            if (ownIsFirst || ++looked == MostLookedAt) break;
        }

        // If no reign is in the way, the remaining transactions wait for each other.
        if (choice is null) return Reconsider();
        Suppose(choice.Value);
        return true;
    }

    private IEnumerable<(Reign Over, Reign Own)> InTheWay() =>
        from over in _inTheWay
        from own in _kept[over]
        where _place[_reigns[own].Head] < 0 && _before[_reigns[own].Head] == 0
        select (_reigns[over], _reigns[own]);

    private bool Reconsider()
    {
        if (_open == 0) return false;
        while (!_choices.Peek().IsOpen) Forget();
        var (first, second, _) = Forget();
        Suppose(new(second, first, false));
        return true;
    }

    private void Suppose(Choice choice)
    {
        _choices.Push(choice);
        if (choice.IsOpen) _open++;
        var (first, second, _) = choice;
        TakeBack(second.Head);
        Add(new(first.Last, second.Head, PrecedenceKind.WriteWrite, first.Key, true));
        foreach (var member in first.Members) Add(new(member, second.Head, PrecedenceKind.ReadWrite, first.Key, true));

        void Add(Edge edge)
        {
            _supposed.Add(edge);
            Of(_supposedFrom, edge.From).Add(edge);
            Of(_supposedInto, edge.To).Add(edge);
            if (_place[edge.From] < 0) _before[edge.To]++;
        }

        static List<Edge> Of(Dictionary<int, List<Edge>> edges, int node) =>
            edges.TryGetValue(node, out var known) ? known : edges[node] = [];
    }

    private Choice Forget()
    {
        var choice = _choices.Pop();
        if (choice.IsOpen) _open--;
        for (var count = choice.First.Members.Count + 1; count > 0; count--)
        {
            var edge = _supposed[^1];
            _supposed.RemoveAt(_supposed.Count - 1);
            _supposedFrom[edge.From].RemoveAt(_supposedFrom[edge.From].Count - 1);
            _supposedInto[edge.To].RemoveAt(_supposedInto[edge.To].Count - 1);
            if (_place[edge.From] < 0) _before[edge.To]--;
        }

        if (_place[choice.Second.Head] < 0) Ready(choice.Second.Head);
        return choice;
    }

    /// <summary>
    /// Whether any of the nodes must come after the first. It searches backwards, and only among
    /// the few nodes that ran later or not at all.
    /// </summary>
    private bool Reaches(int from, IReadOnlyList<int> any)
    {
        _search++;
        var after = _place[from] < 0 ? int.MaxValue : _place[from];
        var open = new Stack<int>();
        foreach (var node in any) Look(node);
        while (open.TryPop(out var node))
        {
            if (node == from) return true;
            foreach (var before in _into[node]) Look(before);
            if (_supposedInto.TryGetValue(node, out var supposed)) supposed.ForEach(edge => Look(edge.From));
        }

        return false;

        void Look(int node)
        {
            if (_seen[node] == _search || (_place[node] >= 0 && _place[node] < after)) return;
            _seen[node] = _search;
            open.Push(node);
        }
    }

    /// <summary>The predecessors of each node.</summary>
    private int[][] Into()
    {
        var into = new int[_graph.Nodes][];
        for (var node = 0; node < into.Length; node++) into[node] = new int[_before[node]];
        var count = new int[into.Length];
        for (var node = 0; node < into.Length; node++)
        {
            foreach (var edge in _graph.From(node)) into[edge.To][count[edge.To]++] = node;
        }

        return into;
    }
}
