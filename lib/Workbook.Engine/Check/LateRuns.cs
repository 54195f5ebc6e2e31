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
    public static string? Retry(List<Summary> runs, Func<Schedule, ScenarioRun> scenario)
    {
        if (runs.Exists(run => run.Severity > Severity.Late)) return null;
        var late = runs.Index().Where(run => run.Item.Severity == Severity.Late).ToList();
        if (late.Count == 0) return null;
        foreach (var (index, run) in late.OrderBy(run => run.Item.Events))
        {
            runs[index] = PlayLonger(run, scenario);
            if (runs[index].Violation is not null) return null;
        }

        return $"But the protocol is slow: in {Words.Count(late.Count, "run")}, it needed more time than the check "
            + $"expects. The first missed the deadline for “{late[0].Item.Property}”.";
    }

    private static Summary PlayLonger(Summary late, Func<Schedule, ScenarioRun> scenario)
    {
        var schedule = late.Schedule with { DeadlineFactor = DeadlineFactor };
        try
        {
            return Summary.Of(scenario(schedule), schedule);
        }
        catch (ScenarioException failure) when (failure.InnerException is EndlessRunException)
        {
            // The run has used up its events, and still has not finished.
            return late with { Severity = Severity.Stuck };
        }
    }
}
