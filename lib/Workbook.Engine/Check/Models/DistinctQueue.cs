namespace Workbook.Check;

/// <summary>
/// Checks a queue without a search, if all dequeued elements are distinct. Elements leave in the
/// order in which they came. So one element precedes another if its enqueue ended before the
/// other's began, or its dequeue did. Unless these constraints form a cycle, some element can
/// always be next.
/// </summary>
/// <remarks>
/// Operations without an answer are settled along the way. An enqueue happened if its element was
/// dequeued, and is left out otherwise. A dequeue may have taken a missing element.
/// </remarks>
internal sealed class DistinctQueue
{
    private readonly List<Element> _elements = [];
    private readonly List<Element> _emptyDequeues = [];
    private readonly Dictionary<string, Element> _dequeuedByValue = [];
    private Explanation? _violation;

    /// <summary>
    /// An element, with the intervals in which it was enqueued and dequeued. A dequeue that found
    /// nothing counts as an element that came and left at the same moment.
    /// </summary>
    private sealed class Element(Operation? enqueue)
    {
        public Operation? Enqueue => enqueue;

        public string Name => Texts.Quoted(enqueue?.Argument);

        public Operation? Dequeue { get; set; }

        public long EnqueuedFrom { get; set; } = enqueue?.Invoked ?? long.MinValue;

        public long EnqueuedUntil { get; set; } = enqueue is { Outcome: Outcome.Ok } ? enqueue.Returned : Operation.Never;

        public long DequeuedFrom { get; set; } = Operation.Never;

        public long DequeuedUntil { get; set; } = Operation.Never;

        /// <summary>The next element that the same drain took out.</summary>
        public Element? NextInDrain { get; set; }

        /// <summary>
        /// The number of conditions that still keep it from being next: an earlier enqueue, an
        /// earlier dequeue, and its predecessor in a drain.
        /// </summary>
        public int BlockerCount { get; set; } = 2;

        public bool IsPlaced { get; set; }
    }

    /// <summary>
    /// Finds the elements that can be next, judged by their enqueues or by their dequeues.
    /// </summary>
    private sealed class IntervalOrder(List<Element> elements, Func<Element, long> from, Func<Element, long> until)
    {
        private readonly Element[] _byStart = [.. elements.OrderBy(from)], _byEnd = [.. elements.OrderBy(until)];
        private int _started, _ended;

        /// <summary>The unplaced element whose interval ends first.</summary>
        public Element First
        {
            get
            {
                while (_byEnd[_ended].IsPlaced) _ended++;
                return _byEnd[_ended];
            }
        }

        /// <summary>The elements that no longer have a predecessor in this line.</summary>
        public IEnumerable<Element> TakeUnblocked()
        {
            var end = until(First);
            while (_started < _byStart.Length && from(_byStart[_started]) <= end) yield return _byStart[_started++];
        }
    }

    /// <summary>The verdict; null when equal elements were taken out.</summary>
    public static PartitionVerdict? Check(IReadOnlyList<Operation> partition) => new DistinctQueue().Run(partition);

    private PartitionVerdict? Run(IReadOnlyList<Operation> partition)
    {
        var dequeues = partition.Where(operation => operation.Outcome == Outcome.Ok).SelectMany(ListRemovals).ToList();
        var values = dequeues.Select(dequeue => dequeue.Value).ToHashSet();
        foreach (var enqueue in partition.Where(operation => FunctionNames.Name(operation) == FunctionNames.Enqueue))
        {
            var isTaken = values.Contains(enqueue.Argument);
            if (!isTaken && enqueue.Outcome != Outcome.Ok) continue;
            _elements.Add(new(enqueue));
            if (isTaken && !_dequeuedByValue.TryAdd(enqueue.Argument!, _elements[^1])) return null;
        }

        Element? previousInDrain = null;
        foreach (var (operation, value, follows) in dequeues) previousInDrain = MatchDequeue(operation, value, follows ? previousInDrain : null);
        MatchUnansweredDequeues(partition);
        if (_violation is null) PlaceEmptyDequeues();
        var order = _violation is null ? SortElements() : [];
        return _violation is null
            ? new(SearchEnd.Found) { Order = OrderOperations(order) }
            : new(SearchEnd.NoOrder) { Explanation = _violation };
    }

    /// <summary>
    /// The values that an operation took out; null for nothing. A drain ends by finding nothing.
    /// </summary>
    private static IEnumerable<(Operation By, string? Value, bool Follows)> ListRemovals(Operation operation) =>
        FunctionNames.Name(operation) switch
        {
            FunctionNames.Dequeue => [(operation, operation.Result, false)],
            FunctionNames.Drain =>
                Texts.ParseElements(operation.Result).Append(null).Select((value, place) => (operation, value, place > 0)),
            _ => [],
        };

    private Element? MatchDequeue(Operation dequeue, string? value, Element? previousInDrain)
    {
        var element = value is null ? new(null) : _dequeuedByValue.GetValueOrDefault(value);
        if (element?.Dequeue is { } first)
        {
            _violation ??= CreateExplanation(
                $"{Texts.Quoted(value)} was put in once, but taken out by {first.Description} and by {dequeue.Description}.",
                dequeue,
                first);
        }

        if (element?.EnqueuedFrom > dequeue.Returned)
            _violation ??= CreateExplanation($"{element.Enqueue!.Description} was called only after {dequeue.Description} had it.", dequeue, element.Enqueue);
        if (element is null)
        {
            _violation ??= CreateExplanation($"{dequeue.Description} took out {Texts.Quoted(value)}, which nothing put in.", dequeue) with
            {
                UnwrittenValue = value,
            };
            return null;
        }

        element.Dequeue = dequeue;
        if (value is null) _emptyDequeues.Add(element);
        element.EnqueuedUntil = Math.Min(element.EnqueuedUntil, dequeue.Returned);
        element.DequeuedFrom = Math.Max(previousInDrain?.DequeuedFrom ?? dequeue.Invoked, element.EnqueuedFrom);
        element.DequeuedUntil = dequeue.Returned;
        if (previousInDrain is null) return element;
        previousInDrain.NextInDrain = element;
        element.BlockerCount++;
        return element;
    }

    /// <summary>
    /// Assumes that unanswered dequeues took the remaining elements, oldest first, so that those
    /// block no other element.
    /// </summary>
    private void MatchUnansweredDequeues(IReadOnlyList<Operation> partition)
    {
        var remainingElements = _elements.Where(element => element.Dequeue is null).OrderBy(element => element.EnqueuedUntil).ToList();
        var dequeues = partition.Where(operation => operation.Outcome == Outcome.Unknown).SelectMany(operation =>
            FunctionNames.Name(operation) switch
            {
                FunctionNames.Dequeue => Enumerable.Repeat(operation, 1),
                FunctionNames.Drain => Enumerable.Repeat(operation, remainingElements.Count),
                _ => [],
            });
        foreach (var (element, dequeue) in remainingElements.Zip(dequeues.OrderBy(dequeue => dequeue.Invoked)))
            (element.Dequeue, element.DequeuedFrom) = (dequeue, Math.Max(dequeue.Invoked, element.EnqueuedFrom));
    }

    /// <summary>
    /// Places each dequeue that found nothing at its latest moment at which the queue can be empty.
    /// </summary>
    private void PlaceEmptyDequeues()
    {
        var full = new List<(long From, long Until)>();
        foreach (var element in _elements.Where(element => element.EnqueuedUntil < element.DequeuedFrom)
            .OrderBy(element => element.EnqueuedUntil))
        {
            if (full.Count == 0 || full[^1].Until <= element.EnqueuedUntil) full.Add((element.EnqueuedUntil, element.DequeuedFrom));
            else full[^1] = (full[^1].From, Math.Max(full[^1].Until, element.DequeuedFrom));
        }

        var next = 0;
        foreach (var empty in _emptyDequeues.OrderBy(empty => empty.DequeuedUntil))
        {
            var dequeue = empty.Dequeue!;
            while (next < full.Count && full[next].From < dequeue.Returned) next++;
            var moment = next > 0 && full[next - 1].Until > dequeue.Returned ? full[next - 1].From : dequeue.Returned;
            if (moment < empty.DequeuedFrom) _violation ??= ExplainNeverEmpty(empty);
            empty.EnqueuedFrom = moment;
            empty.EnqueuedUntil = moment;
            empty.DequeuedFrom = moment;
            empty.DequeuedUntil = moment;
        }

        _elements.AddRange(_emptyDequeues);
    }

    private List<Element> SortElements()
    {
        var enqueues = new IntervalOrder(_elements, element => element.EnqueuedFrom, element => element.EnqueuedUntil);
        var dequeues = new IntervalOrder(_elements, element => element.DequeuedFrom, element => element.DequeuedUntil);
        var ready = new Queue<Element>();
        var order = new List<Element>();
        while (order.Count < _elements.Count)
        {
            foreach (var element in enqueues.TakeUnblocked().Concat(dequeues.TakeUnblocked())) RemoveBlocker(element);
            if (!ready.TryDequeue(out var next))
            {
                _violation = ExplainReordering(enqueues.First, dequeues.First);
                break;
            }

            next.IsPlaced = true;
            order.Add(next);
            if (next.NextInDrain is { } follower) RemoveBlocker(follower);
        }

        return order;

        void RemoveBlocker(Element element)
        {
            if (--element.BlockerCount == 0) ready.Enqueue(element);
        }
    }

    /// <summary>
    /// The operations, each at the earliest time that the elements' order leaves it.
    /// </summary>
    private static IReadOnlyList<Operation> OrderOperations(List<Element> order)
    {
        // Unanswered dequeues at the end need not have happened.
        var needed = order.FindLastIndex(element => element.Dequeue is { Outcome: Outcome.Ok });
        var points = new List<(long At, Operation Operation)>();
        var enqueue = long.MinValue;
        var taken = long.MinValue;
        foreach (var (place, element) in order.Index())
        {
            enqueue = Math.Max(enqueue, element.EnqueuedFrom);
            if (element.Enqueue is { } operation) points.Add((enqueue, operation));
            if (place > needed) continue;
            taken = Math.Max(Math.Max(taken, element.DequeuedFrom), enqueue);
            points.Add((taken, element.Dequeue!));
            if (element.Enqueue is null) enqueue = taken;
        }

        // A drain is over when it has taken out its last element.
        return [.. points.OrderBy(point => point.At).Select(point => point.Operation).Reverse()
            .Distinct(ReferenceEqualityComparer.Instance).Cast<Operation>().Reverse()];
    }

    private Explanation ExplainNeverEmpty(Element empty)
    {
        var inside = _elements.FindAll(
            element => element.EnqueuedUntil < empty.DequeuedUntil && element.DequeuedFrom > empty.DequeuedFrom);
        var whole = inside.Find(
            element => element.EnqueuedUntil < empty.DequeuedFrom && element.DequeuedFrom > empty.DequeuedUntil);
        return CreateExplanation(
            $"{empty.Dequeue!.Description} found nothing, but {whole?.Name ?? "something"} was in the queue all the time.",
            empty.Dequeue,
            (whole is null ? inside : [whole]).Select(element => element.Enqueue!));
    }

    /// <summary>Explains why each remaining element waits for another one.</summary>
    private Explanation ExplainReordering(Element first, Element second)
    {
        if (first.EnqueuedUntil < second.EnqueuedFrom && second.DequeuedUntil < first.DequeuedFrom)
        {
            return CreateExplanation(
                $"{first.Enqueue!.Description} was done before {second.Enqueue!.Description} began, but {second.Name} came out "
                    + (first.DequeuedUntil == Operation.Never ? $"and {first.Name} did not." : "first."),
                second.Dequeue!, [first.Enqueue, second.Enqueue, .. first.Dequeue is { } dequeue ? new[] { dequeue } : []]);
        }

        var later = _elements.Find(element => !element.IsPlaced && element.NextInDrain?.EnqueuedUntil < element.EnqueuedFrom);
        return later is null
            ? CreateExplanation("No order in which elements can have been put in fits all that drains took out.", second.Dequeue!)
            : CreateExplanation(
                $"{later.NextInDrain!.Enqueue!.Description} was done before {later.Enqueue!.Description} began, but {later.Dequeue!.Description} has them the other way round.",
                later.Dequeue,
                later.NextInDrain.Enqueue,
                later.Enqueue);
    }

    private static Explanation CreateExplanation(string sentence, Operation stuck, params IEnumerable<Operation> others) =>
        new(sentence) { Stuck = stuck, Core = [.. others.Append(stuck).OrderBy(operation => operation.Invoked)] };
}
