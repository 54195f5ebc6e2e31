namespace Workbook.Check;

/// <summary>
/// A queue. A state holds the queue's length and its last element, which links to the one before
/// it. Jump pointers lead from there to the first element in logarithmic time (Myers 1983). So no
/// state holds a copy of the queue.
/// </summary>
internal sealed class QueueModel(params IReadOnlyList<string?> initial)
    : Model("queue", FunctionNames.Enqueue, FunctionNames.Dequeue, FunctionNames.Drain)
{
    internal override Model? WithInitial(string value) => new QueueModel([.. Texts.ParseElements(value)]);

    internal override string? InferInitialValue(Operation operation) => Texts.Quote(operation.Result);

    internal override string? DescribeError(Operation operation) =>
        FunctionNames.Normalize(operation) == FunctionNames.Enqueue && operation.Argument is null
            ? $"{operation} does not say what is put in"
            : null;

    internal override PartitionVerdict? CheckWithoutSearch(IReadOnlyList<Operation> partition)
    {
        if (initial.Count == 0 && DistinctQueue.Check(partition) is { } verdict) return verdict;

        var hasDrain = partition.Any(operation => FunctionNames.Normalize(operation) == FunctionNames.Drain);
        if (!hasDrain) return null;
        return new(SearchEnd.Stopped)
        {
            Failure = "A drain can be judged only where no two elements that come out are equal.",
        };
    }

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) =>
        new Space(initial, partition);

    /// <param name="Value">The number of the enqueued value.</param>
    /// <param name="Previous">The element that was put in before it.</param>
    /// <param name="Jump">
    /// An earlier element. Jumps reach any earlier element in logarithmic time.
    /// </param>
    /// <param name="Depth">The number of enqueues up to this one.</param>
    private readonly record struct Element(int Value, int Previous, int Jump, int Depth);

    /// <param name="FindsEmpty">Whether it is a dequeue that returned nothing.</param>
    private readonly record struct CompiledClass(bool IsEnqueue, bool IsResultKnown, bool FindsEmpty, int Value);

    private sealed class Space : StateSpace
    {
        private const int NoValue = -1;

        /// <summary>The index of a dummy element that precedes all others.</summary>
        private const int Root = 0;

        private readonly Interner _values = new();
        private readonly List<Element> _elements = [new(NoValue, Previous: Root, Jump: Root, Depth: 0)];
        private readonly Dictionary<SequenceFingerprint, int> _stateByFingerprint = [];
        private readonly List<(int Last, SequenceFingerprint Fingerprint)> _states = [];

        // Entry n has the exponent n. A fingerprint needs it to drop the head of n + 1 elements.
        private readonly List<SequenceFingerprint.Powers> _powers = [SequenceFingerprint.Powers.Zeroth];
        private readonly List<CompiledClass> _classes = [];

        /// <summary>The elements that somebody took out.</summary>
        private readonly HashSet<string?> _dequeuedValues;

        public Space(IEnumerable<string?> initial, IReadOnlyList<Operation> partition)
        {
            InitialState = InternState(Root, fingerprint: default);
            foreach (var value in initial)
            {
                var (last, fingerprint) = _states[InitialState];
                InitialState = Enqueue(last, fingerprint, _values.Intern(value));
            }

            var answeredOperations = partition.Where(operation => operation.Outcome == Outcome.Ok);
            _dequeuedValues = [.. answeredOperations.Select(operation => operation.Result)];
        }

        public override int InitialState { get; }

        public override int Step(int state, int classId)
        {
            var (isEnqueue, isResultKnown, findsEmpty, value) = _classes[classId];
            var (last, fingerprint) = _states[state];
            if (isEnqueue) return Enqueue(last, fingerprint, value);
            if (fingerprint.Length == 0) return findsEmpty || !isResultKnown ? state : Impossible;

            var head = ValueAt(state, position: 0);
            if (findsEmpty || (isResultKnown && head != value)) return Impossible;
            return InternState(last, fingerprint.RemoveFirst((uint)head, _powers[fingerprint.Length - 1]));
        }

        /// <summary>An unanswered enqueue matters only if somebody dequeued its element.</summary>
        public override bool MayEnableOthers(int classId) =>
            !_classes[classId].IsEnqueue || _dequeuedValues.Contains(_values.TextOf(_classes[classId].Value));

        public override string Describe(int state)
        {
            const int maxListed = 6;
            var length = _states[state].Fingerprint.Length;
            if (length == 0) return "is empty";

            var values = Enumerable.Range(0, Math.Min(maxListed, length))
                .Select(position => Texts.Quote(_values.TextOf(ValueAt(state, position))));
            var ellipsis = length > maxListed ? " …" : "";
            return $"holds [{string.Join(' ', values)}{ellipsis}]";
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
            var isEnqueue = operationClass.Function == FunctionNames.Enqueue;
            var findsEmpty = !isEnqueue && operationClass is { IsResultKnown: true, Result: null };
            var text = isEnqueue ? operationClass.Argument : operationClass.Result;
            var value = findsEmpty ? NoValue : _values.Intern(text);
            _classes.Add(new(isEnqueue, operationClass.IsResultKnown, findsEmpty, value));

            // Only a dequeue that finds nothing is read-only.
            return findsEmpty;
        }

        private int Enqueue(int last, SequenceFingerprint fingerprint, int value)
        {
            var newFingerprint = fingerprint.Append((uint)value);
            if (_stateByFingerprint.TryGetValue(newFingerprint, out var state)) return state;

            _elements.Add(new(value, last, ChooseJump(last), _elements[last].Depth + 1));
            while (_powers.Count <= newFingerprint.Length) _powers.Add(_powers[^1].IncrementExponent());
            return InternState(_elements.Count - 1, newFingerprint);
        }

        /// <summary>A new jump spans the previous two jumps if they are equally long.</summary>
        private int ChooseJump(int previous)
        {
            var start = _elements[previous];
            var middle = _elements[start.Jump];
            var end = _elements[middle.Jump];
            var areEquallyLong = start.Depth - middle.Depth == middle.Depth - end.Depth;
            return areEquallyLong ? middle.Jump : previous;
        }

        /// <summary>The value at a position in the queue. The head is at position 0.</summary>
        private int ValueAt(int state, int position)
        {
            var (last, fingerprint) = _states[state];
            var headDepth = _elements[last].Depth - fingerprint.Length + 1;
            return _elements[FindAncestor(last, headDepth + position)].Value;
        }

        private int FindAncestor(int element, int depth)
        {
            while (_elements[element].Depth > depth)
            {
                var jump = _elements[element].Jump;
                element = _elements[jump].Depth >= depth ? jump : _elements[element].Previous;
            }

            return element;
        }

        private int InternState(int last, SequenceFingerprint fingerprint)
        {
            if (_stateByFingerprint.TryGetValue(fingerprint, out var state)) return state;

            state = _states.Count;
            _stateByFingerprint.Add(fingerprint, state);
            _states.Add((last, fingerprint));
            return state;
        }
    }
}
