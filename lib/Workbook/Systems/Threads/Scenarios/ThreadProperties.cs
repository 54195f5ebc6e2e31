using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>The properties of the lecture's small programs.</summary>
internal static class ThreadProperties
{
    public static readonly Property Atomicity = new(
        "Atomicity", "Each addition takes effect as if it were a single step.", "An addition is lost");

    public static readonly Property EachPageOnce = new(
        "Each page once", "The crawler fetches every reachable page exactly once.", "The crawler stops too early");

    public static readonly Property ConditionHolds = new(
        "Safe waiting", "A waiting thread continues only when its condition is true.", "A thread continues too early");

    public static readonly Property ExactRaces = new(
        "Exact race detection",
        "The detector reports two accesses exactly if one of them writes and nothing orders them.",
        "The race detector is wrong");
}
