using System.Net;
using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Stages;

/// <summary>A check's output: a short verdict, the stage, and the whole report in a fold.</summary>
internal static class CheckHtml
{
    private const int MaxDrawnMessages = 1_000;

    private static readonly string Style = EmbeddedAssets.Engine.Style("kit.css", "wb-verdict")
        + ColorFallbacks.AddTo("\n" + CourseAssets.Files.Text("check-verdict.css").TrimEnd());

    public static string Write(Exploration check, string stage, ScenarioRun? shown, string schedule)
    {
        var (kind, headline, detail) = Summarize(check);
        var report = check.ToMimeBundle().Html;
        if (check.Counterexample is null && stage != "" && shown is { Run.Network.Sent: <= MaxDrawnMessages })
            report += shown.SpaceTime().ToMimeBundle().Html;
        if (stage == "" && check.Counterexample is { } failed) detail = $"{failed.Harm} {detail}";
        var fold = stage == "" && check.Verdict == Verdict.Unknown
            ? ""
            : $"<details><summary>{(stage == "" ? "Report" : "Diagram and report")}</summary>{report}</details>";
        return $"""
            <div class="wb-check" data-passed="{(check.Verdict == Verdict.Yes ? "true" : "false")}"
              data-schedule="{WebUtility.HtmlEncode(schedule)}">
            <div class="wb-verdict" data-kind="{kind}"><b>{Words.Capital(kind)}</b>
            <span><strong>{WebUtility.HtmlEncode(headline)}</strong> {WebUtility.HtmlEncode(detail)}</span></div>
            <style>{Style}</style>
            {stage}
            {fold}
            </div>
            """;
    }

    private static (string Kind, string Headline, string Detail) Summarize(Exploration check)
    {
        var runs = Words.Count(check.Runs, "run");
        if (check.Counterexample is { } failed)
        {
            var kind = failed.Broken switch
            {
                _ when check.ReproCode is null => "error",
                null or { IsInconclusive: true } => "error",
                { IsLiveness: true } => "stuck",
                _ => "unsafe",
            };
            return (kind, $"{failed.Headline}.", $"{Words.Number(check.Violations.Count)} of {runs} went wrong.");
        }

        var lines = check.ToString().Split('\n');
        if (check.Verdict == Verdict.Unknown)
            return ("unknown", "These runs prove nothing.", lines[0].Split(". ", 2)[^1]);
        return check.IsSlow ? ("slow", lines[0], lines[1]) : ("passed", lines[0], "");
    }
}
