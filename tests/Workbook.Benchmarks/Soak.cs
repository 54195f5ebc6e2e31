using System.Globalization;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Tests;

namespace Workbook.Benchmarks;

/// <summary>
/// Plays scenarios and random visits on seeds that the tests don't use, on one core. It prints a
/// line for each, and the smallest counterexample of each property that breaks.
/// </summary>
internal static class Soak
{
    private const string Usage = """
        Say: soak FIRST-SEED AMOUNT NAME…, such as: soak 1000000 300s .Hard, or: soak 1000000 1000 Visit
        The amount is seconds of CPU time for each, or a number of runs.
        A name picks every scenario and stage that has it in its own name.
        """;

    public static int Run(string[] args)
    {
        if (args is not [var from, var amount, _, ..]
            || !ulong.TryParse(from, CultureInfo.InvariantCulture, out var first)
            || !int.TryParse(amount.TrimEnd('s'), CultureInfo.InvariantCulture, out var count)
            || Picked(args[2..]) is not [_, ..] picked)
        {
            Console.Error.WriteLine(Usage);
            return 2;
        }

        var (runs, time) = amount.EndsWith('s') ? (int.MaxValue, count.Seconds()) : (count, TimeSpan.MaxValue);
        return picked.Count(scenario => !Holds(scenario.Key, scenario.Value, first, runs, time)) > 0 ? 1 : 0;
    }

    private static List<KeyValuePair<string, Func<Schedule, ScenarioRun>>> Picked(string[] names) =>
    [
        .. Scenarios.All
            .Concat(Scenarios.Stages.Keys.ToDictionary(
                stage => $"new {stage}().Visit", Func<Schedule, ScenarioRun> (stage) => Scenarios.Stage(stage).Visit))
            .Where(scenario => names.Any(scenario.Key.Contains)),
    ];

    private static bool Holds(string name, Func<Schedule, ScenarioRun> play, ulong first, int maxRuns, TimeSpan time)
    {
        var (begun, runs, dead, events, answers) = (Environment.CpuUsage.TotalTime, 0, 0, 0L, 0L);
        List<(ulong Seed, string? Property, long Events)> failures = [];
        HashSet<string> wanted = [], met = [];
        for (var seed = first; runs < maxRuns && Environment.CpuUsage.TotalTime - begun < time; seed++, runs++)
        {
            var played = Play(name, play, Harsh(seed) with { Trace = TraceLimit.Off });
            if (played.Message is not null) failures.Add((seed, played.Property, played.Run.Events));
            wanted.UnionWith(played.SometimesProperties);
            met.UnionWith(played.SometimesReached);
            dead += played.SometimesReached.Contains(HardScenario.Unrecoverable) ? 1 : 0;
            events += played.Run.Events;
            answers += played.Run.Requests.Count(request => request.Answer is not null);
        }

        var seconds = (Environment.CpuUsage.TotalTime - begun).TotalSeconds;
        Console.WriteLine(
            $"{name}: {runs:N0} runs in {seconds:N0} s, {failures.Count:N0} wrong, {dead:N0} dead for good; "
            + $"{events / runs:N0} events and {answers / runs:N0} answers per run");
        foreach (var never in wanted.Except(met)) Console.WriteLine($"  “{never}” never happened.");
        foreach (var alike in failures.GroupBy(failure => failure.Property))
            Report(name, play, alike.MinBy(failure => failure.Events).Seed, alike.Count());
        return failures.Count == 0;
    }

    private static Schedule Harsh(ulong seed) => Schedule.FromSeed(seed) with { IsHarsh = true };

    private static void Report(string name, Func<Schedule, ScenarioRun> play, ulong seed, int count)
    {
        var failing = Play(name, play, Harsh(seed));
        var smallest = Shrink.Run(
            failing.WithFaults is null ? failing with { WithSchedule = Again } : failing, 2 * Shrink.MaxReplays);
        Console.WriteLine($"  {count:N0} like {name}(\"{Harsh(seed)}\"): {smallest.Message}");
        if (smallest.WithFaults is not null) return;
        Console.WriteLine($"    {smallest.Faults.Count:N0} steps: {string.Join("; ", smallest.Faults.Take(40))}");
        Console.WriteLine($"    {name}(\"{smallest.Run.Schedule}\")");

        ScenarioRun Again(Schedule schedule) => Play(name, play, schedule) with { WithSchedule = Again };
    }

    /// <summary>
    /// A scenario that throws is reported like a violation, and the others go on.
    /// </summary>
    private static ScenarioRun Play(string name, Func<Schedule, ScenarioRun> play, Schedule schedule)
    {
        try
        {
            return play(schedule);
        }
        catch (Exception error)
        {
            return new ScenarioRun(null, new Simulation(schedule))
                .WithViolation(new($"{name} gives a verdict", $"{error}"));
        }
    }
}
