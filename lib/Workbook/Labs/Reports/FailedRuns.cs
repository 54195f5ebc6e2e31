using Workbook.Draw;
using Workbook.Sim;
using static System.Net.WebUtility;

namespace Workbook.Labs;

/// <summary>
/// The failed runs that reports have shown lately. A row of a report asks for its run by a key, and
/// gets the replay. So a report records no run that nobody opens.
/// </summary>
internal static class FailedRuns
{
    /// <summary>More than the tests of the largest lab.</summary>
    private const int MaxKept = 64;

    private static readonly List<(string Key, LabRun Run)> Kept = [];

    /// <summary>Keeps a run, and returns its key.</summary>
    public static string Keep(LabRun run)
    {
        var key = FigureHtml.Hash($"{run}");
        lock (Kept)
        {
            // Other servers may have failed with the same words, and their row may still be shown.
            while (Kept.Exists(kept => kept.Key == key && kept.Run.Origin?.Test != run.Origin?.Test))
                key = FigureHtml.Hash(key);
            Kept.RemoveAll(kept => kept.Key == key);
            Kept.Add((key, run));
            if (Kept.Count > MaxKept) Kept.RemoveAt(0);
        }

        return key;
    }

    /// <summary>A run's replay, printed lines and pictures, as HTML.</summary>
    /// <param name="question">The run's key, a space, and <c>whole</c> or <c>shrunk</c>.</param>
    /// <exception cref="FormatException">The run is forgotten, or does not repeat.</exception>
    public static string Answer(string question)
    {
        var words = question.Split(' ');
        LabRun? run;
        lock (Kept) run = Kept.Find(kept => kept.Key == words[0]).Run;
        if (run?.Origin is not var (test, setting))
            throw new FormatException("This run is no longer in memory: run the cell again.");
        var events = run.Scenario.Run.Events;
        var isSmaller = words[^1] == "shrunk" && !run.IsShrunk;
        if (words[^1] != "shrunk") run = test.Run(setting with { Trace = TraceLimit.Unlimited, IsMonitored = true });
        else run = (isSmaller ? run.Shrunk() : run).Recorded();
        if (run.Passed || run.Scenario.Recorded is null)
            throw new FormatException("The same seed gives another run now. Does your code keep static state?");

        // Only the whole run has the moment that a monitor has found.
        var breach = run.IsShrunk ? null : run.Failure?.Breach;
        var remark = breach is not null ? $"The first sign of trouble: {breach.Fact}."
            : isSmaller && run.Scenario.Run.Events >= events ? "The failure needs all of this run."
            : "";
        return $"<div data-sentence=\"{HtmlEncode(run.Message)}\" data-remark=\"{HtmlEncode(remark)}\" "
            + $"data-trouble=\"{breach?.At.SinceStart.Ticks}\">"
            + $"{run.Replay().ToMimeBundle().Html}\n{run.PrintedFold()}\n{run.Pictures()}</div>";
    }
}
