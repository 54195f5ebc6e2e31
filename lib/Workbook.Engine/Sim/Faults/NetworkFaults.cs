namespace Workbook.Sim;

/// <summary>Some nodes are cut off from the rest.</summary>
public sealed record PartitionFault(TimeSpan At, TimeSpan Length, IReadOnlyList<NodeId> Side) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) => run.Network.BeginPartition([.. Side]);

    public override string ToString() => FormatWithLength($"partition {string.Join(" ", Side)} | the rest");
}

/// <summary>
/// One link is cut in one direction: nothing that <paramref name="From"/> sends reaches
/// <paramref name="To"/>. The other direction still works.
/// </summary>
public sealed record OneWayCutFault(TimeSpan At, TimeSpan Length, NodeId From, NodeId To) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) => run.Network.BeginCut(From, To);

    public override string ToString() => FormatWithLength($"cut {From} → {To}");
}

/// <summary>One link is cut in both directions.</summary>
internal sealed record TwoWayCutFault(TimeSpan At, TimeSpan Length, NodeId Node, NodeId Other)
    : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) =>
        run.Network.BeginCut(Node, Other) + run.Network.BeginCut(Other, Node);

    public override string ToString() => FormatWithLength($"cut {Node} {Other}");
}

/// <summary>A message that is about to be sent is late, or a late copy follows it.</summary>
internal sealed record LateDeliveryFault(TimeSpan At, TimeSpan By, Delivery Delivery, bool IsCopy) : PlannedFault(At)
{
    public override TimeSpan Ends => At + By;

    internal override void Apply(Simulation run)
    {
        if (IsCopy) run.At(Ends, () => DeliverCopy(run));
        else Delivery.ExtraDelay += By;
    }

    /// <summary>
    /// Delivers the copy, unless the sender crashed just before sending the original.
    /// </summary>
    private void DeliverCopy(Simulation run)
    {
        var wasSent = Delivery.NumberOnLink > 0;
        if (wasSent) new OldMessagesFault(Ends, [Delivery]).Apply(run);
    }

    public override string ToString()
    {
        var message = $"{Delivery.Message.GetType().Name} from {Delivery.From.Id} to {Delivery.To.Id}";
        var subject = IsCopy ? $"a copy of {message}" : message;
        return FormatLine($"delay {subject} by {By.TotalMilliseconds:0.###}ms");
    }
}

/// <summary>
/// The whole network loses a share of its messages, from 0 to 1, if that is more than it loses
/// anyway.
/// </summary>
public sealed record LossFault(TimeSpan At, TimeSpan Length, double Share) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) => run.Network.BeginLoss(Share);

    public override string ToString() => FormatWithLength($"lose {Share * 100:0.#} % of all messages");
}

/// <summary>
/// A share of all messages, from 0 to 1, arrives twice, if that is more than do so anyway.
/// </summary>
public sealed record DuplicationFault(TimeSpan At, TimeSpan Length, double Share) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) => run.Network.BeginDuplication(Share);

    public override string ToString() => FormatWithLength($"duplicate {Share * 100:0.#} % of all messages");
}

/// <summary>
/// A share of all messages, from 0 to 1, is late by up to <paramref name="MaxDelay"/>. This adds to
/// any other delay.
/// </summary>
public sealed record StragglerFault(TimeSpan At, TimeSpan Length, double Share, TimeSpan MaxDelay)
    : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) =>
        run.Network.BeginStragglers(Share, Delay.Uniform(TimeSpan.Zero, MaxDelay));

    public override string ToString() =>
        FormatWithLength($"delay {Share * 100:0.#} % of all messages by up to {MaxDelay.TotalMilliseconds:0.###}ms");
}

/// <summary>One link is slow, one way: each message takes that much longer.</summary>
public sealed record SlowLinkFault(TimeSpan At, TimeSpan Length, NodeId From, NodeId To, TimeSpan By)
    : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) => run.Network.BeginSlowLink(From, To, By);

    public override string ToString() => FormatWithLength($"slow {From} → {To} by {By.TotalMilliseconds:0.###}ms");
}

/// <summary>The messages of one type to some nodes take that much longer.</summary>
internal sealed record LateMessagesFault(TimeSpan At, TimeSpan Length, Type Type, NodeId[] To, TimeSpan By)
    : LastingFault(At, Length)
{
    private string Messages => $"each {Type.Name} to {string.Join(" ", To)}";

    private protected override Action Begin(Simulation run)
    {
        run.Network.DelayFaults.Add(this);
        run.RecordFault(
            node: default, FormattableString.Invariant($"{Messages} is {By.TotalMilliseconds:0.###}ms late"));
        return () =>
        {
            run.Network.DelayFaults.Remove(this);
            var isStillLate = run.Network.DelayFaults.Any(other => other.Type == Type && other.To.Any(To.Contains));
            var state = isStillLate ? "less late" : "on time again";
            run.RecordFault(node: default, $"{Messages} is {state}", isRepair: true);
        };
    }

    public override string ToString() => FormatWithLength($"delay {Messages} by {By.TotalMilliseconds:0.###}ms");
}

/// <summary>Copies of some earlier messages to one node arrive.</summary>
internal sealed record OldMessagesFault(TimeSpan At, Delivery[] Messages) : PlannedFault(At)
{
    private string Copies => Messages.Length == 1 ? "an old message" : $"{Messages.Length} old messages";

    internal override void Apply(Simulation run)
    {
        run.RecordFault(Messages[0].To.Id, $"gets {Copies} again");
        foreach (var message in Messages) run.Plan(run.Now, message.Duplicate());
    }

    public override string ToString() => FormatLine($"repeat {Copies} to {Messages[0].To.Id}");
}

/// <summary>The whole network is slow: each message takes that many times as long.</summary>
public sealed record SlowNetworkFault(TimeSpan At, TimeSpan Length, double Factor) : LastingFault(At, Length)
{
    private protected override Action Begin(Simulation run) => run.Network.BeginSlowdown(Factor);

    public override string ToString() => FormatWithLength($"messages take {Factor:0.###} times as long");
}

/// <summary>One message is lost, whether it is under way or still to be sent.</summary>
/// <param name="At">The time since the start of the run.</param>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Number">The message's number on that link, from 1.</param>
public sealed record LostMessageFault(TimeSpan At, NodeId From, NodeId To, int Number) : PlannedFault(At)
{
    internal override void Apply(Simulation run) => run.Network.LoseMessage(From, To, Number);

    public override string ToString() => FormatLine($"lose message {Number} from {From} to {To}");
}

/// <summary>
/// One message is held back on its way, or released again. On a network that keeps messages in
/// order, the later messages of its link wait behind it.
/// </summary>
/// <param name="At">
/// The time since the start of the run. Only a message in flight is affected.
/// </param>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Number">The message's number on that link, from 1.</param>
/// <param name="IsHeld">True holds it, and false releases it.</param>
public sealed record HeldMessageFault(TimeSpan At, NodeId From, NodeId To, int Number, bool IsHeld = true)
    : PlannedFault(At)
{
    internal override void Apply(Simulation run)
    {
        if (IsHeld) run.Network.ParkMessage(From, To, Number);
        else run.Network.UnparkMessage(From, To, Number);
    }

    public override string ToString()
    {
        var verb = IsHeld ? "hold" : "release";
        return FormatLine($"{verb} message {Number} from {From} to {To}");
    }
}

/// <summary>A link is cut or healed, in both directions, and stays that way.</summary>
/// <param name="At">The time since the start of the run. Messages in flight still arrive.</param>
/// <param name="Node">One end of the link.</param>
/// <param name="Other">The other end; null means all links of the node.</param>
/// <param name="IsCut">True cuts the link, and false heals it.</param>
public sealed record LinkFault(TimeSpan At, NodeId Node, NodeId? Other, bool IsCut = true) : PlannedFault(At)
{
    internal override void Apply(Simulation run)
    {
        var peers = Other is { } other ? [other] : run.Nodes.Select(node => node.Id).Except([Node]);
        foreach (var peer in peers)
        {
            if (IsCut) run.CutOneWay(Node, peer).CutOneWay(peer, Node);
            else run.Heal(Node, peer);
        }
    }

    public override string ToString()
    {
        if (Other is null) return IsCut ? FormatLine($"isolate {Node}") : FormatLine($"reconnect {Node}");
        return IsCut ? FormatLine($"cut {Node} {Other}") : FormatLine($"heal {Node} {Other}");
    }
}
