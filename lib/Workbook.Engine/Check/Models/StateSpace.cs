namespace Workbook.Check;

/// <summary>
/// An equivalence class of operations: those that a model can't tell apart. A search treats them
/// alike, regardless of their times.
/// </summary>
/// <param name="Function">The function, under the one name that the model knows it by.</param>
/// <param name="Expected">The value that a compare-and-set expects.</param>
/// <param name="Result">The result, if it is known.</param>
/// <param name="IsResultKnown">If false, any result of the model matches.</param>
internal readonly record struct OperationClass(
    string Function, string? Argument, string? Expected, string? Result, bool IsResultKnown)
{
    /// <summary>The client, for the few models that depend on it.</summary>
    public string? Client { get; init; }

    /// <summary>Whether nobody ever sees the argument. All such arguments count as equal.</summary>
    public bool IsUnobserved { get; init; }

    /// <summary>The class of an operation that expects nothing and returns nothing.</summary>
    public static OperationClass OfUpdate(string function, string? argument) =>
        new(function, argument, Expected: null, Result: null, IsResultKnown: true);
}

/// <summary>
/// The value that an operation read from a register or a key, and the value that it wrote there.
/// </summary>
/// <param name="Reads">Whether it saw a value.</param>
/// <param name="ValueRead">The value it saw; null for nothing.</param>
/// <param name="Writes">Whether it left a value.</param>
/// <param name="ValueWritten">The value it left.</param>
internal readonly record struct Access(bool Reads, string? ValueRead, bool Writes, string? ValueWritten)
{
    public static Access OfRead(string? value) => new(Reads: true, value, Writes: false, ValueWritten: null);

    public static Access OfWrite(string? value) => new(Reads: false, ValueRead: null, Writes: true, value);

    public static Access OfSwap(string? expected, string? value) => new(Reads: true, expected, Writes: true, value);
}

/// <summary>
/// A model and the operations of one object, as small integers. States are numbered as they are
/// first reached, and operation classes as they are first met. A search knows nothing else.
/// </summary>
internal abstract class StateSpace
{
    /// <summary>Takes the place of a state when an operation can't happen.</summary>
    public const int Impossible = -1;

    private readonly Dictionary<OperationClass, int> _idByClass = new(OperationClassComparer.Instance);
    private readonly List<bool> _isReadOnly = [];

    /// <summary>The number of the state that the object starts in.</summary>
    public abstract int InitialState { get; }

    /// <summary>The number of operation classes.</summary>
    public int ClassCount => _isReadOnly.Count;

    /// <summary>The id of an operation's class. A new class gets the next id.</summary>
    public int InternClass(Operation operation)
    {
        var operationClass = Classify(operation);
        if (_idByClass.TryGetValue(operationClass, out var classId)) return classId;

        classId = ClassCount;
        _idByClass.Add(operationClass, classId);
        var isReadOnly = RegisterClass(operationClass);
        _isReadOnly.Add(isReadOnly);
        return classId;
    }

    /// <summary>Whether operations of this class never change the state.</summary>
    public bool IsReadOnly(int classId) => _isReadOnly[classId];

    /// <summary>
    /// Whether an unanswered operation of this class can make another operation possible. If not,
    /// the search assumes that it never happened.
    /// </summary>
    public virtual bool MayEnableOthers(int classId) => true;

    /// <summary>
    /// The one state for all values that no operation sees; <see cref="Impossible"/> if the model
    /// has none. If it has one, <see cref="Lookahead"/> prunes the search with the next four
    /// methods.
    /// </summary>
    public virtual int UnobservedState => Impossible;

    /// <summary>
    /// Whether operations of this class write without looking at the old value. Only they can lead
    /// out of the unobserved state.
    /// </summary>
    public virtual bool IsBlindWrite(int classId) => true;

    /// <summary>
    /// Whether operations of this class may replace an observed state, rather than keep it or
    /// append to it.
    /// </summary>
    public virtual bool MayOverwrite(int classId) => true;

    /// <summary>
    /// Whether operations of this class are possible in one state only, as a read is. That is never
    /// the unobserved state.
    /// </summary>
    public virtual bool IsObservation(int classId) => false;

    /// <summary>
    /// Whether the state is, or may grow into, the one that an observation of this class needs.
    /// </summary>
    public virtual bool MayReach(int state, int classId) => true;

    /// <summary>
    /// The state after an operation of that class; <see cref="Impossible"/> when it could not have
    /// returned what it did.
    /// </summary>
    public abstract int Step(int state, int classId);

    /// <summary>A state in words, for reasons: <c>holds 3</c>, <c>is held by c1</c>.</summary>
    public abstract string Describe(int state);

    /// <summary>The operation's class. A model leaves out the fields that it ignores.</summary>
    protected virtual OperationClass Classify(Operation operation) =>
        new(
            FunctionNames.Normalize(operation),
            operation.Argument,
            operation.Expected,
            Result: operation.Outcome == Outcome.Ok ? operation.Result : null,
            IsResultKnown: operation.Outcome == Outcome.Ok);

    /// <summary>Registers the next class, and returns whether it is read-only.</summary>
    protected abstract bool RegisterClass(OperationClass operationClass);
}
