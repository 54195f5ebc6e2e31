namespace Workbook.Sim;

/// <summary>
/// Turns a <see cref="TriggeredFault"/> into ordinary faults, at the moment when it fires. Of the
/// acting node and the receiver of its message, one becomes the victim, and the other the peer. The
/// probabilities and factors here are heuristics, which only vary the faults.
/// </summary>
internal sealed class HarmPlan
{
    private const int RequestsPerBurst = 3;

    private readonly HarmKind _harm;
    private readonly TimeSpan _length;
    private readonly Swarm _swarm;
    private readonly Rng _random;
    private readonly Simulation _run;
    private readonly Delivery? _outgoingMessage;
    private readonly Node _victim;
    private readonly Node _peer;

    /// <summary>The time of the harm: inside the handler, just after it, or a bit later.</summary>
    private readonly TimeSpan _start;

    /// <param name="outgoingMessage">The actor's next message; null for a flush.</param>
    public HarmPlan(TriggeredFault trigger, Node actor, Delivery? outgoingMessage)
    {
        _harm = trigger.Harm;
        _length = trigger.Length;
        _swarm = trigger.Swarm;
        _random = new Rng(trigger.Seed);
        _run = actor.Simulation;
        _outgoingMessage = outgoingMessage;

        var receiver = outgoingMessage?.To ?? actor;
        var hitsActor = _random.Chance(_harm == HarmKind.Hold ? 0.4 : 0.7);
        _victim = hitsActor ? actor : receiver;
        _peer = hitsActor ? receiver : actor;

        var shortDelay = _random.Next(TimeSpan.Zero, _swarm.Request);
        _start = Now + _random.Pick([TimeSpan.Zero, TimeSpan.FromTicks(1), shortDelay]);
    }

    private TimeSpan Now => _run.Now.SinceStart;

    /// <summary>Draws the faults; none if the harm does not fit this action.</summary>
    public List<PlannedFault> Draw()
    {
        if (_harm == HarmKind.Crash) return DrawCrashes(downtime: _length);

        var hasSavedState = _victim.Disk.Used > 0;
        var rebootTime = _swarm.Request / 50;
        if (_harm == HarmKind.Reboot && hasSavedState) return DrawCrashes(downtime: rebootTime);

        // All other harms need a message between two nodes.
        if (_outgoingMessage is null || _victim == _peer) return [];

        var toleratesDelay = !_swarm.Synchronous.Contains(_victim.Id);
        return _harm switch
        {
            HarmKind.Repeat when toleratesDelay && !_run.Network.Options.InOrder => DrawOldMessages(),
            HarmKind.Cut => DrawCut(),
            HarmKind.Pause when toleratesDelay => DrawPause(),
            HarmKind.Delay => DrawDelay(_outgoingMessage),
            HarmKind.Hold when toleratesDelay => DrawHold(),
            _ => [],
        };
    }

    private List<PlannedFault> DrawCrashes(TimeSpan downtime)
    {
        // A power failure hits all machines that run the victim's program. It is drawn only if the
        // victim keeps state on its disk, because no state in memory could survive it.
        var isPowerFailure = _random.Chance(0.2) && _victim.Disk.Used > 0;
        var nodes = isPowerFailure ? ListNodesWithSameProgram(_victim) : [_victim.Id];
        CrashLoss? loss = _random.Chance(0.7) ? CrashLoss.All : null;

        List<PlannedFault> faults = [];
        foreach (var node in nodes)
        {
            if (!_run[node].IsUp || !_swarm.AllowsCrashOf(node)) continue;
            faults.Add(new CrashFault(_start, node) { Loss = loss, IsDrawn = true });
            faults.Add(new RestartFault(_start + downtime, node) { IsDrawn = true });
        }

        return faults;
    }

    private List<PlannedFault> DrawOldMessages()
    {
        List<Delivery> oldMessages = [];
        foreach (var similarMessages in _run.Triggers!.GroupReceived(_victim, since: Now - 10 * _swarm.Timeout))
        {
            if (!_random.Chance(0.7)) continue;
            var takesNewest = _random.Chance(0.5);
            oldMessages.Add(takesNewest ? similarMessages[^1] : _random.Pick(similarMessages));
        }

        if (oldMessages.Count == 0) return [];
        return [new OldMessagesFault(_start, [.. oldMessages]), .. DrawRequests(_start)];
    }

    private List<PlannedFault> DrawCut()
    {
        var cuts = DrawDisconnection(DrawFarSide(), _start, _length);
        var requests = DrawRequests(_start + _swarm.Request / 2);
        return [.. cuts, .. requests];
    }

    private List<PlannedFault> DrawPause()
    {
        var justBeforeWakeUp = _start + _length - _swarm.Request / 4;
        return [new PauseFault(_start, _length, _victim.Id), .. DrawRequests(justBeforeWakeUp)];
    }

    private List<PlannedFault> DrawDelay(Delivery delivery)
    {
        var candidates = _random.Chance(0.3) ? ListNodesWithSameProgram(delivery.To) : [delivery.To.Id];
        NodeId[] receivers = [.. candidates.Except(_swarm.Synchronous)];
        var duration = _random.Pick([_swarm.Request / 4, _swarm.Timeout, _length]);
        if (receivers.Length == 0) return [];
        return [new LateMessagesFault(Now, duration, delivery.Message.GetType(), receivers, By: _length)];
    }

    /// <summary>
    /// Delays the messages to the victim, and then cuts it off. Clients send requests just before
    /// and just after the delayed messages arrive.
    /// </summary>
    private List<PlannedFault> DrawHold()
    {
        var farSide = DrawFarSide();
        var duration = _random.Chance(0.6) ? _swarm.Request : _random.Next(_swarm.Request, _swarm.Timeout);

        var slowLinks = farSide.Select(sender => new SlowLinkFault(Now, duration, sender, _victim.Id, By: _length));
        var cuts = DrawDisconnection(farSide, Now + duration, _length + _swarm.Timeout / 2);
        var requestsBeforeArrival = DrawRequests(Now + _length * 0.8);
        var requestsAfterArrival = DrawRequests(Now + _length + duration);
        return [.. slowLinks, .. cuts, .. requestsBeforeArrival, .. requestsAfterArrival];
    }

    /// <summary>
    /// Draws the nodes that the victim is separated from: its peer, often all nodes with the peer's
    /// program, and a random share of the others.
    /// </summary>
    private List<NodeId> DrawFarSide()
    {
        var share = _random.Pick([0, 0.6, 1]);
        var losesAllPeers = share == 0 || _random.Chance(0.5);
        var peers = losesAllPeers ? ListNodesWithSameProgram(_peer) : [_peer.Id];
        var randomNodes = _run.Nodes.Select(node => node.Id).Where(_ => _random.Chance(share));
        return [.. randomNodes.Union(peers).Except([_victim.Id])];
    }

    /// <summary>Cuts the far side off from everybody, or only from the victim.</summary>
    private List<PlannedFault> DrawDisconnection(List<NodeId> farSide, TimeSpan at, TimeSpan length)
    {
        if (_random.Chance(0.5)) return [new PartitionFault(at, length, farSide)];

        List<PlannedFault> cuts = [];
        foreach (var node in farSide)
        {
            cuts.Add(new OneWayCutFault(at, length, _victim.Id, node));
            cuts.Add(new OneWayCutFault(at, length, node, _victim.Id));
        }

        return cuts;
    }

    private List<PlannedFault> DrawRequests(TimeSpan at)
    {
        if (_run.Operations.Count == 0) return [];

        List<PlannedFault> requests = [];
        while (requests.Count < RequestsPerBurst)
        {
            var operation = _random.Pick(_run.Operations);
            requests.Add(new PlannedOperation(at, operation.Client, operation.Name));
        }

        return requests;
    }

    private IEnumerable<NodeId> ListNodesWithSameProgram(Node example) =>
        _run.Nodes.Where(node => node.ProcessType == example.ProcessType).Select(node => node.Id);
}
