using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>The leader has not heard of a session for its whole timeout, and ends it.</summary>
internal sealed record SessionTimedOut(long Session) : TraceEvent
{
    public override string Text => $"session {Session} is over";
}
