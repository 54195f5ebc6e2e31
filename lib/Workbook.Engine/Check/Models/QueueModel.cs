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

    internal override string? InferInitialValue(Operation operation) => Texts.Quoted(operation.Result);

    internal override string? DescribeError(Operation operation) =>
        FunctionNames.Name(operation) == FunctionNames.Enqueue
        && operation.Argument is null ? $"{operation} does not say what is put in" : null;

    internal override PartitionVerdict? CheckWithoutSearch(IReadOnlyList<Operation> partition) =>
        (initial.Count == 0 ? DistinctQueue.Check(partition) : null)
        ?? (partition.Any(operation => FunctionNames.Name(operation) == FunctionNames.Drain)
            ? new(SearchEnd.Stopped)
            {
                Failure = "A drain can be judged only where no two elements that come out are equal.",
            }
            : null);

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) => new Space(initial, partition);

    /// <param name="Value">The number of the enqueued value.</param>
    /// <param name="Previous">The element that was put in before it.</param>
    /// <param name="Jump">
    /// An earlier element. Jumps reach any earlier element in logarithmic time.
    /// </param>
    /// <param name="Depth">The number of enqueues up to this one.</param>
    private readonly record struct Element(int Value, int Previous, int Jump, int Depth);

    private sealed class Space : StateSpace
    {
        private readonly Interner _values = new();
        private readonly List<Element> _elements = [new(-1, 0, 0, 0)];
        private readonly Dictionary<SequenceFingerprint, int> _stateByFingerprint = [];
        private readonly List<(int Last, SequenceFingerprint Identity)> _states = [];
        private readonly List<SequenceFingerprint.Powers> _powers = [SequenceFingerprint.Powers.Zeroth];
        private readonly List<(bool Enqueues, bool Known, bool Empty, int Value)> _classes = [];

        /// <summary>The elements that somebody took out.</summary>
        private readonly HashSet<string?> _dequeuedValues;

        public Space(IEnumerable<string?> initial, IReadOnlyList<Operation> partition)
        {
            InitialState = InternState(0, default);
            foreach (var value in initial)
                InitialState = Enqueue(_states[InitialState].Last, _states[InitialState].Identity, _values.Intern(value));
            _dequeuedValues =
                [.. partition.Where(operation => operation.Outcome == Outcome.Ok).Select(operation => operation.Result)];
        }

        public override int InitialState { get; }

        public override int Step(int state, int classId)
        {
            var (enqueues, known, empty, value) = _classes[classId];
            var (last, fingerprint) = _states[state];
            if (enqueues) return Enqueue(last, fingerprint, value);
            if (fingerprint.Length == 0) return empty || !known ? state : Impossible;
            var first = _elements[FindAncestor(last, _elements[last].Depth - fingerprint.Length + 1)].Value;
            if (empty || (known && first != value)) return Impossible;
            return InternState(last, fingerprint.RemoveFirst((uint)first, _powers[fingerprint.Length - 1]));
        }

        /// <summary>An element that nobody took out need not have been put in.</summary>
        public override bool MayEnableOthers(int classId) =>
            !_classes[classId].Enqueues || _dequeuedValues.Contains(_values.TextOf(_classes[classId].Value));

        public override string Describe(int state)
        {
            const int maxListed = 6;
            var (last, fingerprint) = _states[state];
            if (fingerprint.Length == 0) return "is empty";
            var first = _elements[last].Depth - fingerprint.Length + 1;
            var values = Enumerable.Range(first, Math.Min(maxListed, fingerprint.Length))
                .Select(depth => Texts.Quoted(_values.TextOf(_elements[FindAncestor(last, depth)].Value)));
            return $"holds [{string.Join(' ', values)}{(fingerprint.Length > maxListed ? " …" : "")}]";
        }

        protected override OperationClass Classify(Operation operation)
        {
            var operationClass = base.Classify(operation) with { Expected = null };
            return operationClass.Function == FunctionNames.Enqueue
                ? operationClass with { Result = null, IsResultKnown = true }
                : operationClass with { Argument = null };
        }

        protected override bool RegisterClass(OperationClass operationClass)
        {
            var enqueues = operationClass.Function == FunctionNames.Enqueue;
            var empty = !enqueues && operationClass is { IsResultKnown: true, Result: null };
            _classes.Add((enqueues, operationClass.IsResultKnown, empty,
                empty ? -1 : _values.Intern(enqueues ? operationClass.Argument : operationClass.Result)));
            return empty;
        }

        private int Enqueue(int last, SequenceFingerprint fingerprint, int value)
        {
            var after = fingerprint.Append((uint)value);
            if (_stateByFingerprint.TryGetValue(after, out var number)) return number;
            var before = _elements[last];
            var jump = _elements[_elements[last].Jump];
            var far = before.Depth - jump.Depth == jump.Depth - _elements[jump.Jump].Depth ? jump.Jump : last;
            _elements.Add(new(value, last, far, before.Depth + 1));
            while (_powers.Count <= after.Length) _powers.Add(_powers[^1].IncrementExponent());
            return InternState(_elements.Count - 1, after);
        }

        private int FindAncestor(int element, int depth)
        {
            while (_elements[element].Depth > depth)
            {
                element = _elements[_elements[element].Jump].Depth >= depth
                    ? _elements[element].Jump
                    : _elements[element].Previous;
            }

            return element;
        }

        private int InternState(int last, SequenceFingerprint fingerprint)
        {
            if (_stateByFingerprint.TryGetValue(fingerprint, out var number)) return number;
            _stateByFingerprint.Add(fingerprint, number = _states.Count);
            _states.Add((last, fingerprint));
            return number;
        }
    }
}
