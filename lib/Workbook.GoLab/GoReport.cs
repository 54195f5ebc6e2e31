using System.Net;
using System.Security.Cryptography;
using System.Text;
using Workbook.Draw;
using Workbook.Labs;

namespace Workbook.GoLab;

/// <summary>Prints a row per test, and then explains each kind of finding once.</summary>
/// <param name="output">The terminal.</param>
/// <param name="cache">The place for replays.</param>
/// <param name="command">The command line, without tests and seeds.</param>
internal sealed class GoReport(TextWriter output, GoCache cache, string command)
{
    private const string SharedEntriesWarning = "The entries of an AppendEntries request change during its Call, so a "
        + "follower may get entries of another leader. Copy them out of the log before you unlock.";

    private readonly List<GoRun> _runs = [];
    private int _passedCount;
    private int _failedCount;
    private int _unjudgedCount;

    /// <summary>Takes all runs of one test.</summary>
    public void Add(List<GoRun> runs)
    {
        _runs.AddRange(runs);
        var convictingRuns = runs.FindAll(run => run.IsRaftAtFault);
        var failureCount = runs.Count(run => run.Failure is not null);
        var allRuns = Words.Count(runs.Count, "run");

        if (convictingRuns.Count > 0)
        {
            _failedCount++;
            var firstFailure = convictingRuns.MinBy(run => run.Seed)!.Failure!;
            PrintRow("✗", $"fails {failureCount} of {allRuns}: {firstFailure.Headline}");
        }
        else if (failureCount > 0)
        {
            _unjudgedCount++;
            PrintRow("?", $"no verdict in {failureCount} of {allRuns}");
        }
        else
        {
            _passedCount++;
            PrintRow("✓", allRuns);
        }

        void PrintRow(string mark, string result) =>
            output.WriteLine($"{mark} {GoSuite.PartOf(runs[0].Test)} {runs[0].Test,-30} {result}");
    }

    /// <summary>Explains the findings, and returns the exit code.</summary>
    public int Finish(string? note)
    {
        // The best example of a finding has a hint, and is short.
        var runs = _runs
            .OrderByDescending(run => run.IsRaftAtFault)
            .ThenByDescending(run => RuleOf(run) is not null)
            .ThenBy(run => (run.HasStalls, run.Events, run.Test, run.Seed))
            .ToList();
        foreach (var sameKind in runs.Where(run => run.Failure is not null).GroupBy(run => run.Failure!.Kind))
        {
            var likeliestRule = RuleOf(sameKind.First());
            foreach (var sameRule in sameKind.GroupBy(run => RuleOf(run) ?? likeliestRule))
                ExplainFailure([.. sameRule]);
        }

        var warnings = CollectWarnings(runs);
        foreach (var (run, text) in warnings) PrintFinding(run, RecordRun(run), "!", [$"A warning. {text}"]);
        if (runs.Count == 1 && runs[0].Failure is null && warnings.Count == 0)
            PrintFinding(runs[0], RecordRun(runs[0]), "✓", ["It passes."]);

        output.WriteLine();
        var obstacle = runs.Find(run => run.Obstacle is not null && !run.HasCrashed)?.Obstacle;
        if (obstacle is not null) output.WriteLine($"Some hints and warnings may be missing, because {obstacle}.");
        if (note is not null) output.WriteLine(note);
        output.WriteLine($"{_passedCount} passed, {_failedCount} failed, {_unjudgedCount} without a verdict, "
            + $"{Words.Count(warnings.Count, "warning")}. You still need go test -race.");

        if (_failedCount > 0) return GoCommand.Failed;
        return _unjudgedCount > 0 ? GoCommand.NotJudged : GoCommand.Passed;
    }

    /// <summary>One warning per broken rule, unless a failure names that rule already.</summary>
    private static List<(GoRun Run, string Text)> CollectWarnings(List<GoRun> runs)
    {
        var rulesOfFailures = runs.Where(run => run.IsRaftAtFault).Select(RuleOf);
        var warnings = runs.Where(run => run.Warning is not null)
            .ExceptBy(rulesOfFailures, run => run.Warning!.GeneralRule)
            .Select(run => (run, FormatHint(run.Warning!)))
            .ToList();
        if (runs.Find(run => run.SharesEntries) is { } sharingRun) warnings.Add((sharingRun, SharedEntriesWarning));
        return warnings;
    }

    private static string? RuleOf(GoRun run) => run.Failure?.LikeliestBreach?.GeneralRule;

    private static LabRun RecordRun(GoRun run) => new GoRun(run.Program, run.Test, run.Seed).Play(isRecorded: true);

    private static string FormatHint(Breach breach) =>
        $"{Words.Capitalize(breach.Fact)}. {KnownMistakes.Of(lab: 2, breach.Rules[0])}";

    private static string? FormatHint(LabFailure failure)
    {
        // The monitor can't tell a wrong count from goroutines that overtake each other.
        var breach = failure.LikeliestBreach;
        var mayBeOvertaking = failure.Kind switch
        {
            RaftFailures.OutOfOrder or RaftFailures.AppliedTwice => breach?.Rules is not ["LeaveOutNoOp"],
            RaftFailures.BackInTime => breach is null,
            _ => false,
        };
        if (mayBeOvertaking)
        {
            return "Figure 2 applies entries once, and in order. "
                + "Check lastApplied, also after a snapshot or a restart. "
                + "Commands and snapshots must not overtake each other on their way to applyCh.";
        }

        if (breach is null) return null;
        return $"The first sign of trouble: {breach.Fact}. {KnownMistakes.Of(lab: 2, breach.Rules[0])}";
    }

    private void ExplainFailure(List<GoRun> similarRuns)
    {
        var run = similarRuns[0];
        var recording = RecordRun(run);
        if (recording.Message != run.Failure!.Sentence)
            throw new InvalidOperationException($"{run.Test} did not repeat from seed {run.Seed}. That is our bug.");

        var advice = run.IsRaftAtFault
            ? FormatHint(recording.Failure!)
            : $"Your Raft may be correct: {run.ReasonForDoubt}.";
        List<string?> sentences = [recording.Message, advice];
        if (run.IsRaftAtFault && run.HasStalls) sentences.Add("Goroutines stall in this seed, so this may be a race.");

        var otherTests = similarRuns.Select(other => other.Test).Except([run.Test]).ToList();
        var names = otherTests.Count > 4 ? $"{otherTests.Count} more tests" : Words.List(otherTests);
        if (otherTests.Count > 0) sentences.Add($"The same kind of failure ends {names}.");

        PrintFinding(run, recording, run.IsRaftAtFault ? "✗" : "?", [.. sentences]);
    }

    private void PrintFinding(GoRun run, LabRun recording, string mark, string?[] sentences)
    {
        var title = $"{run.Test}, seed {run.Seed}";
        string[] lines = [.. sentences.OfType<string>(), $"Repeat: {command} --test {run.Test} --seed {run.Seed}"];

        // The steps would show our own C# as their source.
        var replay = recording.Replay();
        replay = new(replay.Title, replay.Nodes, replay.Steps.Select(step => step with { Source = null }));

        var paragraphs = lines.Append(recording.DescribeSteps())
            .Select(line => $"<p>{WebUtility.HtmlEncode(line)}</p>");
        var page = $$"""
            <!DOCTYPE html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{{title}}</title>
            <style>
            :root { color-scheme: light dark; }
            body { margin: 24px auto; padding: 0 16px; max-width: 1400px; font: 15px/1.5 system-ui, sans-serif; }
            body > p, body > details pre { white-space: pre-wrap; overflow-wrap: anywhere; }
            </style>
            <h1>{{title}}</h1>
            {{string.Concat(paragraphs)}}
            {{replay.ToMimeBundle().Html}}
            {{recording.RenderPrintedLines()}}
            </html>
            """;

        // Two Rafts, or two findings, may share a test and a seed.
        var bytes = Encoding.UTF8.GetBytes(page);
        var hash = Convert.ToHexStringLower(SHA256.HashData(bytes))[..8];
        var file = cache.Add($"{run.Test}-{run.Seed}-{hash}.html", bytes, GoCache.MaxReplays);
        output.WriteLine($"\n{mark} {title}\n  {string.Join("\n  ", lines)}\n  Replay: {file}");
    }
}
