namespace Workbook.Check;

/// <summary>
/// A set. Where nobody reads it as a whole, each of its elements is an object of its own, there or
/// not, and is checked alone.
/// </summary>
internal sealed class SetModel(params IReadOnlyList<string?> initial)
    : Model("set", FunctionNames.Add, FunctionNames.Remove, FunctionNames.Contains, FunctionNames.Read)
{
    internal override Model? WithInitial(string value) => new SetModel([.. Texts.ParseElements(value)]);

    internal override string? InferInitialValue(Operation operation) =>
        FunctionNames.Name(operation) == FunctionNames.Read ? operation.Result : Texts.Quoted(operation.Argument);

    internal override string? DescribeError(Operation operation)
    {
        var function = FunctionNames.Name(operation);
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
        from partition in base.Partition(operations)
        let whole = partition.Any(operation => FunctionNames.Name(operation) == FunctionNames.Read)
        from element in whole
            ? [partition]
            : partition.GroupBy(operation => operation.Argument)
                .Select(IReadOnlyList<Operation> (element) => element.ToList())
        select element;

    internal override PartitionVerdict? CheckWithoutSearch(IReadOnlyList<Operation> partition) =>
        initial.Count == 0 ? GrowOnlySet.Check(partition) : null;

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) => new Space(initial, partition);

    private enum Kind
    {
        Add,
        Remove,
        Contains,
        Read,
    }

    private sealed class Space : StateSpace
    {
        private readonly Interner _elements = new();
        private readonly Dictionary<PersistentSet, int> _stateBySet = [];
        private readonly List<PersistentSet> _states = [];
        private readonly List<(Kind Kind, int Element, bool? Result, PersistentSet? All)> _classes = [];

        /// <summary>The elements that somebody found there.</summary>
        private readonly HashSet<string?> _observedElements = [];

        public Space(IEnumerable<string?> initial, IReadOnlyList<Operation> partition)
        {
            InitialState = InternState(PersistentSet.Of(initial.Select(_elements.Intern)));
            foreach (var operation in partition.Where(operation => operation is { Outcome: Outcome.Ok, Result: not null }))
            {
                var function = FunctionNames.Name(operation);
                if (function == FunctionNames.Read)
                    _observedElements.UnionWith(Texts.ParseElements(operation.Result));
                else if (NormalizeBoolean(operation.Result!) == "true" != (function == FunctionNames.Add))
                    _observedElements.Add(operation.Argument);
            }
        }

        public override int InitialState { get; }

        public override int Step(int state, int classId)
        {
            var (kind, element, result, all) = _classes[classId];
            var members = _states[state];
            if (kind == Kind.Read) return members.Equals(all) ? state : Impossible;
            var isIn = members.Contains(element);
            if (kind == Kind.Contains) return isIn == result ? state : Impossible;
            var changes = isIn == (kind == Kind.Remove);
            if (result is { } said && said != changes) return Impossible;
            return changes ? InternState(members.Toggle(element)) : state;
        }

        /// <summary>An element that nobody found need not have been added.</summary>
        public override bool MayEnableOthers(int classId) =>
            _classes[classId].Kind != Kind.Add || _observedElements.Contains(_elements.TextOf(_classes[classId].Element));

        public override string Describe(int state)
        {
            const int maxListed = 8;
            var texts = Enumerable.Range(0, _elements.Count)
                .Where(_states[state].Contains)
                .Take(maxListed + 1)
                .Select(element => Texts.Quoted(_elements.TextOf(element)))
                .ToList();
            return texts.Count == 0
                ? "is empty"
                : $"holds {{{string.Join(' ', texts.Take(maxListed))}{(texts.Count > maxListed ? " …" : "")}}}";
        }

        protected override OperationClass Classify(Operation operation)
        {
            var operationClass = base.Classify(operation) with { Expected = null };
            return operationClass.Function == FunctionNames.Read ? operationClass with { Argument = null }
                : operationClass with
                {
                    Result = operationClass.Result is null ? null : NormalizeBoolean(operationClass.Result),
                    IsResultKnown = operationClass.Result is not null,
                };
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
            var all = kind == Kind.Read ? PersistentSet.Of(Texts.ParseElements(operationClass.Result).Select(_elements.Intern)) : null;
            bool? result = operationClass.Result is null || kind == Kind.Read ? null : operationClass.Result == "true";
            _classes.Add((kind, kind == Kind.Read ? -1 : _elements.Intern(operationClass.Argument), result, all));
            return kind is Kind.Contains or Kind.Read || result == false;
        }

        private int InternState(PersistentSet members)
        {
            if (_stateBySet.TryGetValue(members, out var number)) return number;
            _stateBySet.Add(members, number = _states.Count);
            _states.Add(members);
            return number;
        }
    }
}
