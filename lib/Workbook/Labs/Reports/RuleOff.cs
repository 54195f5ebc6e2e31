using Workbook.Check;
using Workbook.Clusters;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// A rule that is switched off, with the lab's tests that should then fail, and the scenario that
/// shows the harm.
/// </summary>
/// <param name="Name">The rule.</param>
/// <param name="Source">The rule's place in the paper, lecture or lab.</param>
/// <param name="Tests">The tests, on servers that do without it.</param>
/// <param name="Scenario">
/// The rule's scenario, with the rule off; null if the only harm is a higher number of requests.
/// </param>
/// <param name="BrokenPropertyOf">
/// The property that a run of a test has broken; null when none.
/// </param>
internal sealed record RuleOff(
    string Name,
    string Source,
    IReadOnlyList<LabTest> Tests,
    Func<Schedule, ScenarioRun>? Scenario,
    Func<LabRun, string?> BrokenPropertyOf)
{
    /// <summary>The safety properties. Every other failure counts as one of liveness.</summary>
    private static readonly string[] SafetyProperties =
        [.. RaftSafety.Properties, StoreJudge.LinearizabilityName, StoreJudge.ExactlyOnceName];

    /// <summary>Raft's rules, whose absence lab 2 should notice.</summary>
    public static IReadOnlyList<RuleOff> OfLab2 { get; } = [.. RaftRules.Table.Select(Of)];

    /// <summary>
    /// The store's rules, which lab 3 should notice. The rules for reads that bypass the log belong
    /// to neither lab.
    /// </summary>
    public static IReadOnlyList<RuleOff> OfLab3 { get; } =
        [.. KeyValueRules.Table.Where(rule => rule.Without is not null).Select(Of)];

    /// <summary>The sharded store's rules, which lab 4 should notice.</summary>
    public static IReadOnlyList<RuleOff> OfLab4 { get; } =
        [.. ShardedKeyValueRules.Table.Where(rule => rule.Without is not null).Select(Of)];

    /// <summary>All of them.</summary>
    public static IReadOnlyList<RuleOff> All { get; } = [.. OfLab2, .. OfLab3, .. OfLab4];

    /// <summary>The table's name for the property that a scenario has broken.</summary>
    public static string LabelOf(string? property) => SafetyProperties.Contains(property) ? property! : "liveness";

    private static RuleOff Of(Rule<RaftRules> rule)
    {
        // rule.Without is the set of all rules except this one. The lab asks for plain Figure 2, so
        // a leader adds no no-op, and a server votes even while it hears from a leader. Those
        // extras would hide the harm of other missing rules.
        var options = RaftOptions.Lab with { Rules = rule.Without!.AsInFigure2() };
        var tests =
            from part in Lab2.Parts
            from test in part.Tests
            select part.Test(test, servers => new RaftServer(servers, options));
        return new(rule.Name, rule.Source, [.. tests], WithRuleOff(rule.Scenario), run => run.Figure3.Property);
    }

    private static RuleOff Of(Rule<KeyValueRules> rule)
    {
        var store = LabStore.With(KeyValueOptions.Lab with { Rules = rule.Without! });
        var tests = Lab3.Parts.SelectMany(part => part.Tests.Select(test => part.Test(test, store)));
        return new(rule.Name, rule.Source, [.. tests], WithRuleOff(rule.Scenario), run => run.Scenario.Property);
    }

    private static RuleOff Of(Rule<ShardedKeyValueRules> rule)
    {
        var store = LabShards.With(rule.Without!);
        var tests = Lab4.Parts.SelectMany(part => part.Tests.Select(test => part.Test(test, store)));
        return new(rule.Name, rule.Source, [.. tests], WithRuleOff(rule.Scenario), run => run.Scenario.Property);
    }

    /// <summary>A scenario's second argument says whether its rule is on.</summary>
    private static Func<Schedule, ScenarioRun>? WithRuleOff(Func<Schedule, bool, ScenarioRun>? scenario) =>
        scenario is null ? null : schedule => scenario(schedule, false);
}
