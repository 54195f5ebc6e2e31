namespace Workbook.Sim;

// What can be done to the network while a run goes on.
public sealed partial class Network
{
    /// <summary>
    /// Gives one link, one way, a delay of its own; null gives it back the network's.
    /// </summary>
    public void SetDelay(NodeId from, NodeId to, Delay? delay) => Link(from, to).Delay = delay;

    /// <summary>
    /// Adds a delay to every message on one link, in one direction, on top of any delay added
    /// earlier.
    /// </summary>
    public void Slow(NodeId from, NodeId to, TimeSpan by)
    {
        var link = Link(from, to);
        link.Slowness = link.Slowness + by > TimeSpan.Zero ? link.Slowness + by : TimeSpan.Zero;
        _simulation.Fault(from, link.Slowness == TimeSpan.Zero ? $"no longer slow to {to}"
            : FormattableString.Invariant($"slow to {to} by {link.Slowness.TotalMilliseconds:0.###}ms"));
    }

    /// <summary>Cuts one link in one direction: nothing sent from now on gets through.</summary>
    public void Cut(NodeId from, NodeId to)
    {
        var link = Link(from, to);
        if (link.IsCut) return;
        link.IsCut = true;
        _cuts.Add(link);
        _simulation.Fault(from, $"cut to {to}");
    }

    /// <summary>Mends one link, one way.</summary>
    public void Mend(NodeId from, NodeId to)
    {
        var link = Link(from, to);
        link.IsCut = false;
        if (_cuts.Remove(link)) _simulation.Fault(from, $"mended to {to}");
    }

    /// <summary>Cuts all links of a node, both ways.</summary>
    public void Isolate(NodeId node) => Partition($"{node} alone", [node]);

    /// <summary>
    /// Divides the nodes into groups that cannot reach each other, until it is healed by its name.
    /// Nodes that are in no group form one more. Several partitions may hold at once.
    /// </summary>
    public void Partition(string name, params NodeId[][] groups)
    {
        var group = new Dictionary<NodeId, int>();
        for (var index = 0; index < groups.Length; index++)
        {
            foreach (var node in groups[index]) group[Known(node)] = index;
        }

        _partitions[name] = group;
        var sides = string.Join(" | ", groups.Select(side => string.Join(" ", side)));
        _simulation.Fault(default, $"partition “{name}”: {sides} | the rest");
    }

    /// <summary>Ends the partition of that name, if there is one.</summary>
    public void Heal(string name)
    {
        if (_partitions.Remove(name)) _simulation.Fault(default, $"healed “{name}”");
    }

    /// <summary>Ends all cuts and partitions.</summary>
    public void HealAll()
    {
        if (_cuts.Count + _partitions.Count == 0) return;
        foreach (var link in _cuts) link.IsCut = false;
        _cuts.Clear();
        _partitions.Clear();
        _simulation.Fault(default, "all cuts and partitions healed");
    }

    /// <summary>
    /// Loses one message, by its place among all from one node to the other, counted from 1. It may
    /// be under way, or still to be sent; one that has arrived is not taken back.
    /// </summary>
    internal void Lose(NodeId from, NodeId to, int place)
    {
        var link = Link(from, to);
        if (place > link.Sent)
        {
            (link.Lost ??= []).Add(place);
        }
        else if (Travelling(link, place) is { } delivery)
        {
            _simulation.Cancel(delivery);
            _simulation.Record(TraceKind.Dropped, delivery, "lost");
        }
    }

    /// <summary>Stops a travelling message, and those that must not overtake it.</summary>
    internal void Park(NodeId from, NodeId to, int place)
    {
        var link = Link(from, to);
        if (Travelling(link, place) is null) return;
        foreach (var delivery in _simulation.UnderWay().Where(delivery => delivery.Link == link))
        {
            if (delivery.Number < place || (delivery.Number > place && !Options.InOrder)) continue;
            (link.Parked ??= []).Add((delivery, delivery.Due - _simulation.Now));
            _simulation.Cancel(delivery);
        }

        _simulation.Fault(from, $"a message to {to} is held back");
    }

    /// <summary>Lets a stopped message travel on; on a link that keeps order, all of them.</summary>
    internal void Unpark(NodeId from, NodeId to, int place)
    {
        var link = Link(from, to);
        if (link.Parked?.Exists(parked => parked.Delivery.Number == place) != true) return;
        foreach (var parked in link.Parked.OrderBy(parked => parked.Delivery.Number).ToList())
        {
            if (parked.Delivery.Number != place && !Options.InOrder) continue;
            link.Parked.Remove(parked);
            _simulation.Replan(InTurn(link, _simulation.Now + parked.Left), parked.Delivery);
        }

        _simulation.Fault(from, $"a message to {to} is released");
    }

    private Delivery? Travelling(Link link, int place) =>
        _simulation.UnderWay().Find(delivery => delivery.Link == link && delivery.Number == place);

    /// <summary>All messages take that many times as long from now on.</summary>
    internal void Stretch(double factor)
    {
        _stretch *= factor;
        _simulation.Fault(default, FormattableString.Invariant($"messages take {_stretch:0.###} times as long"));
    }

    internal void BeginLoss(double share)
    {
        _bursts.Add(share);
        _simulation.Fault(default, FormattableString.Invariant($"{Loss * 100:0.#} % of all messages are lost"));
    }

    internal void EndLoss(double share)
    {
        _bursts.Remove(share);
        _simulation.Fault(default, FormattableString.Invariant($"{Loss * 100:0.#} % of all messages are lost"));
    }
}
