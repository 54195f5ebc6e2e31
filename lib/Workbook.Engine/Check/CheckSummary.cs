using Workbook.Draw;

namespace Workbook.Check;

/// <summary>A check's verdict, in the same words for a page and for a terminal.</summary>
/// <param name="Kind">One word, such as <c>passed</c> or <c>stuck</c>.</param>
/// <param name="Headline">Says what happened.</param>
/// <param name="Explanation">More about a failure. A stage tells it at the end of the run.</param>
/// <param name="Detail">The small print: the broken property, or how far a pass reaches.</param>
public sealed record CheckSummary(string Kind, string Headline, string Explanation, string Detail)
{
    /// <summary>Describes a check.</summary>
    /// <param name="check">The runs.</param>
    /// <param name="counterexample">The failing run to describe; null if none failed.</param>
    public static CheckSummary Of(Exploration check, ScenarioRun? counterexample)
    {
        if (counterexample is not null)
        {
            var isRepeatable = check.Counterexample is null || check.ReproCode is not null;
            var kind = isRepeatable ? ClassifyFailure(counterexample) : "error";
            var failure = CheckFailure.Of(counterexample);
            var share = check.Counterexample is null
                ? $"{Words.Count(check.Runs, "random run")} missed this attack."
                : check.DescribeFailureRate();
            return new(kind, failure.Headline, failure.Explanation, $"{failure.PropertyNote} {share}".TrimStart());
        }

        if (check.UnknownReason.Value is { } reason)
            return new("unknown", "These runs prove nothing.", Explanation: "", reason);

        var tried = check.Coverage.Faults?.ToString() ?? "The runs tried different timings";
        var detail = $"{check.SlownessNote} {check.Omissions.Qualify(tried)}".TrimStart();
        return new(check.IsSlow ? "slow" : "passed", $"{check.DescribePass()}.", Explanation: "", detail);
    }

    /// <summary>The verdict in two lines, and then the facts that a stage would show.</summary>
    public static string WriteText(Exploration check, ScenarioRun? counterexample)
    {
        if (check.Verdict == Verdict.Unknown && counterexample is null) return check.ToString();

        var summary = Of(check, counterexample);
        List<string> lines = [$"{summary.Headline} {summary.Explanation}".TrimEnd(), summary.Detail];
        if (counterexample is { Log: { } log })
        {
            lines.AddRange(Exploration.ExplainCalls(counterexample));
            var faults = log.DescribeFaults();
            if (faults.Count > 0) lines.Add($"In this run, {Words.List(faults)}.");
        }

        lines.AddRange(check.ListCaveats());
        if (check.ReproCode is { } code) lines.Add($"Repeat the smallest counterexample: {code}");
        return string.Join('\n', lines);
    }

    private static string ClassifyFailure(ScenarioRun counterexample) => counterexample.Violation switch
    {
        null or { IsInconclusive: true } => "error",
        { IsLiveness: true } => "stuck",
        _ => "unsafe",
    };
}
