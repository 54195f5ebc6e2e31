namespace Workbook.Check;

/// <summary>
/// Searches for an order by running the transactions one at a time, as a store would. The earliest
/// call goes next, but first all that it waits for: its predecessors, and the readers of each value
/// that it overwrites. If transactions wait for each other in a cycle, two reigns have begun in the
/// wrong order. The search then swaps them, and repeats only the steps since the first one began.
/// </summary>
/// <remarks>
/// For snapshot isolation, the graph's nodes are the starts and commits of the transactions. A
/// reign's first start then also waits until the reign before it has made its last commit.
/// </remarks>
internal sealed partial class SerialOrderSearch
{
    private readonly PrecedenceGraph _graph;
    private readonly SearchLimits _limits;

    /// <summary>The graph with its edges reversed, so that they lead to predecessors.</summary>
    private readonly PrecedenceGraph _predecessors;
    private readonly ILookup<int, LockHold> _holdsByHead;

    /// <summary>
    /// The nodes that have run, including junctions. Below, each node's place in this list, or -1.
    /// </summary>
    private readonly List<int> _schedule = [];
    private readonly int[] _positionOf;

    /// <summary>The holds on each lock that have begun, with the current one on top.</summary>
    private readonly Dictionary<int, Stack<LockHold>> _holdsByLock = [];

    /// <summary>A chain of nodes, each of which waits for the next one.</summary>
    private readonly List<(int Node, IEnumerator<Wait> Waits)> _waitStack = [];
    private readonly bool[] _isWaiting;

    /// <summary>All transactions before this one have run.</summary>
    private int _nextTransaction;

    /// <summary>The number of nodes run, in all attempts.</summary>
    private long _steps;

    public SerialOrderSearch(PrecedenceGraph graph, IReadOnlyList<VersionChain> chains, SearchLimits limits)
    {
        (_graph, _predecessors, _limits) = (graph, graph.Transpose(), limits);
        (_positionOf, _isWaiting) = (new int[graph.NodeCount], new bool[graph.NodeCount]);
        Array.Fill(_positionOf, -1);
        _holdsByHead = chains.SelectMany(LockHold.Of).ToLookup(hold => hold.Head);
    }

    /// <summary>The order found; complete when <see cref="Find"/> says so.</summary>
    public IEnumerable<int> Order => _schedule.Where(node => !_graph.IsJunction(node));

    public SearchEnd Find()
    {
        var clock = new SearchClock(_limits.Time);
        while (_nextTransaction < _graph.TransactionCount)
        {
            if (HasRun(_nextTransaction))
            {
                _nextTransaction++;
            }
            else if (TryToRun(_nextTransaction) is { } deadlock)
            {
                if (_steps >= _limits.Steps) return SearchEnd.OutOfSteps;
                if (clock.IsOver) return SearchEnd.Stopped;
                if (!ResolveDeadlock(deadlock)) return SearchEnd.NoOrder;
            }
        }

        return SearchEnd.Found;
    }

    private bool HasRun(int node) => _positionOf[node] >= 0;

    /// <summary>
    /// Runs a node after all that it waits for. Returns the waits of a cycle if it meets one.
    /// </summary>
    private List<Wait>? TryToRun(int goal)
    {
        PushNode(goal);
        while (_waitStack is [.., var (node, waits)])
        {
            if (!waits.MoveNext())
            {
                _waitStack.RemoveAt(_waitStack.Count - 1);
                _isWaiting[node] = false;
                RunNode(node);
            }
            else if (!_isWaiting[waits.Current.Blocker])
            {
                PushNode(waits.Current.Blocker);
            }
            else
            {
                List<Wait> deadlock =
                    [.. _waitStack.SkipWhile(link => link.Node != waits.Current.Blocker).Select(link => link.Waits.Current)];
                _waitStack.ForEach(link => _isWaiting[link.Node] = false);
                _waitStack.Clear();
                return deadlock;
            }
        }

        return null;

        void PushNode(int node)
        {
            _waitStack.Add((node, WaitsOf(node)));
            _isWaiting[node] = true;
        }
    }

    /// <summary>The nodes that must run first. The caller runs each before it asks again.</summary>
    private IEnumerator<Wait> WaitsOf(int node)
    {
        for (var at = 0; at < _predecessors.EdgesFrom(node).Length; at++)
        {
            if (_predecessors.EdgesFrom(node)[at].To is var before && !HasRun(before)) yield return new(before);
        }

        foreach (var wait in AssumedWaitsOf(node))
        {
            if (!HasRun(wait.Blocker)) yield return wait;
        }

        // While the node waits for one lock, others may take any of its locks.
        for (var hasWaited = _holdsByHead.Contains(node); hasWaited;)
        {
            hasWaited = false;
            foreach (var own in _holdsByHead[node])
            {
                if (!_holdsByLock.TryGetValue(own.Lock, out var holds) || !holds.TryPeek(out var over)) continue;
                foreach (var member in over.Releasers.Where(member => !HasRun(member)))
                {
                    hasWaited = true;
                    yield return new(member, TentativeOrder: new(over.Chain, own.Chain));
                }
            }
        }
    }

    private void RunNode(int node)
    {
        _steps++;
        _positionOf[node] = _schedule.Count;
        _schedule.Add(node);
        foreach (var hold in _holdsByHead[node])
        {
            if (!_holdsByLock.TryGetValue(hold.Lock, out var holds)) _holdsByLock.Add(hold.Lock, holds = []);
            holds.Push(hold);
        }
    }

    /// <summary>Takes back what was run from a node on.</summary>
    private void UndoFrom(int first)
    {
        while (HasRun(first))
        {
            var node = _schedule[^1];
            _schedule.RemoveAt(_schedule.Count - 1);
            (_positionOf[node], _nextTransaction) = (-1, Math.Min(_nextTransaction, node));
            foreach (var hold in _holdsByHead[node]) _holdsByLock[hold.Lock].Pop();
        }
    }

    /// <summary>The reason why a node can't run yet; by default, an edge of the graph.</summary>
    /// <param name="Blocker">The node that must run first.</param>
    /// <param name="Choice">The choice that demands this, if any.</param>
    /// <param name="TentativeOrder">Two reigns, if it is only because the first happened to begin.</param>
    private readonly record struct Wait(int Blocker, Choice? Choice = null, ChainOrder? TentativeOrder = null);

    /// <summary>A reign holds a lock from one node on, until some others have all run.</summary>
    private sealed record LockHold(VersionChain Chain, int Lock, int Head, IReadOnlyList<int> Releasers)
    {
        /// <summary>Each record has one lock for its readers, and one for its writers.</summary>
        public static IEnumerable<LockHold> Of(VersionChain chain)
        {
            yield return new(chain, 2 * chain.Key, chain.Head, chain.Readers);
            if (chain.Start != chain.Head) yield return new(chain, (2 * chain.Key) + 1, chain.Start, [chain.LastWriter]);
        }
    }
}
