namespace Workbook.Check;

/// <summary>
/// The meaning of an operation to a model. A search treats operations with the same meaning alike,
/// regardless of their times.
/// </summary>
/// <param name="Function">The function, under the one name that the model knows it by.</param>
/// <param name="Expected">The value that a compare-and-set expects.</param>
/// <param name="Result">The result, if it is known.</param>
/// <param name="IsResultKnown">Whether the result is known; where it is not, whatever the model returns
/// will do.</param>
internal readonly record struct OperationClass(
    string Function, string? Argument, string? Expected, string? Result, bool IsResultKnown)
{
    /// <summary>The client, for the few models that depend on it.</summary>
    public string? Client { get; init; }

    /// <summary>Whether nobody ever sees the argument. All such arguments count as equal.</summary>
    public bool IsUnobserved { get; init; }
}

/// <summary>
/// The value that an operation read and the value that it wrote, for an object whose values replace
/// each other.
/// </summary>
/// <param name="Reads">Whether it saw a value.</param>
/// <param name="ValueRead">The value it saw; null for nothing.</param>
/// <param name="Writes">Whether it left a value.</param>
/// <param name="ValueWritten">The value it left.</param>
internal readonly record struct Access(bool Reads, string? ValueRead, bool Writes, string? ValueWritten);

/// <summary>
/// A model and the operations of one object, as small integers: states are numbered as they are
/// first reached, meanings as they are first met. A search knows nothing else.
/// </summary>
internal abstract class StateSpace
{
    public const int Impossible = -1;

    private readonly Dictionary<OperationClass, int> _idByClass = new(OperationClassComparer.Instance);
    private readonly List<bool> _isReadOnly = [];

    /// <summary>The number of the state that the object starts in.</summary>
    public abstract int InitialState { get; }

    /// <summary>The number of meanings.</summary>
    public int ClassCount => _isReadOnly.Count;

    /// <summary>The number of an operation's meaning.</summary>
    public int InternClass(Operation operation)
    {
        var operationClass = Classify(operation);
        if (_idByClass.TryGetValue(operationClass, out var number)) return number;
        _idByClass.Add(operationClass, number = _isReadOnly.Count);
        _isReadOnly.Add(RegisterClass(operationClass));
        return number;
    }

    /// <summary>
    /// Whether operations of this meaning leave the object as it is in every state in which they
    /// are possible.
    /// </summary>
    public bool IsReadOnly(int meaning) => _isReadOnly[meaning];

    /// <summary>
    /// Whether an optional operation of this meaning can make another one possible. If not, it is
    /// left out.
    /// </summary>
    public virtual bool MayEnableOthers(int meaning) => true;

    /// <summary>
    /// A state that only certain operations lead out of, and in which certain others are
    /// impossible; <see cref="Impossible"/> when the model has none. Models that have one also say
    /// which states may grow into which, and so what a search need not try.
    /// </summary>
    public virtual int UnobservedState => Impossible;

    /// <summary>Whether operations of this meaning may lead out of the hopeless state.</summary>
    public virtual bool IsBlindWrite(int meaning) => true;

    /// <summary>
    /// Whether operations of this meaning may lead from one of the other states to one that it does
    /// not grow into.
    /// </summary>
    public virtual bool MayOverwrite(int meaning) => true;

    /// <summary>
    /// Whether operations of this meaning are possible in one state only, which is not the hopeless
    /// one.
    /// </summary>
    public virtual bool IsObservation(int meaning) => false;

    /// <summary>
    /// Whether the state is, or may grow into, the one in which an operation of this meaning is
    /// possible.
    /// </summary>
    public virtual bool MayReach(int state, int meaning) => true;

    /// <summary>
    /// The state after an operation of that meaning; <see cref="Impossible"/> when it could not
    /// have returned what it did.
    /// </summary>
    public abstract int Step(int state, int meaning);

    /// <summary>A state in words, for reasons: <c>holds 3</c>, <c>is held by c1</c>.</summary>
    public abstract string Describe(int state);

    /// <summary>The operation's meaning. A model leaves out the fields that it ignores.</summary>
    protected virtual OperationClass Classify(Operation operation) =>
        new(
            FunctionNames.Name(operation),
            operation.Argument,
            operation.Expected,
            operation.Outcome == Outcome.Ok ? operation.Result : null,
            operation.Outcome == Outcome.Ok);

    /// <summary>Registers the next meaning, and returns whether it is pure.</summary>
    protected abstract bool RegisterClass(OperationClass meaning);
}
