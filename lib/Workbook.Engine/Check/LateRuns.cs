using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Gives a script's runs more time before an exploration calls them stuck.</summary>
internal static class LateRuns
{
    /// <summary>The longer deadlines are this many times as long.</summary>
    public const int DeadlineFactor = 10;

    /// <summary>
    /// Plays the late runs again with longer deadlines, and replaces their summaries. A stuck run
    /// is costly, so this ends as soon as any run has really failed.
    /// </summary>
    /// <returns>A sentence about the runs that were only slow; null if there was none.</returns>
    public static string? Retry(List<RunSummary> runs, Func<Schedule, ScenarioRun> scenario)
    {
        if (runs.Exists(run => run.Severity > Severity.Late)) return null;
        var lateRuns = runs.Index().Where(run => run.Item.Severity == Severity.Late).ToList();
        if (lateRuns.Count == 0) return null;

        foreach (var (index, run) in lateRuns.OrderBy(run => run.Item.Events))
        {
            runs[index] = PlayWithLongerDeadlines(run, scenario);
            if (runs[index].Violation is not null) return null;
        }

        var runCount = Words.Count(lateRuns.Count, "run");
        var firstProperty = lateRuns[0].Item.Property;
        return $"But the protocol is slow: in {runCount}, it needed more time than the check expects. "
            + $"The first missed the deadline for “{firstProperty}”.";
    }

    private static RunSummary PlayWithLongerDeadlines(RunSummary lateRun, Func<Schedule, ScenarioRun> scenario)
    {
        var schedule = lateRun.Schedule with { DeadlineFactor = DeadlineFactor };
        try
        {
            return RunSummary.Of(scenario(schedule), schedule);
        }
        catch (ScenarioException failure) when (failure.InnerException is EndlessRunException)
        {
            // The run has used up its events, and still has not finished.
            return lateRun with { Severity = Severity.Stuck };
        }
    }
}
