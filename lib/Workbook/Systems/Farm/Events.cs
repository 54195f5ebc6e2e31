using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>A machine tells its application how a transaction has ended.</summary>
internal sealed record OutcomeReported(string Transaction, bool IsCommitted) : TraceEvent
{
    public string Outcome => $"{Transaction} {(IsCommitted ? "committed" : "aborted")}";

    public override string Text => $"reports that {Outcome}";
}

/// <summary>A rule is off: a transaction validates its reads while it is still locking.</summary>
internal sealed record ValidatedBeforeLocking(string Transaction) : TraceEvent
{
    public override string Text => $"validates {Transaction} before it holds its locks";
}

/// <summary>A rule is off: a transaction commits without a second look at an object.</summary>
internal sealed record ValidationSkipped(string Key) : TraceEvent
{
    public override string Text => $"does not check whether {Key} has changed";
}

/// <summary>The manager assumes that these machines have failed (§5.2).</summary>
internal sealed record MachinesExpelled(IReadOnlyList<NodeId> Machines) : TraceEvent
{
    public override string Text => $"expels {string.Join(" and ", Machines)}";
}

/// <summary>The manager notices that these machines have booted again.</summary>
internal sealed record RestartsNoticed(IReadOnlyList<NodeId> Machines) : TraceEvent
{
    public override string Text => $"sees that {string.Join(" and ", Machines)} restarted";
}
