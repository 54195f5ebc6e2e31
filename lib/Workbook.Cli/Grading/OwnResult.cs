using System.Text.Json;
using System.Text.Json.Nodes;

namespace Workbook.Cli.Grading;

/// <summary>One student's result as plain text: for the terminal, and for Gradescope.</summary>
internal sealed class OwnResult(GradeSettings settings, Points points, WorkResult work)
{
    /// <summary>Per part. Later failures mostly have the same cause.</summary>
    private const int FailuresTold = 3;

    private IEnumerable<string> Remarks =>
        ((string?[])[work.Problem, work.Rule?.Sentence, .. work.Notes]).OfType<string>().SelectMany(Lines);

    internal IEnumerable<string> ForTerminal()
    {
        var width = settings.Tests().Max(test => test.Name.Length);
        foreach (var part in settings.Tests().GroupBy(test => test.Part))
        {
            var hasRun = part.Any(test => work.Of(test) is not null);
            yield return $"{part.Key}: {(hasRun ? $"{points.Score(work, part)} points" : "not run")}";
            var told = 0;
            foreach (var result in part.Select(work.Of).OfType<TestResult>())
            {
                var mark = result.Passed == settings.Seeds ? '✓' : '✗';
                yield return $"  {mark} {result.Name.PadRight(width)}  {result.Passed} of {settings.Seeds} seeds";
                if (result.Counterexample is not { } run || ++told > FailuresTold) continue;
                yield return $"      {Lines(run.Story).First().Replace($"✗ {result.Name}, seed", "Seed")}";
                yield return $"      Repeat it: {SubmissionProcess.Line(run.Repeat)}";
            }
        }

        yield return "";
        foreach (var remark in Remarks) yield return remark;
        yield return $"{points.Score(work)} points.";
    }

    /// <summary>The text of <c>results.json</c>.</summary>
    internal string ForGradescope() => new JsonObject
    {
        ["score"] = points.Earned(work),
        ["output"] = string.Join("\n\n", Remarks.Append(settings.Scope())),
        ["output_format"] = "text",
        ["test_output_format"] = "text",
        ["tests"] = new JsonArray([.. settings.Tests().Select(ForGradescope)]),
    }.ToJsonString(new JsonSerializerOptions { WriteIndented = true });

    private JsonNode ForGradescope(GradedTest test)
    {
        var result = work.Of(test);
        var failure = result?.Counterexample is { } run ? $"\n\n{run.Story}\n\nRepeat it: {run.Repeat}" : "";
        return new JsonObject
        {
            ["name"] = $"{test.Part}: {test.Name}",
            ["score"] = points.Earned(work, [test]),
            ["max_score"] = points.Possible([test]),
            ["status"] = result?.Passed == settings.Seeds ? "passed" : "failed",
            ["output"] = result is null
                ? $"The test did not run. {work.Problem}"
                : $"It checks: {result.Checks}\n{result.Passed} of {settings.Seeds} seeds passed.{failure}",
        };
    }

    /// <summary>A submission's own words must not steer the terminal.</summary>
    private static IEnumerable<string> Lines(string text) =>
        text.Split('\n').Select(line => string.Concat(line.Select(letter => char.IsControl(letter) ? ' ' : letter)));
}
