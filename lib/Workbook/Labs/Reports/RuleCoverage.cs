using System.Globalization;
using Workbook.Draw;

namespace Workbook.Labs;

/// <summary>
/// Shows what happens when each rule of Raft or the store is switched off: which lab tests notice,
/// which property is violated, and for what fraction of the seeds. If a test suite does not notice
/// that a rule is missing, it does not test that rule.
/// </summary>
/// <param name="Seeds">The number of seeds per test.</param>
/// <param name="Rows">One row per rule.</param>
[TypeFormatterSource]
public sealed record RuleCoverage(int Seeds, IReadOnlyList<RuleCoverageRow> Rows) : IDisplay
{
    /// <summary>Only this many failing tests are named, because their names are long.</summary>
    private const int MaxTests = 2;

    /// <summary>Computes the table, which takes rules × (tests + 1) × seeds runs.</summary>
    /// <param name="seeds">The number of seeds per rule and test.</param>
    /// <param name="rules">The names of the rules; all when left out.</param>
    /// <exception cref="ArgumentException">There is no such rule.</exception>
    public static RuleCoverage Explore(int seeds, IEnumerable<string>? rules = null)
    {
        if (seeds < 1)
            throw new ArgumentOutOfRangeException(nameof(seeds), seeds, "Run the tests from at least one seed.");

        var chosenRules = rules?.Select(FindRule) ?? RuleOff.All;
        return new(seeds, [.. chosenRules.Select(rule => RuleCoverageRow.Of(rule, seeds))]);
    }

    /// <summary>
    /// The names of all rules in the table: Raft's, for lab 2, and the stores', for labs 3 and 4.
    /// </summary>
    public static IReadOnlyList<string> Rules { get; } = [.. RuleOff.All.Select(rule => rule.Name)];

    /// <summary>The names of Raft's rules, which are checked against lab 2's tests.</summary>
    public static IReadOnlyList<string> Lab2Rules { get; } = [.. RuleOff.OfLab2.Select(rule => rule.Name)];

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => ToTable().ToMimeBundle();

    /// <summary>The table as text.</summary>
    public override string ToString() => ToTable().ToText();

    private static RuleOff FindRule(string name) => RuleOff.All.FirstOrDefault(rule => rule.Name == name)
        ?? throw new ArgumentException($"There is no rule {name}; there are {string.Join(", ", Rules)}.");

    private Table ToTable() => Draw.Table.Of(
        $"Which tests notice a missing rule? {Words.Count(Seeds, "seed")} each",
        Rows,
        ("without", row => row.Rule),
        ("first broken property", DescribeProperty),
        ("lab tests that fail", DescribeFailingTests));

    private static string DescribeProperty(RuleCoverageRow row) =>
        row.Property is null ? "nothing seen" : $"{row.Property}, {FormatPercent(row.Share)} of {row.Where}";

    private static string DescribeFailingTests(RuleCoverageRow row)
    {
        if (row.Caught.Count == 0) return "none";

        var items = row.Caught.Take(MaxTests).Select(result => $"{result.Test} {FormatPercent(result.Share)}").ToList();
        if (row.Caught.Count > MaxTests) items.Add($"{row.Caught.Count - MaxTests} more");
        return string.Join(", ", items);
    }

    private static string FormatPercent(double share) => share is > 0 and < 0.01
        ? string.Create(CultureInfo.InvariantCulture, $"{100 * share:0.0} %")
        : string.Create(CultureInfo.InvariantCulture, $"{100 * share:0} %");
}
