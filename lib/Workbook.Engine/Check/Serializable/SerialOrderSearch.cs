using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>
/// Searches for an order by running the transactions one at a time, as a store would. The earliest
/// call goes next, but first all that it waits for: its predecessors, and the readers of each value
/// that it overwrites. If transactions wait for each other in a cycle, two version chains have
/// begun in the wrong order. The search then swaps them, and repeats only the steps since the first
/// one began.
/// </summary>
/// <remarks>
/// For snapshot isolation, the graph's nodes are the starts and commits of the transactions. A
/// chain's first start then also waits until the chain before it has made its last commit.
/// </remarks>
internal sealed partial class SerialOrderSearch
{
    private const int NotRun = -1;

    private readonly PrecedenceGraph _graph;
    private readonly SearchLimits _limits;

    /// <summary>The graph with its edges reversed, so that they lead to predecessors.</summary>
    private readonly PrecedenceGraph _predecessors;

    // The chains of one record must not overlap, so each holds a lock on the record while it runs.
    // This lookup has the locks that each node takes.
    private readonly ILookup<int, LockHold> _holdsByHead;

    /// <summary>The nodes that have run, in order, including junctions.</summary>
    private readonly List<int> _schedule = [];

    /// <summary>Each node's index in the schedule, or <see cref="NotRun"/>.</summary>
    private readonly int[] _positionOf;

    /// <summary>The holds on each lock that have begun, with the current one on top.</summary>
    private readonly Dictionary<int, Stack<LockHold>> _holdsByLock = [];

    /// <summary>A stack of nodes, each of which waits for the one above it.</summary>
    private readonly List<(int Node, IEnumerator<Wait> Waits)> _waitStack = [];
    private readonly bool[] _isWaiting;

    /// <summary>All transactions before this one have run.</summary>
    private int _nextTransaction;

    /// <summary>The number of nodes run, in all attempts.</summary>
    private long _steps;

    public SerialOrderSearch(PrecedenceGraph graph, IReadOnlyList<VersionChain> chains, SearchLimits limits)
    {
        _graph = graph;
        _predecessors = graph.Transpose();
        _limits = limits;
        _isWaiting = new bool[graph.NodeCount];
        _positionOf = new int[graph.NodeCount];
        Array.Fill(_positionOf, NotRun);
        _holdsByHead = chains.SelectMany(LockHold.Of).ToLookup(hold => hold.Head);
    }

    /// <summary>The order found; complete when <see cref="Find"/> says so.</summary>
    public IEnumerable<int> Order => _schedule.Where(node => !_graph.IsJunction(node));

    public SearchEnd Find()
    {
        var clock = new SearchClock(_limits.Time);
        using var progress = LongWork.ShowProgress(clock.DescribeProgress);
        while (_nextTransaction < _graph.TransactionCount)
        {
            if (HasRun(_nextTransaction))
            {
                _nextTransaction++;
                continue;
            }

            var deadlock = TryToRun(_nextTransaction);
            if (deadlock is null) continue;
            if (_steps >= _limits.Steps) return SearchEnd.OutOfSteps;
            if (clock.HasEnded()) return SearchEnd.Stopped;
            if (!ResolveDeadlock(deadlock)) return SearchEnd.NoOrder;
        }

        return SearchEnd.Found;
    }

    private bool HasRun(int node) => _positionOf[node] != NotRun;

    /// <summary>
    /// Runs a node after all that it waits for. Returns the waits of a cycle if it meets one.
    /// </summary>
    private List<Wait>? TryToRun(int goal)
    {
        PushNode(goal);
        while (_waitStack.Count > 0)
        {
            var (node, waits) = _waitStack[^1];
            if (!waits.MoveNext())
            {
                _waitStack.RemoveAt(_waitStack.Count - 1);
                _isWaiting[node] = false;
                RunNode(node);
                continue;
            }

            var blocker = waits.Current.Blocker;
            if (_isWaiting[blocker]) return TakeDeadlock(blocker);
            PushNode(blocker);
        }

        return null;

        void PushNode(int node)
        {
            _waitStack.Add((node, WaitsOf(node)));
            _isWaiting[node] = true;
        }
    }

    /// <summary>Returns the waits from a node to the top of the stack, and empties it.</summary>
    private List<Wait> TakeDeadlock(int firstNode)
    {
        var cycle = _waitStack.SkipWhile(frame => frame.Node != firstNode);
        var deadlock = cycle.Select(frame => frame.Waits.Current).ToList();

        foreach (var frame in _waitStack) _isWaiting[frame.Node] = false;
        _waitStack.Clear();
        return deadlock;
    }

    /// <summary>The nodes that must run first. The caller runs each before it asks again.</summary>
    private IEnumerator<Wait> WaitsOf(int node)
    {
        for (var at = 0; at < _predecessors.EdgesFrom(node).Length; at++)
        {
            var predecessor = _predecessors.EdgesFrom(node)[at].To;
            if (!HasRun(predecessor)) yield return new(predecessor);
        }

        foreach (var wait in AssumedWaitsOf(node))
        {
            if (!HasRun(wait.Blocker)) yield return wait;
        }

        // While the node waits for one lock, another chain may take a lock that we have already
        // checked. So we check all locks again after each wait.
        var mustCheckLocks = _holdsByHead.Contains(node);
        while (mustCheckLocks)
        {
            mustCheckLocks = false;
            foreach (var ownHold in _holdsByHead[node])
            {
                if (!_holdsByLock.TryGetValue(ownHold.Lock, out var holds)) continue;
                if (!holds.TryPeek(out var currentHold)) continue;
                foreach (var releaser in currentHold.Releasers.Where(releaser => !HasRun(releaser)))
                {
                    mustCheckLocks = true;
                    yield return new(releaser, TentativeOrder: new(currentHold.Chain, ownHold.Chain));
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
            var holds = CollectionsMarshal.GetValueRefOrAddDefault(_holdsByLock, hold.Lock, out _) ??= [];
            holds.Push(hold);
        }
    }

    /// <summary>Removes a node and all later ones from the schedule.</summary>
    private void UndoFrom(int first)
    {
        while (HasRun(first))
        {
            var node = _schedule[^1];
            _schedule.RemoveAt(_schedule.Count - 1);
            _positionOf[node] = NotRun;
            _nextTransaction = Math.Min(_nextTransaction, node);
            foreach (var hold in _holdsByHead[node]) _holdsByLock[hold.Lock].Pop();
        }
    }

    /// <summary>The reason why a node can't run yet; by default, an edge of the graph.</summary>
    /// <param name="Blocker">The node that must run first.</param>
    /// <param name="Choice">The choice that demands this, if any.</param>
    /// <param name="TentativeOrder">
    /// Two chains, if the node waits only because the first of them happened to begin earlier.
    /// </param>
    private readonly record struct Wait(int Blocker, Choice? Choice = null, ChainOrder? TentativeOrder = null);

    /// <summary>A chain holds a lock from its head on, until all releasers have run.</summary>
    private sealed record LockHold(VersionChain Chain, int Lock, int Head, IReadOnlyList<int> Releasers)
    {
        /// <summary>Each record has one lock for its readers, and one for its writers.</summary>
        public static IEnumerable<LockHold> Of(VersionChain chain)
        {
            var readersLock = 2 * chain.Key;
            var writersLock = readersLock + 1;
            yield return new(chain, readersLock, chain.Head, chain.Readers);
            if (chain.SnapshotNode != chain.Head)
                yield return new(chain, writersLock, chain.SnapshotNode, [chain.LastWriter]);
        }
    }
}
