namespace Workbook.Sim;

/// <summary>One seed's plan of a <see cref="Swarm"/>, drawn step by step.</summary>
/// <remarks>
/// The plan first draws its mix: the kinds of operations and faults, their weights, and the pace.
/// Then it walks through time, and adds an operation or a fault at each step. Most numbers are
/// log-uniform, so that each order of magnitude is equally likely. Their bounds are heuristics.
/// A mix is a list in which an option occurs as often as its weight says.
/// </remarks>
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
    private NodeId? _lastVictim;

    private enum PeerSet
    {
        OneNode,
        SameProgram,
        RandomHalf,
    }

    private enum Direction
    {
        Outgoing,
        Incoming,
        Both,
    }

    /// <summary>
    /// Odd seeds also get triggers: faults that wait for an action (<see cref="TriggeredFault"/>).
    /// </summary>
    private bool HasTriggers => run.Seed % 2 == 1;

    public IReadOnlyList<PlannedFault> Draw()
    {
        var start = _now;
        var operations = DrawOperationMix();
        var faults = DrawFaultMix();
        var steps = DrawStepCount();
        var faultShare = faults.Count == 0 ? 0 : DrawFaultShare();
        var longestGap = DrawLongestGap();
        var until = HasTriggers ? _now + TimeoutsWithTriggers * swarm.Timeout : TimeSpan.MaxValue;

        for (var step = 0; step < steps && _now < until; step++)
        {
            _now += DrawBetween(swarm.Request / 20, longestGap);
            if (_random.Chance(faultShare))
            {
                var addFault = _random.Pick(faults);
                addFault();
            }
            else if (operations.Count > 0)
            {
                AddOperation(_random.Pick(operations));
            }
        }

        AddBackgroundFaults(start, _now - start);
        if (HasTriggers) AddTriggers(start);
        return [.. _plan.OrderBy(fault => fault.At)];
    }

    private int DrawStepCount()
    {
        if (HasTriggers) return (int)DrawBetween(120, 300);

        var steps = (int)DrawBetween(20, 400);
        var isLongPlan = _random.Chance(0.05);
        return isLongPlan ? 5 * steps : steps;
    }

    /// <summary>
    /// The share of steps that are faults. It is lower with triggers, because they fire only while
    /// the system is healthy enough to act.
    /// </summary>
    private double DrawFaultShare() => HasTriggers ? DrawBetween(0.005, 0.1) : DrawBetween(0.04, 0.5);

    /// <summary>
    /// The longest pause between steps. With triggers it tends to be longer, so that the system can
    /// recover.
    /// </summary>
    private TimeSpan DrawLongestGap()
    {
        var recoveryTime = HasTriggers ? swarm.Timeout / 3 : swarm.Timeout / 10;
        return DrawBetween(swarm.Request + recoveryTime, 3 * swarm.Timeout);
    }

    /// <summary>The run's operations. Each kind is in the list from 0 to 3 times.</summary>
    private List<ClientOperation> DrawOperationMix()
    {
        List<ClientOperation> mix = [];
        foreach (var kind in run.Operations.GroupBy(operation => operation.Name))
        {
            var weight = DrawWeight(chanceOfUse: 0.8);
            for (var copy = 0; copy < weight; copy++) mix.AddRange(kind);
        }

        return mix.Count > 0 ? mix : [.. run.Operations];
    }

    private List<Action> DrawFaultMix()
    {
        var maxDown = _random.Pick([1, 1, 2, _nodes.Length]);
        (FaultKinds Kind, Action AddFault)[] choices =
        [
            (FaultKinds.Crashes, () => AddCrash(maxDown)),
            (FaultKinds.Partitions, AddPartition),
            (FaultKinds.Cuts, AddCut),
            (FaultKinds.Holds, AddHold),
            (FaultKinds.Losses, AddLoss),
            (FaultKinds.SlowNetwork, AddSlowdown),
            (FaultKinds.SlowDisks, AddSlowDisk),
        ];
        return DrawMix(choices, chanceOfUse: 0.5);
    }

    private List<HarmKind> DrawHarmMix()
    {
        const FaultKinds cuts = FaultKinds.Cuts | FaultKinds.Partitions;
        (FaultKinds RequiredKinds, HarmKind Harm)[] choices =
        [
            (FaultKinds.Crashes, HarmKind.Crash),
            (cuts, HarmKind.Cut),
            (FaultKinds.Pauses, HarmKind.Pause),
            (FaultKinds.Holds, HarmKind.Delay),
            (FaultKinds.Holds | cuts, HarmKind.Hold),
            (FaultKinds.Crashes, HarmKind.Reboot),
            (FaultKinds.Duplicates | FaultKinds.Stragglers, HarmKind.Repeat),
        ];
        return DrawMix(choices, chanceOfUse: 0.7);
    }

    /// <summary>Lists each option that the swarm allows from 0 to 3 times.</summary>
    private List<T> DrawMix<T>((FaultKinds, T)[] options, double chanceOfUse)
    {
        List<T> mix = [];
        foreach (var (requiredKinds, option) in options)
        {
            if (!swarm.Kinds.HasFlag(requiredKinds)) continue;
            var weight = DrawWeight(chanceOfUse);
            mix.AddRange(Enumerable.Repeat(option, weight));
        }

        return mix;
    }

    private int DrawWeight(double chanceOfUse) => _random.Chance(chanceOfUse) ? _random.Next(1, 4) : 0;

    /// <summary>
    /// Adds triggers in groups. The first of a group has a high chance, and soon fires. The others
    /// wait for a rare action, which is often part of the recovery from the first. A trigger's salt
    /// picks the kinds of actions that set it off. Some triggers share one salt, so that one leader
    /// after another fails at the same point.
    /// </summary>
    private void AddTriggers(TimeSpan from)
    {
        var harms = DrawHarmMix();
        var favoriteSalt = _random.NextUInt64();
        var gap = DrawBetween(1.5 * swarm.Timeout, 6 * swarm.Timeout);
        var largestGroup = _random.Pick([2, 4, 7]);
        if (harms.Count == 0) return;

        for (var at = from; at < _now; at += _random.Next(gap / 2, gap))
        {
            AddTrigger(at, salt: _random.NextUInt64(), chance: DrawBetween(0.02, 0.5));
            var followUpCount = _random.Next(largestGroup);
            for (var followUp = 0; followUp < followUpCount; followUp++)
            {
                var salt = _random.Chance(0.3) ? favoriteSalt : _random.NextUInt64();
                AddTrigger(at, salt, chance: DrawBetween(0.005, 0.05));
            }
        }

        void AddTrigger(TimeSpan at, ulong salt, double chance)
        {
            var length = _random.Chance(0.3) ? DrawLength() : DrawBetween(swarm.Timeout / 3, 3 * swarm.Timeout);
            var harm = _random.Pick(harms);

            // A harm that takes no time can come several times in a row.
            var isInstant = harm is HarmKind.Reboot or HarmKind.Repeat;
            var copies = isInstant ? _random.Next(1, 5) : 1;
            for (var copy = 0; copy < copies; copy++)
                _plan.Add(new TriggeredFault(at, length, harm, salt, chance, Seed: _random.NextUInt64(), swarm));
        }
    }

    private void AddLoss() => _plan.Add(new LossFault(_now, DrawLength(), Share: DrawBetween(0.05, 0.8)));

    private void AddSlowDisk() =>
        _plan.Add(new SlowDiskFault(_now, DrawLength(), DrawVictim(_nodes), By: DrawLength()));

    private void AddOperation(ClientOperation operation) =>
        _plan.Add(new PlannedOperation(_now, operation.Client, operation.Name));

    private void AddCrash(int maxDown)
    {
        _restarts.RemoveAll(restart => restart.At < _now);
        var downNodes = _restarts.Select(restart => restart.Node);
        NodeId[] upNodes = [.. (swarm.Crashing ?? _nodes).Except(downNodes)];
        if (upNodes.Length == 0 || _restarts.Count >= maxDown) return;

        var node = DrawVictim(upNodes);
        CrashLoss? loss = _random.Chance(0.5) ? CrashLoss.All : null;
        _plan.Add(new CrashFault(_now, node) { Loss = loss, IsDrawn = true });

        var newRestart = new RestartFault(_now + DrawLength(), node) { IsDrawn = true };
        _restarts.Add(newRestart);
        _plan.Add(newRestart);
    }

    private void AddPartition()
    {
        var node = DrawVictim(_nodes);
        var share = _random.Pick([0, 0.4]);
        var length = DrawLength();
        var side = _nodes.Where(other => other == node || _random.Chance(share));
        _plan.Add(new PartitionFault(_now, length, [.. side]));
    }

    private void AddCut()
    {
        var length = DrawLength();
        foreach (var (from, to) in DrawLinks()) _plan.Add(new OneWayCutFault(_now, length, from, to));
    }

    private void AddHold()
    {
        var duration = DrawBetween(swarm.Request, swarm.Timeout);
        var delay = DrawLength();
        foreach (var (from, to) in DrawLinks())
        {
            if (!swarm.Synchronous.Contains(to)) _plan.Add(new SlowLinkFault(_now, duration, from, to, delay));
        }
    }

    /// <summary>Slow times don't overlap, or their factors would multiply.</summary>
    private void AddSlowdown()
    {
        if (_now <= _slowUntil) return;
        _plan.Add(new SlowNetworkFault(_now, DrawLength(), Factor: DrawBetween(2, 50)));
        _slowUntil = _plan[^1].Ends;
    }

    /// <summary>Draws the faults that last from the first step to the last.</summary>
    private void AddBackgroundFaults(TimeSpan at, TimeSpan length)
    {
        if (DrawWhetherOn(FaultKinds.Duplicates))
            _plan.Add(new DuplicationFault(at, length, Share: DrawBetween(0.01, 0.5)));
        if (DrawWhetherOn(FaultKinds.Stragglers))
            _plan.Add(new StragglerFault(at, length, Share: DrawBetween(0.005, 0.4), MaxDelay: DrawLength()));

        if (swarm.ClockDrift == 0 || _random.Chance(0.5)) return;
        foreach (var node in _nodes)
        {
            var sign = _random.Pick([-1, 1]);
            _plan.Add(new DriftFault(at, node, swarm.ClockDrift * sign));
        }

        bool DrawWhetherOn(FaultKinds kind) => swarm.Kinds.HasFlag(kind) && _random.Chance(0.4);
    }

    /// <summary>
    /// Some links of one machine, in one direction or both: a single link, those to the machines
    /// of one kind, or about half of all. A leader may so lose its group and keep its clients.
    /// </summary>
    private List<(NodeId From, NodeId To)> DrawLinks()
    {
        var node = DrawVictim(_nodes);
        var other = _random.Pick(_nodes);
        var peerSet = _random.Pick([PeerSet.OneNode, PeerSet.SameProgram, PeerSet.RandomHalf]);
        var direction = _random.Pick([Direction.Both, Direction.Both, Direction.Outgoing, Direction.Incoming]);
        var peers = peerSet switch
        {
            PeerSet.OneNode => [other],
            PeerSet.SameProgram => _nodes.Where(peer => run[peer].Process?.GetType() == run[other].Process?.GetType()),
            _ => _nodes.Where(_ => _random.Chance(0.5)),
        };

        List<(NodeId, NodeId)> links = [];
        foreach (var peer in peers.Where(peer => peer != node))
        {
            if (direction is Direction.Outgoing or Direction.Both) links.Add((node, peer));
            if (direction is Direction.Incoming or Direction.Both) links.Add((peer, node));
        }

        return links;
    }

    /// <summary>
    /// Draws a node. It favors the previous victim, to hit a node that is recovering.
    /// </summary>
    private NodeId DrawVictim(NodeId[] nodes)
    {
        if (_lastVictim is { } lastVictim && nodes.Contains(lastVictim) && _random.Chance(0.3)) return lastVictim;
        _lastVictim = _random.Pick(nodes);
        return _lastVictim.Value;
    }

    /// <summary>Half of all faults last about as long as the timeout.</summary>
    private TimeSpan DrawLength() => _random.Chance(0.5)
        ? DrawBetween(swarm.Timeout / 2, 3 * swarm.Timeout)
        : DrawBetween(swarm.Request / 2, MaxTimeouts * swarm.Timeout);

    private TimeSpan DrawBetween(TimeSpan min, TimeSpan max) =>
        new((long)DrawBetween(Math.Max(1, min.Ticks), max.Ticks));

    private double DrawBetween(double min, double max) => _random.NextLogUniform(min, max);
}
