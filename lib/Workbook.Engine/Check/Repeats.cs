using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Notices a scenario that does not give the same run for the same schedule.</summary>
internal static class Repeats
{
    private const string Advice =
        "Use Now, Random and Sleep; not DateTime, System.Random, Guid, threads, static fields, or the order of a HashSet or Dictionary.";

    public static readonly Property Repeatable =
        new("Determinism", "The same seed gives the same run.", "The run cannot be repeated");

    /// <summary>
    /// Marks a run whose seed gave a different result the first time. It can be drawn, but neither
    /// shrunk nor played again.
    /// </summary>
    /// <param name="again">The second run.</param>
    /// <param name="first">The violation of the first run.</param>
    public static ScenarioRun Otherwise(ScenarioRun again, string first)
    {
        var second = again.Violation is null ? "passed" : $"failed otherwise ({again.Violation})";
        var sentence =
            $"{first} But played again from the same seed it {second}, so the run cannot be repeated: something in the servers does not come from the run. {Advice}";
        return again with
        {
            Violation = sentence,
            Broken = new Violation(Repeatable, sentence) { IsLiveness = true },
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
    public static string? Doubt(Func<Schedule, ScenarioRun> scenario, IReadOnlyList<Summary> runs)
    {
        foreach (var (index, run) in runs.Index())
        {
            var schedule = index == 0 ? run.Schedule with { Trace = TraceLimit.WithoutStates } : run.Schedule;
            var again = scenario(schedule).Run;
            if (again.Course != run.Course || (index == 0 && again.Trace.Hash != scenario(schedule).Run.Trace.Hash))
                return $"Seed {run.Schedule.Seed} went another way when it was played again, so the run cannot be repeated. {Advice}";
        }

        return null;
    }
}
