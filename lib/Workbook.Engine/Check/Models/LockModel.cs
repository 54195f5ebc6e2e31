namespace Workbook.Check;

/// <summary>
/// A lock. If it has an owner, only the client that holds it may release it, so the state says who
/// that is. Otherwise the state says only whether it is held.
/// </summary>
internal sealed class LockModel(string name, bool hasOwner, string? holder = null)
    : Model(name, FunctionNames.Acquire, FunctionNames.Release)
{
    internal override Model? WithInitial(string value) => new LockModel(Name, hasOwner, value);

    /// <summary>
    /// A release can come first if its client held the lock from the start. A refused acquire can
    /// come first if anybody did.
    /// </summary>
    internal override string? InferInitialValue(Operation operation) =>
        FunctionNames.Normalize(operation) == FunctionNames.Release ? operation.Client : "somebody";

    internal override string? DescribeError(Operation operation)
    {
        if (!IsAnsweredAcquire(operation) || operation.Result is not { } result) return null;
        if (NormalizeBoolean(result) is not null) return null;
        return $"{operation} returned {result}; an acquire returns nothing, true or false";
    }

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) =>
        new Space(hasOwner, holder);

    private static bool IsAnsweredAcquire(Operation operation) =>
        operation.Outcome == Outcome.Ok && FunctionNames.Normalize(operation) == FunctionNames.Acquire;

    /// <param name="HeldState">The state in which the caller holds the lock.</param>
    private readonly record struct CompiledClass(bool IsAcquire, bool IsRefused, int HeldState);

    private sealed class Space : StateSpace
    {
        private const int FreeState = 0;
        private const int FirstHeldState = 1;

        private readonly bool _hasOwner;
        private readonly Interner _holders = new();
        private readonly List<CompiledClass> _classes = [];

        public Space(bool hasOwner, string? holder)
        {
            _hasOwner = hasOwner;
            InitialState = holder is null ? FreeState : HeldStateOf(holder);
        }

        public override int InitialState { get; }

        public override int Step(int state, int classId)
        {
            var (isAcquire, isRefused, heldState) = _classes[classId];
            if (isRefused) return state == FreeState ? Impossible : state;
            if (isAcquire) return state == FreeState ? heldState : Impossible;
            return state == heldState ? FreeState : Impossible;
        }

        public override string Describe(int state)
        {
            if (state == FreeState) return "is free";
            return _hasOwner ? $"is held by {_holders.TextOf(state - FirstHeldState)}" : "is held";
        }

        /// <summary>An acquire that returned false found the lock held: it did not wait.</summary>
        protected override OperationClass Classify(Operation operation)
        {
            var result = IsAnsweredAcquire(operation) ? NormalizeBoolean(operation.Result ?? "true") : null;
            return new(FunctionNames.Normalize(operation), Argument: null, Expected: null, result, IsResultKnown: true)
            {
                Client = _hasOwner ? operation.Client : null,
            };
        }

        protected override bool RegisterClass(OperationClass operationClass)
        {
            var isAcquire = operationClass.Function == FunctionNames.Acquire;
            var isRefused = operationClass.Result == "false";
            _classes.Add(new(isAcquire, isRefused, HeldStateOf(operationClass.Client)));

            // Only a refused acquire is read-only.
            return isRefused;
        }

        private int HeldStateOf(string? client) => FirstHeldState + _holders.Intern(_hasOwner ? client : null);
    }
}
