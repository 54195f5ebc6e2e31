namespace Workbook.Check;

/// <summary>
/// A store of texts. Each key is checked alone, so a state is the text of one key.
/// </summary>
internal sealed class KeyValueModel(string initial)
    : Model(
        "kv", FunctionNames.Get, FunctionNames.Put, FunctionNames.Append, FunctionNames.Delete,
        FunctionNames.CompareAndSet)
{
    internal override Model? WithInitial(string value) => new KeyValueModel(value);

    internal override string? DescribeError(Operation operation) => DescribeCasError(operation);

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) =>
        new Space(initial, partition);

    internal override string Noun => "key";

    internal override string? InitialValue => initial;

    internal override Access? AccessOf(Operation operation) => FunctionNames.Normalize(operation) switch
    {
        FunctionNames.Get when operation.Outcome == Outcome.Ok => Access.OfRead(operation.Result ?? ""),
        FunctionNames.Put => Access.OfWrite(operation.Argument ?? ""),
        FunctionNames.Delete => Access.OfWrite(""),
        FunctionNames.CompareAndSet when MayHaveSwapped(operation) =>
            Access.OfSwap(operation.Expected ?? "", operation.Argument ?? ""),
        _ => null,
    };

    private enum Kind
    {
        Get,
        Put,
        Append,
        SuccessfulCas,
        FailedCas,
        UnknownCas,
    }

    /// <summary>
    /// A class of operations that the model can't tell apart, prepared for the search.
    /// </summary>
    /// <param name="Piece">The text that is read, put or appended.</param>
    /// <param name="Value">The state of the text that is read or put.</param>
    /// <param name="Expected">The state that a compare-and-set expects.</param>
    private readonly record struct CompiledClass(Kind Kind, string Piece, int Value, int Expected);

    private sealed class Space : StateSpace
    {
        private readonly ObservedTexts _texts;
        private readonly List<CompiledClass> _classes = [];

        public Space(string initial, IReadOnlyList<Operation> partition)
        {
            var gets = partition.Where(operation =>
                operation.Outcome == Outcome.Ok && FunctionNames.Normalize(operation) == FunctionNames.Get);
            var swaps = partition.Where(operation => FunctionNames.Normalize(operation) == FunctionNames.CompareAndSet);
            var readTexts = gets.Select(get => get.Result ?? "");
            var expectedTexts = swaps.Select(swap => swap.Expected ?? "");
            _texts = new(readTexts.Concat(expectedTexts));
            InitialState = _texts.StateOf(initial);
        }

        public override int InitialState { get; }

        /// <summary>
        /// A text that is not a prefix of any text seen. Only a put can leave this state.
        /// </summary>
        public override int UnobservedState => ObservedTexts.Unobserved;

        public override bool IsBlindWrite(int classId) => _classes[classId].Kind == Kind.Put;

        /// <summary>An append only extends the text, and a get leaves it unchanged.</summary>
        public override bool MayOverwrite(int classId) =>
            _classes[classId].Kind is Kind.Put or Kind.SuccessfulCas or Kind.UnknownCas;

        public override bool MayReach(int state, int classId)
        {
            var (kind, _, value, expected) = _classes[classId];
            return _texts.IsPrefixOf(state, kind == Kind.Get ? value : expected);
        }

        public override bool IsObservation(int classId) => _classes[classId].Kind is Kind.Get or Kind.SuccessfulCas;

        public override int Step(int state, int classId)
        {
            var (kind, piece, value, expected) = _classes[classId];
            return kind switch
            {
                Kind.Get => state == value ? state : Impossible,
                Kind.Put => value,
                Kind.Append => _texts.Append(state, piece),
                Kind.SuccessfulCas => state == expected ? value : Impossible,
                Kind.FailedCas => state == expected ? Impossible : state,
                // A compare-and-set without an answer is possible in every state.
                _ => state == expected ? value : state,
            };
        }

        public override string Describe(int state) => _texts.TextOf(state) switch
        {
            null => "holds some other text",
            "" => "holds nothing",
            var text => $"holds “{text}”",
        };

        /// <summary>
        /// A delete puts the empty text, which is what a key holds that was never put. All puts
        /// that nobody sees form one class, so the search tries them in one order only.
        /// </summary>
        protected override OperationClass Classify(Operation operation) => base.Classify(operation) switch
        {
            { Function: FunctionNames.Get } get =>
                get with { Argument = null, Expected = null, Result = get.Result ?? "" },
            { Function: FunctionNames.CompareAndSet } cas => cas with
            {
                Argument = cas.Argument ?? "",
                Expected = cas.Expected ?? "",
                Result = cas.IsResultKnown ? NormalizeBoolean(cas.Result ?? "true") : null,
            },
            { Function: FunctionNames.Delete } => OperationClass.OfUpdate(FunctionNames.Put, ""),
            { Function: FunctionNames.Put } put when _texts.StateOf(put.Argument ?? "") == UnobservedState =>
                OperationClass.OfUpdate(FunctionNames.Put, argument: null) with { IsUnobserved = true },
            var update => OperationClass.OfUpdate(update.Function, update.Argument ?? ""),
        };

        protected override bool RegisterClass(OperationClass operationClass)
        {
            var kind = operationClass switch
            {
                { Function: FunctionNames.Get } => Kind.Get,
                { Function: FunctionNames.Put } => Kind.Put,
                { Function: FunctionNames.Append } => Kind.Append,
                { IsResultKnown: false } => Kind.UnknownCas,
                { Result: "true" } => Kind.SuccessfulCas,
                _ => Kind.FailedCas,
            };
            var piece = (kind == Kind.Get ? operationClass.Result : operationClass.Argument)!;

            // UnobservedState also fills the fields that this kind of operation doesn't use.
            var value = kind == Kind.Append || operationClass.IsUnobserved ? UnobservedState : _texts.StateOf(piece);
            var expected = operationClass.Expected is null ? UnobservedState : _texts.StateOf(operationClass.Expected);
            _classes.Add(new(kind, piece, value, expected));

            var isReadOnly = kind switch
            {
                Kind.Get or Kind.FailedCas => true,
                Kind.Put => false,
                Kind.Append => piece.Length == 0,
                // A compare-and-set changes nothing if it writes the value that it expects.
                _ => value == expected,
            };
            return isReadOnly;
        }
    }
}
