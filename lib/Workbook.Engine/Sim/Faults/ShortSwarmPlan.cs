namespace Workbook.Sim;

/// <summary>One seed's plan of a <see cref="Swarm"/> with <see cref="Swarm.During"/>.</summary>
/// <remarks>
/// A small protocol uses few links, each for a moment. A fault at a random time and place would
/// mostly miss, so these faults wait for a message, and hit that message or its link. The
/// probabilities and factors here are heuristics, which only vary the faults.
/// </remarks>
internal sealed class ShortSwarmPlan(Swarm swarm, int swarmIndex, Simulation run, TimeSpan during)
{
    private const int TimeoutsInLongestFault = 300;

    // A run may have several swarms, which must not draw the same numbers.
    private readonly Rng _random = run.Random.Fork("short swarm").Fork(swarmIndex);
    private readonly TimeSpan _start = run.Now.SinceStart;
    private readonly TimeSpan _maxLength = swarm.LongestFault ?? TimeoutsInLongestFault * swarm.Timeout;

    public IReadOnlyList<PlannedFault> Draw()
    {
        List<PlannedFault> plan = [];
        var kinds = DrawKinds();
        var count = kinds.Count == 0 ? 0 : _random.Next(swarm.MaxFaults + 1);
        var shareOfLongFaults = _random.Chance(0.25) ? 0.5 : 0;
        TimeSpan? recoveryTime = null;
        for (var number = 0; number < count; number++)
        {
            var kind = _random.Pick(kinds);
            var at = DrawStart(recoveryTime);
            var isLong = _random.Chance(shareOfLongFaults);
            var length = isLong ? _random.Next(_maxLength / 2, _maxLength) : DrawUsualLength();
            plan.Add(DrawFault(kind, at, length));
            if (!isLong) recoveryTime = at + length;
        }

        var hasDrift = swarm.ClockDrift != 0 && _random.Chance(0.5);
        if (hasDrift) plan.AddRange(ListNodes(swarm.Among).Select(DrawDrift));
        return [.. plan.OrderBy(fault => fault.At)];
    }

    private List<FaultKinds> DrawKinds()
    {
        var allowedKinds = Enum.GetValues<FaultKinds>()
            .Where(kind => kind != FaultKinds.All && swarm.Kinds.HasFlag(kind) && ListVictims(kind).Count > 0)
            .ToList();
        var chosenKinds = allowedKinds.FindAll(_ => _random.Chance(0.5));
        return chosenKinds.Count > 0 ? chosenKinds : allowedKinds;
    }

    /// <summary>Some faults begin as the previous one ends, and some at the very start.</summary>
    private TimeSpan DrawStart(TimeSpan? recoveryTime)
    {
        if (recoveryTime is { } time && _random.Chance(0.2))
            return time + _random.Next(TimeSpan.Zero, swarm.Request);
        return _random.Chance(0.15) ? _start : _start + _random.Next(TimeSpan.Zero, during);
    }

    private TimeSpan DrawUsualLength()
    {
        var scale = _random.Chance(0.4) ? swarm.Timeout : swarm.Request;
        var ticks = _random.NextLogUniform(scale.Ticks / 2.0, 4.0 * swarm.Timeout.Ticks);
        return new(Math.Min((long)ticks, _maxLength.Ticks));
    }

    private PlannedFault DrawFault(FaultKinds kind, TimeSpan at, TimeSpan length)
    {
        var victims = ListVictims(kind);
        var node = _random.Pick(victims);

        // The number of fitting actions that a trigger lets pass. Repeated entries are likelier.
        var skip = _random.Pick([0, 0, 0, 1, 1, 2]);
        return kind switch
        {
            FaultKinds.Crashes when _random.Chance(0.4) => new OutageFault(at, length, node, swarm),
            FaultKinds.Crashes => DrawCrashInHandler(new(at, length, node, swarm), skip),
            FaultKinds.Partitions => new PartitionFault(at, length, DrawSide(node, victims)),
            FaultKinds.Pauses => new PauseFault(at, length, node),
            FaultKinds.SlowDisks => new SlowDiskFault(at, length, node, DrawUsualLength()),
            FaultKinds.SlowNetwork => new SlowNetworkFault(at, DrawUsualLength(), _random.NextLogUniform(2, 5)),
            _ => new MessageTrigger(at, during, skip, node, kind, length, swarm) { IsTwoWay = _random.Chance(0.5) },
        };
    }

    /// <summary>
    /// Draws a crash inside a handler. Few handlers do anything more after a send. So a crash that
    /// must follow a send skips fewer chances, and often waits from the plan's start.
    /// </summary>
    private CrashTrigger DrawCrashInHandler(OutageFault outage, int skip)
    {
        if (_random.Chance(0.4)) return new(outage.At, during, skip, outage, NeedsSend: false);

        var at = _random.Chance(0.5) ? _start : outage.At;
        return new(at, during, skip / 2, outage, NeedsSend: true);
    }

    /// <summary>One side of a partition: the node, and maybe some others, but never all.</summary>
    private List<NodeId> DrawSide(NodeId node, List<NodeId> nodes)
    {
        var share = _random.Pick([0, 0.4]);
        var side = nodes.FindAll(other => other == node || _random.Chance(share));
        return side.Count < nodes.Count ? side : [node];
    }

    private DriftFault DrawDrift(NodeId node) => new(_start, node, swarm.ClockDrift * _random.Pick([-1, 1]));

    private List<NodeId> ListVictims(FaultKinds kind) => kind switch
    {
        FaultKinds.Crashes => ListNodes(swarm.Crashing),
        FaultKinds.Pauses => [.. ListNodes(swarm.Among).Except(swarm.Synchronous)],
        _ => ListNodes(swarm.Among),
    };

    /// <exception cref="ArgumentException">The run has no node of some name.</exception>
    private List<NodeId> ListNodes(IReadOnlyList<NodeId>? names)
    {
        if (names is null) return [.. run.Nodes.Select(node => node.Id)];
        return [.. names.Select(name => run[name].Id)];
    }
}
