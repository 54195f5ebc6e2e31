namespace Workbook.Sim;

/// <summary>The option to hold back the messages in flight until the next timer fires.</summary>
/// <param name="Until">The time of that timer.</param>
/// <param name="IsCounted">Whether it counts toward the bound.</param>
internal sealed record Overtaking(Instant Until, bool IsCounted);

/// <summary>Implements <see cref="Bounds.EarlyTimers"/> for one run.</summary>
/// <remarks>
/// Only messages and the steps of threads can be late. Every other event counts as a timer here,
/// and happens at its time. For one unit of the bound, the messages in flight may wait for any
/// timer that is set at that moment. So a heartbeat doesn't use up the bound before a long timeout
/// is due, and yet a loop of retries ends.
/// </remarks>
internal sealed class EarlyTimers(int limit, TimeSpan slack)
{
    /// <summary>After an early timer, a deadline gets this many times its length again.</summary>
    private const int GraceFactor = 10;

    private readonly List<SimEvent> _plannedEvents = [];
    private readonly List<SimEvent> _dueEvents = [];

    /// <summary>The time until which each late event may wait without counting again.</summary>
    private readonly Dictionary<SimEvent, Instant> _allowanceByLateEvent = [];

    /// <summary>The time of the latest early timer; null if there was none.</summary>
    private Instant? _lastTime;

    /// <summary>The number of early timers so far.</summary>
    public int Count { get; private set; }

    /// <summary>
    /// Whether messages are held back for a timer that has not fired yet. That may take several
    /// waits of the script.
    /// </summary>
    public bool IsHolding { get; private set; }

    /// <summary>While set, no further timer comes early.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>The events that may happen next without another early timer, in order.</summary>
    public List<SimEvent> ListDueEvents(EventQueue queue, Instant now, Instant end)
    {
        _plannedEvents.Clear();
        _dueEvents.Clear();
        if (queue.Peek() is null) return _dueEvents;

        queue.CollectDueEvents(new Instant(long.MaxValue), _plannedEvents);
        if (IsHolding) _plannedEvents.RemoveAll(simEvent => simEvent.CanBeLate && simEvent.Due < _lastTime);
        if (_plannedEvents is not [var first, ..] || first.Due > end) return _dueEvents;

        _dueEvents.AddRange(_plannedEvents.TakeWhile(simEvent => simEvent.Due <= now || simEvent.Due == first.Due));
        return _dueEvents;
    }

    /// <summary>The option to overtake the events just listed; null if there is none.</summary>
    public Overtaking? FindOvertaking()
    {
        if (IsSuspended || IsHolding || _dueEvents.Count == _plannedEvents.Count) return null;
        if (!_dueEvents.TrueForAll(simEvent => simEvent.CanBeLate)) return null;

        var until = _plannedEvents[_dueEvents.Count].Due;
        if (until - _dueEvents[0].Due > slack) return null;
        var isCounted = _dueEvents.Exists(simEvent => _allowanceByLateEvent.GetValueOrDefault(simEvent) < until);
        return isCounted && Count >= limit ? null : new Overtaking(until, isCounted);
    }

    public void Hold(Overtaking overtaking)
    {
        IsHolding = true;
        _lastTime = overtaking.Until;
        if (!overtaking.IsCounted) return;

        Count++;
        var lastTimer = _plannedEvents[^1].Due;
        foreach (var simEvent in _plannedEvents.TakeWhile(simEvent => simEvent.Due < overtaking.Until))
            _allowanceByLateEvent[simEvent] = lastTimer;
    }

    /// <summary>Releases the messages if they have waited for this event.</summary>
    public void BeforeEvent(SimEvent next)
    {
        if (!IsHolding || next.Due < _lastTime) return;
        IsHolding = false;
        _lastTime = next.Due;
    }

    /// <summary>Moves a deadline, so that the protocol can recover from early timers.</summary>
    /// <param name="deadline">The deadline in a run without them.</param>
    /// <param name="length">The time that the script has allowed.</param>
    public Instant Postpone(Instant deadline, TimeSpan length)
    {
        if (_lastTime is not { } lastTime) return deadline;
        var grace = TimeSpan.FromTicks(Math.Min(length.Ticks, long.MaxValue / GraceFactor) * GraceFactor);
        return lastTime + grace > deadline ? lastTime + grace : deadline;
    }
}
