using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>
/// The adversary of Fischer, Lynch and Paterson (1985). It sees every message and every machine's
/// state, and it decides when a message arrives. It loses nothing, and crashes nobody.
/// </summary>
/// <example><code>
/// var raft = new RaftCluster(servers: 3);
/// var adversary = new Adversary(raft.Run).Play(Strategies.AgainstRaft(raft));
/// raft.RunFor(10.Seconds());    // nobody leads
/// adversary.Stop();
/// </code></example>
public sealed class Adversary
{
    private readonly Simulation _run;
    private readonly List<TrackedMessage> _trackedMessages = [];
    private Func<HeldMessage, bool>? _shouldHold;

    /// <summary>Begins to watch a run's messages. It holds none yet.</summary>
    public Adversary(Simulation run)
    {
        _run = run;
        foreach (var delivery in run.ListInFlight()) TrackMessage(delivery);
        run.Network.Sending += TrackMessage;
        run.AfterEach += ApplyStrategy;
    }

    /// <summary>The messages that are held now, oldest first.</summary>
    public IReadOnlyList<HeldMessage> HeldMessages =>
        [.. _trackedMessages.Where(message => message.IsHeld).Select(message => message.Envelope)];

    /// <summary>The longest time that a message has taken, or has been under way so far.</summary>
    public TimeSpan MaxDelay { get; private set; }

    /// <summary>Whether a strategy is playing.</summary>
    public bool IsPlaying => _shouldHold is not null;

    /// <summary>The messages that travel now, oldest first.</summary>
    internal IReadOnlyList<HeldMessage> MessagesInFlight =>
        [.. _trackedMessages.Where(message => message.IsTraveling).Select(message => message.Envelope)];

    /// <summary>Plays a strategy from now on.</summary>
    /// <param name="shouldHold">
    /// Says whether a message must wait. The adversary first asks when the message is halfway, and
    /// then after every event. The message travels on as soon as the answer is no.
    /// </param>
    public Adversary Play(Func<HeldMessage, bool> shouldHold)
    {
        _shouldHold = shouldHold;
        foreach (var message in _trackedMessages) ScheduleHalfwayMark(message);
        return this;
    }

    /// <summary>Ends the strategy, and lets all held messages travel on.</summary>
    public Adversary Stop()
    {
        _shouldHold = null;
        foreach (var message in HeldMessages) Release(message);
        return this;
    }

    /// <summary>Stops one traveling message.</summary>
    internal void Hold(HeldMessage message) =>
        _run.Network.ParkMessage(message.From, message.To, message.Delivery.NumberOnLink);

    private void Release(HeldMessage message) =>
        _run.Network.UnparkMessage(message.From, message.To, message.Delivery.NumberOnLink);

    private void TrackMessage(Delivery delivery)
    {
        if (delivery.From == delivery.To) return;
        var envelope = new HeldMessage(delivery.From.Id, delivery.To.Id, delivery.Message) { Delivery = delivery };
        var message = new TrackedMessage(envelope, _run.Now);
        _trackedMessages.Add(message);
        if (IsPlaying) ScheduleHalfwayMark(message);
    }

    /// <summary>
    /// Marks a message once it is halfway. The network sets the arrival time only after it has
    /// reported the send, so an event at the current instant looks that time up first.
    /// </summary>
    private void ScheduleHalfwayMark(TrackedMessage message) => _run.At(_run.Now.SinceStart, () =>
    {
        var travelTime = message.Envelope.Delivery.Due - message.SentAt;
        var halfway = message.SentAt + travelTime / 2;
        if (message.IsTraveling && halfway > _run.Now) _run.At(halfway.SinceStart, message.MarkHalfway);
        else message.MarkHalfway();
    });

    private void ApplyStrategy()
    {
        if (_trackedMessages is [var oldest, ..] && _run.Now - oldest.SentAt > MaxDelay)
            MaxDelay = _run.Now - oldest.SentAt;
        _trackedMessages.RemoveAll(message => !message.IsTraveling && !message.IsHeld);
        if (_shouldHold is not { } shouldHold) return;

        foreach (var message in _trackedMessages.Where(message => message.IsPastHalfway))
        {
            var mustWait = shouldHold(message.Envelope);
            if (mustWait && !message.IsHeld) Hold(message.Envelope);
            else if (!mustWait && message.IsHeld) Release(message.Envelope);
        }
    }

    private sealed record TrackedMessage(HeldMessage Envelope, Instant SentAt)
    {
        public bool IsPastHalfway { get; private set; }

        /// <summary>
        /// A message travels while its arrival is planned in the run's event queue.
        /// </summary>
        public bool IsTraveling => Envelope.Delivery.IsPlanned;

        public bool IsHeld =>
            Envelope.Delivery.Link.Parked is { } parked && parked.Exists(entry => entry.Delivery == Envelope.Delivery);

        public void MarkHalfway() => IsPastHalfway = true;
    }
}
