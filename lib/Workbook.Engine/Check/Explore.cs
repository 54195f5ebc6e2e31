using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text.RegularExpressions;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Runs a scenario many times, on all cores, and collects the violations.</summary>
public static partial class Explore
{
    // This many of the smallest failing runs are cut off at their violation, which is cheap. Only
    // the one that ends first is shrunk further, because shrinking is slow.
    private const int MaxCandidates = 8;

    // The cores take their work in chunks. Many small chunks keep all cores busy until the end.
    private const int TargetChunkCount = 64;
    private const int MaxChunkSize = 100;

    /// <summary>
    /// Runs the scenario with seeds 0, 1, 2… and looks for a counterexample: a run that breaks a
    /// property, with as few faults, operations and messages as possible. Only the run that is
    /// shown keeps its trace.
    /// </summary>
    /// <param name="count">The number of seeds; 1 or more.</param>
    /// <param name="scenario">Plays one run. It must pass the schedule to its simulation, and share
    /// no state with other runs, because they run in parallel.</param>
    /// <param name="expression">Leave it out: the compiler fills it in.</param>
    /// <exception cref="ScenarioException">The scenario threw outside any process, and no run broke
    /// a property.</exception>
    public static Exploration Seeds(
        int count,
        Func<Schedule, ScenarioRun> scenario,
        [CallerArgumentExpression(nameof(scenario))] string expression = "") =>
        ExploreSchedules(count, Schedule.FromSeed, MakeShrinkable(scenario), kind: "runs", expression);

    /// <summary>
    /// Runs the scenario under the given number of priority schedules, each with its own seed
    /// (<see cref="Schedule.Priorities"/>). This is much faster than random delays at finding bugs
    /// that need a few events in an unlikely order.
    /// </summary>
    /// <param name="count">The number of schedules; 1 or more.</param>
    /// <param name="scenario">Plays one run, as for <see cref="Seeds"/>.</param>
    /// <param name="depth">The number of orderings that the bug may need; 1 or more.</param>
    /// <param name="slack">The longest postponement of an event; 20 ms by default.</param>
    /// <param name="expression">Leave it out: the compiler fills it in.</param>
    /// <exception cref="ScenarioException">The scenario threw outside any process, and no run broke
    /// a property.</exception>
    public static Exploration Priorities(
        int count,
        Func<Schedule, ScenarioRun> scenario,
        int depth = 3,
        TimeSpan? slack = null,
        [CallerArgumentExpression(nameof(scenario))] string expression = "")
    {
        var steps = CountSteps(scenario);
        var exploration = ExploreSchedules(
            count,
            seed => Schedule.Priorities(seed, depth, steps, slack),
            MakeShrinkable(scenario),
            $"runs by priorities of depth {depth}",
            expression);
        return exploration with { Omissions = exploration.Omissions.WithSlack(slack ?? PriorityRule.DefaultSlack) };
    }

    /// <summary>
    /// Runs the scenario from the start once for every order of its events, and stops at the first
    /// failure. Use it for small scenarios, where all orders can be enumerated. If the scenario has
    /// losses, duplicates or random draws that the bounds leave out, the verdict is never yes, and
    /// the result names the bound to pass.
    /// </summary>
    /// <param name="scenario">Plays one run, as for <see cref="Seeds"/>.</param>
    /// <param name="bounds">The allowed faults and events per run. The default is one or two early
    /// timers, no loss, duplicate or crash, and 10,000 events.</param>
    /// <param name="runs">The limit on runs; 1 or more. If there are more orders, the result says
    /// that it is incomplete, but the verdict can still be yes.</param>
    /// <param name="countFailures">Goes on after a failure, counts the orders that fail, and shows
    /// the shortest of them.</param>
    /// <param name="expression">Leave it out: the compiler fills it in.</param>
    /// <exception cref="ArgumentException">A bound is negative, or the scenario does not hand its
    /// schedule to its simulation.</exception>
    /// <exception cref="ScenarioException">The scenario threw outside any process, and no run broke
    /// a property.</exception>
    public static Exploration Everything(
        Func<Schedule, ScenarioRun> scenario,
        Bounds? bounds = null,
        int runs = 1_000_000,
        bool countFailures = false,
        [CallerArgumentExpression(nameof(scenario))] string expression = "")
    {
        if (runs < 1) throw new ArgumentOutOfRangeException(nameof(runs), runs, "Explore at least one order.");
        bounds?.Validate();

        var stopwatch = Stopwatch.StartNew();
        var search = new OrderSearch(PlayOrder, bounds ?? new Bounds(), runs, countFailures);
        using var progress = LongWork.ShowProgress(() => $"{Words.Count(search.PlayedCount, "order")} tried");
        search.Run();

        var exploration = search.AddScope(search.Tally.ToExploration(stopwatch.Elapsed, PlayOrder));
        return exploration with
        {
            ReplayFirstRun = () => PlayOrder(Schedule.Choices([], search.Bounds) with { Trace = TraceLimit.Unlimited }),
            LazyCounterexample = LongWork.Defer(ReplayShortestFailure),
        };

        ScenarioRun PlayOrder(Schedule order) => PlayScenario(scenario, order) with { Rerun = PlayOrder };

        ShrunkRun? ReplayShortestFailure()
        {
            if (exploration.Violations.Count == 0) return null;
            var shortest = search.Tally.ListSmallestFailures(count: 1).Single();
            var replay = ReplayWithTrace(PlayOrder, shortest);
            return new ShrunkRun(replay.Run.Seed, replay, FormatReproCode(expression, replay.Run.Schedule));
        }
    }

    /// <summary>
    /// Shrinks several explorations in parallel, because each one uses only one core. Returns the
    /// same explorations.
    /// </summary>
    internal static IReadOnlyList<Exploration> ShrinkAll(IEnumerable<Exploration> explorations)
    {
        Exploration[] results = [.. explorations];
        // The first read of a counterexample shrinks it.
        RunOnAllCores(results.Length, index => _ = results[index].Counterexample);
        return results;
    }

    /// <summary>Runs one schedule. If it fails, it is the counterexample as it stands.</summary>
    internal static Exploration PlayOnce(Schedule schedule, Func<Schedule, ScenarioRun> scenario, string expression)
    {
        var play = MakeShrinkable(scenario);
        var reproCode = FormatReproCode(expression, schedule);
        var exploration = ExploreSchedules(count: 1, _ => schedule, play, kind: "runs", expression);
        if (exploration.Violations is not [var finding]) return exploration;
        return exploration with { LazyCounterexample = LongWork.Defer<ShrunkRun?>(ReplayFailure) };

        ShrunkRun ReplayFailure() => new(finding.Seed, ReplayWithTrace(play, finding), reproCode);
    }

    /// <summary>The length of a typical run. It is a guess if the first seed throws.</summary>
    private static long CountSteps(Func<Schedule, ScenarioRun> scenario)
    {
        const int defaultSteps = 100;
        try
        {
            var sample = PlayScenario(scenario, Schedule.FromSeed(0) with { Trace = TraceLimit.Off });
            return Math.Max(1, sample.Run.Events);
        }
        catch (ScenarioException failure) when (!failure.IsCancellation)
        {
            return defaultSteps;
        }
    }

    private static Exploration ExploreSchedules(
        int count,
        Func<ulong, Schedule> scheduleForSeed,
        Func<Schedule, ScenarioRun> scenario,
        string kind,
        string expression)
    {
        if (count < 1) throw new ArgumentOutOfRangeException(nameof(count), count, "Explore at least one seed.");

        var stopwatch = Stopwatch.StartNew();
        var tally = new Tally();
        var runs = tally.Failures.PlayAll(count, seed =>
        {
            var schedule = scheduleForSeed((ulong)seed) with { Trace = TraceLimit.Off };
            return RunSummary.Of(PlayScenario(scenario, schedule), schedule);
        });
        var elapsed = stopwatch.Elapsed;

        var slownessNote = LateRuns.Retry(runs, scenario);
        foreach (var run in runs) tally.Add(run);

        var exploration = tally.ToExploration(elapsed, schedule => PlayScenario(scenario, schedule));
        return exploration with
        {
            Kind = kind,
            SlownessNote = slownessNote,
            LazyCounterexample = LongWork.Defer(() => FindCounterexample(tally, scenario, expression)),
            ReplayFirstRun = () => PlayScenario(scenario, runs[0].Schedule with { Trace = TraceLimit.Unlimited }),
        };
    }

    /// <summary>
    /// Replays the smallest failures, and shrinks one of them. If a failure does not repeat, that
    /// is reported instead.
    /// </summary>
    private static ShrunkRun? FindCounterexample(Tally tally, Func<Schedule, ScenarioRun> scenario, string expression)
    {
        Finding[] candidates = [.. tally.ListSmallestFailures(MaxCandidates)];
        if (candidates.Length == 0) return null;

        using var progress = LongWork.ShowProgress(() => "shrinking a counterexample");
        var replays = Measure(candidates.Length, index => PlayScenario(scenario, candidates[index].Schedule));
        foreach (var (candidate, replay) in candidates.Zip(replays))
        {
            if (!candidate.IsReproducedBy(replay))
                return CreateResult(candidate, Determinism.MarkUnrepeatable(replay, candidate.Violation));
        }

        var shrunkRun = Shrinker.ShrinkShortest(replays, out var shortestIndex);
        var shortest = candidates[shortestIndex];
        if (!shrunkRun.HasFinding) shrunkRun = Determinism.MarkUnrepeatable(shrunkRun, shortest.Violation);
        return CreateResult(shortest, shrunkRun);

        ShrunkRun CreateResult(Finding finding, ScenarioRun counterexample) =>
            new(finding.Seed, counterexample, FormatReproCode(expression, counterexample.Run.Schedule));
    }

    private static ScenarioRun ReplayWithTrace(Func<Schedule, ScenarioRun> scenario, Finding finding)
    {
        var replay = PlayScenario(scenario, finding.Schedule with { Trace = TraceLimit.Unlimited });
        return finding.IsReproducedBy(replay) ? replay : Determinism.MarkUnrepeatable(replay, finding.Violation);
    }

    /// <summary>Wraps a scenario, so that shrinking can play each of its runs again.</summary>
    private static Func<Schedule, ScenarioRun> MakeShrinkable(Func<Schedule, ScenarioRun> scenario)
    {
        return PlaySchedule;

        ScenarioRun PlaySchedule(Schedule schedule)
        {
            var run = PlayScenario(scenario, schedule);
            var isShrinkable = run.WithSchedule is not null || run.WithFaults is not null;
            return isShrinkable ? run : run with { WithSchedule = PlaySchedule };
        }
    }

    /// <summary>
    /// Runs a scenario. A failed process or a broken property is a violation; any other exception
    /// is a mistake in the scenario.
    /// </summary>
    internal static ScenarioRun PlayScenario(Func<Schedule, ScenarioRun> scenario, Schedule schedule)
    {
        try
        {
            return scenario(schedule);
        }
        catch (SimulationException failure) when (failure.Run is not null)
        {
            return ScenarioRun.Of(failure);
        }
        catch (Exception exception) when (exception is not ScenarioException)
        {
            throw new ScenarioException(schedule, exception);
        }
    }

    /// <summary>Calls the function with 0, 1, … <c>count - 1</c>, on all cores.</summary>
    /// <returns>The results in the order of the numbers, however many cores there are.</returns>
    public static IReadOnlyList<T> Measure<T>(int count, Func<int, T> measure)
    {
        var values = new T[count];
        RunOnAllCores(count, number => values[number] = measure(number));
        return values;
    }

    /// <summary>
    /// Makes this thread's searches run on the thread itself, and not on all cores. Code that runs
    /// a mutant (an edited system) sets it, so that it can stop a search that never ends.
    /// </summary>
    [field: ThreadStatic]
    internal static bool IsSerial { get; set; }

    /// <summary>
    /// Runs the action for each number from 0, on all cores. If some throw, the exception of the
    /// lowest number is rethrown.
    /// </summary>
    internal static void RunOnAllCores(int count, Action<int> action)
    {
        if (count == 0 || IsSerial)
        {
            for (var number = 0; number < count; number++) action(number);
            return;
        }

        var doneCount = 0;
        using var progress = LongWork.ShowProgress(() => $"{doneCount:N0} of {count:N0} runs");
        var failures = new ConcurrentDictionary<int, Exception>();
        // Without a limit, the loop takes every pool thread, and the program's other work waits.
        var options = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        var chunkSize = Math.Clamp(count / TargetChunkCount, 1, MaxChunkSize);
        Parallel.ForEach(Partitioner.Create(0, count, chunkSize), options, chunk =>
        {
            var (start, end) = chunk;
            for (var number = start; number < end; number++)
            {
                var hasEarlierFailure = !failures.IsEmpty && failures.Keys.Min() < number;
                if (hasEarlierFailure) return;
                try
                {
                    LongWork.ThrowIfInterrupted();
                    action(number);
                    Interlocked.Increment(ref doneCount);
                }
                catch (Exception exception)
                {
                    failures[number] = exception;
                }
            }
        });

        if (failures.IsEmpty) return;
        var firstFailure = failures[failures.Keys.Min()];
        ExceptionDispatchInfo.Throw(firstFailure);
    }

    /// <summary>
    /// The line that repeats a scenario under a schedule, from the scenario as it was written.
    /// </summary>
    internal static string FormatReproCode(string expression, Schedule schedule)
    {
        var plainSeed = Schedule.FromSeed(schedule.Seed) with { Trace = schedule.Trace };
        var argument = schedule == plainSeed ? schedule.Seed.ToString(CultureInfo.InvariantCulture) : $"\"{schedule}\"";
        return FormatReproCode(expression, arguments: [argument]);
    }

    /// <summary>
    /// <c>seed => Scenarios.Crash(seed, rules)</c> and 4127 give <c>Scenarios.Crash(4127,
    /// rules)</c>; so does <c>Scenarios.Crash</c> with two arguments.
    /// </summary>
    internal static string FormatReproCode(string expression, params IReadOnlyList<string> arguments)
    {
        var lambda = LambdaPattern().Match(expression);
        if (!lambda.Success) return $"{expression}({string.Join(", ", arguments)})";
        var parameters = lambda.Groups["parameter"].Captures.Select(parameter => parameter.Value).ToList();

        // The schedule parameter will be replaced by a number or a string. So an access such as
        // seed.Trace must become ((Schedule)seed).Trace first.
        var scheduleBeforeDot = $@"(?<!\.)\b{parameters[0]}(?=\.)";
        var body = Regex.Replace(lambda.Groups["body"].Value, scheduleBeforeDot, "((Schedule)$0)");

        // Replace each parameter, but not the same word as a member (.seed), at the start of a
        // string ("seed"), or as the name of an argument (seed:).
        var parameterUse = $@"(?<![.""])\b({string.Join('|', parameters)})\b(?!:)";
        return Regex.Replace(body, parameterUse, name => arguments[parameters.IndexOf(name.Value)]);
    }

    /// <summary>
    /// Matches a lambda and its parameters, which may have types. The comma between parameters is
    /// required. Without it, the regex would try a million ways to split a name of 20 letters
    /// before it fails.
    /// </summary>
    [GeneratedRegex(
        @"^\(?\s*(?:\w+\s+)?(?<parameter>\w+)(?:\s*,\s*(?:\w+\s+)?(?<parameter>\w+))*\s*\)?\s*=>\s*(?<body>.*)$",
        RegexOptions.Singleline)]
    private static partial Regex LambdaPattern();
}

/// <summary>The scenario's own code threw. The bug is in the test, not in the system.</summary>
public sealed class ScenarioException(Schedule schedule, Exception inner)
    : Exception(
        $"The scenario itself failed under the schedule “{schedule}”, with {inner.GetType().Name}"
            + $"{CodePlace.Locate(inner)}: {inner.Message}",
        inner)
{
    internal Schedule Schedule { get; } = schedule;

    internal bool IsCancellation => InnerException is OperationCanceledException;
}
