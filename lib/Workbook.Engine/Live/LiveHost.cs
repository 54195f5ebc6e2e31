using System.Diagnostics.CodeAnalysis;
using Workbook.Sim;

namespace Workbook.Live;

/// <summary>The host of a process in the real world: real time, sockets and files.</summary>
internal sealed class LiveHost : IHost
{
    /// <summary>The call number of a message that expects no reply.</summary>
    private const long NoCall = 0;

    private readonly OpenCalls<PendingCall> _calls = new();
    private readonly EventLoop _loop;
    private readonly LiveNetwork _network;
    private readonly LiveDisk? _disk;
    private readonly Process _process;
    private readonly Action<TraceKind, string> _log;

    // It starts at random, so that a late reply to a dead node matches no call of its successor.
    private long _lastCallNumber = System.Random.Shared.NextInt64(long.MaxValue / 2);

    public LiveHost(
        EventLoop loop,
        LiveNetwork network,
        LiveDisk? disk,
        Rng random,
        Process process,
        Action<TraceKind, string> log)
    {
        _loop = loop;
        _network = network;
        _disk = disk;
        _process = process;
        _log = log;
        Random = random;
        network.Deliver = Deliver;
    }

    private sealed class PendingCall(NodeId to, AttemptGroup? attempts) : IOpenCall
    {
        public NodeId To => to;

        /// <summary>
        /// The state that all attempts of a retried request share; null for a single attempt.
        /// </summary>
        public AttemptGroup? Attempts => attempts;

        public TaskCompletionSource<Message?> Reply { get; } = new();

        public LiveTimer? Timeout { get; set; }

        public bool IsOver => Reply.Task.IsCompleted;
    }

    /// <summary>The time of the boot, in milliseconds since 1970.</summary>
    public long Incarnation { get; } = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public NodeId Self => _network.Self;

    public Instant Now => _loop.Now;

    public Rng Random { get; }

    public bool IsTraced => true;

    public IDisk Disk
    {
        get
        {
            _loop.RequireOwnThread();
            return _disk ?? throw new InvalidOperationException($"{Self} has no disk: start its node with a folder.");
        }
    }

    public void Send(NodeId to, Message message) => Send(to, message, DeliveryKind.Message, NoCall);

    public void Reply(NodeId to, long call, Message reply) =>
        Send(to, reply, call == NoCall ? DeliveryKind.Message : DeliveryKind.Reply, call);

    public Task<Message?> Call(NodeId to, Message request, TimeSpan timeout, AttemptGroup? attempts = null)
    {
        if (attempts?.TakeLateReply() is { } lateReply) return Task.FromResult<Message?>(lateReply);

        var number = AssignCallNumber(attempts);
        var call = new PendingCall(to, attempts);
        call.Timeout = new LiveTimer(_loop, () => TimeOutCall(number, call));
        if (timeout < TimeSpan.MaxValue) _loop.Schedule(SimulatedHost.RequireNonNegative(timeout), call.Timeout);
        _calls.Add(number, call);
        Send(to, request, DeliveryKind.Request, number);
        return call.Reply.Task;
    }

    [DoesNotReturn]
    public void Halt(NodeHalted why) => throw new InvalidOperationException($"{Self} {why}");

    public TimerHandle After(TimeSpan delay, Action action, string? name)
    {
        var timer = new LiveTimer(_loop, () =>
        {
            if (name is not null) _log(TraceKind.Timer, name);
            action();
        });
        _loop.Schedule(SimulatedHost.RequireNonNegative(delay), timer);
        return new LiveTimer.Handle(timer);
    }

    public Task Sleep(TimeSpan length)
    {
        var wakeUp = new TaskCompletionSource();
        _loop.Schedule(SimulatedHost.RequireNonNegative(length), new LiveTimer(_loop, wakeUp.SetResult));
        return wakeUp.Task;
    }

    /// <summary>
    /// Only the simulator must wait for the CPU time, because real work really takes it. We just
    /// let other tasks run, as they would in the simulator.
    /// </summary>
    public Task Work(TimeSpan cpuTime)
    {
        // This call only validates the time.
        SimulatedHost.RequireNonNegative(cpuTime);
        return Sleep(TimeSpan.Zero);
    }

    /// <summary>Only lets other tasks run, like <see cref="Work"/>.</summary>
    public Task Transfer(long bytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        return Sleep(TimeSpan.Zero);
    }

    public void Spawn(Func<Task> code)
    {
        _loop.RequireOwnThread();
        RunAndRethrow(code);
    }

    public void Note(TraceKind kind, string text, TraceEvent? happened = null)
    {
        _loop.RequireOwnThread();
        _log(kind, text);
    }

    /// <summary>All attempts of a call share one number, so a late reply still counts.</summary>
    private long AssignCallNumber(AttemptGroup? attempts)
    {
        if (attempts is { Number: > 0 }) return attempts.Number;

        _lastCallNumber++;
        if (attempts is not null) attempts.Number = _lastCallNumber;
        return _lastCallNumber;
    }

    // This is async void on purpose: an exception is then thrown in the event loop, and ends the
    // node.
    private static async void RunAndRethrow(Func<Task> code) => await code();

    private void Send(NodeId to, Message message, DeliveryKind kind, long call)
    {
        ArgumentNullException.ThrowIfNull(message);
        _loop.RequireOwnThread();
        _network.Send(to, message, kind, call);
    }

    private void Deliver(NodeId from, Message message, DeliveryKind kind, long call)
    {
        if (kind == DeliveryKind.Reply) CompleteCall(from, call, message);
        else _process.Deliver(message, new Sender(this, from, call));
    }

    private void TimeOutCall(long number, PendingCall call)
    {
        _calls.GiveUp(number, call);
        call.Reply.SetResult(null);
    }

    private void CompleteCall(NodeId from, long number, Message reply)
    {
        if (_calls.MatchReply(from, number, reply) is not { } call) return;
        call.Timeout!.Cancel();
        call.Reply.SetResult(reply);
    }
}
