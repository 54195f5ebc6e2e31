namespace Workbook.Check;

/// <summary>
/// A queue. A state is the last element put in, which knows the one before it, and how many are
/// still in: the first of them is found from the last by jumping (Myers 1983), so that no state
/// holds a copy of the queue.
/// </summary>
internal sealed class QueueModel(params IReadOnlyList<string?> initial)
    : Model("queue", FunctionNames.Enqueue, FunctionNames.Dequeue, FunctionNames.Drain)
{
    internal override Model? WithInitial(string value) => new QueueModel([.. Texts.ParseElements(value)]);

    internal override string? StartFor(Operation operation) => Texts.Quoted(operation.Result);

    internal override string? Objection(Operation operation) =>
        FunctionNames.Name(operation) == FunctionNames.Enqueue
        && operation.Argument is null ? $"{operation} does not say what is put in" : null;

    internal override PartitionVerdict? Judge(IReadOnlyList<Operation> part) =>
        (initial.Count == 0 ? DistinctQueue.Judge(part) : null)
        ?? (part.Any(operation => FunctionNames.Name(operation) == FunctionNames.Drain)
            ? new(SearchEnd.Stopped)
            {
                Failure = "A drain can be judged only where no two elements that come out are equal.",
            }
            : null);

    internal override StateSpace Compile(IReadOnlyList<Operation> part, bool exact = false) => new Space(initial, part);

    /// <param name="Value">The number of the enqueued value.</param>
    /// <param name="Before">The element that was put in before it.</param>
    /// <param name="Jump">
    /// An earlier element. Jumps reach any earlier element in logarithmic time.
    /// </param>
    /// <param name="Depth">The number of enqueues up to this one.</param>
    private readonly record struct Element(int Value, int Before, int Jump, int Depth);

    private sealed class Space : StateSpace
    {
        private readonly Interner _values = new();
        private readonly List<Element> _elements = [new(-1, 0, 0, 0)];
        private readonly Dictionary<SequenceIdentity, int> _numbers = [];
        private readonly List<(int Last, SequenceIdentity Identity)> _states = [];
        private readonly List<SequenceIdentity.Powers> _powers = [SequenceIdentity.Powers.Zeroth];
        private readonly List<(bool Enqueues, bool Known, bool Empty, int Value)> _meanings = [];

        /// <summary>The elements that somebody took out.</summary>
        private readonly HashSet<string?> _taken;

        public Space(IEnumerable<string?> initial, IReadOnlyList<Operation> part)
        {
            Initial = Number(0, default);
            foreach (var value in initial)
                Initial = Enqueue(_states[Initial].Last, _states[Initial].Identity, _values.Number(value));
            _taken =
                [.. part.Where(operation => operation.Outcome == Outcome.Ok).Select(operation => operation.Result)];
        }

        public override int Initial { get; }

        public override int Step(int state, int meaning)
        {
            var (enqueues, known, empty, value) = _meanings[meaning];
            var (last, identity) = _states[state];
            if (enqueues) return Enqueue(last, identity, value);
            if (identity.Length == 0) return empty || !known ? state : Impossible;
            var first = _elements[Ancestor(last, _elements[last].Depth - identity.Length + 1)].Value;
            if (empty || (known && first != value)) return Impossible;
            return Number(last, identity.Without((uint)first, _powers[identity.Length - 1]));
        }

        /// <summary>An element that nobody took out need not have been put in.</summary>
        public override bool MayHelp(int meaning) =>
            !_meanings[meaning].Enqueues || _taken.Contains(_values.Text(_meanings[meaning].Value));

        public override string Describe(int state)
        {
            const int most = 6;
            var (last, identity) = _states[state];
            if (identity.Length == 0) return "is empty";
            var first = _elements[last].Depth - identity.Length + 1;
            var values = Enumerable.Range(first, Math.Min(most, identity.Length))
                .Select(depth => Texts.Quoted(_values.Text(_elements[Ancestor(last, depth)].Value)));
            return $"holds [{string.Join(' ', values)}{(identity.Length > most ? " …" : "")}]";
        }

        protected override Meaning Read(Operation operation)
        {
            var meaning = base.Read(operation) with { Expected = null };
            return meaning.Function == FunctionNames.Enqueue
                ? meaning with { Result = null, IsKnown = true }
                : meaning with { Argument = null };
        }

        protected override bool Compile(Meaning meaning)
        {
            var enqueues = meaning.Function == FunctionNames.Enqueue;
            var empty = !enqueues && meaning is { IsKnown: true, Result: null };
            _meanings.Add((enqueues, meaning.IsKnown, empty,
                empty ? -1 : _values.Number(enqueues ? meaning.Argument : meaning.Result)));
            return empty;
        }

        private int Enqueue(int last, SequenceIdentity identity, int value)
        {
            var after = identity.Then((uint)value);
            if (_numbers.TryGetValue(after, out var number)) return number;
            var before = _elements[last];
            var jump = _elements[_elements[last].Jump];
            var far = before.Depth - jump.Depth == jump.Depth - _elements[jump.Jump].Depth ? jump.Jump : last;
            _elements.Add(new(value, last, far, before.Depth + 1));
            while (_powers.Count <= after.Length) _powers.Add(_powers[^1].Next());
            return Number(_elements.Count - 1, after);
        }

        private int Ancestor(int element, int depth)
        {
            while (_elements[element].Depth > depth)
            {
                element = _elements[_elements[element].Jump].Depth >= depth
                    ? _elements[element].Jump
                    : _elements[element].Before;
            }

            return element;
        }

        private int Number(int last, SequenceIdentity identity)
        {
            if (_numbers.TryGetValue(identity, out var number)) return number;
            _numbers.Add(identity, number = _states.Count);
            _states.Add((last, identity));
            return number;
        }
    }
}
