namespace Workbook.Check;

/// <summary>
/// A set. If nobody reads the whole set, each element is checked separately, as an object that is
/// either present or absent.
/// </summary>
internal sealed class SetModel(params IReadOnlyList<string?> initial)
    : Model("set", FunctionNames.Add, FunctionNames.Remove, FunctionNames.Contains, FunctionNames.Read)
{
    internal override Model? WithInitial(string value) => new SetModel([.. Texts.ParseElements(value)]);

    internal override string? InferInitialValue(Operation operation) =>
        FunctionNames.Normalize(operation) == FunctionNames.Read ? operation.Result : Texts.Quote(operation.Argument);

    internal override string? DescribeError(Operation operation)
    {
        var function = FunctionNames.Normalize(operation);
        if (function != FunctionNames.Read && operation.Argument is null)
            return $"{operation} does not say which element";
        if (operation.Outcome != Outcome.Ok || function == FunctionNames.Read) return null;
        if (operation.Result is null)
            return function == FunctionNames.Contains ? $"{operation} does not say whether it was there" : null;
        return NormalizeBoolean(operation.Result) is null
            ? $"{operation} returned {operation.Result}; true or false was wanted"
            : null;
    }

    internal override IEnumerable<IReadOnlyList<Operation>> Partition(IEnumerable<Operation> operations) =>
        base.Partition(operations).SelectMany(SplitByElement);

    internal override PartitionVerdict? CheckWithoutSearch(IReadOnlyList<Operation> partition) =>
        initial.Count == 0 ? GrowOnlySet.Check(partition) : null;

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) =>
        new Space(initial, partition);

    private static IEnumerable<IReadOnlyList<Operation>> SplitByElement(IReadOnlyList<Operation> partition)
    {
        var readsWholeSet = partition.Any(operation => FunctionNames.Normalize(operation) == FunctionNames.Read);
        if (readsWholeSet) return [partition];
        return partition.GroupBy(operation => operation.Argument).Select(group => group.ToList());
    }

    private enum Kind
    {
        Add,
        Remove,
        Contains,
        Read,
    }

    /// <summary>A read has the set that it saw. Any other operation has an element.</summary>
    private readonly record struct CompiledClass(Kind Kind, int Element, bool? Result, PersistentSet? SetRead);

    private sealed class Space : StateSpace
    {
        private readonly Interner _elements = new();
        private readonly Dictionary<PersistentSet, int> _stateBySet = [];
        private readonly List<PersistentSet> _states = [];
        private readonly List<CompiledClass> _classes = [];

        /// <summary>The elements that some operation found in the set.</summary>
        private readonly HashSet<string?> _observedElements = [];

        public Space(IEnumerable<string?> initial, IReadOnlyList<Operation> partition)
        {
            InitialState = InternState(PersistentSet.Of(initial.Select(_elements.Intern)));
            foreach (var operation in partition)
            {
                if (operation.Outcome != Outcome.Ok || operation.Result is not { } result) continue;

                var function = FunctionNames.Normalize(operation);
                if (function == FunctionNames.Read)
                {
                    _observedElements.UnionWith(Texts.ParseElements(result));
                    continue;
                }

                var returnedTrue = NormalizeBoolean(result) == "true";

                // An add returns true if the element was new. The others do if it was present.
                var wasPresent = function == FunctionNames.Add ? !returnedTrue : returnedTrue;
                if (wasPresent) _observedElements.Add(operation.Argument);
            }
        }

        public override int InitialState { get; }

        public override int Step(int state, int classId)
        {
            var (kind, element, result, setRead) = _classes[classId];
            var set = _states[state];
            if (kind == Kind.Read) return set.Equals(setRead) ? state : Impossible;

            var isPresent = set.Contains(element);
            if (kind == Kind.Contains) return isPresent == result ? state : Impossible;

            var changesSet = kind == Kind.Remove ? isPresent : !isPresent;
            if (result is not null && result != changesSet) return Impossible;
            return changesSet ? InternState(set.Toggle(element)) : state;
        }

        /// <summary>An unanswered add matters only if somebody found its element.</summary>
        public override bool MayEnableOthers(int classId) =>
            _classes[classId].Kind != Kind.Add
            || _observedElements.Contains(_elements.TextOf(_classes[classId].Element));

        public override string Describe(int state)
        {
            const int maxListed = 8;
            var texts = Enumerable.Range(0, _elements.Count)
                .Where(_states[state].Contains)
                .Take(maxListed + 1)
                .Select(element => Texts.Quote(_elements.TextOf(element)))
                .ToList();
            if (texts.Count == 0) return "is empty";

            var ellipsis = texts.Count > maxListed ? " …" : "";
            return "holds {" + string.Join(' ', texts.Take(maxListed)) + ellipsis + "}";
        }

        protected override OperationClass Classify(Operation operation)
        {
            var operationClass = base.Classify(operation) with { Expected = null };
            if (operationClass.Function == FunctionNames.Read) return operationClass with { Argument = null };
            if (operationClass.Result is null) return operationClass with { IsResultKnown = false };
            return operationClass with { Result = NormalizeBoolean(operationClass.Result), IsResultKnown = true };
        }

        protected override bool RegisterClass(OperationClass operationClass)
        {
            var kind = operationClass.Function switch
            {
                FunctionNames.Add => Kind.Add,
                FunctionNames.Remove => Kind.Remove,
                FunctionNames.Contains => Kind.Contains,
                _ => Kind.Read,
            };
            bool? result = null;
            if (kind == Kind.Read)
            {
                var elements = Texts.ParseElements(operationClass.Result).Select(_elements.Intern);
                _classes.Add(new(kind, Element: -1, result, PersistentSet.Of(elements)));
            }
            else
            {
                if (operationClass.Result is not null) result = operationClass.Result == "true";
                _classes.Add(new(kind, _elements.Intern(operationClass.Argument), result, SetRead: null));
            }

            // An add or a remove that returned false has changed nothing.
            var isReadOnly = kind is Kind.Contains or Kind.Read || result == false;
            return isReadOnly;
        }

        private int InternState(PersistentSet members)
        {
            if (_stateBySet.TryGetValue(members, out var state)) return state;

            state = _states.Count;
            _stateBySet.Add(members, state);
            _states.Add(members);
            return state;
        }
    }
}
