using System.Diagnostics;
using System.Globalization;
using Workbook.Check;

namespace Workbook.Benchmarks;

/// <summary>
/// The linearizability checker on histories that are made from seeds, on one core and on all. Each
/// set gets the sum of its histories' best times, and the slowest of them.
/// <c>linearizability [--runs 3] [--limit 60]</c>
/// </summary>
internal static class LinearizabilityBenchmark
{
    private sealed record HistorySet(string Name, IReadOnlyList<List<LogLine>> Logs);

    private readonly record struct Timing(string Verdict, TimeSpan Time, long Steps, long Situations);

    public static int Run(string[] args)
    {
        var runs = int.Parse(Option(args, "--runs") ?? "3", CultureInfo.InvariantCulture);
        var limit = TimeSpan.FromSeconds(double.Parse(Option(args, "--limit") ?? "60", CultureInfo.InvariantCulture));
        foreach (var set in Sets()) Measure(set, runs, limit);
        return 0;
    }

    private static IEnumerable<HistorySet> Sets() =>
    [
        new(
            "102 like etcd's: 5 threads, 170 operations, few timeouts",
            [.. Seeds(102, seed => ClientLogs.Register(seed, 170, 0.08, seed % 4 == 0 ? 0.01 : 0))]),
        new(
            "20 hard ones: 5 threads, 150 operations, many timeouts",
            [.. Seeds(20, seed => ClientLogs.Register(seed, 150, 0.2, 0.03))]),
        new(
            "key/value: 50 clients, 5,000 operations, 10 keys",
            [.. Seeds(4, seed => ClientLogs.KeyValue(seed, 50, 5_000, seed % 2 == 0 ? 0 : 0.002))]),
    ];

    private static IEnumerable<T> Seeds<T>(int count, Func<ulong, T> make) =>
        Enumerable.Range(0, count).Select(seed => make((ulong)seed));

    private static void Measure(HistorySet set, int runs, TimeSpan limit)
    {
        var histories = set.Logs.Select(ClientLogs.ToHistory).ToList();
        Console.WriteLine(set.Name);
        foreach (var cores in new[] { 1, Environment.ProcessorCount })
        {
            WarmUp(histories, cores, limit);
            Print(cores, [.. histories.Select(history => Best(history, cores, runs, limit))]);
        }
    }

    private static void WarmUp(IReadOnlyList<History> histories, int cores, TimeSpan limit)
    {
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < TimeSpan.FromSeconds(3))
        {
            foreach (var history in histories)
                history.IsLinearizable(limits: new SearchLimits { Time = limit, Workers = cores });
        }
    }

    private static Timing Best(History history, int cores, int runs, TimeSpan limit)
    {
        var limits = new SearchLimits { Time = limit, Workers = cores };
        var found = history.IsLinearizable(limits: limits);
        var best = TimeSpan.MaxValue;
        for (var run = 0; run < runs; run++)
        {
            var watch = Stopwatch.StartNew();
            found = history.IsLinearizable(limits: limits);
            if (watch.Elapsed < best) best = watch.Elapsed;
            if (best.TotalSeconds > 1) break;
        }

        return new(found.Verdict.ToString().ToLowerInvariant(), best, found.Steps, found.Situations);
    }

    private static void Print(int cores, IReadOnlyList<Timing> timings)
    {
        var (sum, slowest) =
            (timings.Sum(timing => timing.Time.TotalMilliseconds), timings.MaxBy(timing => timing.Time));
        var verdicts = string.Join(", ", timings.GroupBy(timing => timing.Verdict).OrderBy(group => group.Key).Select(
            group => $"{group.Count()} {group.Key}"));
        var steps = slowest.Steps == 0 ? "" : string.Create(CultureInfo.InvariantCulture,
            $"; {timings.Sum(timing => timing.Steps):N0} steps, the slowest {slowest.Steps:N0} over {slowest.Situations:N0} situations, {slowest.Steps / slowest.Time.TotalSeconds / 1e6:N1} million a second");
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"  {cores} {(cores == 1 ? "core, " : "cores,")} {sum,10:N2} ms in all, slowest {slowest.Time.TotalMilliseconds,9:N2} ms ({verdicts}){steps}"));
    }

    private static string? Option(string[] args, string name) =>
        Array.IndexOf(args, name) is >= 0 and var at && at + 1 < args.Length ? args[at + 1] : null;
}
