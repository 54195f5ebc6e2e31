namespace Workbook.Sim;

/// <summary>The role of a message: a plain message, a request or a reply.</summary>
internal enum DeliveryKind : byte
{
    Message,
    Request,
    Reply,
}

/// <summary>A message that arrives.</summary>
internal sealed class Delivery(Link link, Message message, DeliveryKind kind, long call) : SimEvent
{
    private bool _hasPassedNic;
    private bool _isDuplicate;

    public Link Link => link;

    public Node From => link.From;

    public Node To => link.To;

    public override Node? Node => link.To;

    public override Lane Lane => link.Lane;

    public override bool CanBeLate => From != To;

    /// <summary>A Byzantine node may replace the message while it is being sent.</summary>
    public Message Message { get; set; } = message;

    public DeliveryKind Kind => kind;

    /// <summary>The number of the call that it belongs to; 0 for a plain message.</summary>
    public long CallNumber => call;

    public long MessageId { get; set; }

    /// <summary>Its place among all messages of its link, from 1.</summary>
    public int NumberOnLink { get; set; }

    /// <summary>Whether it answers a message: it was sent by <see cref="Sender.Reply"/>.</summary>
    public bool IsAnswer { get; init; }

    /// <summary>The time that the receiver's network card spends on it.</summary>
    public TimeSpan NicTime { get; set; }

    /// <summary>The time that a fault adds to its delay.</summary>
    public TimeSpan ExtraDelay { get; set; }

    /// <summary>The time that all faults together have added to its delay, for pictures.</summary>
    public TimeSpan Lateness { get; set; }

    public Delivery Duplicate() => new(link, Message, kind, call)
    {
        _isDuplicate = true,
        MessageId = MessageId,
        NumberOnLink = NumberOnLink,
        NicTime = NicTime,
        IsAnswer = IsAnswer,
    };

    public override void Happen()
    {
        var to = link.To;
        var simulation = link.To.Simulation;
        if (NicTime > TimeSpan.Zero && !_hasPassedNic)
        {
            _hasPassedNic = true;
            var receivedAt = to.NicReceiveQueue.Serve(simulation.Now, NicTime);
            simulation.Plan(receivedAt, this);
            return;
        }

        if (_isDuplicate) simulation.FaultMeter.Add(FaultEffect.Duplicate);
        if (Lateness > TimeSpan.Zero) simulation.FaultMeter.Add(FaultEffect.Delay, Lateness);
        if (to.Host is not { } host)
        {
            simulation.Network.Drop(this, SimulatedNetwork.DescribeDown(to.Id));
            return;
        }

        simulation.Network.Delivered++;
        simulation.Network.Arriving?.Invoke(this);
        simulation.Record(TraceKind.Delivered, this);

        // An action that watches the trace may just have crashed the receiver.
        if (!host.IsOver) host.Deliver(this);
    }
}

/// <summary>A request that waits for its reply. The event is its timeout.</summary>
internal sealed class PendingCall(SimulatedHost host, long number, NodeId to, AttemptGroup? attempts)
    : SimEvent, IOpenCall
{
    public override Node TimedBy => host.Node;

    private readonly TaskCompletionSource<Message?> _reply = new();

    public long NumberOnLink => number;

    public NodeId To => to;

    public AttemptGroup? Attempts => attempts;

    /// <summary>Whether the caller has stopped waiting.</summary>
    public bool IsOver => _reply.Task.IsCompleted;

    public override Node? Node => host.Node;

    public Task<Message?> Task => _reply.Task;

    public void Complete(Message? reply) => _reply.SetResult(reply);

    public override void Happen() => host.GiveUp(this);
}

/// <summary>
/// The end of a sleep, which follows the node's clock, or of work, which takes true time.
/// </summary>
internal sealed class WakeUp(SimulatedHost host, bool isSleep) : SimEvent
{
    private readonly TaskCompletionSource _completion = new();

    public override Node? TimedBy => isSleep ? host.Node : null;

    public override Lane Lane => host.Node.Lane;

    public Task Task => _completion.Task;

    public override Node? Node => host.Node;

    public override void Happen() => host.RunCode(_completion.SetResult);
}

/// <summary>Resumes <c>async</c> code at the same point in virtual time.</summary>
internal sealed class Continuation(SimulatedHost host, Action code) : SimEvent
{
    public override Node? Node => host.Node;

    public override void Happen() => host.RunCode(code);
}

/// <summary>A process's timer.</summary>
internal sealed class AlarmEvent : SimEvent
{
    private readonly SimulatedHost _host;
    private readonly Action _action;
    private readonly string? _name;

    public AlarmEvent(SimulatedHost host, Action action, string? name)
    {
        _host = host;
        _action = action;
        _name = name;
        Handle = new AlarmHandle(this);
    }

    public TimerHandle Handle { get; }

    public override Node TimedBy => _host.Node;

    /// <summary>The timer's action, and its name if it has one.</summary>
    public (Action Action, string? Name) Timer => (_action, _name);

    public override Node? Node => _host.Node;

    public override void Happen()
    {
        if (_host.IsOver) return;
        if (_name is not null) _host.Node.Simulation.Record(TraceKind.Timer, _host.Node.Id, _name);
        _host.RunCode(_action);
    }

    private sealed class AlarmHandle(AlarmEvent timer) : TimerHandle
    {
        public override bool IsPending => timer.IsPlanned && !timer._host.IsOver;

        public override void Cancel()
        {
            if (IsPending) timer._host.Node.Simulation.Cancel(timer);
        }

        public override void Restart(TimeSpan delay) => timer._host.Replan(timer, delay);
    }
}

/// <summary>A step of the script that drives the run.</summary>
internal sealed class ScriptStep(Action action) : SimEvent
{
    public override void Happen() => action();
}
