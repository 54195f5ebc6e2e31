namespace Workbook.Sim;

/// <summary>One seed's plan of a <see cref="Swarm"/>, drawn step by step.</summary>
internal sealed class SwarmPlan(Swarm swarm, Simulation run)
{
    /// <summary>A fault lasts for at most this many timeouts.</summary>
    private const int MaxTimeouts = 5;

    /// <summary>A plan with triggers has steps for at most this many timeouts.</summary>
    private const int TimeoutsWithTriggers = 30;

    private readonly Rng _random = run.Random.Fork("swarm");
    private readonly NodeId[] _nodes = [.. run.Nodes.Select(node => node.Id)];
    private readonly List<PlannedFault> _plan = [];
    private readonly List<RestartFault> _restarts = [];
    private TimeSpan _now = run.Now.SinceStart;
    private TimeSpan _slowUntil;
    private NodeId? _victim;

    private bool HasTriggers => run.Seed % 2 == 1;

    public IReadOnlyList<PlannedFault> Draw()
    {
        var (begins, operations, faults) = (_now, SomeOperations(), SomeFaults());
        var steps = HasTriggers ? (int)Between(120, 300) : (int)Between(20, 400) * (_random.Chance(0.05) ? 5 : 1);

        // Triggers need a system that is well enough to do something, and time for it to recover.
        var share = faults.Count == 0 ? 0 : HasTriggers ? Between(0.005, 0.1) : Between(0.04, 0.5);
        var longestGap = Between(swarm.Request + swarm.Timeout / (HasTriggers ? 3 : 10), 3 * swarm.Timeout);
        var until = HasTriggers ? _now + TimeoutsWithTriggers * swarm.Timeout : TimeSpan.MaxValue;
        for (var step = 0; step < steps && _now < until; step++)
        {
            _now += Between(swarm.Request / 20, longestGap);
            if (_random.Chance(share)) _random.Pick(faults)();
            else if (operations.Count > 0) Ask(_random.Pick(operations));
        }

        Throughout(begins, _now - begins);
        if (HasTriggers) SetTriggers(begins);
        return [.. _plan.OrderBy(planned => planned.At)];
    }

    /// <summary>The run's operations. Each kind is in the list up to three times, or not.</summary>
    private List<ClientOperation> SomeOperations()
    {
        List<ClientOperation> some =
            [.. run.Operations.GroupBy(operation => operation.Name).SelectMany(kind => Some(kind, 0.8))];
        return some.Count > 0 ? some : [.. run.Operations];
    }

    private List<Action> SomeFaults()
    {
        var maxDown = _random.Pick([1, 1, 2, _nodes.Length]);
        (FaultKinds Kind, Action Draw)[] all =
        [
            (FaultKinds.Crashes, () => Crash(maxDown)),
            (FaultKinds.Partitions, Partition),
            (FaultKinds.Cuts, Cut),
            (FaultKinds.Holds, Hold),
            (FaultKinds.Losses, () => _plan.Add(new LossFault(_now, Length(), Between(0.05, 0.8)))),
            (FaultKinds.SlowNetwork, SlowDown),
            (FaultKinds.SlowDisks, () => _plan.Add(new SlowDiskFault(_now, Length(), Victim(_nodes), Length()))),
        ];
        return [.. all.Where(fault => swarm.Kinds.HasFlag(fault.Kind)).SelectMany(fault => Some([fault.Draw], 0.5))];
    }

    /// <summary>
    /// Sets triggers in groups. The first of a group soon fires, and the others wait for something
    /// rare, which is often the recovery from the first. Some wait for the same kinds throughout
    /// the run, so that one leader after another fails at the same point.
    /// </summary>
    private void SetTriggers(TimeSpan from)
    {
        const FaultKinds cuts = FaultKinds.Cuts | FaultKinds.Partitions;
        (FaultKinds Needs, Strike Strike)[] all =
        [
            (FaultKinds.Crashes, Strike.Crash), (cuts, Strike.Cut), (FaultKinds.Pauses, Strike.Pause),
            (FaultKinds.Holds, Strike.Delay), (FaultKinds.Holds | cuts, Strike.Hold),
            (FaultKinds.Crashes, Strike.Reboot), (FaultKinds.Duplicates | FaultKinds.Stragglers, Strike.Repeat),
        ];
        List<Strike> strikes =
            [.. all.Where(kind => swarm.Kinds.HasFlag(kind.Needs)).SelectMany(kind => Some([kind.Strike], 0.7))];
        var (favorite, gap) = (_random.NextUInt64(), Between(1.5 * swarm.Timeout, 6 * swarm.Timeout));
        var largestGroup = _random.Pick([2, 4, 7]);
        for (var at = from; at < _now && strikes.Count > 0; at += _random.Next(gap / 2, gap))
        {
            Set(at, _random.NextUInt64(), Between(0.02, 0.5));
            for (var more = _random.Next(largestGroup); more > 0; more--)
                Set(at, _random.Chance(0.3) ? favorite : _random.NextUInt64(), Between(0.005, 0.05));
        }

        void Set(TimeSpan at, ulong choice, double chance)
        {
            var length = _random.Chance(0.3) ? Length() : Between(swarm.Timeout / 3, 3 * swarm.Timeout);
            var strike = _random.Pick(strikes);

            // A harm that takes no time can come several times in a row.
            for (var times = strike is Strike.Reboot or Strike.Repeat ? _random.Next(1, 5) : 1; times > 0; times--)
                _plan.Add(new TriggeredFault(at, length, strike, choice, chance, _random.NextUInt64(), swarm));
        }
    }

    private IEnumerable<T> Some<T>(IEnumerable<T> items, double chance) =>
        Enumerable.Repeat(items, _random.Chance(chance) ? _random.Next(1, 4) : 0).SelectMany(copy => copy);

    private void Ask(ClientOperation operation) =>
        _plan.Add(new PlannedOperation(_now, operation.Client, operation.Name));

    private void Crash(int maxDown)
    {
        _restarts.RemoveAll(restart => restart.At < _now);
        NodeId[] up = [.. (swarm.Crashing ?? _nodes).Except(_restarts.Select(restart => restart.Node))];
        if (up.Length == 0 || _restarts.Count >= maxDown) return;
        var node = Victim(up);
        _plan.Add(new CrashFault(_now, node) { Loss = _random.Chance(0.5) ? CrashLoss.All : null });
        _restarts.Add(new RestartFault(_now + Length(), node));
        _plan.Add(_restarts[^1]);
    }

    private void Partition()
    {
        var (node, share) = (Victim(_nodes), _random.Pick([0, 0.4]));
        _plan.Add(new PartitionFault(_now, Length(), [.. _nodes.Where(end => end == node || _random.Chance(share))]));
    }

    private void Cut()
    {
        var length = Length();
        _plan.AddRange(Links().Select(link => new OneWayCutFault(_now, length, link.From, link.To)));
    }

    private void Hold()
    {
        var (during, delay) = (Between(swarm.Request, swarm.Timeout), Length());
        _plan.AddRange(Links().Where(link => !swarm.Synchronous.Contains(link.To))
            .Select(link => new SlowLinkFault(_now, during, link.From, link.To, delay)));
    }

    /// <summary>Slow times don't overlap, or their factors would multiply.</summary>
    private void SlowDown()
    {
        if (_now <= _slowUntil) return;
        _plan.Add(new SlowNetworkFault(_now, Length(), Between(2, 50)));
        _slowUntil = _plan[^1].Ends;
    }

    /// <summary>Draws the faults that last from the first step to the last.</summary>
    private void Throughout(TimeSpan at, TimeSpan length)
    {
        if (IsOn(FaultKinds.Duplicates)) _plan.Add(new DuplicationFault(at, length, Between(0.01, 0.5)));
        if (IsOn(FaultKinds.Stragglers)) _plan.Add(new StragglerFault(at, length, Between(0.005, 0.4), Length()));
        if (swarm.ClockDrift == 0 || _random.Chance(0.5)) return;
        _plan.AddRange(_nodes.Select(node => new DriftFault(at, node, swarm.ClockDrift * _random.Pick([-1, 1]))));

        bool IsOn(FaultKinds kind) => swarm.Kinds.HasFlag(kind) && _random.Chance(0.4);
    }

    /// <summary>
    /// Some links of one machine, in one direction or both: a single link, those to the machines
    /// of one kind, or about half of all. A leader may so lose its group and keep its clients.
    /// </summary>
    private List<(NodeId From, NodeId To)> Links()
    {
        var node = Victim(_nodes);
        var other = _random.Pick(_nodes);
        var ends = _random.Next(3) switch
        {
            0 => [other],
            1 => _nodes.Where(end => run[end].Process?.GetType() == run[other].Process?.GetType()),
            _ => _nodes.Where(_ => _random.Chance(0.5)),
        };
        var (isOut, isIn) = _random.Pick([(true, true), (true, true), (true, false), (false, true)]);
        List<(NodeId, NodeId)> links = [];
        foreach (var end in ends.Where(end => end != node))
        {
            if (isOut) links.Add((node, end));
            if (isIn) links.Add((end, node));
        }

        return links;
    }

    /// <summary>Bad luck often stays with one machine, which is still recovering.</summary>
    private NodeId Victim(NodeId[] nodes)
    {
        _victim = _victim is { } last && nodes.Contains(last) && _random.Chance(0.3) ? last : _random.Pick(nodes);
        return _victim.Value;
    }

    /// <summary>Half of all faults last about as long as the timeout.</summary>
    private TimeSpan Length() => _random.Chance(0.5)
        ? Between(swarm.Timeout / 2, 3 * swarm.Timeout)
        : Between(swarm.Request / 2, MaxTimeouts * swarm.Timeout);

    private TimeSpan Between(TimeSpan least, TimeSpan most) =>
        new((long)Between(Math.Max(1, least.Ticks), most.Ticks));

    private double Between(double least, double most) => _random.NextLogUniform(least, most);
}
