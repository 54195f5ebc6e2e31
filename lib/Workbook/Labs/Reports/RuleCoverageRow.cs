using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The results of the labs' tests on one mutant: Raft, or a store above it, with one rule switched
/// off.
/// </summary>
/// <param name="Source">The rule's place in the paper, lecture or lab.</param>
/// <param name="Caught">
/// The tests that fail, each with its fraction of failing seeds; the highest fraction first.
/// </param>
/// <param name="Property">
/// The property that most often breaks first. It is "liveness" for every lack of progress, and null
/// if no property broke.
/// </param>
/// <param name="Share">
/// The largest fraction of seeds for which one test or scenario breaks that property.
/// </param>
/// <param name="Where">The test or scenario with that fraction.</param>
/// <param name="Events">The number of events in the smallest counterexample; null when no run
/// fails.</param>
public sealed record RuleCoverageRow(
    string Rule,
    string Source,
    IReadOnlyList<(string Test, double Share)> Caught,
    string? Property,
    double Share,
    string? Where,
    long? Events)
{
    /// <summary>Runs all the tests, and the rule's scenario, without the rule.</summary>
    internal static RuleCoverageRow Of(RuleOff rule, int seeds)
    {
        List<Finding> findings = [.. rule.Tests.Select(test => Finding.Of(test, rule.BrokenPropertyOf, seeds))];
        if (rule.Scenario is not null) findings.Add(Finding.Of(rule.Scenario, seeds));

        var failingTests = findings
            .Where(finding => finding.IsTest && finding.Share > 0)
            .OrderByDescending(finding => finding.Share)
            .Select(finding => (finding.Name, finding.Share));
        var clearestFinding = findings
            .Where(finding => finding.Property is not null)
            .MaxBy(finding => finding.PropertyShare);
        return new RuleCoverageRow(
            rule.Name,
            rule.Source,
            [.. failingTests],
            clearestFinding?.Property,
            Share: clearestFinding?.PropertyShare ?? 0,
            Where: clearestFinding?.Name,
            Events: findings.Min(finding => finding.Events));
    }

    /// <summary>The result of one test or scenario.</summary>
    /// <param name="Share">The fraction of its runs that fail.</param>
    /// <param name="Property">The property that its runs break most often.</param>
    /// <param name="PropertyShare">The fraction of its runs that break that property.</param>
    /// <param name="Events">The number of events in its shortest failing run.</param>
    private sealed record Finding(
        string Name, bool IsTest, double Share, string? Property, double PropertyShare, long? Events)
    {
        /// <summary>
        /// A scenario that shows no failure is tried with more seeds, up to this multiple.
        /// </summary>
        private const int MaxSeedFactor = 75;

        public static Finding Of(LabTest test, Func<LabRun, string?> brokenPropertyOf, int seeds)
        {
            var optionsPerRun = Enumerable.Range(0, seeds)
                .Select(seed => new HarnessOptions((ulong)seed) { Figure3 = Figure3Mode.Noted })
                .ToList();
            LabRun[] runs = [.. LabRunner.Play(test, optionsPerRun).OfType<LabRun>()];
            var failedRuns = runs.Where(run => !run.Passed).ToList();
            var (property, count) = FindMostFrequent(runs.Select(brokenPropertyOf));
            return new Finding(
                test.Name,
                IsTest: true,
                Share: (double)failedRuns.Count / runs.Length,
                property,
                PropertyShare: (double)count / runs.Length,
                Events: failedRuns.Count == 0 ? null : failedRuns.Min(run => run.Scenario.Run.Events));
        }

        public static Finding Of(Func<Schedule, ScenarioRun> scenario, int seeds)
        {
            var maxSeeds = MaxSeedFactor * seeds;
            var violations = Explore.Seeds(seeds, scenario).Violations;
            while (violations.Count == 0 && seeds < maxSeeds)
            {
                seeds = Math.Min(4 * seeds, maxSeeds);
                violations = Explore.Seeds(seeds, scenario).Violations;
            }

            var properties = violations.Select(violation => RuleOff.LabelOf(violation.Property));
            var (property, count) = FindMostFrequent(properties);
            return new Finding(
                "its scenario",
                IsTest: false,
                Share: (double)violations.Count / seeds,
                property,
                PropertyShare: (double)count / seeds,
                Events: violations.Count == 0 ? null : violations.Min(violation => violation.Events));
        }

        private static (string? Property, int Count) FindMostFrequent(IEnumerable<string?> properties)
        {
            var largestGroup = properties.OfType<string>()
                .GroupBy(property => property)
                .OrderByDescending(group => group.Count())
                .ThenBy(group => group.Key, StringComparer.Ordinal)
                .FirstOrDefault();
            return (largestGroup?.Key, largestGroup?.Count() ?? 0);
        }
    }
}
