using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Runs a scenario many times, on all cores, and collects the violations.</summary>
public static partial class Explore
{
    // This many of the smallest failing runs are cut off at their violation, which is cheap. Only
    // the one that ends first is shrunk further, because shrinking is slow.
    private const int Candidates = 8;

    // Orders are explored in batches of a fixed size, so that every machine finds the same runs.
    private const int Lot = 256;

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
        Many(count, Schedule.FromSeed, Shrinkable(scenario), "runs", (_, smallest) => Repetition(expression, smallest));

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
        return Many(
            count,
            seed => Schedule.Priorities(seed, depth, steps, slack),
            Shrinkable(scenario),
            $"runs by priorities of depth {depth}",
            (_, smallest) => Repetition(expression, smallest));
    }

    /// <summary>
    /// Runs the scenario from the start once for every possible order of its events. Use it for
    /// small scenarios, where all orders can be enumerated.
    /// </summary>
    /// <param name="scenario">Plays one run, as for <see cref="Seeds"/>.</param>
    /// <param name="bounds">The allowed losses, crashes and events per run. The default is no loss,
    /// no crash, and 10,000 events.</param>
    /// <param name="runs">The limit on runs; 1 or more. If there are more orders,
    /// <see cref="Exploration.IsComplete"/> is false, but the verdict can still be yes.</param>
    /// <param name="expression">Leave it out: the compiler fills it in.</param>
    /// <exception cref="ScenarioException">The scenario threw outside any process, and no run broke
    /// a property.</exception>
    public static Exploration Everything(
        Func<Schedule, ScenarioRun> scenario,
        Bounds? bounds = null,
        int runs = 1_000_000,
        [CallerArgumentExpression(nameof(scenario))] string expression = "")
    {
        if (runs < 1) throw new ArgumentOutOfRangeException(nameof(runs), runs, "Explore at least one order.");
        var watch = Stopwatch.StartNew();
        var orders = new Orders(scenario, bounds ?? new Bounds(), runs);
        while (orders.NextLot(Lot) is { Count: > 0 } lot)
        {
            var results = orders.Tally.Failures.PlayAll(lot.Count, index => orders.Run(lot[index]));
            foreach (var result in results) orders.Add(result);
        }

        return orders.Tally.ToExploration(watch.Elapsed, schedule => Guarded(scenario, schedule)) with
        {
            Kind = "orders",
            IsComplete = orders.IsComplete,
            TruncatedRuns = orders.CutOff,
            First = () => PlayOrder(Schedule.Choices([], bounds) with { Trace = TraceLimit.Unlimited }),
            Found = new(() => orders.Tally.Smallest(1)
                .Select(finding => Whole(PlayOrder, finding))
                .Select(run => new ShrunkRun(run.Run.Seed, run, Repetition(expression, run.Run.Schedule)))
                .FirstOrDefault()),
        };

        ScenarioRun PlayOrder(Schedule order) => Guarded(scenario, order) with { Rerun = PlayOrder };
    }

    /// <summary>
    /// Shrinks several explorations in parallel, because each one uses only one core. Returns the
    /// same explorations.
    /// </summary>
    internal static IReadOnlyList<Exploration> Shrunk(IEnumerable<Exploration> explorations)
    {
        Exploration[] all = [.. explorations];
        OnAllCores(all.Length, index => _ = all[index].Counterexample);
        return all;
    }

    /// <summary>Runs one schedule. If it fails, it is the counterexample as it stands.</summary>
    internal static Exploration Once(Schedule schedule, Func<Schedule, ScenarioRun> scenario, string expression)
    {
        var (play, repeat) = (Shrinkable(scenario), Repetition(expression, schedule));
        var once = Many(1, _ => schedule, play, "runs", (_, _) => repeat);
        return once.Violations is [var finding]
            ? once with { Found = new(() => new ShrunkRun(finding.Seed, Whole(play, finding), repeat)) }
            : once;
    }

    /// <summary>The length of a typical run. It is a guess if the first seed throws.</summary>
    private static long CountSteps(Func<Schedule, ScenarioRun> scenario)
    {
        const int guess = 100;
        try
        {
            return Math.Max(1, Guarded(scenario, Schedule.FromSeed(0) with { Trace = TraceLimit.Off }).Run.Events);
        }
        catch (ScenarioException failure) when (!failure.IsCancellation)
        {
            return guess;
        }
    }

    private static Exploration Many(
        int count,
        Func<ulong, Schedule> schedules,
        Func<Schedule, ScenarioRun> scenario,
        string kind,
        Func<ulong, Schedule, string> repetition)
    {
        if (count < 1) throw new ArgumentOutOfRangeException(nameof(count), count, "Explore at least one seed.");
        var watch = Stopwatch.StartNew();
        var tally = new Tally();
        var runs = tally.Failures.PlayAll(count, seed =>
        {
            var schedule = schedules((ulong)seed) with { Trace = TraceLimit.Off };
            return Summary.Of(Guarded(scenario, schedule), schedule);
        });
        var elapsed = watch.Elapsed;
        var slowness = LateRuns.Retry(runs, scenario);
        foreach (var run in runs) tally.Add(run);

        return tally.ToExploration(elapsed, schedule => Guarded(scenario, schedule)) with
        {
            Kind = kind,
            Slowness = slowness,
            Found = new(Counterexample),
            First = () => Guarded(scenario, runs[0].Schedule with { Trace = TraceLimit.Unlimited }),
        };

        ShrunkRun? Counterexample()
        {
            Finding[] small = [.. tally.Smallest(Candidates)];
            if (small.Length == 0) return null;
            var again = Measure(small.Length, index => Guarded(scenario, small[index].Schedule));
            var first = Enumerable.Range(0, small.Length).FirstOrDefault(index => !small[index].Is(again[index]), -1);
            var run = first < 0
                ? Shrinking.Best(again, out first)
                : Repeats.Otherwise(again[first], small[first].Violation);
            if (run.Violation is null) run = Repeats.Otherwise(run, small[first].Violation);
            return new ShrunkRun(small[first].Seed, run, repetition(small[first].Seed, run.Run.Schedule));
        }
    }

    private static ScenarioRun Whole(Func<Schedule, ScenarioRun> scenario, Finding finding) =>
        Guarded(scenario, finding.Schedule with { Trace = TraceLimit.Unlimited }) is var run && finding.Is(run)
            ? run
            : Repeats.Otherwise(run, finding.Violation);

    private static Func<Schedule, ScenarioRun> Shrinkable(Func<Schedule, ScenarioRun> scenario)
    {
        return Again;

        ScenarioRun Again(Schedule schedule)
        {
            var run = Guarded(scenario, schedule);
            return run.WithSchedule is null && run.WithFaults is null ? run with { WithSchedule = Again } : run;
        }
    }

    /// <summary>
    /// Runs a scenario. A failed process or a broken property is a violation; any other exception
    /// is a mistake in the scenario.
    /// </summary>
    internal static ScenarioRun Guarded(Func<Schedule, ScenarioRun> scenario, Schedule schedule)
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
        OnAllCores(count, number => values[number] = measure(number));
        return values;
    }

    /// <summary>Keeps this thread's searches on it, where a mutant's probe can stop them.</summary>
    [field: ThreadStatic]
    internal static bool IsSerial { get; set; }

    /// <summary>
    /// Runs the action for each number from 0, on all cores. If some throw, the exception of the
    /// lowest number is rethrown.
    /// </summary>
    internal static void OnAllCores(int count, Action<int> action)
    {
        if (count == 0 || IsSerial)
        {
            for (var number = 0; number < count; number++) action(number);
            return;
        }

        var failures = new ConcurrentDictionary<int, Exception>();
        // Without a limit, the loop takes every pool thread, and the program's other work waits.
        var cores = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.ForEach(Partitioner.Create(0, count, Math.Clamp(count / 64, 1, 100)), cores, range =>
        {
            for (var number = range.Item1; number < range.Item2; number++)
            {
                if (!failures.IsEmpty && failures.Keys.Min() < number) return;
                try
                {
                    action(number);
                }
                catch (Exception exception)
                {
                    failures[number] = exception;
                }
            }
        });
        if (!failures.IsEmpty)
            System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(failures.MinBy(failure => failure.Key).Value);
    }

    /// <summary>
    /// The line that repeats a scenario under a schedule, from the scenario as it was written.
    /// </summary>
    internal static string Repetition(string expression, Schedule schedule) =>
        schedule == Schedule.FromSeed(schedule.Seed) with { Trace = schedule.Trace }
            ? Repetition(expression, schedule.Seed.ToString(CultureInfo.InvariantCulture))
            : Repetition(expression, $"\"{schedule}\"");

    /// <summary>
    /// <c>seed => Scenarios.Crash(seed, rules)</c> and 4127 give <c>Scenarios.Crash(4127,
    /// rules)</c>; so does <c>Scenarios.Crash</c> with two arguments.
    /// </summary>
    internal static string Repetition(string expression, params IReadOnlyList<string> arguments)
    {
        var lambda = Lambda().Match(expression);
        if (!lambda.Success) return $"{expression}({string.Join(", ", arguments)})";
        var parameters = lambda.Groups["parameter"].Captures.Select(parameter => parameter.Value).ToList();
        var body = Regex.Replace(lambda.Groups["body"].Value, $@"(?<!\.)\b{parameters[0]}(?=\.)", "((Schedule)$0)");
        // A member, a node or a named argument may be spelled like a parameter.
        var anyOfThem = $@"(?<![.""])\b({string.Join('|', parameters)})\b(?!:)";
        return Regex.Replace(body, anyOfThem, name => arguments[parameters.IndexOf(name.Value)]);
    }

    /// <summary>
    /// Matches a lambda and its parameters, which may have types. The comma between parameters is
    /// required. Without it, the regex would try a million ways to split a name of 20 letters
    /// before it fails.
    /// </summary>
    [GeneratedRegex(
        @"^\(?\s*(?:\w+\s+)?(?<parameter>\w+)(?:\s*,\s*(?:\w+\s+)?(?<parameter>\w+))*\s*\)?\s*=>\s*(?<body>.*)$",
        RegexOptions.Singleline)]
    private static partial Regex Lambda();
}

/// <summary>The scenario's own code threw. The bug is in the test, not in the system.</summary>
public sealed class ScenarioException(Schedule schedule, Exception inner)
    : Exception(
        $"The scenario itself failed under the schedule “{schedule}”, with {inner.GetType().Name}"
            + $"{CodePlace.Locate(inner)}: {inner.Message}",
        inner)
{
    internal bool IsCancellation => InnerException is OperationCanceledException;
}
