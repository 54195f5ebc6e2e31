namespace Workbook.Check;

/// <summary>
/// Chooses the order of two reigns if nobody saw it. Each choice knows the guesses that it rests
/// on. A contradiction reverses the latest guess behind it, and keeps all choices that do not rest
/// on that guess (dynamic backtracking, Ginsberg 1993). So a mistake in one part of a long history
/// does not undo the work on its other parts.
/// </summary>
internal sealed partial class SerialOrderSearch
{
    private readonly Dictionary<int, List<Wait>> _assumedWaitsByNode = [];
    private readonly List<Edge> _forcedEdges = [];
    private long _choiceCount;

    /// <summary>
    /// The edges of the choices that rest on no guess. After a no, the graph has a cycle with them.
    /// </summary>
    public IReadOnlyList<Edge> ForcedEdges => _forcedEdges;

    /// <summary>
    /// Breaks a cycle of waits: at least one pair of reigns in it must swap. False if none can, and
    /// no guess is to blame.
    /// </summary>
    private bool ResolveDeadlock(List<Wait> deadlock)
    {
        var guesses = GuessesOf(deadlock);
        var possibleSwaps = new List<ChainOrder>();
        var forcedOrders = new List<ChainOrder>();
        foreach (var order in deadlock.Select(wait => wait.TentativeOrder).OfType<ChainOrder>().Distinct())
        {
            switch (FindGuessesAgainst(order), FindGuessesAgainst(order.Swapped))
            {
                case ({ } againstOrder, { } againstSwap):
                    return Backtrack([.. againstOrder, .. againstSwap], [order.Swapped]);
                case ({ } againstOrder, null):
                    AssumeOrder(order.Swapped, againstOrder);
                    return true;
                case (null, { } againstSwap):
                    guesses.UnionWith(againstSwap);
                    forcedOrders.Add(order);
                    break;
                default:
                    possibleSwaps.Add(order.Swapped);
                    break;
            }
        }

        if (possibleSwaps.Count == 0) return Backtrack(guesses, forcedOrders);

        // The best guess is the one that agrees most with the order of the calls.
        AssumeOrder(possibleSwaps.MinBy(swap => swap.First.Head - swap.Second.Head)!, possibleSwaps.Count == 1 ? guesses : null);
        return true;
    }

    /// <summary>Answers a contradiction. False if it rests on no guess.</summary>
    /// <param name="guesses">The guesses that it rests on.</param>
    /// <param name="closingOrders">The orders that follow from those guesses, and close a cycle.</param>
    private bool Backtrack(HashSet<Choice> guesses, List<ChainOrder> closingOrders)
    {
        if (guesses.MaxBy(guess => guess.Number) is not { } latest)
        {
            closingOrders.ForEach(order => AssumeOrder(order, []));
            return false;
        }

        foreach (var choice in latest.Consequences)
        {
            _assumedWaitsByNode[choice.Order.Second.Start].RemoveAll(wait => wait.Choice == choice);
            _assumedWaitsByNode.GetValueOrDefault(choice.Order.Second.Head)?.RemoveAll(wait => wait.Choice == choice);
        }

        guesses.Remove(latest);
        AssumeOrder(latest.Order.Swapped, guesses);
        return true;
    }

    /// <param name="order">The order of two reigns.</param>
    /// <param name="guesses">The guesses from which it follows; null if it is a new guess.</param>
    private void AssumeOrder(ChainOrder order, HashSet<Choice>? guesses)
    {
        var choice = new Choice(order, _choiceCount++, guesses);
        foreach (var guess in choice.Guesses) guess.Consequences.Add(choice);
        UndoFrom(order.Second.Start);
        foreach (var edge in order.Edges)
        {
            if (!_assumedWaitsByNode.TryGetValue(edge.To, out var waits)) _assumedWaitsByNode.Add(edge.To, waits = []);
            waits.Add(new(edge.From, choice));
            if (choice.Guesses.Count == 0) _forcedEdges.Add(edge);
        }
    }

    private IEnumerable<Wait> AssumedWaitsOf(int node) => _assumedWaitsByNode.TryGetValue(node, out var waits) ? waits : [];

    /// <summary>The guesses by which an order closes a cycle; null if it closes none.</summary>
    private HashSet<Choice>? FindGuessesAgainst(ChainOrder order) =>
        FindGuessesOnPath(order.Second.Head, order.First.Readers) ?? FindGuessesOnPath(order.Second.Start, [order.First.LastWriter]);

    /// <summary>
    /// The guesses on a path from one node to any of the others; null if there is no path. It
    /// searches backwards, and only among the few nodes that ran later or not at all.
    /// </summary>
    private HashSet<Choice>? FindGuessesOnPath(int from, IReadOnlyList<int> any)
    {
        var after = HasRun(from) ? _positionOf[from] : int.MaxValue;
        var reached = new Dictionary<int, (int? Next, Wait By)>();
        var open = new Queue<int>();
        foreach (var node in any) Look(new(node), null);
        while (!reached.ContainsKey(from) && open.TryDequeue(out var node))
        {
            foreach (var edge in _predecessors.EdgesFrom(node)) Look(new(edge.To), node);
            foreach (var wait in AssumedWaitsOf(node)) Look(wait, node);
        }

        if (!reached.ContainsKey(from)) return null;
        var path = new List<Wait>();
        for (int? at = from; at is { } node; at = reached[node].Next) path.Add(reached[node].By);
        return GuessesOf(path);

        void Look(Wait wait, int? next)
        {
            if ((!HasRun(wait.Blocker) || _positionOf[wait.Blocker] >= after) && reached.TryAdd(wait.Blocker, (next, wait)))
                open.Enqueue(wait.Blocker);
        }
    }

    private static HashSet<Choice> GuessesOf(List<Wait> waits) =>
        [.. waits.SelectMany(wait => wait.Choice?.Guesses ?? [])];

    /// <summary>One reign comes before another one over the same record.</summary>
    private sealed record ChainOrder(VersionChain First, VersionChain Second)
    {
        public ChainOrder Swapped => new(Second, First);

        public IEnumerable<Edge> Edges =>
        [
            new(First.LastWriter, Second.Start, PrecedenceKind.WriteWrite, First.Key, true),
            .. First.Readers.Select(member => new Edge(member, Second.Head, PrecedenceKind.ReadWrite, First.Key, true)),
        ];
    }

    /// <summary>An order that the search has chosen. A guess rests on itself.</summary>
    private sealed class Choice
    {
        public Choice(ChainOrder order, long number, HashSet<Choice>? guesses) =>
            (Order, Number, Guesses) = (order, number, guesses ?? [this]);

        public ChainOrder Order { get; }

        /// <summary>Later choices have higher numbers.</summary>
        public long Number { get; }

        public HashSet<Choice> Guesses { get; }

        /// <summary>The choices that rest on this guess.</summary>
        public List<Choice> Consequences { get; } = [];
    }
}
