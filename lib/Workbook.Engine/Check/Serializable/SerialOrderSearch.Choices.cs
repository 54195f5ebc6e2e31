using System.Runtime.InteropServices;

namespace Workbook.Check;

/// <summary>
/// Chooses the order of two version chains if no read shows it. A choice is either a free
/// <em>guess</em>, or it is forced, and then it knows the guesses that it rests on. A contradiction
/// reverses the latest guess behind it, and keeps all choices that do not rest on that guess
/// (dynamic backtracking, Ginsberg 1993). So a mistake in one part of a long history does not undo
/// the work on its other parts.
/// </summary>
internal sealed partial class SerialOrderSearch
{
    private readonly Dictionary<int, List<Wait>> _assumedWaitsByNode = [];
    private readonly List<Edge> _forcedEdges = [];
    private long _choiceCount;

    /// <summary>
    /// The edges of the choices that rest on no guess. If the search finds no serial order, these
    /// edges close a cycle in the graph.
    /// </summary>
    public IReadOnlyList<Edge> ForcedEdges => _forcedEdges;

    /// <summary>
    /// Breaks a cycle of waits: at least one pair of chains in it must swap. False if none can, and
    /// no guess is to blame.
    /// </summary>
    private bool ResolveDeadlock(List<Wait> deadlock)
    {
        var guesses = GuessesOf(deadlock);
        var possibleSwaps = new List<ChainOrder>();
        var forcedOrders = new List<ChainOrder>();
        foreach (var order in deadlock.Select(wait => wait.TentativeOrder).OfType<ChainOrder>().Distinct())
        {
            // Null means that the order is still possible. Any set, even an empty one, rules it
            // out.
            var guessesAgainstOrder = FindGuessesAgainst(order);
            var guessesAgainstSwap = FindGuessesAgainst(order.Swapped);
            if (guessesAgainstOrder is not null && guessesAgainstSwap is not null)
                return Backtrack([.. guessesAgainstOrder, .. guessesAgainstSwap], [order.Swapped]);

            if (guessesAgainstOrder is not null)
            {
                ForceOrder(order.Swapped, guessesAgainstOrder);
                return true;
            }

            if (guessesAgainstSwap is not null)
            {
                guesses.UnionWith(guessesAgainstSwap);
                forcedOrders.Add(order);
            }
            else
            {
                possibleSwaps.Add(order.Swapped);
            }
        }

        if (possibleSwaps.Count == 0) return Backtrack(guesses, forcedOrders);

        // The best guess agrees most with the order of the calls. Nodes are numbered in that order,
        // so we take the swap whose first chain was called farthest ahead of its second.
        var bestSwap = possibleSwaps.MinBy(swap => swap.First.Head - swap.Second.Head)!;
        var isForced = possibleSwaps.Count == 1;
        if (isForced) ForceOrder(bestSwap, guesses);
        else GuessOrder(bestSwap);
        return true;
    }

    /// <summary>Answers a contradiction. False if it rests on no guess.</summary>
    /// <param name="guesses">The guesses that it rests on.</param>
    /// <param name="closingOrders">The orders that follow from them, and close a cycle.</param>
    private bool Backtrack(HashSet<Choice> guesses, List<ChainOrder> closingOrders)
    {
        if (guesses.MaxBy(guess => guess.Number) is not { } latest)
        {
            // The search has failed. We record these orders so that ForcedEdges shows the cycle.
            foreach (var order in closingOrders) ForceOrder(order, guesses: []);
            return false;
        }

        foreach (var choice in latest.Consequences)
        {
            var laterChain = choice.Order.Second;
            _assumedWaitsByNode[laterChain.SnapshotNode].RemoveAll(wait => wait.Choice == choice);
            _assumedWaitsByNode.GetValueOrDefault(laterChain.Head)?.RemoveAll(wait => wait.Choice == choice);
        }

        guesses.Remove(latest);
        ForceOrder(latest.Order.Swapped, guesses);
        return true;
    }

    private void GuessOrder(ChainOrder order) => AddChoice(new Choice(order, _choiceCount));

    /// <summary>Chooses an order that follows from the history and the given guesses.</summary>
    private void ForceOrder(ChainOrder order, HashSet<Choice> guesses) =>
        AddChoice(new Choice(order, _choiceCount) { Guesses = guesses });

    private void AddChoice(Choice choice)
    {
        var order = choice.Order;
        _choiceCount++;
        foreach (var guess in choice.Guesses) guess.Consequences.Add(choice);
        UndoFrom(order.Second.SnapshotNode);
        foreach (var edge in order.Edges)
        {
            var waits = CollectionsMarshal.GetValueRefOrAddDefault(_assumedWaitsByNode, edge.To, out _) ??= [];
            waits.Add(new(edge.From, choice));
            if (choice.Guesses.Count == 0) _forcedEdges.Add(edge);
        }
    }

    private IEnumerable<Wait> AssumedWaitsOf(int node) =>
        _assumedWaitsByNode.TryGetValue(node, out var waits) ? waits : [];

    /// <summary>The guesses by which an order closes a cycle; null if it closes none.</summary>
    private HashSet<Choice>? FindGuessesAgainst(ChainOrder order) =>
        FindGuessesOnPath(order.Second.Head, order.First.Readers)
        ?? FindGuessesOnPath(order.Second.SnapshotNode, [order.First.LastWriter]);

    /// <summary>
    /// The guesses on a path from the source to any target; null if there is no path. The search
    /// goes backwards from the targets. It skips nodes that ran before the source, because no path
    /// from the source can lead to them.
    /// </summary>
    private HashSet<Choice>? FindGuessesOnPath(int source, IReadOnlyList<int> targets)
    {
        var sourcePosition = HasRun(source) ? _positionOf[source] : int.MaxValue;
        var linkByNode = new Dictionary<int, (int? Successor, Wait Wait)>();
        var queue = new Queue<int>();
        foreach (var target in targets) VisitBlocker(new Wait(target), successor: null);
        while (!linkByNode.ContainsKey(source) && queue.TryDequeue(out var node))
        {
            foreach (var edge in _predecessors.EdgesFrom(node)) VisitBlocker(new Wait(edge.To), node);
            foreach (var wait in AssumedWaitsOf(node)) VisitBlocker(wait, node);
        }

        if (!linkByNode.ContainsKey(source)) return null;

        var path = new List<Wait>();
        int? current = source;
        while (current is not null)
        {
            var link = linkByNode[current.Value];
            path.Add(link.Wait);
            current = link.Successor;
        }

        return GuessesOf(path);

        void VisitBlocker(Wait wait, int? successor)
        {
            var ranBeforeSource = HasRun(wait.Blocker) && _positionOf[wait.Blocker] < sourcePosition;
            if (ranBeforeSource) return;
            if (linkByNode.TryAdd(wait.Blocker, (successor, wait))) queue.Enqueue(wait.Blocker);
        }
    }

    private static HashSet<Choice> GuessesOf(List<Wait> waits) =>
        [.. waits.SelectMany(wait => wait.Choice?.Guesses ?? [])];

    /// <summary>One version chain comes before another one of the same record.</summary>
    private sealed record ChainOrder(VersionChain First, VersionChain Second)
    {
        public ChainOrder Swapped => new(Second, First);

        public IEnumerable<Edge> Edges
        {
            get
            {
                yield return new(
                    First.LastWriter, Second.SnapshotNode, PrecedenceKind.WriteWrite, First.Key, IsAssumed: true);
                foreach (var reader in First.Readers)
                    yield return new(reader, Second.Head, PrecedenceKind.ReadWrite, First.Key, IsAssumed: true);
            }
        }
    }

    /// <summary>An order that the search has chosen. A guess rests on itself.</summary>
    private sealed class Choice
    {
        public Choice(ChainOrder order, long number)
        {
            Order = order;
            Number = number;
            Guesses = [this];
        }

        public ChainOrder Order { get; }

        /// <summary>Later choices have higher numbers.</summary>
        public long Number { get; }

        public HashSet<Choice> Guesses { get; init; }

        /// <summary>The choices that rest on this guess.</summary>
        public List<Choice> Consequences { get; } = [];
    }
}
