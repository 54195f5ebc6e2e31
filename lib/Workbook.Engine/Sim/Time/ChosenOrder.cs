namespace Workbook.Sim;

/// <summary>A point in a run at which several events could come next.</summary>
/// <param name="Chosen">The option that was taken, counted from 0.</param>
/// <param name="Alternatives">The later options that would lead to different runs.</param>
internal readonly record struct Decision(int Chosen, IReadOnlyList<int> Alternatives)
{
    /// <summary>The number of early timers before this point.</summary>
    public int EarlyTimers { get; init; }

    /// <summary>The options that let a timer come early, by their numbers.</summary>
    public required IReadOnlyDictionary<int, Overtaking> Overtakings { get; init; }
}

/// <summary>
/// Implements <see cref="Schedule.Choices"/>: it makes and records every decision of the run.
/// </summary>
/// <remarks>
/// This is one run of a stateless model checker. It follows the schedule's choices, and after their
/// end it takes the first option. It also notes the other options, from which the search builds its
/// next schedules. A sleep set (Godefroid 1996) rules out the options that would only swap
/// independent events of a run that the search has already made.
/// </remarks>
internal sealed class ChosenOrder(Simulation run, ChoiceRule rule) : EventOrder
{
    private readonly Bounds _bounds = rule.Bounds;
    private readonly List<Decision> _decisions = [];
    private readonly Dictionary<NodeId, CrashOrRestart> _crashEventByNode = [];
    private readonly HashSet<Node> _nodesWithTimer = [];
    private readonly HashSet<Link> _linksWithMessage = [];
    private List<SimEvent> _sleepSet = [];
    private int _crashCount;
    private int _lossCount;
    private int _duplicateCount;

    public IReadOnlyList<Decision> Decisions => _decisions;

    /// <summary>Null if the slack alone decides which events may come early.</summary>
    public EarlyTimers? EarlyTimers { get; } =
        rule.Bounds.EarlyTimers is { } limit ? new(limit, rule.Bounds.GivenSlack ?? TimeSpan.MaxValue) : null;

    /// <summary>Whether an early timer was ever among the options.</summary>
    public bool HadEarlyOption { get; private set; }

    /// <summary>The latest time until which the script was ready to wait.</summary>
    public Instant Horizon { get; private set; }

    /// <summary>Whether the scenario's network might have lost a message.</summary>
    public bool HadLossyNetwork { get; private set; }

    /// <summary>Whether the scenario's network might have duplicated a message.</summary>
    public bool HadDuplicatingNetwork { get; private set; }

    /// <summary>Set when the run was longer than its bound.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>
    /// Set when other runs already cover everything that could still happen. They differ from this
    /// run only in the order of independent events.
    /// </summary>
    public bool IsRedundant { get; private set; }

    public override SimEvent? TakeNextEvent(EventQueue queue, Instant end)
    {
        if (end > Horizon && EarlyTimers is not { IsSuspended: true }) Horizon = end;
        if (IsTruncated || IsRedundant) return null;
        var readyEvents = EarlyTimers?.ListDueEvents(queue, run.Now, end) ?? ListReadyEvents(queue, end, _bounds.Slack);
        if (readyEvents.Count == 0) return null;
        if (run.Events >= _bounds.Steps)
        {
            IsTruncated = true;
            return null;
        }

        var overtakings = EarlyTimers?.ListOvertakings(run.Now, end) ?? [];
        RemoveOvertakers(PreferContinuation(readyEvents));
        EarlyTimers?.KeepBacklogInOrder(readyEvents, run.Now);
        AddCrashes(readyEvents);
        if (ChooseOption(readyEvents, overtakings) is not { } chosen) return null;
        if (chosen >= readyEvents.Count)
        {
            EarlyTimers!.Hold(overtakings[chosen - readyEvents.Count]);
            return TakeNextEvent(queue, end);
        }

        // Crashes and restarts are never in the queue.
        var next = readyEvents[chosen];
        if (next is not CrashOrRestart) queue.Remove(next);
        if (next is CrashOrRestart { Node.IsUp: true }) _crashCount++;
        EarlyTimers?.BeforeEvent(next, run.Now);
        return next;
    }

    /// <summary>The choices so far. They name early timers only if one was an option.</summary>
    public ChoiceRule ToRule()
    {
        var isBoundUnused = EarlyTimers is not null && !HadEarlyOption;
        var bounds = isBoundUnused ? _bounds with { EarlyTimers = null, GivenSlack = null } : _bounds;
        return Schedule.Choices(_decisions.Select(decision => decision.Chosen), bounds).Choice!;
    }

    /// <summary>Whether a message that is sent now gets lost.</summary>
    /// <param name="rate">The share of messages that the scenario's network loses now.</param>
    public bool DecideLoss(double rate)
    {
        HadLossyNetwork |= rate > 0;
        return DecideFault(ref _lossCount, _bounds.Losses);
    }

    /// <summary>Whether a message that is sent now arrives twice.</summary>
    /// <param name="rate">The share of messages that the scenario's network duplicates now.</param>
    public bool DecideDuplicate(double rate)
    {
        HadDuplicatingNetwork |= rate > 0;
        return DecideFault(ref _duplicateCount, _bounds.Duplicates);
    }

    /// <summary>Picks one of the options. An exploration tries them all.</summary>
    public int Decide(int options)
    {
        if (options <= 1) return 0;

        var chosen = GetScheduledChoice(options) ?? 0;
        AddDecision(chosen, Enumerable.Range(0, options), overtakings: []);
        return chosen;
    }

    private bool DecideFault(ref int count, int limit)
    {
        if (count >= limit) return false;

        const int faultOption = 1;
        var isFault = Decide(options: 2) == faultOption;
        if (isFault) count++;
        return isFault;
    }

    private void AddDecision(int chosen, IEnumerable<int> options, Dictionary<int, Overtaking> overtakings) =>
        _decisions.Add(new Decision(chosen, [.. options.Where(option => option > chosen)])
        {
            EarlyTimers = EarlyTimers?.Count ?? 0,
            Overtakings = overtakings,
        });

    /// <summary>
    /// Only a node's first timer may fire. On a link that keeps order, only the first message may
    /// arrive.
    /// </summary>
    private void RemoveOvertakers(List<SimEvent> readyEvents)
    {
        _nodesWithTimer.Clear();
        _linksWithMessage.Clear();
        var keepsOrder = run.Network.Options.InOrder;
        readyEvents.RemoveAll(simEvent => !TryClaimTurn(simEvent));

        bool TryClaimTurn(SimEvent simEvent)
        {
            if (simEvent.TimedBy is { } node) return _nodesWithTimer.Add(node);
            if (keepsOrder && simEvent is Delivery delivery) return _linksWithMessage.Add(delivery.Link);
            return true;
        }
    }

    private void AddCrashes(List<SimEvent> readyEvents)
    {
        // A continuation belongs to the step before it, so no crash may come between them.
        if (_bounds.Crashes == 0 || readyEvents[0] is Continuation) return;

        // A crash just before the hold gives the same run.
        if (EarlyTimers is { IsHolding: true }) return;
        foreach (var node in run.Nodes)
        {
            if (_bounds.Crashing.Count > 0 && !_bounds.Crashing.Contains(node.Id)) continue;
            if (!_crashEventByNode.TryGetValue(node.Id, out var step))
            {
                step = new CrashOrRestart(node);
                _crashEventByNode[node.Id] = step;
            }

            // If the script crashed a node, only the script restarts it.
            var canCrash = node.IsUp && _crashCount < _bounds.Crashes;
            var canRestart = !node.IsUp && step.HasCrashed;
            if (canCrash || canRestart) readyEvents.Add(step);
        }
    }

    /// <summary>
    /// The options are the ready events, and then the overtakings. Null means that the run is
    /// redundant.
    /// </summary>
    private int? ChooseOption(List<SimEvent> readyEvents, List<Overtaking> overtakings)
    {
        var eventOptions = Enumerable.Range(0, readyEvents.Count);
        List<int> awakeOptions = [.. eventOptions.Where(index => !_sleepSet.Contains(readyEvents[index]))];
        var overtakingByOption = overtakings.Index()
            .ToDictionary(pair => readyEvents.Count + pair.Index, pair => pair.Item);
        awakeOptions.AddRange(overtakingByOption.Keys);
        HadEarlyOption |= overtakings.Count > 0;

        var optionCount = readyEvents.Count + overtakings.Count;
        var isDecision = optionCount > 1;
        var scheduledChoice = isDecision ? GetScheduledChoice(optionCount) : null;
        IsRedundant = scheduledChoice is null && awakeOptions.Count == 0;
        if (IsRedundant) return null;

        var chosen = scheduledChoice ?? awakeOptions[0];
        if (isDecision) AddDecision(chosen, awakeOptions, overtakingByOption);

        // Time passes in an overtaking, and every event depends on that.
        if (chosen >= readyEvents.Count) _sleepSet.Clear();
        else UpdateSleepSet(readyEvents, [.. awakeOptions.Where(index => index < chosen)], readyEvents[chosen]);
        return chosen;
    }

    /// <summary>
    /// Updates the sleep set. An event that was already tried here, or was already asleep, need not
    /// be tried again until an event happens that it depends on.
    /// </summary>
    private void UpdateSleepSet(List<SimEvent> readyEvents, int[] triedOptions, SimEvent next)
    {
        if (_bounds.Independent.Count == 0 && !_bounds.SkipEquivalent) return;
        var candidates = _sleepSet.Concat(triedOptions.Select(index => readyEvents[index]));
        _sleepSet = [.. candidates.Where(simEvent => AreIndependent(simEvent, next))];
    }

    /// <summary>
    /// Two deliveries are independent if they go to different nodes, one of those nodes shares
    /// nothing but messages, and the script has no watches. Two steps of threads are independent if
    /// they share no data. Any other event lets time pass, or may touch anything.
    /// </summary>
    private bool AreIndependent(SimEvent first, SimEvent second)
    {
        if (run.HasWatches) return false;
        if (first is Delivery { To: var firstNode } && second is Delivery { To: var secondNode })
        {
            if (firstNode == secondNode) return false;
            return _bounds.Independent.Contains(firstNode.Id) || _bounds.Independent.Contains(secondNode.Id);
        }

        return _bounds.SkipEquivalent && first.CommutesWith(second);
    }

    /// <summary>The choice that the schedule makes here; null beyond its end.</summary>
    private int? GetScheduledChoice(int options)
    {
        if (_decisions.Count >= rule.Choices.Count) return null;
        var choice = rule.Choices[_decisions.Count];
        if (choice < options) return choice;
        throw new InvalidOperationException(
            $"Choice {_decisions.Count + 1} of the schedule is {choice}, "
            + $"but only 0 to {options - 1} are possible there; it was made for another run.");
    }
}

/// <summary>A crash that the schedule chooses, or the restart after it.</summary>
internal sealed class CrashOrRestart(Node node) : SimEvent
{
    public override Node Node => node;

    public bool HasCrashed { get; private set; }

    public override void Happen()
    {
        HasCrashed = node.IsUp;
        if (node.IsUp) node.Simulation.Crash(node.Id);
        else node.Simulation.Restart(node.Id);
    }
}
