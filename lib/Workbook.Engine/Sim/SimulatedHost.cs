using System.Diagnostics.CodeAnalysis;

namespace Workbook.Sim;

/// <summary>
/// The host of one process, from boot to crash. Everything that the process waits for belongs to
/// its life, and ends with it.
/// </summary>
/// <remarks>
/// It is the synchronization context of the process's <c>async</c> code. A continuation runs at
/// once when the awaited task completes inside this process. Otherwise it goes through the event
/// queue.
/// </remarks>
internal sealed class SimulatedHost(Node node, Rng random, long incarnation) : RunContext(node.Simulation), IHost
{
    private readonly OpenCalls<PendingCall> _calls = new();
    private int _waitingOrders;

    public Process? Process { get; private set; }

    public Node Node => node;

    /// <summary>Whether the process is not one of the library's own.</summary>
    public bool IsReaders => !CodePlace.IsLibrarys(Process?.GetType());

    public NodeId Self => node.Id;

    public long Incarnation => incarnation;

    public Instant Now => node.Clock.Now;

    public Rng Random => random;

    public bool IsRead => !IsAstray && Alive().Simulation.IsRecording;

    public IDisk Disk => Alive().Disk;

    protected override NodeId Owner => node.Id;

    private bool IsAstray => Simulation.IsAstray(node.Id);

    public void Boot(Process process)
    {
        Process = process;
        Simulation.Booting?.Invoke(process);
        process.Boot(this);
    }

    public void End() => IsOver = true;

    /// <summary>
    /// Runs code of this process, and reports its exceptions to the run. Does nothing after a
    /// crash.
    /// </summary>
    public void Enter(Action code)
    {
        if (IsOver) return;
        Simulation.LastRan = node;
        using var visit = Begin();
        try
        {
            code();
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            Failed(exception);
        }
    }

    /// <summary>
    /// Runs code that the script hands to this process. The code waits while the process is paused,
    /// and never overtakes earlier code that waits.
    /// </summary>
    public void Order(Action code)
    {
        if (node.IsPaused || _waitingOrders > 0) Postpone(code);
        else Enter(code);
    }

    public void Deliver(Delivery delivery)
    {
        Simulation.LastRan = node;
        using var visit = Begin();
        try
        {
            if (delivery.Kind == DeliveryKind.Reply) Complete(delivery);
            else Process!.Deliver(delivery.Message, new Sender(this, delivery.From.Id, delivery.Call));
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            Failed(exception);
        }
    }

    public void Send(NodeId to, Message message) => Send(to, message, DeliveryKind.Message, 0);

    public void Reply(NodeId to, long call, Message reply) =>
        Send(to, reply, call == 0 ? DeliveryKind.Message : DeliveryKind.Reply, call, isAnswer: true);

    public Task<Message?> Call(NodeId to, Message request, TimeSpan timeout, RetriedCall? attempts = null)
    {
        if (IsAstray) return new TaskCompletionSource<Message?>().Task;
        if (attempts?.TakeLate() is { } late) return Task.FromResult<Message?>(late);
        var call = new PendingCall(this, attempts is { Number: > 0 } ? attempts.Number : node.NextCall(), to, attempts);
        if (attempts is not null) attempts.Number = call.Number;
        _calls.Add(call.Number, call);
        if (timeout < TimeSpan.MaxValue) Simulation.Plan(AfterOwn(timeout), call);
        Send(to, request, DeliveryKind.Request, call.Number);
        Simulation.Calling?.Invoke(this, call, request);
        return call.Task;
    }

    public TimerHandle After(TimeSpan delay, Action action, string? name)
    {
        var timer = new AlarmEvent(this, action, name);
        if (IsAstray) return timer.Handle;
        Alive();
        Simulation.Plan(AfterOwn(delay), timer);
        return timer.Handle;
    }

    public void Replan(AlarmEvent timer, TimeSpan delay)
    {
        if (IsAstray) return;
        Alive();
        Simulation.Replan(AfterOwn(delay), timer);
    }

    public Task Sleep(TimeSpan length) => WakeAt(AfterOwn(length), isSleep: true);

    public Task Work(TimeSpan cpuTime) => WakeAt(Alive().Processor.Serve(Simulation.Now, Ahead(cpuTime)));

    public Task Transfer(long bytes)
    {
        var length = ServiceQueue.Length(bytes, Alive().DiskBytesPerSecond);
        return WakeAt(node.DiskArm.Serve(Simulation.Now, length + node.DiskDelay));
    }

    public void Spawn(Func<Task> code)
    {
        if (IsAstray) return;
        Alive();
        if (Current == this) Enter(() => Observe(code));
        else Order(() => Observe(code));
    }

    [DoesNotReturn]
    public void Halt(NodeHalted why)
    {
        if (!IsAstray) Alive().Halt(why);
        throw new LifeIsOverException();
    }

    public void Note(TraceKind kind, string text, TraceEvent? happened = null)
    {
        if (IsAstray) return;
        Alive();
        Simulation.Record(kind, node.Id, text, happened);
    }

    /// <summary>
    /// Code that did not complete in place comes back through the event queue, at the same point in
    /// time.
    /// </summary>
    protected override void Resume(Action code) => Simulation.Plan(Simulation.Now, new Continuation(this, code));

    /// <summary>
    /// Ends a call that nobody answered in time; a late answer counts for the next attempt.
    /// </summary>
    public void GiveUp(PendingCall call)
    {
        _calls.GiveUp(call.Number, call);
        Enter(() => call.Complete(null));
    }

    private void Postpone(Action code)
    {
        _waitingOrders++;
        Resume(() =>
        {
            _waitingOrders--;
            code();
        });
    }

    private async void Observe(Func<Task> code) => await code();

    private void Complete(Delivery delivery)
    {
        if (_calls.CompletedBy(delivery.From.Id, delivery.Call, delivery.Message) is not { } call) return;
        Simulation.Cancel(call);
        call.Complete(delivery.Message);
    }

    private void Send(NodeId to, Message message, DeliveryKind kind, long call, bool isAnswer = false)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (IsAstray) return;
        Simulation.Network.Send(new Delivery(Alive().Links[to], message, kind, call) { IsAnswer = isAnswer });
    }

    private Task WakeAt(Instant time, bool isSleep = false)
    {
        var wake = new WakeUp(this, isSleep);
        if (IsAstray) return wake.Task;
        Alive();
        Simulation.Plan(time, wake);
        return wake.Task;
    }

    private void Failed(Exception exception)
    {
        // After a crash, running code stops at its next call to the host. That is not a failure.
        if (IsOver && exception is LifeIsOverException) return;
        Simulation.Fail(node.Id, exception);
    }

    /// <summary>
    /// The point in true time at which that much time has passed on the node's own clock.
    /// </summary>
    private Instant AfterOwn(TimeSpan length) => Simulation.Now + node.Clock.TrueLength(Ahead(length));

    private Node Alive() => IsOver ? throw new LifeIsOverException() : node;

    internal static TimeSpan Ahead(TimeSpan length) => length >= TimeSpan.Zero
        ? length
        : throw new ArgumentOutOfRangeException(
            nameof(length), length, "Time only goes forward; give a length of 0 or more.");
}

/// <summary>
/// Thrown in the code of a process that crashed in the middle of a handler, so that it stops there.
/// </summary>
internal sealed class LifeIsOverException()
    : Exception("This process has crashed, and a restart makes a new one: ask the cluster or the run for it again.");
