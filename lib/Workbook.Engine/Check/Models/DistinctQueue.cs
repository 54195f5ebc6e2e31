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

    /// <summary>A value that a dequeue or a drain took out; null if it found nothing.</summary>
    /// <param name="ContinuesDrain">Whether the same drain took out another one before it.</param>
    private readonly record struct Removal(Operation Operation, string? Value, bool ContinuesDrain);

    /// <summary>
    /// An element, with the intervals in which it was enqueued and dequeued. A dequeue that found
    /// nothing counts as an element that came and left at the same moment.
    /// </summary>
    private sealed class Element(Operation? enqueue)
    {
        public Operation? Enqueue => enqueue;

        public string Name => Texts.Quote(enqueue?.Argument);

        public Operation? Dequeue { get; set; }

        public long EnqueuedFrom { get; set; } = enqueue?.Invoked ?? long.MinValue;

        public long EnqueuedUntil { get; set; } =
            enqueue is { Outcome: Outcome.Ok } ? enqueue.Returned : Operation.Never;

        public long DequeuedFrom { get; set; } = Operation.Never;

        public long DequeuedUntil { get; set; } = Operation.Never;

        /// <summary>The next element that the same drain took out.</summary>
        public Element? NextInDrain { get; set; }

        /// <summary>
        /// The number of conditions that still keep it from being next. Every element begins with
        /// two: no earlier enqueue may be left, and no earlier dequeue. A predecessor in a drain
        /// adds a third.
        /// </summary>
        public int BlockerCount { get; set; } = 2;

        public bool IsPlaced { get; set; }
    }

    /// <summary>
    /// Finds the elements that can be next, judged by their enqueues or by their dequeues.
    /// </summary>
    private sealed class IntervalOrder(List<Element> elements, Func<Element, long> from, Func<Element, long> until)
    {
        private readonly Element[] _byStart = [.. elements.OrderBy(from)];
        private readonly Element[] _byEnd = [.. elements.OrderBy(until)];
        private int _startIndex;
        private int _endIndex;

        /// <summary>The unplaced element whose interval ends first.</summary>
        public Element FindFirstToEnd()
        {
            while (_byEnd[_endIndex].IsPlaced) _endIndex++;
            return _byEnd[_endIndex];
        }

        /// <summary>The elements that no longer have a predecessor in this order.</summary>
        public IEnumerable<Element> TakeUnblocked()
        {
            var firstEnd = until(FindFirstToEnd());
            while (_startIndex < _byStart.Length && from(_byStart[_startIndex]) <= firstEnd)
            {
                var element = _byStart[_startIndex];
                _startIndex++;
                yield return element;
            }
        }
    }

    /// <summary>
    /// The verdict; null if a dequeued value was enqueued twice, which needs a search.
    /// </summary>
    public static PartitionVerdict? Check(IReadOnlyList<Operation> partition) => new DistinctQueue().Run(partition);

    private PartitionVerdict? Run(IReadOnlyList<Operation> partition)
    {
        var removals = partition.Where(operation => operation.Outcome == Outcome.Ok).SelectMany(ListRemovals).ToList();
        var dequeuedValues = removals.Select(removal => removal.Value).ToHashSet();
        foreach (var operation in partition)
        {
            if (FunctionNames.Normalize(operation) != FunctionNames.Enqueue) continue;
            var isDequeued = dequeuedValues.Contains(operation.Argument);
            if (!isDequeued && operation.Outcome != Outcome.Ok) continue;

            var element = new Element(operation);
            _elements.Add(element);
            if (!isDequeued) continue;

            var isDistinct = _dequeuedByValue.TryAdd(operation.Argument!, element);
            if (!isDistinct) return null;
        }

        Element? previous = null;
        foreach (var removal in removals)
        {
            if (!removal.ContinuesDrain) previous = null;
            previous = MatchDequeue(removal.Operation, removal.Value, previous);
        }

        MatchUnansweredDequeues(partition);

        // Each step may find a violation, and then the later steps are skipped.
        if (_violation is null) PlaceEmptyDequeues();
        var order = _violation is null ? SortElements() : [];
        if (_violation is not null) return new(SearchEnd.NoOrder) { Explanation = _violation };
        return new(SearchEnd.Found) { Order = OrderOperations(order) };
    }

    /// <summary>
    /// The values that an operation took out; null for nothing. A drain ends by finding nothing.
    /// </summary>
    private static IEnumerable<Removal> ListRemovals(Operation operation)
    {
        var function = FunctionNames.Normalize(operation);
        if (function == FunctionNames.Dequeue) return [new(operation, operation.Result, ContinuesDrain: false)];
        if (function != FunctionNames.Drain) return [];

        var values = Texts.ParseElements(operation.Result).Append(null);
        return values.Select((value, index) => new Removal(operation, value, ContinuesDrain: index > 0));
    }

    private Element? MatchDequeue(Operation dequeue, string? value, Element? previousInDrain)
    {
        var element = value is null ? new Element(enqueue: null) : _dequeuedByValue.GetValueOrDefault(value);
        if (element is null)
        {
            _violation ??= ExplainUnknownElement(dequeue, value);
            return null;
        }

        if (element.Dequeue is { } firstDequeue) _violation ??= ExplainDuplicate(value, firstDequeue, dequeue);
        if (element.EnqueuedFrom > dequeue.Returned) _violation ??= ExplainLateEnqueue(element.Enqueue!, dequeue);

        element.Dequeue = dequeue;
        if (value is null) _emptyDequeues.Add(element);

        // An element enters the queue before it leaves, which narrows both intervals.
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
        var remainingElements = _elements.Where(element => element.Dequeue is null)
            .OrderBy(element => element.EnqueuedUntil)
            .ToList();
        var dequeues = partition.Where(operation => operation.Outcome == Outcome.Unknown)
            .SelectMany(operation => Enumerable.Repeat(operation, CountPossibleRemovals(operation)))
            .OrderBy(operation => operation.Invoked);
        foreach (var (element, dequeue) in remainingElements.Zip(dequeues))
        {
            element.Dequeue = dequeue;
            element.DequeuedFrom = Math.Max(dequeue.Invoked, element.EnqueuedFrom);
        }

        int CountPossibleRemovals(Operation operation) => FunctionNames.Normalize(operation) switch
        {
            FunctionNames.Dequeue => 1,
            FunctionNames.Drain => remainingElements.Count,
            _ => 0,
        };
    }

    /// <summary>
    /// Places each dequeue that found nothing at its latest moment at which the queue can be empty.
    /// </summary>
    private void PlaceEmptyDequeues()
    {
        var intervals = FindNonEmptyIntervals();
        var startedCount = 0;
        foreach (var empty in _emptyDequeues.OrderBy(empty => empty.DequeuedUntil))
        {
            var returned = empty.Dequeue!.Returned;
            while (startedCount < intervals.Count && intervals[startedCount].From < returned) startedCount++;

            var returnsInInterval = startedCount > 0 && intervals[startedCount - 1].Until > returned;
            var moment = returnsInInterval ? intervals[startedCount - 1].From : returned;
            if (moment < empty.DequeuedFrom) _violation ??= ExplainNeverEmpty(empty);
            empty.EnqueuedFrom = moment;
            empty.EnqueuedUntil = moment;
            empty.DequeuedFrom = moment;
            empty.DequeuedUntil = moment;
        }

        _elements.AddRange(_emptyDequeues);
    }

    /// <summary>The disjoint intervals in which the queue can't be empty, in order.</summary>
    private List<(long From, long Until)> FindNonEmptyIntervals()
    {
        var intervals = new List<(long From, long Until)>();
        var waitingElements = _elements.Where(element => element.EnqueuedUntil < element.DequeuedFrom);
        foreach (var element in waitingElements.OrderBy(element => element.EnqueuedUntil))
        {
            var overlapsLast = intervals.Count > 0 && intervals[^1].Until > element.EnqueuedUntil;
            if (overlapsLast) intervals[^1] = (intervals[^1].From, Math.Max(intervals[^1].Until, element.DequeuedFrom));
            else intervals.Add((element.EnqueuedUntil, element.DequeuedFrom));
        }

        return intervals;
    }

    /// <summary>Sorts the elements topologically. A cycle is a violation.</summary>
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
                _violation = ExplainReordering(enqueues.FindFirstToEnd(), dequeues.FindFirstToEnd());
                break;
            }

            next.IsPlaced = true;
            order.Add(next);
            if (next.NextInDrain is { } follower) RemoveBlocker(follower);
        }

        return order;

        void RemoveBlocker(Element element)
        {
            element.BlockerCount--;
            if (element.BlockerCount == 0) ready.Enqueue(element);
        }
    }

    /// <summary>
    /// The operations, each at the earliest time that the elements' order leaves it.
    /// </summary>
    private static IReadOnlyList<Operation> OrderOperations(List<Element> order)
    {
        // Unanswered dequeues at the end need not have happened.
        var lastAnsweredIndex = order.FindLastIndex(element => element.Dequeue is { Outcome: Outcome.Ok });
        var points = new List<(long Time, Operation Operation)>();
        var enqueueTime = long.MinValue;
        var dequeueTime = long.MinValue;
        foreach (var (index, element) in order.Index())
        {
            enqueueTime = Math.Max(enqueueTime, element.EnqueuedFrom);
            if (element.Enqueue is { } enqueue) points.Add((enqueueTime, enqueue));
            if (index > lastAnsweredIndex) continue;

            dequeueTime = Math.Max(Math.Max(dequeueTime, element.DequeuedFrom), enqueueTime);
            points.Add((dequeueTime, element.Dequeue!));

            // This dequeue found the queue empty, so later elements must enter after it.
            if (element.Enqueue is null) enqueueTime = dequeueTime;
        }

        // A drain has one point per element. Only its last point is kept.
        var latestFirst = points.OrderBy(point => point.Time).Select(point => point.Operation).Reverse();
        return [.. latestFirst.Distinct<Operation>(ReferenceEqualityComparer.Instance).Reverse()];
    }

    private static Explanation ExplainUnknownElement(Operation dequeue, string? value)
    {
        var sentence = $"{dequeue.Description} took out {Texts.Quote(value)}, which nothing put in.";
        return CreateExplanation(sentence, dequeue) with { UnwrittenValue = value };
    }

    private static Explanation ExplainDuplicate(string? value, Operation first, Operation second)
    {
        var sentence = $"{Texts.Quote(value)} was put in once, "
            + $"but taken out by {first.Description} and by {second.Description}.";
        return CreateExplanation(sentence, second, first);
    }

    private static Explanation ExplainLateEnqueue(Operation enqueue, Operation dequeue)
    {
        var sentence = $"{enqueue.Description} was called only after {dequeue.Description} had it.";
        return CreateExplanation(sentence, dequeue, enqueue);
    }

    private Explanation ExplainNeverEmpty(Element empty)
    {
        var witnesses = _elements.FindAll(
            element => element.EnqueuedUntil < empty.DequeuedUntil && element.DequeuedFrom > empty.DequeuedFrom);

        // One element is enough if it was in the queue during the whole call.
        var soleWitness = witnesses.Find(
            element => element.EnqueuedUntil < empty.DequeuedFrom && element.DequeuedFrom > empty.DequeuedUntil);
        if (soleWitness is not null) witnesses = [soleWitness];

        var content = soleWitness?.Name ?? "something";
        var sentence = $"{empty.Dequeue!.Description} found nothing, but {content} was in the queue all the time.";
        return CreateExplanation(sentence, empty.Dequeue, witnesses.Select(element => element.Enqueue!));
    }

    /// <summary>Explains why each remaining element waits for another one.</summary>
    private Explanation ExplainReordering(Element first, Element second)
    {
        var isOvertaken = first.EnqueuedUntil < second.EnqueuedFrom && second.DequeuedUntil < first.DequeuedFrom;
        if (!isOvertaken) return ExplainDrainOrder(second.Dequeue!);

        var ending = first.DequeuedUntil == Operation.Never ? $"and {first.Name} did not" : "first";
        var sentence = $"{first.Enqueue!.Description} was done before {second.Enqueue!.Description} began, "
            + $"but {second.Name} came out {ending}.";
        List<Operation> others = [first.Enqueue, second.Enqueue];
        if (first.Dequeue is not null) others.Add(first.Dequeue);
        return CreateExplanation(sentence, second.Dequeue!, others);
    }

    private Explanation ExplainDrainOrder(Operation stuck)
    {
        var newerElement = _elements.Find(
            element => !element.IsPlaced && element.NextInDrain?.EnqueuedUntil < element.EnqueuedFrom);
        if (newerElement is null)
            return CreateExplanation(
                "No order in which elements can have been put in fits all that drains took out.", stuck);

        var drain = newerElement.Dequeue!;
        var firstEnqueue = newerElement.NextInDrain!.Enqueue!;
        var secondEnqueue = newerElement.Enqueue!;
        var sentence = $"{firstEnqueue.Description} was done before {secondEnqueue.Description} began, "
            + $"but {drain.Description} has them the other way round.";
        return CreateExplanation(sentence, drain, firstEnqueue, secondEnqueue);
    }

    private static Explanation CreateExplanation(
        string sentence, Operation stuck, params IEnumerable<Operation> others) =>
        new(sentence)
        {
            StuckOperation = stuck,
            ConflictingOperations = [.. others.Append(stuck).OrderBy(operation => operation.Invoked)],
        };
}
