using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Gfs;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class GfsExamples
{
    /// <summary>
    /// Counts the runs that lose a record when a primary loses contact with the master. It tries
    /// with and without each of the two fences: the lease, and version numbers in the primary's
    /// orders.
    /// </summary>
    /// <param name="runs">The number of seeds to try.</param>
    public static Table CompareFences(int runs)
    {
        (string Name, GfsRules Rules)[] fences =
        [
            ("both", GfsRules.All),
            ("version numbers only", GfsRules.All with { OutwaitOldLease = false }),
            ("the lease only", GfsRules.All with { OrdersCarryVersion = false }),
            ("neither", GfsRules.All with { OutwaitOldLease = false, OrdersCarryVersion = false }),
        ];
        return Table.Of(
            $"How many of {runs} runs lose a record?",
            fences,
            ("fences", fence => fence.Name),
            ("runs", fence => CountFailedRuns(fence.Rules)));

        int CountFailedRuns(GfsRules rules) =>
            Explore.Seeds(runs, seed => GfsScenarios.WithoutMaster(seed, rules)).Violations.Count;
    }
}
