using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>One thread of a group, with its next step and its vector clock.</summary>
internal sealed class GroupThread(ThreadGroup group, string name, int number, Rng random)
{
    public ThreadGroup Group => group;

    public string Name => name;

    /// <summary>The thread's key in vector clocks: its number in the group.</summary>
    public NodeId Id { get; } = $"{number}";

    public Rng Random => random;

    /// <summary>For each thread, the steps that happen before this thread's next step.</summary>
    public VectorClock Clock { get; private set; } = VectorClock.Empty;

    /// <summary>The thread's next step; null while its code runs, and after it has ended.</summary>
    public ThreadStep? NextStep { get; set; }

    public bool HasEnded { get; set; }

    /// <summary>Whether the whole group ends with it.</summary>
    public bool IsMain { get; init; }

    public void TickClock() => Clock = Clock.Tick(Id);

    public void MergeClock(VectorClock other) => Clock = Clock.Merge(other);

    public override string ToString() => name;
}

/// <summary>The condition that a step must wait for.</summary>
/// <param name="IsMet">Whether the step may happen now.</param>
/// <param name="Describe">The end of the sentence “T1 waits for …”.</param>
internal sealed record WaitCondition(Func<bool> IsMet, Func<string> Describe);

/// <summary>
/// A thread's next step. When its turn comes, the step happens, and the thread's code runs up to
/// the following step.
/// </summary>
internal abstract class ThreadStep(
    GroupThread thread, StepKind kind, string description, SharedObject? target, bool isWrite, WaitCondition? wait)
    : AtomicStep
{
    public GroupThread Thread => thread;

    public StepKind Kind => kind;

    public string Description => description;

    /// <summary>The time that the thread sleeps before the step.</summary>
    public TimeSpan SleepTime { get; init; }

    public bool IsReady => wait is null || wait.IsMet();

    public string WaitsFor => wait?.Describe() ?? "its turn";

    public override void Execute() => thread.Group.ExecuteStep(this);

    /// <summary>
    /// Two steps can change places unless they touch one object and one of them changes it. A step
    /// of the main thread never can, because it may end the run.
    /// </summary>
    public override bool CommutesWith(AtomicStep other) =>
        other is ThreadStep step && !thread.IsMain && !step.Thread.IsMain && !step.ConflictsWith(target, isWrite);

    /// <summary>Performs the step, and returns its result, such as a value that was read.</summary>
    public abstract object? ApplyEffect();

    /// <summary>Resumes the thread's code.</summary>
    public abstract void ResumeThread();

    private bool ConflictsWith(SharedObject? other, bool isOtherWrite) =>
        target is not null && target == other && (isWrite || isOtherWrite);
}

/// <summary>A step that returns a result to its thread.</summary>
internal sealed class ThreadStep<T>(
    GroupThread thread,
    StepKind kind,
    string description,
    SharedObject? target,
    Func<GroupThread, T> effect,
    bool isWrite,
    WaitCondition? wait)
    : ThreadStep(thread, kind, description, target, isWrite, wait)
{
    private readonly TaskCompletionSource<T> _result = new();
    private T _value = default!;
    private Exception? _exception;

    public Task<T> Task => _result.Task;

    public override object? ApplyEffect()
    {
        try
        {
            _value = effect(Thread);
            return _value;
        }
        catch (Exception exception)
        {
            // The exception is rethrown in the thread's code, which may catch it.
            _exception = exception;
            return exception.Message;
        }
    }

    public override void ResumeThread()
    {
        if (_exception is null) _result.SetResult(_value);
        else _result.SetException(_exception);
    }
}
