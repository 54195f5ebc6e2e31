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

    /// <summary>For each partition's name, the group of every node that it lists.</summary>
    private readonly Dictionary<string, Dictionary<NodeId, int>> _partitions = [];
    private readonly List<HeldMessage> _heldMessages = [];

    // The active faults. They never change the options, which belong to the script.
    private readonly List<double> _burstLossRates = [];
    private readonly List<double> _burstDuplicationRates = [];
    private readonly List<double> _delayFactors = [];
    private readonly List<(double Share, Delay Delay)> _stragglers = [];

    /// <summary>The messages that shrinking lets through; null for all.</summary>
    private readonly MessageSet? _allowedMessages;
    private int _plannedPartitionCount;
    private Func<HeldMessage, bool>? _shouldHold;

    internal SimulatedNetwork(Simulation simulation, NetworkOptions options, Schedule schedule)
    {
        _allowedMessages = schedule.Messages;
        _simulation = simulation;

        // A schedule that chooses every step takes the place of all these draws.
        Random = new Rng(schedule.UnwatchedSeed).Fork("network");
        Options = options;
    }

    /// <summary>
    /// The delays and fault rates of the network. They may be changed during a run. Planned faults
    /// come on top of them, and don't show here. No picture marks such a change: for a fault, call
    /// <see cref="Simulation.SetLoss"/>.
    /// </summary>
    public NetworkOptions Options { get; set; }

    /// <summary>The messages held back, oldest first.</summary>
    public IReadOnlyList<HeldMessage> Held => _heldMessages;

    /// <summary>A sentence that counts the messages held back; null if there is none.</summary>
    internal string? DescribeHeldMessages() => Held.Count switch
    {
        0 => null,
        1 => "The network holds back 1 message.",
        _ => FormattableString.Invariant($"The network holds back {Held.Count:N0} messages."),
    };

    /// <summary>Whether a condition of <see cref="Hold"/> still picks messages.</summary>
    public bool IsHolding => _shouldHold is not null;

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
    internal List<LateMessagesFault> DelayFaults { get; } = [];

    /// <summary>The reason in the trace when a message finds its receiver down.</summary>
    internal static string DescribeDown(NodeId receiver) => $"{receiver} is down";

    /// <summary>Whether a message sent now from one node could reach the other.</summary>
    public bool Connects(NodeId from, NodeId to) => !GetLink(from, to).IsCut && !IsPartitioned(from, to);

    /// <summary>
    /// From now on holds back the messages that the condition picks, until they are released; null
    /// holds none.
    /// </summary>
    public void Hold(Func<HeldMessage, bool>? condition)
    {
        if (_shouldHold is not null) _simulation.FaultLog.AddSilentRepair();
        _shouldHold = condition is null ? null : _simulation.AsCallback(condition);
    }

    /// <summary>Lets one held message go; it is delivered after the usual delay.</summary>
    /// <exception cref="ArgumentException">The message is not in <see cref="Held"/>.</exception>
    public void Release(HeldMessage message)
    {
        if (!_heldMessages.Remove(message))
            throw new ArgumentException($"{message} is not held; look in Network.Held.");
        Dispatch(message.Delivery);
        message.Delivery.Lateness += _simulation.Now - message.Since;
    }

    /// <summary>Lets all held messages go, oldest first, and holds no more.</summary>
    public void ReleaseAll()
    {
        Hold(null);
        foreach (var message in _heldMessages.ToArray()) Release(message);
    }

    /// <summary>Delivers one more copy of a message that was sent earlier.</summary>
    internal void Repeat(HeldMessage message) => _simulation.Plan(_simulation.Now, message.Delivery.Duplicate());

    internal void Send(Delivery delivery)
    {
        _simulation.BeforeAction?.Invoke(delivery.From, delivery);
        delivery.From.EventOfLastSend = _simulation.Events;
        Sent++;
        delivery.Link.SentCount++;
        var number = delivery.Link.SentCount;
        delivery.MessageId = Sent;
        delivery.NumberOnLink = number;
        Sending?.Invoke(delivery);
        _simulation.JustSent.Add(delivery);
        _simulation.Record(TraceKind.Sent, delivery);

        if (delivery.From == delivery.To)
        {
            _simulation.Plan(_simulation.Now, delivery);
            return;
        }

        if (_allowedMessages is not null && !_allowedMessages.Contains(delivery.From.Id, delivery.To.Id, number))
        {
            Drop(delivery, LeftOut.Text, LeftOut);
            return;
        }

        var isPlannedLoss = delivery.Link.NumbersToLose?.Remove(number) ?? false;
        if (isPlannedLoss)
        {
            Drop(delivery, Lost);
            return;
        }

        if (_shouldHold is not null)
        {
            var held = new HeldMessage(delivery.From.Id, delivery.To.Id, delivery.Message)
            {
                Delivery = delivery,
                Since = _simulation.Now,
            };
            if (_shouldHold(held))
            {
                _heldMessages.Add(held);
                return;
            }
        }

        Dispatch(delivery);
    }

    internal void Drop(Delivery delivery, string reason, TraceEvent? traceEvent = null)
    {
        if (reason == Lost) _simulation.FaultMeter.Add(FaultEffect.Loss);
        _simulation.Record(TraceKind.Dropped, delivery, reason, traceEvent);
        if (Dropped is not null) RaiseDropped(delivery.Message);
    }

    private void RaiseDropped(Message message) => _simulation.RunCallback(() => Dropped?.Invoke(message));

    private void Dispatch(Delivery delivery)
    {
        var link = delivery.Link;

        // A lost message draws a delay too, so that a loss does not change the delays of other
        // messages.
        var delay = DrawDelay(link, link.DelayRandom);
        if (link.IsCut || (_partitions.Count > 0 && IsPartitioned(delivery.From.Id, delivery.To.Id)))
        {
            Drop(delivery, CutOff);
            return;
        }

        if (DecideLoss(link))
        {
            Drop(delivery, Lost);
            return;
        }

        // If the schedule chooses every step, messages take no time: they arrive when chosen.
        if (_simulation.ChosenOrder is { } order)
        {
            _simulation.Plan(_simulation.Now, delivery);
            if (order.DecideDuplicate(DuplicationRate)) _simulation.Plan(_simulation.Now, delivery.Duplicate());
            return;
        }

        // On a link that keeps order, a message waits behind those that were stopped on their way.
        if (link.Parked is { Count: > 0 } && Options.InOrder)
        {
            link.Parked.Add((delivery, delay));
            return;
        }

        _simulation.Plan(ComputeArrival(delivery, delay), delivery);

        var isDuplicated = DuplicationRate > 0 && link.FaultRandom.Chance(DuplicationRate);
        if (!isDuplicated) return;
        var delayOfCopy = DrawDelay(link, link.FaultRandom);
        _simulation.Plan(ComputeArrival(delivery, delayOfCopy), delivery.Duplicate());
    }

    private bool DecideLoss(Link link)
    {
        if (_simulation.ChosenOrder is { } order) return order.DecideLoss(LossRate);
        return LossRate > 0 && link.FaultRandom.Chance(LossRate);
    }

    internal double LossRate => FindHighestRate(Options.Loss, _burstLossRates);

    private double DuplicationRate => FindHighestRate(Options.Duplication, _burstDuplicationRates);

    private double DelayFactor =>
        _delayFactors.Count == 0 ? 1 : _delayFactors.Aggregate((product, factor) => product * factor);

    private static double FindHighestRate(double usualRate, List<double> burstRates) =>
        burstRates.Count == 0 ? usualRate : Math.Max(usualRate, burstRates.Max());

    private TimeSpan DrawDelay(Link link, Rng random) =>
        (link.Delay ?? Options.Delay).Draw(random) * DelayFactor + link.ExtraDelay;

    /// <summary>
    /// A message first queues for its sender's network card, and then for the wire. Then it travels
    /// for its delay, plus any time that faults add.
    /// </summary>
    private Instant ComputeArrival(Delivery delivery, TimeSpan delay)
    {
        var link = delivery.Link;
        var departure = _simulation.Now;
        if (Options.NicBytesPerSecond is { } cardRate)
        {
            var cardTime = ServiceQueue.ComputeServiceTime(delivery.Message.WireBytes(), cardRate);
            if (cardTime > delivery.NicTime) delivery.NicTime = cardTime;
            departure = delivery.From.NicSendQueue.Serve(departure, cardTime);
        }

        if (Options.LinkBytesPerSecond is { } rate)
        {
            var wireTime = ServiceQueue.ComputeServiceTime(delivery.Message.WireBytes(), rate);
            departure = link.TransmitQueue.Serve(departure, wireTime);
        }

        var arrival = departure + delay + delivery.ExtraDelay;
        foreach (var fault in DelayFaults)
        {
            if (fault.Type == delivery.Message.GetType() && fault.To.Contains(link.To.Id)) arrival += fault.By;
        }

        if (DecideReordering(delivery)) arrival += Options.ReorderDelay.Draw(link.FaultRandom);
        foreach (var straggler in _stragglers)
        {
            if (link.FaultRandom.Chance(straggler.Share)) arrival += straggler.Delay.Draw(link.FaultRandom);
        }

        // The link's extra delay is already part of the drawn delay, but counts as lateness, too.
        delivery.Lateness = arrival - (departure + delay) + link.ExtraDelay;

        // The lateness is measured on arrival, because the run may end before that.
        if (delivery.Lateness > TimeSpan.Zero) _simulation.FaultMeter.Add(FaultEffect.Delay);
        if (DelayFactor > 1) _simulation.FaultMeter.Add(FaultEffect.Delay, delay - delay / DelayFactor);
        return KeepInOrder(link, arrival);
    }

    /// <summary>Postpones an arrival if the message must not overtake earlier ones.</summary>
    private Instant KeepInOrder(Link link, Instant arrival)
    {
        if (!Options.InOrder) return arrival;
        if (arrival > link.LastArrival) link.LastArrival = arrival;
        return link.LastArrival;
    }

    private bool DecideReordering(Delivery delivery)
    {
        var random = delivery.Link.FaultRandom;
        if (Options.Reordering > 0 && random.Chance(Options.Reordering)) return true;
        return delivery.IsAnswer && Options.ReplyReordering > 0 && random.Chance(Options.ReplyReordering);
    }

    private bool IsPartitioned(NodeId from, NodeId to)
    {
        const int UnlistedGroup = -1;
        foreach (var groupOfNode in _partitions.Values)
        {
            var senderGroup = groupOfNode.GetValueOrDefault(from, UnlistedGroup);
            var receiverGroup = groupOfNode.GetValueOrDefault(to, UnlistedGroup);
            if (senderGroup != receiverGroup) return true;
        }

        return false;
    }

    private Link GetLink(NodeId from, NodeId to) => _simulation[from].Links[to];

    private NodeId RequireNode(NodeId node) => _simulation[node].Id;
}
