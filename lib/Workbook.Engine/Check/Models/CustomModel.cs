namespace Workbook.Check;

/// <summary>
/// A model that a user wrote: an initial state, and a step function.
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

        // One operation of each class, which represents all of them.
        private readonly List<Operation> _classes = [];
        private Operation? _lastClassifiedOperation;

        public override int InitialState => 0;

        public override int Step(int state, int classId)
        {
            var operation = _classes[classId];
            if (ApplyOperation(_states[state], operation) is not { } step) return Impossible;
            if (operation.Outcome == Outcome.Ok && step.Result != operation.Result) return Impossible;
            return InternState(step.State);
        }

        public override string Describe(int state) => $"is in state {_states[state]}";

        /// <summary>
        /// Operations of one class must look alike to the user's step function. It may look at the
        /// client and at the function's exact spelling, so both are part of the class.
        /// </summary>
        protected override OperationClass Classify(Operation operation)
        {
            // If this class is new, RegisterClass is called next, and stores the operation.
            _lastClassifiedOperation = operation;
            return base.Classify(operation) with { Function = operation.Function, Client = operation.Client };
        }

        /// <summary>
        /// No class is read-only, because we can't tell whether the function changes a state.
        /// </summary>
        protected override bool RegisterClass(OperationClass operationClass)
        {
            _classes.Add(_lastClassifiedOperation!);
            return false;
        }

        private (TState State, string? Result)? ApplyOperation(TState state, Operation operation)
        {
            try
            {
                return apply(state, operation);
            }
            catch (Exception exception) when (exception is not OutOfMemoryException)
            {
                throw new ModelFailedException(
                    $"The model threw {exception.GetType().Name} at {operation} in state {state}: {exception.Message}");
            }
        }

        private int InternState(TState state)
        {
            if (_idByState.TryGetValue(state, out var id)) return id;

            id = _states.Count;
            _idByState.Add(state, id);
            _states.Add(state);
            return id;
        }
    }
}

/// <summary>A user's model threw an exception.</summary>
internal sealed class ModelFailedException(string message) : Exception(message);
