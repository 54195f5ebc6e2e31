using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>Shows the cost of clock uncertainty, and the paper's measurements.</summary>
public static class SpannerFigures
{
    private const string Paper = "Spanner (OSDI 2012)";

    // Table 3: a write to one replica without any wait, in ms.
    private const double LogWrite = 9.4;

    /// <summary>
    /// Draws a machine's clock interval as a band around the true time (§3).
    /// </summary>
    /// <param name="length">The length of time to draw.</param>
    public static Figure Clock(TimeSpan length)
    {
        var now = Instant.Start;
        var clock = new TrueTime(() => now, TrueTimeOptions.Paper, 0.4);
        double[] times = [.. Enumerable.Range(0, 400).Select(step => length.TotalSeconds * step / 399)];
        var seen = times.Select(time =>
        {
            now = Instant.Start + time.Seconds();
            return (Earliest: Off(clock.Now().Earliest), Latest: Off(clock.Now().Latest));
        }).ToList();
        var widest = seen.Index().MaxBy(sample => sample.Item.Latest);
        return new Figure("TrueTime's interval grows between two polls")
            .XAxis("true time", "s")
            .YAxis("later than true time", "ms")
            .Line(times, seen.Select(sample => sample.Earliest), "earliest")
            .Line(times, seen.Select(sample => sample.Latest), "latest")
            .Trace("fill", "tonexty")
            .Trace("fillcolor", "rgba(247, 185, 22, 0.3)")
            .HorizontalLine(0, "true time")
            .Note(times[widest.Index], widest.Item.Latest, "it asks a time master");

        double Off(TimeSpan time) => (time - now.SinceStart).TotalMilliseconds;
    }

    /// <summary>Shows how long a write takes with more and less accurate clocks.</summary>
    public static Figure CommitWait()
    {
        double[] errors = [0, 1, 2, 3, 5, 7, 10];
        double[] writes = [.. errors.Select(error => SpannerExamples.Write(error.Milliseconds()).TotalMilliseconds)];
        return new Figure("A write waits for twice the clock's error")
            .XAxis("a clock may be wrong by", "ms")
            .YAxis("a write takes", "ms")
            .Layout("yaxis.rangemode", "tozero")
            .Line(errors, writes, "measured")
            .Line(errors, errors.Select(error => 2 * error), "twice the error")
            .Note(errors[^2], writes[^2], "7 ms of error, 14 ms of waiting");
    }

    /// <summary>
    /// Table 3: how long a write takes with one replica. It is computed from the same write without
    /// commit wait, and from clock errors of 1 to 7 ms.
    /// </summary>
    public static Comparison Table3()
    {
        double[] errors = [.. Enumerable.Range(0, 601).Select(step => 1 + (step / 100.0))];
        return new Comparison(Paper, "Table 3", "a write with one replica, ms")
            .Row("commit wait after the log write", 14.4, errors.Average(error => LogWrite + (2 * error)))
            .Row("both at once, as in §4.2.1", 14.4, errors.Average(error => Math.Max(LogWrite, 2 * error)))
            .FittedBy("The log write takes 9.4 ms, as in the same table. Only the wait is computed.")
            .Because("The paper does not say how wrong its clocks were while it measured. 14.4 lies between the two; "
                + "with the wait beside the write it needs clocks wrong by 7.2 ms.");
    }

    /// <summary>
    /// Figure 5: 1,250 groups answer 50,000 reads per second. After 5 s, the city with all their
    /// leaders fails. Leases last 10 s.
    /// </summary>
    public static Figure KilledCity()
    {
        double[] times = [.. Enumerable.Range(0, 41).Select(step => step / 2.0)];
        return new Figure("Reads recover as the lost leaders' leases end")
            .XAxis("time", "s")
            .YAxis("reads so far, in thousands")
            .Line(times, times.Select(time => 50 * time), "no leader was there")
            .Line(times, times.Select(time => (50 * time) - Missing(time)), "all leaders were there")
            .Note(15, 50 * 15, "the last lease ends");
    }

    /// <summary>Compares our Figure 5 with the paper's.</summary>
    public static Comparison Figure5() => new Comparison(Paper, "Figure 5", "all leaders fail at once")
        .Row("thousand reads fewer, 5 s later", 150, Missing(10))
        .Row("all caught up after, s", 11, 10)
        .Because(
            "We read the paper's numbers off its plot. Our groups get a new leader as soon as the old lease ends; "
                + "an election takes a little longer.");

    /// <summary>
    /// Counts the reads that miss a write although they begin 1 ms after it has finished. One clock
    /// is fast and another is slow, and the figure varies the gap between them. Both claim an error
    /// of at most 5 ms.
    /// </summary>
    public static Figure StaleReads()
    {
        double[] apart = [.. Enumerable.Range(0, 17).Select(step => (double)step)];
        return new Figure("Clocks beyond their bound give stale reads")
            .XAxis("distance between the two clocks", "ms")
            .YAxis("stale reads")
            .Layout("yaxis.dtick", 1)
            .Line(apart, apart.Select(both => IsStale(both, SpannerRules.All)), "with commit wait")
            .Line(apart, apart.Select(both => IsStale(both, SpannerRules.All with { CommitWait = false })), "without");
    }

    internal static int IsStale(double apart, SpannerRules rules) =>
        SpannerStories.Late(apart / 2, apart / 2, rules).History.IsStrictlySerializable().Verdict == Verdict.No ? 1 : 0;

    /// <summary>
    /// The number of waiting reads, in thousands. They belong to groups whose dead leader's lease
    /// has not ended.
    /// </summary>
    private static double Missing(double time) => time is <= 5 or >= 15 ? 0 : 50 * (1 - ((time - 5) / 10)) * (time - 5);
}
