using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>The leader has not heard of a session for its whole timeout, and ends it.</summary>
internal sealed record SessionTimedOut(long Session) : TraceEvent
{
    public override string Text => $"session {Session} is over";
}

/// <summary>A server has accepted a client's session.</summary>
internal sealed record SessionResumed(NodeId Server) : TraceEvent
{
    public override string Text => $"at {Server}";
}

/// <summary>A client's session is over, and the client forgets its requests and watches.</summary>
internal sealed record SessionEnded : TraceEvent
{
    public override string Text => "session over";
}

/// <summary>A server tells a client that its session has expired.</summary>
internal sealed record ExpiryHeard;

/// <summary>A server tells a client that a watch has fired.</summary>
internal sealed record NotificationHeard;

/// <summary>A server has applied a transaction to its tree.</summary>
internal sealed record TransactionApplied(long Zxid, Transaction Transaction);
