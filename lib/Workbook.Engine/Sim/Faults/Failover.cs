namespace Workbook.Sim;

/// <summary>
/// Plays one <see cref="FailoverFault"/>. It knows no system: the messages that it watches show who
/// is busy, and who talks to whom. Its probabilities are heuristics, which only vary the attack.
/// </summary>
internal sealed class Failover(FailoverFault fault, Simulation run)
{
    private const int MaxWriters = 2;
    private const int MaxWritesPerClient = 6;
    private const int ProvokingRequests = 4;

    private readonly Swarm _swarm = fault.Swarm;
    private readonly Rng _random = new(fault.Seed);
    private readonly List<Delivery> _messages = [];
    private readonly List<PlannedFault> _effects = [];
    private List<ClientOperation> _writes = [];
    private bool _awaitsUnusualMessage;
    private bool _hasVictim;
    private TimeSpan _cutStart;

    private TimeSpan Now => run.Now.SinceStart;

    private TimeSpan CutEnd => _cutStart + fault.Length;

    /// <summary>
    /// Lets the clients work, and watches the messages until the victim is known.
    /// </summary>
    public void Begin()
    {
        run.Network.Sending += Watch;

        // A lease often covers only one object, so half of the attacks repeat one kind of write.
        _writes = [.. ClientOperation.OfClients(run.Operations).Where(operation => !operation.IsRead)];
        if (_writes.Count == 0) _writes = [.. run.Operations.Where(operation => !operation.IsRead)];
        if (_random.Chance(0.5) && DrawOneOf(_writes) is { } model)
            _writes.RemoveAll(write => write.Name != model.Name);
        AskOneOf(_writes);
        foreach (var reads in run.Operations.Where(operation => operation.IsRead).GroupBy(read => read.Client))
            AskOneOf(reads);

        if (fault.Kind == FailoverKind.LateMessage) run.At(Now + fault.WarmUp / 2, ProvokeUnusualMessage);
        run.At(Now + fault.WarmUp, AttackBusyNode);
    }

    private void Watch(Delivery delivery)
    {
        if (delivery.From == delivery.To) return;
        var isUnusual = _awaitsUnusualMessage
            && !_swarm.Synchronous.Contains(delivery.To.Id)
            && !_messages.Exists(earlier => earlier.Message.GetType() == delivery.Message.GetType());
        _messages.Add(delivery);
        if (!isUnusual || !_random.Chance(0.7)) return;

        Add(new LateMessagesFault(Now, fault.Lead, delivery.Message.GetType(), [delivery.To.Id], By: fault.Lead));
        Attack(victim: delivery.From, peer: delivery.To);
    }

    private void ProvokeUnusualMessage()
    {
        _awaitsUnusualMessage = true;
        for (var request = 0; request < ProvokingRequests && !_hasVictim; request++) AskOneOf(run.Operations);
    }

    /// <summary>
    /// The busiest sender is often the leader. Other leases have quieter holders.
    /// </summary>
    private void AttackBusyNode()
    {
        run.Network.Sending -= Watch;
        if (_hasVictim || _messages.Count == 0) return;

        var bySender = _messages.GroupBy(delivery => delivery.From).ToList();
        var sent = _random.Chance(0.5) ? bySender.MaxBy(group => group.Count())! : _random.Pick(bySender);
        Attack(victim: sent.Key, peer: _random.Pick([.. sent]).To);
    }

    /// <param name="peer">
    /// A machine that the victim talks to, such as its follower or master.
    /// </param>
    private void Attack(Node victim, Node peer)
    {
        run.Network.Sending -= Watch;
        _hasVictim = true;
        _cutStart = Now + fault.Lead;

        NodeId[] peers = [.. run.Nodes.Where(node => node.ProcessType == peer.ProcessType && node != victim)
            .Select(node => node.Id)];
        _random.Shuffle(peers.AsSpan());
        var loyalRequest = DrawLoyalRequest(victim);
        NodeId[] nearSide = [.. new[] { victim.Id, loyalRequest?.Client ?? victim.Id }.Distinct()];

        SkewClocks(nearSide);
        Add(new ShortTimeoutsFault(Now, CutEnd - Now, peers[0]));
        if (fault.Kind == FailoverKind.Reboot) RebootInsideLease(victim, peers);
        if (_random.Chance(0.6)) Add(new PartitionFault(_cutStart, fault.Length, nearSide));
        else CutOff(victim, peers, _cutStart);

        // The write keeps a lease in use, and the last request may leave a confirmation in a cache.
        run.At(_random.Next(Now, _cutStart), () => AskIfIdle(DrawOneOf(_writes)));
        var justBeforeCut = _cutStart - _random.Next(_swarm.Request, 4 * _swarm.Request);
        if (justBeforeCut > Now) run.At(justBeforeCut, () => AskIfIdle(loyalRequest));
        StartWriters(nearSide, loyalRequest);
        run.ReplaceFault(fault, fault with { Outcome = string.Join(", ", _effects.OrderBy(effect => effect.At)) });
    }

    /// <summary>
    /// Draws the request of the client that stays with the victim; null if the victim has no
    /// client. It is usually a read. A machine that caches data under a lease is its own client.
    /// </summary>
    private ClientOperation? DrawLoyalRequest(Node victim)
    {
        var callers = _messages.Where(sent => sent.To == victim).Select(sent => sent.From.Id).Append(victim.Id);
        var read = DrawOneOf(run.Operations.Where(operation => operation.IsRead && callers.Contains(operation.Client)));
        if (read is null || _random.Chance(0.8)) return read;
        return DrawOneOf(run.Operations.Where(operation => operation.Client == read.Client));
    }

    /// <summary>
    /// A lease lasts longest if its holder's clock is slow, and all others are fast.
    /// </summary>
    private void SkewClocks(NodeId[] slowNodes)
    {
        if (_swarm.ClockDrift == 0) return;
        foreach (var node in run.Nodes)
        {
            var drift = slowNodes.Contains(node.Id) ? -_swarm.ClockDrift : _swarm.ClockDrift;
            if (node.Clock.Drift != drift) Add(new DriftFault(Now, node.Id, drift));
        }
    }

    /// <summary>
    /// Only machines with a disk reboot, because no promise in memory could survive.
    /// </summary>
    private void RebootInsideLease(Node victim, NodeId[] peers)
    {
        var lostEarly = peers[..(peers.Length / 2)];
        CutOff(victim, lostEarly, Now);

        var crashTime = _cutStart + _random.Next(TimeSpan.Zero, _swarm.Timeout / 10);
        foreach (var peer in peers.Except(lostEarly).Where(peer => _swarm.AllowsCrashOf(peer)))
        {
            if (run[peer].Disk.Used == 0) continue;
            Add(new CrashFault(crashTime, peer) { Loss = CrashLoss.All, IsDrawn = true });
            Add(new RestartFault(crashTime + _swarm.Request / 50, peer) { IsDrawn = true });
        }
    }

    private void CutOff(Node victim, NodeId[] others, TimeSpan start)
    {
        foreach (var other in others) Add(new TwoWayCutFault(start, CutEnd - start, victim.Id, other));
    }

    private void StartWriters(NodeId[] nearSide, ClientOperation? loyalRequest)
    {
        var writesByClient = _writes.Where(write => !nearSide.Contains(write.Client))
            .GroupBy(write => write.Client)
            .ToArray();
        _random.Shuffle(writesByClient.AsSpan());
        foreach (var writes in writesByClient.Take(MaxWriters))
            PlanWrite(_cutStart, [.. writes], loyalRequest, MaxWritesPerClient);
    }

    /// <summary>
    /// Plans a write. Its end sets off the loyal request, and then the next write.
    /// </summary>
    private void PlanWrite(TimeSpan after, List<ClientOperation> writes, ClientOperation? loyalRequest, int count)
    {
        var start = after + _random.Next(TimeSpan.Zero, _swarm.Timeout / 3);
        if (count == 0 || start >= CutEnd) return;
        var write = _random.Pick(writes);
        run.At(start, () => run.Ask(write with { Do = WriteAndGoOn }));

        async Task<string> WriteAndGoOn(Process client)
        {
            var answer = await write.Do(client);
            if (Now < CutEnd) run.At(Now, () => AskIfIdle(loyalRequest));
            PlanWrite(Now, writes, loyalRequest, count - 1);
            return answer;
        }
    }

    private void AskIfIdle(ClientOperation? operation)
    {
        if (operation is null || run.OpenRequests.Exists(open => open.Operation.Client == operation.Client)) return;
        run.Ask(operation);
    }

    private void AskOneOf(IEnumerable<ClientOperation> operations)
    {
        if (DrawOneOf(operations) is { } operation) run.Ask(operation);
    }

    private ClientOperation? DrawOneOf(IEnumerable<ClientOperation> operations) =>
        operations.ToList() is [_, ..] list ? _random.Pick(list) : null;

    private void Add(PlannedFault effect)
    {
        _effects.Add(effect);
        if (effect.At == Now) effect.Apply(run);
        else run.At(effect.At, () => effect.Apply(run));
    }
}
