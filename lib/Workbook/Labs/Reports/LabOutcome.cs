using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>The results of one test over many seeds.</summary>
/// <param name="Runs">The number of seeds that were played to the end.</param>
/// <param name="Failed">The number of those seeds for which the test failed.</param>
public sealed record LabOutcome(LabTest Test, int Runs, int Failed)
{
    /// <summary>A finished run can hold a megabyte, so only this many are kept.</summary>
    private const int BatchSize = 100;

    /// <summary>Whether it was passed from every seed.</summary>
    public bool Passed => Failed == 0 && !IsSkipped;

    /// <summary>
    /// The failing run with the fewest events; null when none failed. If a report draws it, it is
    /// shrunk to the steps that the failure needs.
    /// </summary>
    public LabRun? Counterexample { get; private init; }

    /// <summary>
    /// Whether the test was skipped, because an earlier test of its part hangs, or because servers
    /// of earlier runs still loop and occupy all cores.
    /// </summary>
    public bool IsSkipped => SkipReason is not null;

    /// <summary>The failure in a sentence; empty if nothing went wrong.</summary>
    public string Message => SkipReason ?? Counterexample?.Message ?? "";

    private string? SkipReason { get; init; }

    /// <summary>Whether a run was given up, because it took too much real time.</summary>
    internal bool Hangs => Counterexample?.Failure is { IsAbandoned: true };

    /// <summary>
    /// An error in a task that nobody awaits, as a sentence; null if there is none.
    /// </summary>
    internal string? LostError { get; private init; }

    /// <summary>
    /// The kind of failure, in a word or two; null without one. A report groups tests by it.
    /// </summary>
    internal string? FailureKind => Counterexample?.Failure?.Kind;

    /// <summary>The number of failed runs, per kind of failure.</summary>
    internal IReadOnlyDictionary<string, int> FailuresByKind { get; init; } = new Dictionary<string, int>();

    /// <summary>The situations that the test reached, each with its number of runs.</summary>
    public IReadOnlyDictionary<string, int> SometimesReached { get; private init; } = new Dictionary<string, int>();

    /// <summary>The line that repeats the counterexample; null when none failed.</summary>
    public string? ReproCode => Counterexample?.ReproCode;

    /// <summary>The lines that the servers have printed in all runs together.</summary>
    internal long PrintedLineCount { get; private init; }

    /// <summary>A rule that a server broke with seed 0, although that run passed.</summary>
    internal Breach? Warning { get; private init; }

    /// <inheritdoc cref="RuleMonitor.MonitoringObstacle"/>
    internal string? MonitoringObstacle { get => field ?? Counterexample?.MonitoringObstacle; private init; }

    /// <summary>Plays the test from seeds 0, 1, 2…</summary>
    /// <param name="seeds">The number of seeds.</param>
    /// <param name="figure3">Whether Figure 3's properties are watched.</param>
    /// <param name="isDrawn">
    /// Whether a failure of that kind will be drawn. Its run is then shrunk, which takes longer
    /// than the test itself.
    /// </param>
    /// <param name="earlierOutcomes">Those of the same part. A part ends at its first hang.</param>
    internal static LabOutcome Of(
        LabTest test,
        int seeds,
        Figure3Mode figure3,
        Func<string, bool> isDrawn,
        IEnumerable<LabOutcome>? earlierOutcomes = null)
    {
        if (FindSkipReason(earlierOutcomes ?? []) is { } reason)
            return new LabOutcome(test, Runs: 0, Failed: 0) { SkipReason = reason };

        List<string> failureKinds = [];
        List<string> reachedSituations = [];
        LabRun? firstRun = null;
        LabRun? smallestFailure = null;
        var runCount = 0;
        var printedLines = 0L;
        var optionsPerRun = Enumerable.Range(0, seeds)
            .Select(seed => new HarnessOptions((ulong)seed) { Figure3 = figure3, LooksForWarnings = seed == 0 });
        foreach (var batch in optionsPerRun.Chunk(BatchSize))
        {
            var runs = LabRunner.Play(test, batch).OfType<LabRun>().ToList();
            foreach (var run in runs)
            {
                firstRun ??= run;
                runCount++;
                printedLines += run.PrintedLineCount;
                reachedSituations.AddRange(run.Scenario.SometimesReached.Distinct());
                if (run.Passed) continue;

                failureKinds.Add(run.Failure!.Kind);
                if (smallestFailure is null || IsBetterExample(run, smallestFailure)) smallestFailure = run;
            }

            if (runs.Exists(run => run.Failure is { CanBeRepeated: false })) break;
        }

        reachedSituations.Sort(StringComparer.Ordinal);
        var counterexample = smallestFailure is null
            ? null
            : PrepareCounterexample(test, smallestFailure, figure3, isDrawn);
        return new LabOutcome(test, runCount, failureKinds.Count)
        {
            Counterexample = counterexample,
            FailuresByKind = failureKinds.CountBy(kind => kind).ToDictionary(),
            SometimesReached = reachedSituations.CountBy(situation => situation).ToDictionary(),
            PrintedLineCount = printedLines,
            LostError = FindLostError(smallestFailure ?? firstRun),
            Warning = firstRun?.Warning,
            MonitoringObstacle = firstRun?.MonitoringObstacle,
        };
    }

    private static string? FindSkipReason(IEnumerable<LabOutcome> earlierOutcomes)
    {
        if (earlierOutcomes.FirstOrDefault(outcome => outcome.Hangs) is { } hang)
            return $"Not run, because {hang.Test.Name} hangs.";
        if (!LabRunner.AreCoresBlocked) return null;
        return "Not run: servers of earlier tests loop forever, and hold all cores. Fix that loop. "
            + "In a notebook, restart the kernel, too.";
    }

    /// <summary>
    /// The search collects garbage, so a run that already shows an exception skips it.
    /// </summary>
    private static string? FindLostError(LabRun? run) =>
        run?.Failure?.Kind == LabFailures.Exception ? null : run?.Scenario.Run.FindLostError();

    /// <summary>
    /// A hang comes first, because it ends the part. Otherwise, shorter is better.
    /// </summary>
    private static bool IsBetterExample(LabRun run, LabRun other) =>
        run.Failure!.IsAbandoned == other.Failure!.IsAbandoned
            ? run.Scenario.Run.Events < other.Scenario.Run.Events
            : run.Failure.IsAbandoned;

    /// <summary>
    /// Plays a failed run again. If it will be drawn, keeps its trace and shrinks it.
    /// </summary>
    private static LabRun PrepareCounterexample(
        LabTest test, LabRun failedRun, Figure3Mode figure3, Func<string, bool> isKindDrawn)
    {
        if (!failedRun.Failure!.CanBeRepeated) return failedRun;
        var isDrawn = isKindDrawn(failedRun.Failure.Kind);

        // The second run needs no servers' states, because shrinking ends with a run that records
        // them. Its own trace is drawn only if it can't be shrunk, for example because it fails
        // differently.
        var trace = isDrawn ? TraceLimit.WithoutStates : TraceLimit.Off;
        var secondRun = LabRunner.Play(
            test, new HarnessOptions(failedRun.Seed) { TraceLimit = trace, Figure3 = figure3, ExplainsFailure = true });
        if (secondRun.Message != failedRun.Message && failedRun.Failure.Kind != LabFailures.Standstill)
            return secondRun.MarkUnrepeatable(failedRun.Message!);
        if (!isDrawn || secondRun.Failure?.Kind == LabFailures.Standstill) return secondRun;

        // The hint quotes this run. A smaller one that breaks another rule would not show its
        // moment.
        var shrunkRun = secondRun.Shrink();
        return shrunkRun.Failure!.BlamesSameRules(secondRun.Failure!) ? shrunkRun : secondRun;
    }
}
