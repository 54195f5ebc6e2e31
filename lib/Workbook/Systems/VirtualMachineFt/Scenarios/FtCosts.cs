using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>Measures the costs that the table of rules quotes.</summary>
internal static class FtCosts
{
    /// <summary>A sentence on the cost of never slowing the primary down.</summary>
    public static string DescribeCostOfLag()
    {
        var withoutRule = DescribeOutages(FtRules.All with { SlowPrimary = false });
        var withRule = DescribeOutages(FtRules.All);
        return $"After 40 and 160 ms, a failover takes {withoutRule} ms instead of {withRule}.";

        static string DescribeOutages(FtRules rules)
        {
            var earlyOutage = MeasureOutage(crashAtMs: 40, rules).TotalMilliseconds;
            var lateOutage = MeasureOutage(crashAtMs: 160, rules).TotalMilliseconds;
            return FormattableString.Invariant($"{earlyOutage:0} and {lateOutage:0}");
        }
    }

    /// <summary>
    /// The time from the primary's crash until the backup serves. The backup must both detect the
    /// crash and catch up, and the slower of the two decides.
    /// </summary>
    public static TimeSpan MeasureOutage(int crashAtMs, FtRules rules)
    {
        var options = new FtOptions
        {
            BackupSpeed = 0.5,
            FailureTimeout = 10.Milliseconds(),
            HeartbeatInterval = 1.Milliseconds(),
            Tick = 1.Milliseconds(),
            MaxLag = 10.Milliseconds(),
        };
        var pair = new FtCluster(Programs.Spin, Schedule.FromSeed(1) with { Trace = TraceLimit.Off }, rules, options);
        pair.RunFor(crashAtMs.Milliseconds()).Crash("s1");

        var crashedAt = pair.Run.Now;
        pair.Run.RunUntil(() => pair["s2"].Role == FtRole.Live, 10.Seconds());
        return pair.Run.Now - crashedAt;
    }
}
