using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>A transaction must wait for a lock that another one holds.</summary>
internal sealed record LockAwaited(string Transaction, string Holder, string Key) : TraceEvent
{
    public override string Text => $"makes {Transaction} wait: {Holder} holds {Key}";
}

/// <summary>A server gives up on a transaction that has not voted, and has been silent.</summary>
internal sealed record IdleWorkDropped(string Transaction) : TraceEvent
{
    public override string Text => $"drops {Transaction}, which was idle too long, and releases its locks";
}

/// <summary>A rule is off: the coordinator's decision will not survive a crash.</summary>
internal sealed record DecisionKeptInMemory(string Transaction) : TraceEvent
{
    public override string Text => $"keeps its decision on {Transaction} in memory only";
}

/// <summary>A rule is off: a server goes on with a transaction that it has forgotten.</summary>
internal sealed record ForgottenWorkContinued(string Transaction) : TraceEvent
{
    public override string Text => $"continues {Transaction}, whose earlier steps it has lost";
}
