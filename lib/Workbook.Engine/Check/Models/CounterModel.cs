using System.Globalization;
using System.Numerics;

namespace Workbook.Check;

/// <summary>A whole number of any size.</summary>
internal sealed class CounterModel(BigInteger initial)
    : Model("counter", FunctionNames.Add, FunctionNames.Increment, FunctionNames.Decrement, FunctionNames.Read)
{
    internal static bool IsNumber(string? text) => Parse(text) is not null;

    internal override Model? WithInitial(string value) => Parse(value) is { } number ? new CounterModel(number) : null;

    internal override string? InferInitialValue(Operation operation) => operation.Result;

    internal override string? DescribeError(Operation operation)
    {
        var function = FunctionNames.Normalize(operation);
        var needsAmount = function == FunctionNames.Add
            || (function != FunctionNames.Read && operation.Argument is not null);
        if (needsAmount && !IsNumber(operation.Argument)) return $"{operation} does not say by which whole number";

        if (operation.Outcome == Outcome.Ok && function == FunctionNames.Read && !IsNumber(operation.Result))
            return $"{operation} is not a whole number";
        return null;
    }

    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) => new Space(initial);

    private static BigInteger? Parse(string? text) =>
        BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private sealed class Space : StateSpace
    {
        private readonly Dictionary<BigInteger, int> _stateByValue = [];
        private readonly List<BigInteger> _values = [];
        private readonly List<(BigInteger Delta, BigInteger? Result)> _classes = [];

        public Space(BigInteger initial) => InitialState = InternState(initial);

        public override int InitialState { get; }

        public override int Step(int state, int classId)
        {
            var (delta, result) = _classes[classId];
            var newValue = _values[state] + delta;
            return result is null || result == newValue ? InternState(newValue) : Impossible;
        }

        public override string Describe(int state) =>
            $"stands at {_values[state].ToString(CultureInfo.InvariantCulture)}";

        /// <summary>
        /// A change may return the new number. Any other result, such as “ok”, is ignored.
        /// </summary>
        protected override OperationClass Classify(Operation operation)
        {
            var operationClass = base.Classify(operation) with { Expected = null };
            var result = Parse(operationClass.Result)?.ToString(CultureInfo.InvariantCulture);
            if (operationClass.Function == FunctionNames.Read)
                return operationClass with { Argument = null, Result = result };

            // Every change becomes an add. An increment or decrement without an amount counts 1.
            var delta = Parse(operationClass.Argument ?? "1") ?? 0;
            if (operationClass.Function == FunctionNames.Decrement) delta = -delta;
            return new(
                FunctionNames.Add,
                delta.ToString(CultureInfo.InvariantCulture),
                Expected: null,
                result,
                IsResultKnown: result is not null);
        }

        protected override bool RegisterClass(OperationClass operationClass)
        {
            var delta = Parse(operationClass.Argument) ?? 0;
            _classes.Add((delta, Parse(operationClass.Result)));
            var isReadOnly = delta == 0;
            return isReadOnly;
        }

        private int InternState(BigInteger value)
        {
            if (_stateByValue.TryGetValue(value, out var state)) return state;

            state = _values.Count;
            _stateByValue.Add(value, state);
            _values.Add(value);
            return state;
        }
    }
}
