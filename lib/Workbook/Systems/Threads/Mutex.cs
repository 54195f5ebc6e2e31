using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>
/// A lock, like Go's <c>sync.Mutex</c>: one thread holds it at a time, and the others wait. It
/// protects data only by convention.
/// </summary>
public sealed class Mutex : SharedObject
{
    /// <summary>Covers all steps before the last unlock, for the race detector.</summary>
    private VectorClock _clock = VectorClock.Empty;
    private GroupThread? _owner;

    internal Mutex(ThreadGroup threads, string name) : base(threads, name)
    {
    }

    internal bool IsFree => _owner is null;

    internal string HolderDescription => $"{this}, which {_owner} holds";

    /// <summary>
    /// Waits until the lock is free, and takes it. A thread that takes it twice waits forever.
    /// </summary>
    public Task Lock()
    {
        var wait = new WaitCondition(() => IsFree, () => HolderDescription);
        return Threads.TakeStep(StepKind.Lock, "locks", this, Acquire, wait: wait);
    }

    /// <summary>Releases the lock.</summary>
    /// <exception cref="InvalidOperationException">The thread does not hold the lock.</exception>
    public Task Unlock() => Threads.TakeStep(StepKind.Unlock, "unlocks", this, thread => Release(thread, "unlocks"));

    internal void Acquire(GroupThread thread)
    {
        _owner = thread;
        thread.MergeClock(_clock);
    }

    /// <summary>Frees the lock. The action is the verb for the error message.</summary>
    internal void Release(GroupThread thread, string action)
    {
        if (_owner != thread)
            throw new InvalidOperationException($"{thread} {action} {this} without having it: lock it first.");
        _clock = _clock.Merge(thread.Clock);
        _owner = null;
    }
}

/// <summary>
/// A condition variable: threads sleep here until the data under a lock changes. It is Go's
/// <c>sync.Cond</c>, or .NET's <c>Monitor.Wait</c> and <c>Pulse</c>. A signal is lost if no thread
/// is waiting.
/// </summary>
public sealed class Condition : SharedObject
{
    private readonly Mutex _mutex;
    private readonly Queue<Waiter> _waiters = new();

    internal Condition(ThreadGroup threads, Mutex mutex, string name) : base(threads, name) => _mutex = mutex;

    /// <summary>
    /// Releases the lock and sleeps until a signal, then takes the lock again. Another thread may
    /// get the lock first, so check the condition again afterwards.
    /// </summary>
    /// <exception cref="InvalidOperationException">The thread does not hold the lock.</exception>
    public async Task Wait()
    {
        var waiter = new Waiter();
        await Threads.TakeStep(StepKind.Wait, $"waits on {this} and frees", _mutex, thread =>
        {
            _mutex.Release(thread, $"waits for {this} under");
            _waiters.Enqueue(waiter);
        });

        var wait = new WaitCondition(
            () => waiter.SignalClock is not null && _mutex.IsFree,
            () => waiter.SignalClock is null ? $"a signal on {this}" : _mutex.HolderDescription);
        await Threads.TakeStep(StepKind.Wake, "wakes and locks", _mutex, RetakeLock, wait: wait);

        void RetakeLock(GroupThread thread)
        {
            thread.MergeClock(waiter.SignalClock!);
            _mutex.Acquire(thread);
        }
    }

    /// <summary>Wakes the thread that has waited longest, if there is one.</summary>
    public Task Signal() =>
        Threads.TakeStep(StepKind.Signal, $"signals {this} of", _mutex, thread => WakeWaiters(thread, maxCount: 1));

    /// <summary>Wakes all waiting threads.</summary>
    public Task Broadcast() => Threads.TakeStep(
        StepKind.Signal, $"signals all at {this} of", _mutex, thread => WakeWaiters(thread, _waiters.Count));

    private void WakeWaiters(GroupThread thread, int maxCount)
    {
        var count = Math.Min(maxCount, _waiters.Count);
        for (var i = 0; i < count; i++)
        {
            var waiter = _waiters.Dequeue();
            waiter.SignalClock = thread.Clock;
        }
    }

    private sealed class Waiter
    {
        /// <summary>The clock of the thread that signaled; null before the signal.</summary>
        public VectorClock? SignalClock { get; set; }
    }
}

/// <summary>
/// Counts unfinished tasks, and lets a thread wait until none is left, like Go's
/// <c>sync.WaitGroup</c>.
/// </summary>
public sealed class WaitGroup : SharedObject
{
    /// <summary>Covers all steps before each <c>Done</c>, for the race detector.</summary>
    private VectorClock _clock = VectorClock.Empty;
    private int _count;

    internal WaitGroup(ThreadGroup threads, string name) : base(threads, name)
    {
    }

    /// <summary>
    /// Adds to the count. Call it before you start a thread, or a waiter may find 0 and go on.
    /// </summary>
    public Task Add(int count) => Threads.TakeStep(StepKind.AddToGroup, "adds to", this, _ =>
    {
        _count += count;
        return _count;
    });

    /// <summary>Subtracts 1 from the count.</summary>
    /// <exception cref="InvalidOperationException">The count is already 0.</exception>
    public Task Done() => Threads.TakeStep(StepKind.LeaveGroup, "is done with one of", this, thread =>
    {
        if (_count == 0)
            throw new InvalidOperationException(
                $"{thread} is done with one of {this}, of which none is left: add to it first.");
        _clock = _clock.Merge(thread.Clock);
        _count--;
        return _count;
    });

    /// <summary>Waits until the count is 0.</summary>
    public Task Wait() => Threads.TakeStep(
        StepKind.WaitForGroup,
        "has waited for",
        this,
        thread => thread.MergeClock(_clock),
        isWrite: false,
        wait: new(() => _count == 0, DescribeWait));

    private string DescribeWait()
    {
        var verb = _count == 1 ? "is" : "are";
        return $"{this}, of which {_count} {verb} not done";
    }
}
