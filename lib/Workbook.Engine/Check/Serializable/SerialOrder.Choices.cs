namespace Workbook.Check;

/// <summary>
/// Chooses the order of two reigns if nobody saw it. Each choice knows the guesses that it rests
/// on. A contradiction reverses the latest guess behind it, and keeps all choices that do not rest
/// on that guess (dynamic backtracking, Ginsberg 1993). So a mistake in one part of a long history
/// does not undo the work on its other parts.
/// </summary>
internal sealed partial class SerialOrder
{
    private readonly Dictionary<int, List<Wait>> _supposedBefore = [];
    private readonly List<Edge> _certain = [];
    private long _choices;

    /// <summary>
    /// The edges of the choices that rest on no guess. After a no, the graph has a cycle with them.
    /// </summary>
    public IReadOnlyList<Edge> Supposed => _certain;

    /// <summary>
    /// Breaks a cycle of waits: at least one pair of reigns in it must swap. False if none can, and
    /// no guess is to blame.
    /// </summary>
    private bool Resolve(List<Wait> deadlock)
    {
        var guesses = GuessesOf(deadlock);
        var swappable = new List<Succession>();
        var settled = new List<Succession>();
        foreach (var began in deadlock.Select(wait => wait.Began).OfType<Succession>().Distinct())
        {
            switch (RuledOut(began), RuledOut(began.Swapped))
            {
                case ({ } against, { } againstSwap):
                    return Reconsider([.. against, .. againstSwap], [began.Swapped]);
                case ({ } against, null):
                    Suppose(began.Swapped, against);
                    return true;
                case (null, { } againstSwap):
                    guesses.UnionWith(againstSwap);
                    settled.Add(began);
                    break;
                default:
                    swappable.Add(began.Swapped);
                    break;
            }
        }

        if (swappable.Count == 0) return Reconsider(guesses, settled);

        // The best guess is the one that agrees most with the order of the calls.
        Suppose(swappable.MinBy(swap => swap.First.Head - swap.Second.Head)!, swappable.Count == 1 ? guesses : null);
        return true;
    }

    /// <summary>Answers a contradiction. False if it rests on no guess.</summary>
    /// <param name="guesses">The guesses that it rests on.</param>
    /// <param name="closing">The orders that follow from those guesses, and close a cycle.</param>
    private bool Reconsider(HashSet<Choice> guesses, List<Succession> closing)
    {
        if (guesses.MaxBy(guess => guess.Number) is not { } latest)
        {
            closing.ForEach(order => Suppose(order, []));
            return false;
        }

        foreach (var choice in latest.Consequences)
        {
            _supposedBefore[choice.Order.Second.Start].RemoveAll(wait => wait.Choice == choice);
            _supposedBefore.GetValueOrDefault(choice.Order.Second.Head)?.RemoveAll(wait => wait.Choice == choice);
        }

        guesses.Remove(latest);
        Suppose(latest.Order.Swapped, guesses);
        return true;
    }

    /// <param name="order">The order of two reigns.</param>
    /// <param name="guesses">The guesses from which it follows; null if it is a new guess.</param>
    private void Suppose(Succession order, HashSet<Choice>? guesses)
    {
        var choice = new Choice(order, _choices++, guesses);
        foreach (var guess in choice.Guesses) guess.Consequences.Add(choice);
        TakeBack(order.Second.Start);
        foreach (var edge in order.Edges)
        {
            if (!_supposedBefore.TryGetValue(edge.To, out var waits)) _supposedBefore.Add(edge.To, waits = []);
            waits.Add(new(edge.From, choice));
            if (choice.Guesses.Count == 0) _certain.Add(edge);
        }
    }

    private IEnumerable<Wait> SupposedBefore(int node) => _supposedBefore.TryGetValue(node, out var waits) ? waits : [];

    /// <summary>The guesses by which an order closes a cycle; null if it closes none.</summary>
    private HashSet<Choice>? RuledOut(Succession order) =>
        Path(order.Second.Head, order.First.Members) ?? Path(order.Second.Start, [order.First.Last]);

    /// <summary>
    /// The guesses on a path from one node to any of the others; null if there is no path. It
    /// searches backwards, and only among the few nodes that ran later or not at all.
    /// </summary>
    private HashSet<Choice>? Path(int from, IReadOnlyList<int> any)
    {
        var after = HasRun(from) ? _place[from] : int.MaxValue;
        var reached = new Dictionary<int, (int? Next, Wait By)>();
        var open = new Queue<int>();
        foreach (var node in any) Look(new(node), null);
        while (!reached.ContainsKey(from) && open.TryDequeue(out var node))
        {
            foreach (var edge in _before.From(node)) Look(new(edge.To), node);
            foreach (var wait in SupposedBefore(node)) Look(wait, node);
        }

        if (!reached.ContainsKey(from)) return null;
        var path = new List<Wait>();
        for (int? at = from; at is { } node; at = reached[node].Next) path.Add(reached[node].By);
        return GuessesOf(path);

        void Look(Wait wait, int? next)
        {
            if ((!HasRun(wait.For) || _place[wait.For] >= after) && reached.TryAdd(wait.For, (next, wait)))
                open.Enqueue(wait.For);
        }
    }

    private static HashSet<Choice> GuessesOf(List<Wait> waits) =>
        [.. waits.SelectMany(wait => wait.Choice?.Guesses ?? [])];

    /// <summary>One reign comes before another one over the same record.</summary>
    private sealed record Succession(Reign First, Reign Second)
    {
        public Succession Swapped => new(Second, First);

        public IEnumerable<Edge> Edges =>
        [
            new(First.Last, Second.Start, PrecedenceKind.WriteWrite, First.Key, true),
            .. First.Members.Select(member => new Edge(member, Second.Head, PrecedenceKind.ReadWrite, First.Key, true)),
        ];
    }

    /// <summary>An order that the search has chosen. A guess rests on itself.</summary>
    private sealed class Choice
    {
        public Choice(Succession order, long number, HashSet<Choice>? guesses) =>
            (Order, Number, Guesses) = (order, number, guesses ?? [this]);

        public Succession Order { get; }

        /// <summary>Later choices have higher numbers.</summary>
        public long Number { get; }

        public HashSet<Choice> Guesses { get; }

        /// <summary>The choices that rest on this guess.</summary>
        public List<Choice> Consequences { get; } = [];
    }
}
