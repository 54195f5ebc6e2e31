using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>Measures the costs that the table of rules quotes.</summary>
internal static class SundrCosts
{
    /// <summary>
    /// The time-stamp box (§3.2) is a trusted machine that rewrites a file at this interval.
    /// </summary>
    private static readonly TimeSpan StampInterval = 5.Seconds();

    /// <summary>
    /// The time from a fork until a user notices that the time stamp has stopped changing, in
    /// seconds.
    /// </summary>
    public static (double Mean, double Max) MeasureDetectionTimes(double lookEvery, int forks)
    {
        if (double.IsNaN(lookEvery) || lookEvery <= StampInterval.TotalSeconds)
            throw new ArgumentOutOfRangeException(nameof(lookEvery), lookEvery,
                "Let users look less often than every 5 s: the file is rewritten no faster.");
        var times = Enumerable.Range(1, forks)
            .Select(seed => MeasureDetectionTime(lookEvery, (ulong)seed, SundrRules.All)!.Value)
            .ToList();
        return (times.Average(), times.Max());
    }

    /// <summary>
    /// The operations per second of five users, one of whom has a round trip of 200 ms.
    /// </summary>
    public static double MeasureThroughput(SundrDesign design)
    {
        var files = new SundrCluster(design, "A B C D E", seed: Schedule.FromSeed(1) with { Trace = TraceLimit.Off });
        foreach (var node in new[] { SundrConfig.Server, SundrConfig.BlockStore })
        {
            files.Run.Network.SetDelay("E", node, Delay.Constant(100.Milliseconds()));
            files.Run.Network.SetDelay(node, "E", Delay.Constant(100.Milliseconds()));
        }

        foreach (var user in files.Users)
        {
            files.Do(user, async client =>
            {
                while (true) await client.Read("A/f");
            });
        }

        // Real signatures are slow to compute. The concurrent design does hundreds of operations
        // per simulated second, so it gets a shorter run.
        var seconds = design == SundrDesign.Concurrent ? 1.0 : 5.0;
        var operations = files.RunFor(seconds.Seconds()).History.Operations;
        return operations.Count(operation => operation.Outcome == Outcome.Ok) / seconds;
    }

    /// <summary>
    /// The seconds until one fork is detected, or null if it is still hidden after an hour.
    /// </summary>
    public static double? MeasureDetectionTime(double lookEvery, ulong seed, SundrRules rules)
    {
        var files = new SundrCluster(users: "A box", seed: Schedule.FromSeed(seed) with { Trace = TraceLimit.Off });
        Instant? detectedAt = null;
        files.Do("box", async box =>
        {
            var tick = 0;
            while (rules.TimestampBox)
            {
                await box.Write("time", $"{tick}");
                await box.Sleep(StampInterval);
                tick++;
            }
        });
        files.Do("A", async user =>
        {
            await user.Sleep(user.ScriptRandom.Next(TimeSpan.Zero, lookEvery.Seconds()));
            string? previousStamp = null;
            while (true)
            {
                var stamp = await user.Read("box/time");
                if (stamp is not null && stamp == previousStamp) detectedAt ??= user.Time;
                previousStamp = stamp;
                await user.Sleep(lookEvery.Seconds());
            }
        });

        var jitter = files.User("A").ScriptRandom.Next(TimeSpan.Zero, 10.Seconds());
        files.RunFor(20.Seconds() + jitter).Fork("A");
        var forkedAt = files.Run.Now;
        files.Run.RunUntil(() => detectedAt is not null, 1.Hours());
        return (detectedAt - forkedAt)?.TotalSeconds;
    }
}
