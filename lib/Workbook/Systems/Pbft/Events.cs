using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>A replica drops a message whose signatures or proofs are wrong.</summary>
internal sealed record Rejected(Message Message, NodeId From) : TraceEvent
{
    public override string Text => $"rejects {From}'s {Message.GetType().Name}";
}

/// <summary>A replica has a prepared certificate for this proposal.</summary>
internal sealed record Prepared(PrePrepare Proposal) : TraceEvent
{
    public override string Text => "is prepared";
}

/// <summary>A replica executes a number. It skips a null request, and a repeated one.</summary>
internal sealed record Executed(long Number, Request Request, bool IsSkipped) : TraceEvent
{
    public override string Text => IsSkipped ? $"skips number {Number}" : $"executes number {Number}";
}

/// <summary>A replica has computed or fetched the state after this number.</summary>
internal sealed record ReachedState(long Number, string Digest, bool IsFetched) : TraceEvent
{
    public override string Text => IsFetched ? $"fetches checkpoint {Number}" : $"takes checkpoint {Number}";
}

/// <summary>A replica asks for this view, after a timeout or because others have.</summary>
internal sealed record LeftView(long Next, bool HasTimedOut) : TraceEvent
{
    public override string Text => $"asks for view {Next}";
}

/// <summary>A replica enters a new view.</summary>
internal sealed record EnteredView(NewView Start) : TraceEvent
{
    public override string Text => $"enters view {Start.View}";
}
