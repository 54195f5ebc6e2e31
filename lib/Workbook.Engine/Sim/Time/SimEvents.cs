namespace Workbook.Sim;

/// <summary>The role of a message: a plain message, a request or a reply.</summary>
internal enum DeliveryKind
{
    Message,
    Request,
    Reply,
}

/// <summary>A message that arrives.</summary>
internal sealed class Delivery(Link link, Message message, DeliveryKind kind, long call) : SimEvent
{
    private bool _isThroughCard;

    public Link Link => link;

    public Node From => link.From;

    public Node To => link.To;

    public override Node? Node => link.To;

    public override Lane Lane => link.Lane;

    /// <summary>A liar may replace the message while it is being sent.</summary>
    public Message Message { get; set; } = message;

    public DeliveryKind Kind => kind;

    public long Call => call;

    public long MessageId { get; set; }

    /// <summary>Its place among all messages of its link, from 1.</summary>
    public int Number { get; set; }

    /// <summary>Whether it answers a message: it was sent by <see cref="Sender.Reply"/>.</summary>
    public bool IsAnswer { get; init; }

    /// <summary>A hash of the message when it was sent, for code that watches messages.</summary>
    public ulong Fingerprint { get; set; }

    /// <summary>The time that the receiver's network card spends on it.</summary>
    public TimeSpan CardTime { get; set; }

    /// <summary>The time that a fault adds to its delay.</summary>
    public TimeSpan ExtraDelay { get; set; }

    /// <summary>The time that all faults together have added to its delay, for pictures.</summary>
    public TimeSpan Lateness { get; set; }

    public Delivery Again() => new(link, Message, kind, call)
    {
        MessageId = MessageId,
        Number = Number,
        CardTime = CardTime,
        IsAnswer = IsAnswer,
        Fingerprint = Fingerprint
    };

    public override void Happen()
    {
        var (to, simulation) = (link.To, link.To.Simulation);
        if (CardTime > TimeSpan.Zero && !_isThroughCard)
        {
            _isThroughCard = true;
            simulation.Plan(to.CardIn.Serve(simulation.Now, CardTime), this);
            return;
        }

        if (to.Host is not { } life)
        {
            simulation.Network.Drop(this, $"{to.Id} is down");
            return;
        }

        simulation.Network.Delivered++;
        simulation.Network.Arriving?.Invoke(this);
        simulation.Record(TraceKind.Delivered, this);
        if (!life.IsOver) life.Deliver(this);
    }
}

/// <summary>A request that waits for its reply. The event is its timeout.</summary>
internal sealed class PendingCall(SimulatedHost life, long number, NodeId to, RetriedCall? attempts)
    : SimEvent, IOpenCall
{
    public override Node TimedBy => life.Node;

    private readonly TaskCompletionSource<Message?> _reply = new();

    public long Number => number;

    public NodeId To => to;

    public RetriedCall? Attempts => attempts;

    /// <summary>Whether the caller has stopped waiting.</summary>
    public bool IsOver => _reply.Task.IsCompleted;

    public override Node? Node => life.Node;

    public Task<Message?> Task => _reply.Task;

    public void Complete(Message? reply) => _reply.SetResult(reply);

    public override void Happen() => life.GiveUp(this);
}

/// <summary>
/// The end of a sleep, which follows the node's clock, or of work, which takes true time.
/// </summary>
internal sealed class WakeUp(SimulatedHost life, bool isSleep) : SimEvent
{
    private readonly TaskCompletionSource _awake = new();

    public override Node? TimedBy => isSleep ? life.Node : null;

    public override Lane Lane => life.Node.Lane;

    public Task Task => _awake.Task;

    public override Node? Node => life.Node;

    public override void Happen() => life.Enter(_awake.SetResult);
}

/// <summary>Resumes <c>async</c> code at the same point in virtual time.</summary>
internal sealed class Continuation(SimulatedHost life, Action code) : SimEvent
{
    public override Node? Node => life.Node;

    public override void Happen() => life.Enter(code);
}

/// <summary>A process's timer.</summary>
internal sealed class AlarmEvent : SimEvent
{
    private readonly SimulatedHost _life;
    private readonly Action _action;
    private readonly string? _name;

    public AlarmEvent(SimulatedHost life, Action action, string? name)
    {
        (_life, _action, _name) = (life, action, name);
        Handle = new AlarmHandle(this);
    }

    public TimerHandle Handle { get; }

    public override Node TimedBy => _life.Node;

    /// <summary>The timer's action, and its name if it has one.</summary>
    public (Action Action, string? Name) Timer => (_action, _name);

    public override Node? Node => _life.Node;

    public override void Happen()
    {
        if (_life.IsOver) return;
        if (_name is not null) _life.Node.Simulation.Record(TraceKind.Timer, _life.Node.Id, _name);
        _life.Enter(_action);
    }

    private sealed class AlarmHandle(AlarmEvent timer) : TimerHandle
    {
        public override bool IsPending => timer.IsPlanned && !timer._life.IsOver;

        public override void Cancel()
        {
            if (IsPending) timer._life.Node.Simulation.Cancel(timer);
        }

        public override void Restart(TimeSpan delay) => timer._life.Replan(timer, delay);
    }
}

/// <summary>A step of the script that drives the run.</summary>
internal sealed class ScriptStep(Action action) : SimEvent
{
    public override void Happen() => action();
}
