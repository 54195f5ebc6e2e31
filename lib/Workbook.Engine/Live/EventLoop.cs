using System.Diagnostics;
using Workbook.Sim;

namespace Workbook.Live;

/// <summary>
/// The single thread of a live node. It runs posted code and timers, one at a time. It is the
/// synchronization context of the process, so <c>async</c> code resumes on it too.
/// </summary>
internal sealed class EventLoop : SynchronizationContext
{
    private readonly long _startTimestamp = Stopwatch.GetTimestamp();
    private readonly EventQueue _timers = new();
    private readonly Queue<Action> _postedActions = new();
    private readonly object _gate = new();
    private int _threadId;
    private volatile bool _isStopped;

    /// <summary>The time since the node started, on a monotonic clock.</summary>
    public Instant Now => new(Stopwatch.GetElapsedTime(_startTimestamp).Ticks);

    /// <summary>Runs the loop on this thread, until <see cref="Stop"/> or an exception.</summary>
    public void Run()
    {
        _threadId = Environment.CurrentManagedThreadId;
        SetSynchronizationContext(this);
        try
        {
            // One timer, then one post, in turn: neither can keep the other waiting forever.
            while (!_isStopped)
            {
                if (_timers.Peek() is { } timer && timer.Due <= Now)
                {
                    _timers.TakeFirst();
                    timer.Happen();
                }

                var postedCode = WaitForPostedCode();
                postedCode?.Invoke();
            }
        }
        finally
        {
            Stop();
            SetSynchronizationContext(null);
        }
    }

    /// <summary>
    /// Stops the loop after the code that is running now. Any thread may call it.
    /// </summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            _postedActions.Clear();
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>
    /// Runs the code on the loop's thread, unless the loop has stopped. Any thread may call it.
    /// </summary>
    public void Post(Action code)
    {
        lock (_gate)
        {
            if (_isStopped) return;
            _postedActions.Enqueue(code);
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>
    /// Like <see cref="Post(Action)"/>. The task completes when the code has run.
    /// </summary>
    public Task PostAndWait(Action code)
    {
        var completion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            code();
            completion.SetResult();
        });
        return completion.Task;
    }

    public override void Post(SendOrPostCallback code, object? state) => Post(() => code(state));

    public override void Send(SendOrPostCallback code, object? state) =>
        throw new NotSupportedException("A process has one thread; nothing can be run on it from outside.");

    /// <summary>Schedules an event. Only the loop's own thread may call it.</summary>
    public void Schedule(TimeSpan delay, SimEvent simEvent)
    {
        RequireOwnThread();
        _timers.Add(Now + delay, simEvent);
    }

    /// <summary>Schedules an event again, whether it has happened or not.</summary>
    public void Reschedule(TimeSpan delay, SimEvent simEvent)
    {
        RequireOwnThread();
        _timers.Replan(Now + delay, simEvent);
    }

    /// <summary>Cancels a scheduled event.</summary>
    public void Cancel(SimEvent simEvent)
    {
        RequireOwnThread();
        _timers.Cancel(simEvent);
    }

    /// <summary>Throws if the process's code is running on another thread.</summary>
    public void RequireOwnThread()
    {
        if (Environment.CurrentManagedThreadId == _threadId) return;
        throw new InvalidOperationException(
            "A process reached out from a thread that is not its own. Await what runs elsewhere, without ConfigureAwait(false), "
                + "and go on from there.");
    }

    /// <summary>Waits for a post, but not past the next timer; null when there is none.</summary>
    private Action? WaitForPostedCode()
    {
        lock (_gate)
        {
            if (_postedActions.Count == 0 && !_isStopped) Monitor.Wait(_gate, GetMillisecondsToNextTimer());
            return _postedActions.TryDequeue(out var code) ? code : null;
        }
    }

    private int GetMillisecondsToNextTimer()
    {
        if (_timers.Peek() is not { } next) return Timeout.Infinite;
        var milliseconds = Math.Ceiling((next.Due - Now).TotalMilliseconds);
        return (int)Math.Clamp(milliseconds, 0, int.MaxValue);
    }
}

/// <summary>A timer of a live process.</summary>
internal sealed class LiveTimer(EventLoop loop, Action action) : SimEvent
{
    private readonly EventLoop _loop = loop;

    /// <summary>The loop calls this when the timer is due.</summary>
    public override void Happen() => action();

    /// <summary>The timer as its process sees it.</summary>
    public sealed class Handle(LiveTimer timer) : TimerHandle
    {
        public override bool IsPending => timer.IsPlanned;

        public override void Cancel() => timer.Cancel();

        public override void Restart(TimeSpan delay) =>
            timer._loop.Reschedule(SimulatedHost.RequireNonNegative(delay), timer);
    }

    public void Cancel()
    {
        if (IsPlanned) _loop.Cancel(this);
    }
}
