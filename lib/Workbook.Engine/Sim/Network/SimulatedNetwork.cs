namespace Workbook.Sim;

/// <summary>A message that the network holds back until it is released.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
public sealed record HeldMessage(NodeId From, NodeId To, Message Message)
{
    internal Delivery Delivery { get; init; } = null!;

    internal Instant Since { get; init; }

    public override string ToString() => $"{From} → {To} {Message}";
}

/// <summary>
/// Carries messages between nodes. It can lose, duplicate, delay and reorder them, and cut links. A
/// message that was sent before a cut still arrives.
/// </summary>
public sealed partial class SimulatedNetwork
{
    /// <summary>The reason in the trace when a working link loses a message.</summary>
    internal const string Lost = "lost";

    /// <summary>The reason in the trace when a cut or a partition stops a message.</summary>
    internal const string CutOff = "cut off";

    /// <summary>The reason in the trace when shrinking drops a message.</summary>
    private static readonly MessageLeftOut LeftOut = new();

    private readonly Simulation _simulation;
    private readonly List<Link> _cuts = [];
    private readonly Dictionary<string, Dictionary<NodeId, int>> _partitions = [];
    private readonly List<HeldMessage> _held = [];
    private readonly List<double> _bursts = [];
    private readonly MessageSet? _only;
    private double _stretch = 1;
    private Func<HeldMessage, bool>? _hold;

    internal SimulatedNetwork(Simulation simulation, NetworkOptions options, MessageSet? only)
    {
        _only = only;
        _simulation = simulation;
        Random = simulation.Random.Fork("network");
        Options = options;
    }

    /// <summary>
    /// The delays and fault rates of the network. They may be changed during a run.
    /// </summary>
    public NetworkOptions Options { get; set; }

    /// <summary>The messages held back, oldest first.</summary>
    public IReadOnlyList<HeldMessage> Held => _held;

    /// <summary>The number of messages sent.</summary>
    public long Sent { get; private set; }

    /// <summary>The number of messages that have reached a process.</summary>
    public long Delivered { get; internal set; }

    /// <summary>
    /// Raised when a message is lost, is cut off, or finds its receiver down. Use it to model a
    /// transport that reports such failures.
    /// </summary>
    public event Action<Message>? Dropped;

    /// <summary>Called when a message is sent.</summary>
    internal Action<Delivery>? Sending { get; set; }

    /// <summary>Called just before a message is delivered.</summary>
    internal Action<Delivery>? Arriving { get; set; }

    internal Rng Random { get; }

    /// <summary>The faults that now delay one type of message.</summary>
    internal List<LateMessagesFault> Late { get; } = [];

    /// <summary>Whether a message sent now from one node could reach the other.</summary>
    public bool Connects(NodeId from, NodeId to) => !Link(from, to).IsCut && !IsDivided(from, to);

    /// <summary>
    /// From now on holds back the messages that the condition picks, until they are released; null
    /// holds none.
    /// </summary>
    public void Hold(Func<HeldMessage, bool>? condition) => _hold = condition;

    /// <summary>Lets one held message go; it is delivered after the usual delay.</summary>
    /// <exception cref="ArgumentException">The message is not in <see cref="Held"/>.</exception>
    public void Release(HeldMessage message)
    {
        if (!_held.Remove(message)) throw new ArgumentException($"{message} is not held; look in Network.Held.");
        Dispatch(message.Delivery);
        message.Delivery.Lateness += _simulation.Now - message.Since;
    }

    /// <summary>Lets all held messages go, oldest first, and holds no more.</summary>
    public void ReleaseAll()
    {
        _hold = null;
        foreach (var message in _held.ToArray()) Release(message);
    }

    /// <summary>Delivers one more copy of a message that was sent earlier.</summary>
    internal void Repeat(HeldMessage message) => _simulation.Plan(_simulation.Now, message.Delivery.Again());

    internal void Send(Delivery delivery)
    {
        _simulation.Acting?.Invoke(delivery.From, delivery);
        delivery.From.EventOfLastSend = _simulation.Events;
        Sent++;
        var place = ++delivery.Link.Sent;
        (delivery.MessageId, delivery.Number) = (Sent, place);
        Sending?.Invoke(delivery);
        _simulation.Record(TraceKind.Sent, delivery);
        if (delivery.From == delivery.To)
        {
            _simulation.Plan(_simulation.Now, delivery);
            return;
        }

        if (_only is not null && !_only.Contains(delivery.From.Id, delivery.To.Id, place))
        {
            Drop(delivery, LeftOut.Text, LeftOut);
            return;
        }

        if (delivery.Link.Lost?.Remove(place) == true)
        {
            Drop(delivery, Lost);
            return;
        }

        if (_hold is not null)
        {
            var held = new HeldMessage(delivery.From.Id, delivery.To.Id, delivery.Message)
            {
                Delivery = delivery,
                Since = _simulation.Now,
            };
            if (_hold(held))
            {
                _held.Add(held);
                return;
            }
        }

        Dispatch(delivery);
    }

    internal void Drop(Delivery delivery, string why, TraceEvent? happened = null)
    {
        _simulation.Record(TraceKind.Dropped, delivery, why, happened);
        Dropped?.Invoke(delivery.Message);
    }

    private void Dispatch(Delivery delivery)
    {
        var link = delivery.Link;

        // A lost message draws a delay too, so that a loss does not change the delays of other
        // messages.
        var delay = DrawDelay(link, link.Delays);
        if (link.IsCut || (_partitions.Count > 0 && IsDivided(delivery.From.Id, delivery.To.Id)))
        {
            Drop(delivery, CutOff);
            return;
        }

        if (_simulation.Chosen?.Loses() ?? (Loss > 0 && link.Fate.Chance(Loss)))
        {
            Drop(delivery, Lost);
            return;
        }

        if (_simulation.Chosen is not null)
        {
            _simulation.Plan(_simulation.Now, delivery);
            return;
        }

        if (link.Parked is [_, ..] && Options.InOrder)
        {
            link.Parked.Add((delivery, delay));
            return;
        }

        _simulation.Plan(Arrival(delivery, delay), delivery);
        if (Options.Duplication <= 0 || !link.Fate.Chance(Options.Duplication)) return;
        _simulation.Plan(Arrival(delivery, DrawDelay(link, link.Fate)), delivery.Again());
    }

    private double Loss => _bursts.Count == 0 ? Options.Loss : Math.Max(Options.Loss, _bursts.Max());

    private TimeSpan DrawDelay(Link link, Rng random) =>
        (link.Delay ?? Options.Delay).Draw(random) * _stretch + link.Slowness;

    private Instant Arrival(Delivery delivery, TimeSpan delay)
    {
        var link = delivery.Link;
        var depart = _simulation.Now;
        if (Options.NicBytesPerSecond is { } card)
        {
            delivery.CardTime = ServiceQueue.Length(delivery.Message.WireBytes(), card);
            depart = delivery.From.CardOut.Serve(depart, delivery.CardTime);
        }

        if (Options.LinkBytesPerSecond is { } rate)
            depart = link.Wire.Serve(depart, ServiceQueue.Length(delivery.Message.WireBytes(), rate));

        var arrival = depart + delay + delivery.ExtraDelay;
        foreach (var late in Late)
        {
            if (late.Type == delivery.Message.GetType() && late.To.Contains(link.To.Id)) arrival += late.By;
        }

        if (IsHeldUp(delivery)) arrival += Options.ReorderDelay.Draw(link.Fate);
        delivery.Lateness = arrival - (depart + delay) + link.Slowness;
        return InTurn(link, arrival);
    }

    /// <summary>Postpones an arrival if the message must not overtake earlier ones.</summary>
    private Instant InTurn(Link link, Instant arrival)
    {
        if (!Options.InOrder) return arrival;
        if (link.LastArrival > arrival) arrival = link.LastArrival;
        return link.LastArrival = arrival;
    }

    private bool IsHeldUp(Delivery delivery)
    {
        var fate = delivery.Link.Fate;
        return (Options.Reordering > 0 && fate.Chance(Options.Reordering))
            || (delivery.IsAnswer && Options.ReplyReordering > 0 && fate.Chance(Options.ReplyReordering));
    }

    private bool IsDivided(NodeId from, NodeId to)
    {
        foreach (var groups in _partitions.Values)
        {
            if (groups.GetValueOrDefault(from, -1) != groups.GetValueOrDefault(to, -1)) return true;
        }

        return false;
    }

    private Link Link(NodeId from, NodeId to) => _simulation[from].Links[to];

    private NodeId Known(NodeId node) => _simulation[node].Id;
}
