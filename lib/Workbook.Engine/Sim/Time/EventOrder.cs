namespace Workbook.Sim;

/// <summary>Picks the next event in runs where time alone does not decide.</summary>
internal abstract class EventOrder
{
    private readonly List<SimEvent> _readyEvents = [];

    /// <summary>
    /// Removes and returns the next event that is due by the end; null when there is none.
    /// </summary>
    public abstract SimEvent? TakeNextEvent(EventQueue queue, Instant end);

    /// <summary>
    /// The events that may happen next, ordered by time: those due within the slack of the first.
    /// </summary>
    protected List<SimEvent> ListReadyEvents(EventQueue queue, Instant end, TimeSpan slack)
    {
        _readyEvents.Clear();
        if (queue.Peek() is not { } first || first.Due > end) return _readyEvents;
        var latest = first.Due + slack;
        queue.CollectDueEvents(latest < end ? latest : end, _readyEvents);
        return PreferContinuation(_readyEvents);
    }

    /// <summary>A continuation belongs to the step before it, so it goes next, alone.</summary>
    protected static List<SimEvent> PreferContinuation(List<SimEvent> readyEvents)
    {
        var continuation = readyEvents.Find(simEvent => simEvent is Continuation);
        if (continuation is null) return readyEvents;
        readyEvents.Clear();
        readyEvents.Add(continuation);
        return readyEvents;
    }
}

/// <summary>
/// A source of events with its own priority: a link, a node's timers, or the script.
/// </summary>
internal sealed class Lane
{
    /// <summary>The highest priority goes first; 0 means that none is drawn yet.</summary>
    public ulong Priority { get; set; }
}

/// <summary>
/// Probabilistic concurrency testing (Burckhardt and others, ASPLOS 2010), with lanes in the place
/// of threads. Each lane draws a priority, and the highest lane with a ready event goes next. At a
/// few random steps, the change points, that lane drops below all drawn priorities. See
/// <see cref="Schedule.Priorities"/>.
/// </summary>
internal sealed class PriorityOrder : EventOrder
{
    // Drawn priorities are higher than any priority that a lane can drop to.
    private const ulong MinDrawnPriority = 1UL << 63;

    private readonly TimeSpan _slack;
    private readonly Rng _random;
    private readonly Lane _scriptLane = new();
    private readonly Dictionary<long, ulong> _priorityByChangePoint = [];
    private long _step;

    public PriorityOrder(PriorityRule rule, Rng random)
    {
        _slack = rule.Slack;
        _random = random;
        for (var priority = 1; priority < rule.Depth; priority++)
        {
            var changePoint = (long)(random.NextDouble() * rule.Steps);
            _priorityByChangePoint[changePoint] = (ulong)priority;
        }
    }

    public override SimEvent? TakeNextEvent(EventQueue queue, Instant end)
    {
        var readyEvents = ListReadyEvents(queue, end, _slack);
        if (readyEvents.Count == 0) return null;
        var next = FindHighestPriority(readyEvents);
        if (_priorityByChangePoint.TryGetValue(_step, out var lowPriority) && readyEvents.Count > 1)
        {
            LaneOf(next).Priority = lowPriority;
            next = FindHighestPriority(readyEvents);
        }

        _step++;
        queue.Remove(next);
        return next;
    }

    /// <summary>The first event of the lane with the highest priority.</summary>
    private SimEvent FindHighestPriority(List<SimEvent> readyEvents)
    {
        var best = readyEvents[0];
        foreach (var simEvent in readyEvents)
        {
            if (PriorityOf(simEvent) > PriorityOf(best)) best = simEvent;
        }

        return best;
    }

    private ulong PriorityOf(SimEvent simEvent)
    {
        var lane = LaneOf(simEvent);
        if (lane.Priority == 0) lane.Priority = MinDrawnPriority | _random.NextUInt64();
        return lane.Priority;
    }

    private Lane LaneOf(SimEvent simEvent) => simEvent.Lane ?? _scriptLane;
}
