using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>How one test went over many seeds.</summary>
/// <param name="Test">The test.</param>
/// <param name="Runs">How many seeds were played to their end.</param>
/// <param name="Failed">In how many of them the test failed.</param>
public sealed record LabOutcome(LabTest Test, int Runs, int Failed)
{
    /// <summary>A finished run can hold a megabyte, so only this many are kept.</summary>
    private const int RunsAtOnce = 100;

    /// <summary>Whether it was passed from every seed.</summary>
    public bool Passed => Failed == 0 && !IsCrowdedOut;

    /// <summary>
    /// The failing run with the fewest events; where it is drawn, without the steps that it does
    /// not need. Null when none failed.
    /// </summary>
    public LabRun? Smallest { get; private init; }

    /// <summary>
    /// Whether it was not run at all, because servers of earlier runs loop on and hold all cores.
    /// </summary>
    public bool IsCrowdedOut { get; private init; }

    /// <summary>What was seen; empty when nothing went wrong.</summary>
    public string Sentence => IsCrowdedOut
        ? "Not run: servers of earlier tests loop for ever, in code that cannot be ended, and hold all cores. Mend that, and restart the kernel."
        : Smallest?.Sentence ?? "";

    /// <summary>
    /// What was broken, in a word or two; null when nothing was. Tests that fail for one reason are
    /// told together.
    /// </summary>
    internal string? Reason => Smallest?.Failure?.Kind;

    /// <summary>How many runs failed, for each kind of failure.</summary>
    internal IReadOnlyDictionary<string, int> Kinds { get; init; } = new Dictionary<string, int>();

    /// <summary>What it came across, and in how many runs.</summary>
    public IReadOnlyDictionary<string, int> Met { get; private init; } = new Dictionary<string, int>();

    /// <summary>
    /// The line that repeats the smallest failing run, with all its steps; null when none failed.
    /// </summary>
    public string? Repeat => Smallest is { } run ? Test.Repeat(run.Seed) : null;

    /// <summary>Events of all runs together.</summary>
    public long Events { get; private init; }

    /// <summary>Plays the test from seeds 0, 1, 2…</summary>
    /// <param name="test">The test.</param>
    /// <param name="seeds">How many seeds.</param>
    /// <param name="figure3">Whether Figure 3's properties are watched.</param>
    /// <param name="isDrawn">Whether a run that fails for that reason is to be drawn: it is then
    /// made smaller, which takes longer than the test itself.</param>
    internal static LabOutcome Of(LabTest test, int seeds, Figure3Watch figure3, Func<string, bool> isDrawn)
    {
        if (LabRunner.IsCrowdedOut) return new LabOutcome(test, 0, 0) { IsCrowdedOut = true };
        var runs = new List<(string? Kind, string[] Met, long Events)>();
        LabRun? smallest = null;
        var settings = Enumerable.Range(0, seeds).Select(seed => new BenchSetting((ulong)seed) { Figure3 = figure3 });
        foreach (var batch in settings.Chunk(RunsAtOnce))
        {
            LabRun[] played = [.. LabRunner.Play(test, batch).OfType<LabRun>()];
            runs.AddRange(played.Select(run =>
                (run.Passed ? null : run.Failure!.Kind, run.Scene.Met.Distinct().ToArray(), run.Scene.Run.Events)));
            smallest = played.Where(run => !run.Passed).Append(smallest).OfType<LabRun>()
                .MinBy(run => (run.Scene.Run.Events, run.Seed));
            if (played.Any(run => run.Failure is { CanBeRepeated: false })) break;
        }

        string[] kinds = [.. runs.Select(run => run.Kind).OfType<string>()];
        return new LabOutcome(test, runs.Count, kinds.Length)
        {
            Smallest = smallest is null ? null : Shown(test, smallest, figure3, isDrawn),
            Kinds = kinds.CountBy(kind => kind).ToDictionary(),
            Met = runs.SelectMany(run => run.Met)
                .GroupBy(met => met)
                .OrderBy(group => group.Key, StringComparer.Ordinal)
                .ToDictionary(group => group.Key, group => group.Count()),
            Events = runs.Sum(run => run.Events),
        };
    }

    /// <summary>
    /// Plays it once more; to be drawn, with its trace kept, and takes away what it does not need.
    /// </summary>
    private static LabRun Shown(LabTest test, LabRun failed, Figure3Watch figure3, Func<string, bool> draws)
    {
        if (!failed.Failure!.CanBeRepeated) return failed;
        var isDrawn = draws(failed.Failure.Kind);
        var again = LabRunner.Play(
            test,
            new BenchSetting(failed.Seed) { Trace = isDrawn ? TraceLimit.Whole : TraceLimit.Off, Figure3 = figure3 });
        if (again.Sentence != failed.Sentence && failed.Failure.Kind != "Standstill")
            return again.Otherwise(failed.Sentence!);
        return again.Failure?.Kind == "Standstill" || !isDrawn ? again : again.Shrunk();
    }
}
