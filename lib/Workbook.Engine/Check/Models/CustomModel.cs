namespace Workbook.Check;

/// <summary>
/// A model that a reader wrote: a state at first, and a function of state and operation.
/// </summary>
internal sealed class CustomModel<TState>(
    TState initial, Func<TState, Operation, (TState State, string? Result)?> apply, string name) : Model(name)
    where TState : notnull
{
    internal override StateSpace Compile(IReadOnlyList<Operation> partition, bool exact = false) =>
        new Space(initial, apply);

    private sealed class Space(TState initial, Func<TState, Operation, (TState State, string? Result)?> apply)
        : StateSpace
    {
        private readonly Dictionary<TState, int> _idByState = new() { [initial] = 0 };
        private readonly List<TState> _states = [initial];
        private readonly List<Operation> _classes = [];
        private Operation? _lastClassifiedOperation;

        public override int InitialState => 0;

        public override int Step(int state, int classId)
        {
            var operation = _classes[classId];
            (TState State, string? Result)? after;
            try
            {
                after = apply(_states[state], operation);
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                throw new ModelFailedException(
                    $"The model threw {exception.GetType().Name} at {operation} in state {_states[state]}: {exception.Message}");
            }

            if (after is not { } done || (operation.Outcome == Outcome.Ok && done.Result != operation.Result))
                return Impossible;
            if (_idByState.TryGetValue(done.State, out var number)) return number;
            _idByState.Add(done.State, number = _states.Count);
            _states.Add(done.State);
            return number;
        }

        public override string Describe(int state) => $"is in state {_states[state]}";

        /// <summary>
        /// The function may look at everything except the times and the result, so all of that is
        /// part of the meaning.
        /// </summary>
        protected override OperationClass Classify(Operation operation)
        {
            _lastClassifiedOperation = operation;
            return base.Classify(operation) with { Function = operation.Function, Client = operation.Client };
        }

        /// <summary>
        /// No meaning is pure, because we can't tell whether the reader's function changes a state.
        /// </summary>
        protected override bool RegisterClass(OperationClass operationClass)
        {
            _classes.Add(_lastClassifiedOperation!);
            return false;
        }
    }
}

/// <summary>A reader's model threw an exception.</summary>
internal sealed class ModelFailedException(string message) : Exception(message);
