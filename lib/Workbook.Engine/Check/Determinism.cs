using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Notices a scenario that does not give the same run for the same schedule.</summary>
internal static class Determinism
{
    private const string Advice =
        "Use Now, Random and Sleep; not DateTime, System.Random, Guid, threads, static fields, "
        + "or the order of a HashSet or Dictionary.";

    public static readonly Property Property =
        new("Determinism", "The same seed gives the same run.", "The run cannot be repeated");

    /// <summary>
    /// Marks a run whose seed gave a different result the first time. It can be drawn, but neither
    /// shrunk nor played again.
    /// </summary>
    /// <param name="replay">The second run.</param>
    /// <param name="firstViolation">The violation of the first run.</param>
    public static ScenarioRun MarkUnrepeatable(ScenarioRun replay, string firstViolation)
    {
        var outcome = !replay.HasFinding ? "passed" : $"failed otherwise ({replay.Message})";
        var sentence = $"{firstViolation} But played again from the same seed it {outcome}, "
            + $"so the run cannot be repeated: something in the servers does not come from the run. {Advice}";
        return replay with
        {
            Message = sentence,
            // No single event is to blame. The liveness flag keeps pictures from blaming one.
            Violation = new Violation(Property, sentence) { IsLiveness = true },
            // Without these functions, nobody can shrink the run or play it again.
            WithFaults = null,
            WithSchedule = null,
            Rerun = null,
        };
    }

    /// <summary>
    /// Plays some runs that passed again. Returns a sentence if one goes another way, or else null.
    /// </summary>
    /// <param name="scenario">Plays a run.</param>
    /// <param name="runs">The runs. The traces of the first one are compared, too.</param>
    public static string? FindUnrepeatableRun(Func<Schedule, ScenarioRun> scenario, IReadOnlyList<RunSummary> runs)
    {
        foreach (var (index, run) in runs.Index())
        {
            if (IsRepeatable(scenario, run, comparesTraces: index == 0)) continue;
            return $"Seed {run.Schedule.Seed} went another way when it was played again, "
                + $"so the run cannot be repeated. {Advice}";
        }

        return null;
    }

    private static bool IsRepeatable(Func<Schedule, ScenarioRun> scenario, RunSummary run, bool comparesTraces)
    {
        var schedule = comparesTraces ? run.Schedule with { Trace = TraceLimit.WithoutStates } : run.Schedule;
        var replay = scenario(schedule).Run;
        if (replay.TimingHash != run.TimingHash) return false;
        if (!comparesTraces) return true;

        // The original run kept no trace, so the comparison needs a second replay.
        var firstHash = replay.Trace.Hash;
        var secondHash = scenario(schedule).Run.Trace.Hash;
        return firstHash == secondHash;
    }
}
