namespace Workbook.Sim;

// The faults that can be injected into the network during a run. Each Begin… method returns the
// action that ends its own fault, and no other.
public sealed partial class SimulatedNetwork
{
    /// <summary>
    /// Sets the delay of one link, in one direction. Null restores the network's delay.
    /// </summary>
    public void SetDelay(NodeId from, NodeId to, Delay? delay) => GetLink(from, to).Delay = delay;

    /// <summary>The typical delay of the slowest link between nodes that are up.</summary>
    internal TimeSpan FindLongestDelay() =>
        UsedLinks.Where(link => link.From.IsUp && link.To.IsUp)
            .Select(EstimateDelay).Append(Options.Delay.Draw(new Rng(0))).Max();

    /// <summary>The links that have carried a message, or have been changed.</summary>
    internal IEnumerable<Link> UsedLinks => _simulation.Nodes.SelectMany(node => node.Links.Used);

    /// <summary>The groups that the present partitions cut off from all other nodes.</summary>
    internal IEnumerable<IEnumerable<NodeId>> PartitionedGroups =>
        _partitions.Values.SelectMany(groupOfNode => groupOfNode.GroupBy(entry => entry.Value, entry => entry.Key));

    /// <summary>The draw has a generator of its own, so it does not change the run.</summary>
    private TimeSpan EstimateDelay(Link link) => DrawDelay(link, new Rng(0));

    /// <summary>
    /// Adds a delay to every message on one link, in one direction, on top of any delay added
    /// earlier.
    /// </summary>
    internal void SlowOneWay(NodeId from, NodeId to, TimeSpan by)
    {
        var link = GetLink(from, to);
        link.DelayOfScript += by;
        if (link.DelayOfScript < TimeSpan.Zero) link.DelayOfScript = TimeSpan.Zero;
        _simulation.RecordFault(from, new LinkSlowed(to, link.ExtraDelay));
    }

    /// <summary>Cuts one link in one direction: nothing sent from now on gets through.</summary>
    internal Action BeginCut(NodeId from, NodeId to)
    {
        var link = GetLink(from, to);
        if (link.CutCauses is null)
        {
            link.CutCauses = [];
            _cuts.Add(link);
            _simulation.RecordFault(from, new LinkCut(to));
        }

        var cause = new object();
        link.CutCauses.Add(cause);
        return () =>
        {
            link.CutCauses?.Remove(cause);
            if (link.CutCauses is []) HealOneWay(from, to);
        };
    }

    /// <summary>Heals one link, one way, whatever has cut it.</summary>
    internal void HealOneWay(NodeId from, NodeId to)
    {
        var link = GetLink(from, to);
        link.CutCauses = null;
        if (_cuts.Remove(link)) _simulation.RecordFault(from, new LinkHealed(to));
        else _simulation.FaultLog.AddSilentRepair();
    }

    /// <summary>
    /// Divides the nodes into groups that cannot reach each other, until <see cref="Heal"/> is
    /// called with the same name. Unlisted nodes form one more group. Several partitions may hold
    /// at once.
    /// </summary>
    public void Partition(string name, params NodeId[][] groups)
    {
        var groupOfNode = new Dictionary<NodeId, int>();
        for (var index = 0; index < groups.Length; index++)
        {
            foreach (var node in groups[index]) groupOfNode[RequireNode(node)] = index;
        }

        _partitions[name] = groupOfNode;
        _simulation.RecordFault(
            node: default, new NetworkPartitioned(name, [.. groups.Select(side => side.ToArray())]));
    }

    /// <summary>Ends the partition of that name, if there is one.</summary>
    public void Heal(string name)
    {
        if (_partitions.Remove(name)) _simulation.RecordFault(node: default, new NetworkHealed(name));
    }

    /// <summary>Ends all cuts and partitions.</summary>
    internal void HealAll()
    {
        _simulation.FaultLog.AddSilentRepair();
        if (_cuts.Count + _partitions.Count == 0) return;
        foreach (var link in _cuts) link.CutCauses = null;
        _cuts.Clear();
        _partitions.Clear();
        _simulation.RecordFault(node: default, new NetworkHealed(Name: null));
    }

    /// <summary>
    /// Loses one message, given by its number on the link, from 1. It may be in flight or not yet
    /// sent. A message that has arrived is not affected.
    /// </summary>
    internal void LoseMessage(NodeId from, NodeId to, int number)
    {
        var link = GetLink(from, to);
        if (number > link.SentCount)
        {
            link.NumbersToLose ??= [];
            link.NumbersToLose.Add(number);
        }
        else if (FindInFlight(link, number) is { } delivery)
        {
            _simulation.Cancel(delivery);
            Drop(delivery, Lost);
        }
    }

    /// <summary>Stops a traveling message, and those that must not overtake it.</summary>
    internal void ParkMessage(NodeId from, NodeId to, int number)
    {
        var link = GetLink(from, to);
        if (FindInFlight(link, number) is null) return;
        foreach (var delivery in _simulation.ListInFlight().Where(delivery => delivery.Link == link))
        {
            var mustWaitBehind = Options.InOrder && delivery.NumberOnLink > number;
            if (delivery.NumberOnLink != number && !mustWaitBehind) continue;

            link.Parked ??= [];
            link.Parked.Add((delivery, delivery.Due - _simulation.Now));
            _simulation.FaultMeter.Begin(FaultEffect.Delay, delivery);
            _simulation.Cancel(delivery);
        }

        _simulation.RecordFault(from, $"a message to {to} is held back");
    }

    /// <summary>Releases a stopped message; on a link that keeps order, all of them.</summary>
    internal void UnparkMessage(NodeId from, NodeId to, int number)
    {
        var link = GetLink(from, to);
        if (link.Parked is null || !link.Parked.Exists(parked => parked.Delivery.NumberOnLink == number)) return;

        foreach (var parked in link.Parked.OrderBy(parked => parked.Delivery.NumberOnLink).ToList())
        {
            if (parked.Delivery.NumberOnLink != number && !Options.InOrder) continue;
            link.Parked.Remove(parked);
            _simulation.FaultMeter.End(FaultEffect.Delay, parked.Delivery);
            var arrival = KeepInOrder(link, _simulation.Now + parked.TimeLeft);
            _simulation.Replan(arrival, parked.Delivery);
        }

        _simulation.RecordFault(from, $"a message to {to} is released", isRepair: true);
    }

    /// <summary>The messages that may still arrive: they are traveling, or held back.</summary>
    internal IEnumerable<Delivery> ListUndelivered() => _simulation.ListInFlight()
        .Concat(_heldMessages.Select(held => held.Delivery))
        .Concat(ListParked());

    private IEnumerable<Delivery> ListParked() =>
        from sender in _simulation.Nodes
        from receiver in _simulation.Nodes
        from parked in sender.Links[receiver.Id].Parked ?? []
        select parked.Delivery;

    private Delivery? FindInFlight(Link link, int number) =>
        _simulation.ListInFlight().Find(delivery => delivery.Link == link && delivery.NumberOnLink == number);

    internal Action BeginPartition(NodeId[] side)
    {
        _plannedPartitionCount++;
        var name = $"planned #{_plannedPartitionCount}";
        Partition(name, side);
        return () => Heal(name);
    }

    internal Action BeginSlowLink(NodeId from, NodeId to, TimeSpan by)
    {
        var link = GetLink(from, to);
        AddDelay(by);
        return () => AddDelay(-by);

        void AddDelay(TimeSpan delay)
        {
            link.DelayOfFaults += delay;
            _simulation.RecordFault(from, new LinkSlowed(to, link.ExtraDelay));
        }
    }

    /// <summary>Multiplies the delays of all messages by the factor.</summary>
    internal Action BeginSlowdown(double factor) => BeginFault(_delayFactors, factor, () =>
    {
        var text = DelayFactor == 1
            ? "messages take their usual time"
            : FormattableString.Invariant($"messages take {DelayFactor:0.###} times as long");
        _simulation.RecordFault(node: default, text, isRepair: _delayFactors.Count == 0, key: "slowdown");
    });

    internal Action BeginLoss(double share) => BeginFault(_burstLossRates, share, RecordLossRate);

    internal void RecordLossRate()
    {
        if (LossRate > 0) _simulation.FaultMeter.Begin(FaultEffect.Loss, this);
        else _simulation.FaultMeter.End(FaultEffect.Loss, this);
        _simulation.RecordFaultRate(LossRate, "are lost");
    }

    internal Action BeginDuplication(double share) =>
        BeginFault(_burstDuplicationRates, share, () => _simulation.RecordFaultRate(DuplicationRate, "arrive twice"));

    internal Action BeginStragglers(double share, Delay delay) => BeginFault(_stragglers, (share, delay), () =>
    {
        var shareOnTime = _stragglers.Aggregate(1 - Options.Reordering, (rest, late) => rest * (1 - late.Share));
        _simulation.RecordFaultRate(1 - shareOnTime, "are late");
    });

    private static Action BeginFault<T>(List<T> activeFaults, T fault, Action recordState)
    {
        activeFaults.Add(fault);
        recordState();
        return () =>
        {
            activeFaults.Remove(fault);
            recordState();
        };
    }
}
