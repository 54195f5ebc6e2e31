using System.Diagnostics.CodeAnalysis;

namespace Workbook.Sim;

/// <summary>
/// The host of one process, from boot to crash. Everything that the process waits for belongs to
/// this host, and ends with it.
/// </summary>
/// <remarks>
/// It is the synchronization context of the process's <c>async</c> code. A continuation runs at
/// once when the awaited task completes inside this process. Otherwise it goes through the event
/// queue.
/// </remarks>
internal sealed class SimulatedHost(Node node, Rng random, long incarnation) : RunContext(node.Simulation), IHost
{
    /// <summary>Code that has swallowed its crash this often is in a loop of retries.</summary>
    private const int MaxSwallowedCrashes = 1_000;

    private readonly OpenCalls<PendingCall> _calls = new();
    private int _postponedCount;
    private int _refusedCallCount;

    /// <summary>Whether the class of the process, or of one of its layers, is a reader's.</summary>
    private bool _hasUserClass;

    /// <summary>
    /// Whether the calling code belongs to a process that has crashed. A crash inside a handler is
    /// an exception, so a <c>catch</c> or an <c>async</c> method can swallow it and run on.
    /// </summary>
    public static bool HasCallerCrashed => Current is SimulatedHost { IsOver: true };

    public Process? Process { get; private set; }

    public Node Node => node;

    /// <summary>Whether the process, or one of its layers, is not the library's own.</summary>
    public bool RunsUserCode => Process?.HasUserCode ?? true;

    /// <summary>Whether it sends copies even of the library's messages, as an edited system must.</summary>
    public bool CopiesMessages { get; set; }

    public NodeId Self => node.Id;

    public long Incarnation => incarnation;

    public Instant Now => node.Clock.Now;

    public Rng Random => random;

    public bool IsTraced => MayAct() && Simulation.IsRecording;

    public IDisk Disk => field ??= new ProcessDisk(this);

    protected override NodeId Owner => node.Id;

    /// <summary>
    /// Every call that has an effect asks this first. False means that the call is ignored, and a
    /// wait never ends. That stops code which has left the run's thread, and code which catches its
    /// crash again and again.
    /// </summary>
    /// <exception cref="ProcessCrashedException">The process has crashed.</exception>
    public bool MayAct()
    {
        if (Simulation.HasEscaped(node.Id)) return false;
        if (!IsOver) return true;

        var isOwnCode = Current == this;
        if (isOwnCode && _refusedCallCount == MaxSwallowedCrashes) return false;
        if (isOwnCode) _refusedCallCount++;
        throw new ProcessCrashedException();
    }

    public void Boot(Process process)
    {
        Process = process;
        Simulation.BeforeBoot?.Invoke(process);
        process.Boot(this);
    }

    /// <summary>
    /// Takes note that a reader's class is about to start, as the process or as a layer.
    /// </summary>
    public void AddUserClass(Type type)
    {
        _hasUserClass = true;
        if (!node.UserClasses.Contains(type)) node.UserClasses = [.. node.UserClasses, type];
        Simulation.BeforeUserClassStarts?.Invoke(type);
    }

    public bool WaitsFor(NodeId callee) => _calls.WaitsFor(callee);

    /// <inheritdoc cref="OpenCalls{TCall}.Find"/>
    public PendingCall? FindCall(long number) => _calls.Find(number);

    public void End()
    {
        IsOver = true;
        Simulation.OpenScripts.RemoveAllOf(node.Id);
        Simulation.OpenRequests.RemoveAll(request => !request.IsOpen);
    }

    /// <summary>
    /// Runs code of this process, and reports its exceptions to the run. Does nothing after a
    /// crash.
    /// </summary>
    public void RunCode(Action code)
    {
        if (IsOver) return;
        Simulation.LastActiveNode = node;
        using var scope = BeginScope();
        try
        {
            code();
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            ReportException(exception);
        }
    }

    /// <summary>
    /// Runs code that the script hands to this process. The code waits while the process is paused,
    /// and never overtakes earlier code that waits.
    /// </summary>
    public void RunOrPostpone(Action code)
    {
        if (node.IsPaused || _postponedCount > 0) Postpone(code);
        else RunCode(code);
    }

    public void Deliver(Delivery delivery)
    {
        Simulation.LastActiveNode = node;
        using var scope = BeginScope();
        try
        {
            // A reader's code may change what it gets, but a duplicate and the trace need the
            // original.
            var message = _hasUserClass ? MessageCopier.Copy(delivery.Message) : delivery.Message;
            if (delivery.Kind == DeliveryKind.Reply) CompleteCall(delivery, message);
            else Process!.Deliver(message, new Sender(this, delivery.From.Id, delivery.CallNumber));
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            ReportException(exception);
        }
    }

    public void Send(NodeId to, Message message) => Send(to, message, DeliveryKind.Message, call: 0);

    public void Reply(NodeId to, long call, Message reply)
    {
        var kind = call == 0 ? DeliveryKind.Message : DeliveryKind.Reply;
        Send(to, reply, kind, call, isAnswer: true);
    }

    public Task<Message?> Call(NodeId to, Message request, TimeSpan timeout, AttemptGroup? attempts = null)
    {
        if (!MayAct()) return new TaskCompletionSource<Message?>().Task;
        if (attempts?.TakeLateReply() is { } lateReply) return Task.FromResult<Message?>(lateReply);

        // All attempts of a request share one call number, so a reply to any of them matches.
        var number = attempts is { Number: > 0 } ? attempts.Number : node.TakeCallNumber();
        var call = new PendingCall(this, number, to, attempts);
        if (attempts is not null) attempts.Number = call.NumberOnLink;
        _calls.Add(call.NumberOnLink, call);

        if (timeout < TimeSpan.MaxValue) Simulation.Plan(ToDueTime(timeout), call);
        Send(to, request, DeliveryKind.Request, call.NumberOnLink);
        return call.Task;
    }

    public TimerHandle After(TimeSpan delay, Action action, string? name)
    {
        var timer = new AlarmEvent(this, action, name);
        if (MayAct()) Simulation.Plan(ToDueTime(delay), timer);
        return timer.Handle;
    }

    public void Replan(AlarmEvent timer, TimeSpan delay)
    {
        if (MayAct()) Simulation.Replan(ToDueTime(delay), timer);
    }

    public Task Sleep(TimeSpan length) => WakeAt(ToDueTime(length), isSleep: true);

    public Task Work(TimeSpan cpuTime)
    {
        if (!MayAct()) return new TaskCompletionSource().Task;
        var doneAt = node.Processor.Serve(Simulation.Now, RequireNonNegative(cpuTime));
        return WakeAt(doneAt);
    }

    public Task Transfer(long bytes)
    {
        if (!MayAct()) return new TaskCompletionSource().Task;
        var length = ServiceQueue.ComputeServiceTime(bytes, node.DiskBytesPerSecond);
        if (node.DiskDelayOfFaults > TimeSpan.Zero) Simulation.FaultMeter.Add(FaultEffect.BadDisk);
        var doneAt = node.DiskQueue.Serve(Simulation.Now, length + node.TotalDiskDelay);
        return WakeAt(doneAt);
    }

    public void Spawn(Func<Task> code)
    {
        if (!MayAct()) return;
        var isCalledByOwnProcess = Current == this;
        if (isCalledByOwnProcess) RunCode(() => StartTask(code));
        else RunOrPostpone(() => StartTask(code));

        // A crash in the new task stops its caller, too.
        if (isCalledByOwnProcess && IsOver) throw new ProcessCrashedException();
    }

    [DoesNotReturn]
    public void Halt(NodeHalted why)
    {
        if (MayAct()) node.Halt(why);
        throw new ProcessCrashedException();
    }

    public void Note(TraceKind kind, string text, TraceEvent? happened = null)
    {
        if (MayAct()) Simulation.Record(kind, node.Id, text, happened);
    }

    /// <summary>
    /// Code that did not complete in place comes back through the event queue, at the same point in
    /// time.
    /// </summary>
    protected override void ScheduleContinuation(Action code) =>
        Simulation.Plan(Simulation.Now, new Continuation(this, code));

    /// <summary>
    /// Ends a call that nobody answered in time; a late answer counts for the next attempt.
    /// </summary>
    public void GiveUp(PendingCall call)
    {
        _calls.GiveUp(call.NumberOnLink, call);
        RunCode(() => call.Complete(reply: null));
    }

    private void Postpone(Action code)
    {
        _postponedCount++;
        ScheduleContinuation(() =>
        {
            _postponedCount--;
            code();
        });
    }

    /// <summary>An <c>async void</c> method posts its exception to this context.</summary>
    private async void StartTask(Func<Task> code) => await code();

    private void CompleteCall(Delivery delivery, Message reply)
    {
        var call = _calls.MatchReply(delivery.From.Id, delivery.CallNumber, reply);
        if (call is null) return;
        Simulation.Cancel(call);
        call.Complete(reply);
    }

    private void Send(NodeId to, Message message, DeliveryKind kind, long call, bool isAnswer = false)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (!MayAct()) return;
        var link = node.Links[to];

        // The library's processes never change a message of their own, so they need no copy.
        var needsCopy = _hasUserClass || CopiesMessages || !MessageLayout.Of(message).IsLibraryType;
        if (needsCopy) message = MessageCopier.Copy(message);
        Simulation.Network.Send(new Delivery(link, message, kind, call) { IsAnswer = isAnswer });
    }

    private Task WakeAt(Instant time, bool isSleep = false)
    {
        var wake = new WakeUp(this, isSleep);
        if (!MayAct()) return wake.Task;
        Simulation.CountWait();
        Simulation.Plan(time, wake);
        return wake.Task;
    }

    private void ReportException(Exception exception)
    {
        // After a crash, running code stops at its next call to the host. That is no failure, and
        // neither is whatever it throws on its way out.
        if (!IsOver) Simulation.Fail(node.Id, exception);
    }

    /// <summary>
    /// The point in true time at which that much time has passed on the node's own clock.
    /// </summary>
    private Instant ToDueTime(TimeSpan length) =>
        Simulation.Now + node.Clock.ToTrueLength(RequireNonNegative(length));

    internal static TimeSpan RequireNonNegative(TimeSpan length) => length >= TimeSpan.Zero
        ? length
        : throw new ArgumentOutOfRangeException(paramName: null, "Time only goes forward; give a length of 0 or more.");
}

/// <summary>
/// Thrown in the code of a process that crashed in the middle of a handler, so that it stops there.
/// </summary>
internal sealed class ProcessCrashedException()
    : Exception("This process has crashed, and a restart makes a new one: ask the cluster or the run for it again.");
