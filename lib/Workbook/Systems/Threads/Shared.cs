namespace Workbook.Threads;

/// <summary>
/// An object that several threads of a group use. Each operation on it is a step, and must be
/// awaited.
/// </summary>
public abstract class SharedObject
{
    private protected SharedObject(ThreadGroup threads, string name)
    {
        Threads = threads;
        Name = name;
    }

    /// <summary>Its name, for traces and sentences.</summary>
    public string Name { get; }

    private protected ThreadGroup Threads { get; }

    /// <summary><c>“fetched”</c>.</summary>
    public override string ToString() => $"“{Name}”";
}

/// <summary>
/// A variable that several threads share. Each read or write is a step, and other threads may run
/// between any two steps. Two unordered accesses, at least one of them a write, are a
/// <see cref="Race"/>, which is recorded even if it does no harm.
/// </summary>
/// <remarks>
/// Races are found with vector clocks. The variable remembers its last write, and each thread's
/// last read since then. An earlier access happens before a new one if the new thread's clock
/// includes its step. A read is checked against the write, and a write against all of them.
/// </remarks>
/// <typeparam name="T">
/// The value's type: a number, or a collection that is changed in place.
/// </typeparam>
public sealed class Shared<T> : SharedObject
{
    private readonly List<Access> _readsSinceWrite = [];
    private Access? _lastWrite;

    internal Shared(ThreadGroup threads, string name, T value) : base(threads, name) => Value = value;

    /// <summary>
    /// The value, for use before or after a run. Threads must use
    /// <see cref="Read()"/>.
    /// </summary>
    public T Value { get; private set; }

    /// <summary>Reads the variable, in one step.</summary>
    public Task<T> Read() => Read(value => value);

    /// <summary>
    /// Reads a part of the value, in one step: <c>fetched.Read(pages => pages.Contains(url))</c>.
    /// </summary>
    public Task<TPart> Read<TPart>(Func<T, TPart> part) => Threads.TakeStep(StepKind.Read, "reads", this, thread =>
    {
        DetectRaces(thread, _lastWrite);
        _readsSinceWrite.RemoveAll(read => read.Thread == thread);
        _readsSinceWrite.Add(new Access(thread, Threads.Steps, thread.Clock[thread.Id], IsWrite: false));
        return part(Value);
    }, isWrite: false);

    /// <summary>Writes the variable, in one step.</summary>
    public Task Write(T value) =>
        Threads.TakeStep(StepKind.Write, "writes", this, thread => RecordWrite(thread, value));

    /// <summary>
    /// Changes a collection in place, in one step: <c>fetched.Change(pages => pages.Add(url))</c>.
    /// </summary>
    public Task Change(Action<T> change) => Threads.TakeStep(StepKind.Change, "changes", this, thread =>
    {
        change(Value);
        return RecordWrite(thread, Value);
    });

    /// <summary>
    /// Changes a collection and returns a result, in one step: <c>queue.Take(items =>
    /// items.Dequeue())</c>.
    /// </summary>
    public Task<TPart> Take<TPart>(Func<T, TPart> take) => Threads.TakeStep(StepKind.Take, "takes from", this, thread =>
    {
        RecordWrite(thread, Value);
        return take(Value);
    });

    private T RecordWrite(GroupThread thread, T value)
    {
        DetectRaces(thread, [_lastWrite, .. _readsSinceWrite]);
        _readsSinceWrite.Clear();
        _lastWrite = new Access(thread, Threads.Steps, thread.Clock[thread.Id], IsWrite: true);
        Value = value;
        return value;
    }

    private void DetectRaces(GroupThread thread, params ReadOnlySpan<Access?> earlierAccesses)
    {
        foreach (var access in earlierAccesses)
        {
            if (access is null) continue;
            var happensBefore = thread.Clock[access.Thread.Id] >= access.OwnStep;
            if (happensBefore) continue;

            var race = new Race(Name, access.Thread.Name, access.Step, access.IsWrite, thread.Name, Threads.Steps);
            Threads.RecordRace(race);
        }
    }

    /// <summary>
    /// One access, with its step number in the group and in its own thread. Vector clocks count the
    /// thread's own steps.
    /// </summary>
    private sealed record Access(GroupThread Thread, int Step, long OwnStep, bool IsWrite);
}

/// <summary>
/// A data race: two accesses to one variable, at least one of them a write, that no synchronization
/// orders. In another run they may happen in the opposite order.
/// </summary>
/// <param name="First">The thread that came first in this run.</param>
/// <param name="FirstStep">Its step, counted over all threads from 1.</param>
/// <param name="FirstWrites">
/// Whether the first access was a write. If so, the second may be a read or a write.
/// </param>
/// <param name="Second">The thread that came second.</param>
public sealed record Race(string Variable, string First, int FirstStep, bool FirstWrites, string Second, int SecondStep)
{
    /// <summary>One sentence that names the threads, the variable and the steps.</summary>
    public override string ToString()
    {
        var firstVerb = FirstWrites ? "wrote" : "read";
        var secondVerb = FirstWrites ? "used" : "wrote";
        return $"{First} {firstVerb} “{Variable}” in step {FirstStep}, {Second} {secondVerb} it "
            + $"in step {SecondStep}, and nothing orders the two.";
    }
}
