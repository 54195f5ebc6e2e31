namespace Workbook.Check;

/// <summary>
/// A register: a read returns the last value written. It may have compare-and-set, as etcd's keys
/// do.
/// </summary>
internal sealed class RegisterModel(string name, string? initial, params IReadOnlyList<string> functions)
    : Model(name, functions)
{
    internal override Model? WithInitial(string value) => new RegisterModel(Name, value, Functions);

    internal override string? DescribeError(Operation operation) => DescribeCasError(operation);

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) =>
        new Space(initial, partition, exact);

    internal override string Noun => "register";

    internal override string? InitialValue => initial;

    internal override Access? AccessOf(Operation operation) => FunctionNames.Normalize(operation) switch
    {
        FunctionNames.Read => operation.Outcome == Outcome.Ok ? Access.OfRead(operation.Result) : null,
        FunctionNames.Write => Access.OfWrite(operation.Argument),
        _ => MayHaveSwapped(operation) ? Access.OfSwap(operation.Expected, operation.Argument) : null,
    };

    private enum Kind
    {
        Read,
        Write,
        SuccessfulCas,
        FailedCas,
        UnknownCas,
    }

    /// <summary>
    /// A class of operations that the model can't tell apart, prepared for the search.
    /// </summary>
    /// <param name="Value">The state that is read or written.</param>
    /// <param name="Expected">The state that a compare-and-set expects.</param>
    private readonly record struct CompiledClass(Kind Kind, int Value, int Expected);

    /// <summary>
    /// The states are the values that some operation saw or expected. All other values share one
    /// state, because nothing tells them apart.
    /// </summary>
    private sealed class Space : StateSpace
    {
        private readonly Interner _values = new();
        private readonly List<CompiledClass> _classes = [];

        public Space(string? initial, IReadOnlyList<Operation> partition, bool exact)
        {
            UnobservedState = _values.ReserveId();
            InitialState = _values.Intern(initial);
            foreach (var operation in partition)
            {
                var function = FunctionNames.Normalize(operation);
                if (function == FunctionNames.Read && operation.Outcome == Outcome.Ok) _values.Intern(operation.Result);
                else if (function == FunctionNames.CompareAndSet) _values.Intern(operation.Expected);

                // For an explanation, even the values that nobody saw get their own states.
                if (exact && function != FunctionNames.Read) _values.Intern(operation.Argument);
            }
        }

        public override int InitialState { get; }

        /// <summary>
        /// A value that nobody saw can neither be read nor be found by a compare-and-set, until it
        /// is written over.
        /// </summary>
        public override int UnobservedState { get; }

        public override bool IsBlindWrite(int classId) => _classes[classId].Kind == Kind.Write;

        public override bool IsObservation(int classId) => _classes[classId].Kind is Kind.Read or Kind.SuccessfulCas;

        public override int Step(int state, int classId)
        {
            var (kind, value, expected) = _classes[classId];
            return kind switch
            {
                Kind.Read => state == value ? state : Impossible,
                Kind.Write => value,
                Kind.SuccessfulCas => state == expected ? value : Impossible,
                Kind.FailedCas => state == expected ? Impossible : state,
                // A compare-and-set without an answer is possible in every state.
                _ => state == expected ? value : state,
            };
        }

        public override string Describe(int state)
        {
            if (state == UnobservedState) return "holds some other value";
            return _values.TextOf(state) is { } value ? $"holds {Texts.QuoteIfUnclear(value)}" : "holds nothing";
        }

        protected override OperationClass Classify(Operation operation) => base.Classify(operation) switch
        {
            { Function: FunctionNames.Read } read => read with { Argument = null, Expected = null },
            { Function: FunctionNames.Write } write =>
                DropUnobservedArgument(write) with { Expected = null, Result = null, IsResultKnown = true },
            var cas => DropUnobservedArgument(cas) with
            {
                Result = cas.IsResultKnown ? NormalizeBoolean(cas.Result ?? "true") : null,
            },
        };

        protected override bool RegisterClass(OperationClass operationClass)
        {
            var kind = operationClass switch
            {
                { Function: FunctionNames.Read } => Kind.Read,
                { Function: FunctionNames.Write } => Kind.Write,
                { IsResultKnown: false } => Kind.UnknownCas,
                { Result: "true" } => Kind.SuccessfulCas,
                _ => Kind.FailedCas,
            };
            var text = kind == Kind.Read ? operationClass.Result : operationClass.Argument;
            var value = operationClass.IsUnobserved ? UnobservedState : _values.Intern(text);
            var expected = _values.Intern(operationClass.Expected);
            _classes.Add(new(kind, value, expected));

            var isReadOnly = kind switch
            {
                Kind.Read or Kind.FailedCas => true,
                Kind.Write => false,
                // A compare-and-set changes nothing if it writes the value that it expects.
                _ => value == expected,
            };
            return isReadOnly;
        }

        private OperationClass DropUnobservedArgument(OperationClass operationClass) =>
            _values.Contains(operationClass.Argument)
                ? operationClass
                : operationClass with { Argument = null, IsUnobserved = true };
    }
}
