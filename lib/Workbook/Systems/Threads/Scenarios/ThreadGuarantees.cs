using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>The promises of the lecture's small programs.</summary>
internal static class ThreadGuarantees
{
    public static readonly Guarantee Atomicity = new(
        "Atomicity", "Each addition takes effect as if it were a single step.", "An addition is lost");

    public static readonly Guarantee EachPageOnce = new(
        "Each page once", "The crawler fetches every reachable page exactly once.", "The crawler stops too early");

    public static readonly Guarantee ConditionHolds = new(
        "Safe waiting", "A waiting thread continues only when its condition is true.", "A thread continues too early");
}
