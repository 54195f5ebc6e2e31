namespace Workbook.Check;

/// <summary>
/// A lock: state 0 is free, and the others say who holds it, or only that somebody does.
/// </summary>
internal sealed class LockModel(string name, bool hasOwner, string? holder = null)
    : Model(name, FunctionNames.Acquire, FunctionNames.Release)
{
    internal override Model? WithInitial(string value) => new LockModel(Name, hasOwner, value);

    internal override string? InferInitialValue(Operation operation) =>
        FunctionNames.Name(operation) == FunctionNames.Release ? operation.Client : "somebody";

    internal override string? DescribeError(Operation operation) =>
        operation.Outcome == Outcome.Ok
        && operation.Result is { } result
        && FunctionNames.Name(operation) == FunctionNames.Acquire
        && NormalizeBoolean(result) is null
            ? $"{operation} returned {result}; an acquire returns nothing, true or false"
            : null;

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) => new Space(hasOwner, holder);

    private sealed class Space : StateSpace
    {
        private readonly bool _hasOwner;
        private readonly Interner _holders = new();
        private readonly List<(bool Acquires, bool Refused, int Client)> _classes = [];

        public Space(bool hasOwner, string? holder)
        {
            _hasOwner = hasOwner;
            InitialState = holder is null ? 0 : _holders.Intern(hasOwner ? holder : null) + 1;
        }

        public override int InitialState { get; }

        public override int Step(int state, int meaning)
        {
            var (acquires, refused, client) = _classes[meaning];
            if (refused) return state == 0 ? Impossible : state;
            if (acquires) return state == 0 ? client : Impossible;
            return state == client ? 0 : Impossible;
        }

        public override string Describe(int state) =>
            state == 0 ? "is free" : _hasOwner ? $"is held by {_holders.TextOf(state - 1)}" : "is held";

        /// <summary>An acquire that returned false found the lock held: it did not wait.</summary>
        protected override OperationClass Classify(Operation operation) => new(FunctionNames.Name(operation), null, null,
            operation.Outcome == Outcome.Ok && FunctionNames.Name(operation) == FunctionNames.Acquire
                ? NormalizeBoolean(operation.Result ?? "true")
                : null, IsResultKnown: true)
        {
            Client = _hasOwner ? operation.Client : null,
        };

        protected override bool RegisterClass(OperationClass meaning)
        {
            var refused = meaning.Result == "false";
            _classes.Add((meaning.Function == FunctionNames.Acquire, refused, _holders.Intern(meaning.Client) + 1));
            return refused;
        }
    }
}
