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
    private readonly List<Element> _empties = [];
    private readonly Dictionary<string, Element> _taken = [];
    private Explanation? _why;

    /// <summary>
    /// An element, with the intervals in which it was enqueued and dequeued. A dequeue that found
    /// nothing counts as an element that came and left at the same moment.
    /// </summary>
    private sealed class Element(Operation? put)
    {
        public Operation? Put => put;

        public string Name => Texts.Quoted(put?.Argument);

        public Operation? Take { get; set; }

        public long PutFrom { get; set; } = put?.Invoked ?? long.MinValue;

        public long PutUntil { get; set; } = put is { Outcome: Outcome.Ok } ? put.Returned : Operation.Never;

        public long TakenFrom { get; set; } = Operation.Never;

        public long TakenUntil { get; set; } = Operation.Never;

        /// <summary>The next element that the same drain took out.</summary>
        public Element? Next { get; set; }

        /// <summary>
        /// The number of conditions that still keep it from being next: an earlier enqueue, an
        /// earlier dequeue, and its predecessor in a drain.
        /// </summary>
        public int Waits { get; set; } = 2;

        public bool IsPlaced { get; set; }
    }

    /// <summary>
    /// Finds the elements that can be next, judged by their enqueues or by their dequeues.
    /// </summary>
    private sealed class Line(List<Element> elements, Func<Element, long> from, Func<Element, long> until)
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
        public IEnumerable<Element> Next()
        {
            var end = until(First);
            while (_started < _byStart.Length && from(_byStart[_started]) <= end) yield return _byStart[_started++];
        }
    }

    /// <summary>The verdict; null when equal elements were taken out.</summary>
    public static PartitionVerdict? Judge(IReadOnlyList<Operation> part) => new DistinctQueue().Run(part);

    private PartitionVerdict? Run(IReadOnlyList<Operation> part)
    {
        var takes = part.Where(operation => operation.Outcome == Outcome.Ok).SelectMany(Takes).ToList();
        var values = takes.Select(take => take.Value).ToHashSet();
        foreach (var put in part.Where(operation => FunctionNames.Name(operation) == FunctionNames.Enqueue))
        {
            var isTaken = values.Contains(put.Argument);
            if (!isTaken && put.Outcome != Outcome.Ok) continue;
            _elements.Add(new(put));
            if (isTaken && !_taken.TryAdd(put.Argument!, _elements[^1])) return null;
        }

        Element? before = null;
        foreach (var (operation, value, follows) in takes) before = Take(operation, value, follows ? before : null);
        TakeTheRest(part);
        if (_why is null) PlaceEmpties();
        var order = _why is null ? Sorted() : [];
        return _why is null
            ? new(SearchEnd.Found) { Order = Operations(order) }
            : new(SearchEnd.NoOrder) { Explanation = _why };
    }

    /// <summary>
    /// The values that an operation took out; null for nothing. A drain ends by finding nothing.
    /// </summary>
    private static IEnumerable<(Operation By, string? Value, bool Follows)> Takes(Operation operation) =>
        FunctionNames.Name(operation) switch
        {
            FunctionNames.Dequeue => [(operation, operation.Result, false)],
            FunctionNames.Drain =>
                Texts.ParseElements(operation.Result).Append(null).Select((value, place) => (operation, value, place > 0)),
            _ => [],
        };

    private Element? Take(Operation take, string? value, Element? before)
    {
        var element = value is null ? new(null) : _taken.GetValueOrDefault(value);
        if (element?.Take is { } first)
        {
            _why ??= Why(
                $"{Texts.Quoted(value)} was put in once, but taken out by {first.Description} and by {take.Description}.",
                take,
                first);
        }

        if (element?.PutFrom > take.Returned)
            _why ??= Why($"{element.Put!.Description} was called only after {take.Description} had it.", take, element.Put);
        if (element is null)
        {
            _why ??= Why($"{take.Description} took out {Texts.Quoted(value)}, which nothing put in.", take) with
            {
                UnwrittenValue = value,
            };
            return null;
        }

        element.Take = take;
        if (value is null) _empties.Add(element);
        element.PutUntil = Math.Min(element.PutUntil, take.Returned);
        element.TakenFrom = Math.Max(before?.TakenFrom ?? take.Invoked, element.PutFrom);
        element.TakenUntil = take.Returned;
        if (before is null) return element;
        before.Next = element;
        element.Waits++;
        return element;
    }

    /// <summary>
    /// Assumes that unanswered dequeues took the remaining elements, oldest first, so that those
    /// block no other element.
    /// </summary>
    private void TakeTheRest(IReadOnlyList<Operation> part)
    {
        var left = _elements.Where(element => element.Take is null).OrderBy(element => element.PutUntil).ToList();
        var takes = part.Where(operation => operation.Outcome == Outcome.Unknown).SelectMany(operation =>
            FunctionNames.Name(operation) switch
            {
                FunctionNames.Dequeue => Enumerable.Repeat(operation, 1),
                FunctionNames.Drain => Enumerable.Repeat(operation, left.Count),
                _ => [],
            });
        foreach (var (element, take) in left.Zip(takes.OrderBy(take => take.Invoked)))
            (element.Take, element.TakenFrom) = (take, Math.Max(take.Invoked, element.PutFrom));
    }

    /// <summary>
    /// Places each dequeue that found nothing at its latest moment at which the queue can be empty.
    /// </summary>
    private void PlaceEmpties()
    {
        var full = new List<(long From, long Until)>();
        foreach (var element in _elements.Where(element => element.PutUntil < element.TakenFrom)
            .OrderBy(element => element.PutUntil))
        {
            if (full.Count == 0 || full[^1].Until <= element.PutUntil) full.Add((element.PutUntil, element.TakenFrom));
            else full[^1] = (full[^1].From, Math.Max(full[^1].Until, element.TakenFrom));
        }

        var next = 0;
        foreach (var empty in _empties.OrderBy(empty => empty.TakenUntil))
        {
            var take = empty.Take!;
            while (next < full.Count && full[next].From < take.Returned) next++;
            var moment = next > 0 && full[next - 1].Until > take.Returned ? full[next - 1].From : take.Returned;
            if (moment < empty.TakenFrom) _why ??= NeverEmpty(empty);
            empty.PutFrom = moment;
            empty.PutUntil = moment;
            empty.TakenFrom = moment;
            empty.TakenUntil = moment;
        }

        _elements.AddRange(_empties);
    }

    private List<Element> Sorted()
    {
        var puts = new Line(_elements, element => element.PutFrom, element => element.PutUntil);
        var takes = new Line(_elements, element => element.TakenFrom, element => element.TakenUntil);
        var ready = new Queue<Element>();
        var order = new List<Element>();
        while (order.Count < _elements.Count)
        {
            foreach (var element in puts.Next().Concat(takes.Next())) Pass(element);
            if (!ready.TryDequeue(out var next))
            {
                _why = OutOfOrder(puts.First, takes.First);
                break;
            }

            next.IsPlaced = true;
            order.Add(next);
            if (next.Next is { } follower) Pass(follower);
        }

        return order;

        void Pass(Element element)
        {
            if (--element.Waits == 0) ready.Enqueue(element);
        }
    }

    /// <summary>
    /// The operations, each at the earliest time that the elements' order leaves it.
    /// </summary>
    private static IReadOnlyList<Operation> Operations(List<Element> order)
    {
        // Unanswered dequeues at the end need not have happened.
        var needed = order.FindLastIndex(element => element.Take is { Outcome: Outcome.Ok });
        var points = new List<(long At, Operation Operation)>();
        var put = long.MinValue;
        var taken = long.MinValue;
        foreach (var (place, element) in order.Index())
        {
            put = Math.Max(put, element.PutFrom);
            if (element.Put is { } operation) points.Add((put, operation));
            if (place > needed) continue;
            taken = Math.Max(Math.Max(taken, element.TakenFrom), put);
            points.Add((taken, element.Take!));
            if (element.Put is null) put = taken;
        }

        // A drain is over when it has taken out its last element.
        return [.. points.OrderBy(point => point.At).Select(point => point.Operation).Reverse()
            .Distinct(ReferenceEqualityComparer.Instance).Cast<Operation>().Reverse()];
    }

    private Explanation NeverEmpty(Element empty)
    {
        var inside = _elements.FindAll(
            element => element.PutUntil < empty.TakenUntil && element.TakenFrom > empty.TakenFrom);
        var whole = inside.Find(
            element => element.PutUntil < empty.TakenFrom && element.TakenFrom > empty.TakenUntil);
        return Why(
            $"{empty.Take!.Description} found nothing, but {whole?.Name ?? "something"} was in the queue all the time.",
            empty.Take,
            (whole is null ? inside : [whole]).Select(element => element.Put!));
    }

    /// <summary>Explains why each remaining element waits for another one.</summary>
    private Explanation OutOfOrder(Element first, Element second)
    {
        if (first.PutUntil < second.PutFrom && second.TakenUntil < first.TakenFrom)
        {
            return Why(
                $"{first.Put!.Description} was done before {second.Put!.Description} began, but {second.Name} came out "
                    + (first.TakenUntil == Operation.Never ? $"and {first.Name} did not." : "first."),
                second.Take!, [first.Put, second.Put, .. first.Take is { } take ? new[] { take } : []]);
        }

        var later = _elements.Find(element => !element.IsPlaced && element.Next?.PutUntil < element.PutFrom);
        return later is null
            ? Why("No order in which elements can have been put in fits all that drains took out.", second.Take!)
            : Why(
                $"{later.Next!.Put!.Description} was done before {later.Put!.Description} began, but {later.Take!.Description} has them the other way round.",
                later.Take,
                later.Next.Put,
                later.Put);
    }

    private static Explanation Why(string sentence, Operation stuck, params IEnumerable<Operation> others) =>
        new(sentence) { Stuck = stuck, Core = [.. others.Append(stuck).OrderBy(operation => operation.Invoked)] };
}
