namespace Workbook.Check;

/// <summary>A text under a key.</summary>
internal sealed class KeyValueModel(string initial)
    : Model(
        "kv", FunctionNames.Get, FunctionNames.Put, FunctionNames.Append, FunctionNames.Delete,
        FunctionNames.CompareAndSet)
{
    internal override Model? WithInitial(string value) => new KeyValueModel(value);

    internal override string? DescribeError(Operation operation) =>
        FunctionNames.Name(operation) == FunctionNames.CompareAndSet
        && operation.Outcome == Outcome.Ok
        && NormalizeBoolean(operation.Result ?? "true") is null
            ? $"{operation} returned {operation.Result}; a compare-and-set returns true or false"
            : null;

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) => new Space(initial, partition);

    internal override string Noun => "key";

    internal override string? InitialValue => initial;

    internal override Access? AccessOf(Operation operation) => FunctionNames.Name(operation) switch
    {
        FunctionNames.Get => operation.Outcome == Outcome.Ok ? new(true, operation.Result ?? "", false, null) : null,
        FunctionNames.Put => new(false, null, true, operation.Argument ?? ""),
        FunctionNames.Delete => new(false, null, true, ""),
        FunctionNames.CompareAndSet
            when operation.Outcome == Outcome.Unknown || NormalizeBoolean(operation.Result ?? "true") == "true" =>
            new(true, operation.Expected ?? "", true, operation.Argument ?? ""),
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

    private sealed class Space : StateSpace
    {
        private readonly ObservedTexts _texts;
        private readonly List<(Kind Kind, string Piece, int Value, int Expected)> _classes = [];

        public Space(string initial, IReadOnlyList<Operation> partition)
        {
            var gets = partition.Where(
                operation => operation.Outcome == Outcome.Ok && FunctionNames.Name(operation) == FunctionNames.Get);
            var swaps = partition.Where(operation => FunctionNames.Name(operation) == FunctionNames.CompareAndSet);
            _texts = new(gets.Select(get => get.Result ?? "").Concat(swaps.Select(swap => swap.Expected ?? "")));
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
            return _texts.MayGrow(state, kind == Kind.Get ? value : expected);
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
        /// that nobody sees mean the same, so the search tries them in one order only.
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
            { Function: FunctionNames.Delete } => new(FunctionNames.Put, "", null, null, IsResultKnown: true),
            { Function: FunctionNames.Put } put when _texts.StateOf(put.Argument ?? "") == ObservedTexts.Unobserved =>
                new(FunctionNames.Put, null, null, null, IsResultKnown: true) { IsUnobserved = true },
            var change =>
                change with { Argument = change.Argument ?? "", Expected = null, Result = null, IsResultKnown = true },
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
            var value = kind == Kind.Append || operationClass.IsUnobserved ? ObservedTexts.Unobserved : _texts.StateOf(piece);
            var expected = operationClass.Expected is null ? ObservedTexts.Unobserved : _texts.StateOf(operationClass.Expected);
            _classes.Add((kind, piece, value, expected));
            return kind switch
            {
                Kind.Get or Kind.FailedCas => true,
                Kind.Put => false,
                Kind.Append => piece.Length == 0,
                _ => value == expected,
            };
        }
    }
}
