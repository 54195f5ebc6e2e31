namespace Workbook.Check;

/// <summary>Removes everything that a failing run does not need.</summary>
public static class Shrink
{
    /// <summary>The default limit on the replays that shrinking may use.</summary>
    public const int MaxReplays = 400;

    /// <summary>
    /// Removes planned faults, large groups first and then one by one, as long as the run still
    /// breaks a property (delta debugging, Zeller and Hildebrandt 2002). The result needs each of
    /// its faults, unless the search used up its <see cref="MaxReplays"/>.
    /// </summary>
    /// <exception cref="ArgumentException">The run breaks no property.</exception>
    public static ScenarioRun Faults(ScenarioRun failing)
    {
        var shrinker = new Shrinker(failing, MaxReplays);
        shrinker.RemoveFaults();
        return shrinker.ReplayWithTrace();
    }

    /// <summary>
    /// Cuts the run off at its violation. Then removes planned faults, scripted operations and
    /// messages, as long as the run still breaks the same property in that time. With enough
    /// replays, no single one of them can be removed from the result. Messages are removed only for
    /// a safety violation (<see cref="ScenarioRun.IsSafety"/>), on a network that need not keep
    /// order.
    /// </summary>
    /// <param name="failing">A run that breaks a property.</param>
    /// <param name="replays">The maximum number of replays.</param>
    /// <exception cref="ArgumentException">The run breaks no property.</exception>
    public static ScenarioRun Run(ScenarioRun failing, int replays = MaxReplays)
    {
        var shrinker = new Shrinker(failing, replays);
        shrinker.CutAtViolation();
        return shrinker.MinimizeRun();
    }
}
