namespace Workbook.Sim;

/// <summary>The option to hold back the messages in flight until the next timer fires.</summary>
/// <param name="Until">The time of that timer.</param>
/// <param name="IsCounted">Whether it counts toward the bound.</param>
/// <param name="IsScriptsTimer">Whether the timer is the end of the script's <c>RunFor</c>.</param>
internal sealed record Overtaking(Instant Until, bool IsCounted, bool IsScriptsTimer = false);

/// <summary>Implements <see cref="Bounds.EarlyTimers"/> for one run.</summary>
/// <remarks>
/// Only messages and the steps of threads can be late. Every other event counts as a timer here,
/// and happens at its time. For one unit of the bound, the messages in flight may wait for any
/// timer that is set at that moment, and later messages may queue behind them on their links. So
/// heartbeats don't use up the bound before a long timeout is due, and yet a loop of retries ends.
/// </remarks>
internal sealed class EarlyTimers(int limit, TimeSpan slack)
{
    /// <summary>After an early timer, a deadline gets this many times its length again.</summary>
    private const int GraceFactor = 10;

    /// <summary>A longer backlog has too many orders, so it arrives as it was sent.</summary>
    private const int MaxReorderedBacklog = 2;

    private readonly List<SimEvent> _plannedEvents = [];
    private readonly List<SimEvent> _dueEvents = [];

    /// <summary>The time until which each late event may wait without counting again.</summary>
    private readonly Dictionary<SimEvent, Instant> _allowanceByLateEvent = [];

    /// <summary>The links on which no message has arrived since one was held back.</summary>
    private readonly HashSet<Lane> _stalledLinks = [];

    /// <summary>The messages that have queued behind a late one.</summary>
    private readonly HashSet<SimEvent> _backlog = [];

    /// <summary>The latest time at which a long backlog has arrived.</summary>
    private Instant? _backlogTime;
    private bool _awaitsScript;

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

    /// <summary>Whether the script is in <c>RunFor</c>, whose end is a timer, too.</summary>
    public bool IsScriptAsleep { get; set; }

    /// <summary>Whether some backlog was too long to try its orders.</summary>
    public bool HadLongBacklog => _backlogTime is not null;

    /// <summary>The events that may happen next without another early timer, in order.</summary>
    public List<SimEvent> ListDueEvents(EventQueue queue, Instant now, Instant end)
    {
        if (_awaitsScript && now >= _lastTime) IsHolding = false;
        _plannedEvents.Clear();
        _dueEvents.Clear();
        if (queue.Peek() is null) return _dueEvents;

        queue.CollectDueEvents(new Instant(long.MaxValue), _plannedEvents);
        if (IsHolding) _plannedEvents.RemoveAll(simEvent => simEvent.CanBeLate && simEvent.Due < _lastTime);
        if (_plannedEvents is not [var first, ..] || first.Due > end) return _dueEvents;

        _dueEvents.AddRange(_plannedEvents.TakeWhile(simEvent => simEvent.Due <= now || simEvent.Due == first.Due));
        return [.. _dueEvents];
    }

    /// <summary>The options to overtake the events just listed.</summary>
    public List<Overtaking> ListOvertakings(Instant now, Instant end)
    {
        List<Overtaking> options = [];
        if (IsSuspended || IsHolding || _backlogTime == now) return options;
        if (!_dueEvents.TrueForAll(simEvent => simEvent.CanBeLate)) return options;

        Instant? timer = _dueEvents.Count < _plannedEvents.Count ? _plannedEvents[_dueEvents.Count].Due : null;
        if (timer is { } until) options.Add(new(until, _dueEvents.Exists(late => FindAllowance(late) < until)));
        if (IsScriptAsleep && end > now && !(timer <= end))
            options.Add(new(end, IsCounted: true, IsScriptsTimer: true));
        options.RemoveAll(option => option.Until - _dueEvents[0].Due > slack || (option.IsCounted && Count >= limit));
        return options;
    }

    /// <summary>Leaves only the first event while a long backlog arrives.</summary>
    public void KeepBacklogInOrder(List<SimEvent> readyEvents, Instant now)
    {
        if (IsBacklogArriving(now)) readyEvents.RemoveRange(1, readyEvents.Count - 1);
    }

    public void Hold(Overtaking overtaking)
    {
        IsHolding = true;
        _awaitsScript = overtaking.IsScriptsTimer;
        _lastTime = overtaking.Until;
        if (overtaking.IsCounted) Count++;

        foreach (var late in _dueEvents)
        {
            if (overtaking.IsCounted && late is Delivery delivery) _stalledLinks.Add(delivery.Lane);
            if (!overtaking.IsCounted && !_allowanceByLateEvent.ContainsKey(late)) _backlog.Add(late);
            _allowanceByLateEvent[late] = overtaking.IsCounted ? _plannedEvents[^1].Due : FindAllowance(late);
        }
    }

    /// <summary>Releases the messages if they have waited for this event.</summary>
    public void BeforeEvent(SimEvent next, Instant now)
    {
        if (IsBacklogArriving(now)) _backlogTime = now;
        _backlog.Remove(next);
        if (next is Delivery delivery) _stalledLinks.Remove(delivery.Lane);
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

    private bool IsBacklogArriving(Instant now) =>
        !IsHolding && (_backlogTime == now || _backlog.Count > MaxReorderedBacklog);

    /// <summary>On a stalled link, a message may wait as long as any earlier one.</summary>
    private Instant FindAllowance(SimEvent late) => _dueEvents
        .Where(other => other == late || (other.Lane == late.Lane && _stalledLinks.Contains(late.Lane!)))
        .Max(_allowanceByLateEvent.GetValueOrDefault);
}
