using static System.FormattableString;

namespace Workbook.Sim;

/// <summary>Something broke or was healed. The trace record names the node.</summary>
public abstract record FaultEvent : TraceEvent
{
    /// <summary>Whether the event ends a fault.</summary>
    public virtual bool IsRepair => false;
}

/// <summary>A node crashed.</summary>
public sealed record NodeCrashed : FaultEvent
{
    public override string Text => "crash";
}

/// <summary>A node that was down booted again.</summary>
public sealed record NodeRestarted : FaultEvent
{
    public override string Text => "restart";

    public override bool IsRepair => true;
}

/// <summary>A node's process stands still.</summary>
public sealed record NodePaused : FaultEvent
{
    public override string Text => "pause";
}

/// <summary>A node's paused process goes on.</summary>
public sealed record NodeResumed : FaultEvent
{
    public override string Text => "resume";

    public override bool IsRepair => true;
}

/// <summary>A process stopped its own node. A system may derive its own reasons.</summary>
public record NodeHalted(string Why) : FaultEvent
{
    public override string Text => $"halts: {Why}";
}

/// <summary>The node's link to a peer was cut, in that direction only.</summary>
public sealed record LinkCut(NodeId To) : FaultEvent
{
    public override string Text => $"cut to {To}";
}

/// <summary>The node's link to a peer works again.</summary>
public sealed record LinkHealed(NodeId To) : FaultEvent
{
    public override string Text => $"healed to {To}";

    public override bool IsRepair => true;
}

/// <summary>The node's messages to a peer now take that much longer; zero ends the fault.</summary>
public sealed record LinkSlowed(NodeId To, TimeSpan By) : FaultEvent
{
    public override string Text =>
        IsRepair ? $"no longer slow to {To}" : Invariant($"slow to {To} by {By.TotalMilliseconds:0.###}ms");

    public override bool IsRepair => By == TimeSpan.Zero;
}

/// <summary>The network fell into groups. The nodes that no group lists form one more.</summary>
public sealed record NetworkPartitioned(string Name, IReadOnlyList<IReadOnlyList<NodeId>> Groups) : FaultEvent
{
    public override string Text
    {
        get
        {
            var groups = Groups.Select(group => string.Join(" ", group));
            return $"partition “{Name}”: {string.Join(" | ", groups)} | the rest";
        }
    }
}

/// <summary>The partition of that name ended. With no name, all cuts and partitions did.</summary>
public sealed record NetworkHealed(string? Name) : FaultEvent
{
    public override string Text => Name is null ? "all cuts and partitions healed" : $"healed “{Name}”";

    public override bool IsRepair => true;
}

/// <summary>A bit of a file on the node's disk flipped. Bits count from 0.</summary>
public sealed record BitFlipped(string File, long Bit) : FaultEvent
{
    public override string Text => $"bit {Bit} of {File} flipped";
}

/// <summary>A fault that no code needs to tell from others.</summary>
internal sealed record OtherFault(string Text, bool IsRepair) : FaultEvent
{
    public override string Text { get; } = Text;

    public override bool IsRepair { get; } = IsRepair;

    /// <summary>A lasting fault holds until its node's next event with the same key.</summary>
    public string? Key { get; init; }
}

/// <summary>A scenario has ended all loss, duplication and reordering of messages.</summary>
internal sealed record NetworkMadeReliable : FaultEvent
{
    public override string Text => "the network is reliable";

    public override bool IsRepair => true;
}

/// <summary>Shrinking took a message out of the run.</summary>
internal sealed record MessageLeftOut : TraceEvent
{
    public override string Text => "left out";
}
