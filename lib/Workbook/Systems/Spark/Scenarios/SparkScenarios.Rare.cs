using Workbook.Check;
using Workbook.Sim;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>Situations that random faults rarely bring about.</summary>
public static partial class SparkScenarios
{
    private const long NumberCount = 120;

    /// <summary>
    /// The driver reaches every worker, but no worker ever reaches another. The job must still
    /// finish, although it takes longer than the driver would wait for a missing worker.
    /// </summary>
    /// <inheritdoc cref="Counter" path="/param"/>
    public static ScenarioRun LonelyWorkers(Schedule schedule, SparkRules? rules = null) =>
        PlayProgram(schedule, faults: [], rules, (spark, cluster) =>
        {
            foreach (var worker in Workers)
            {
                foreach (var other in Workers.Except([worker])) cluster.CutOneWay(worker, other);
            }

            var sums = SumByLastDigit(spark.Range(0, NumberCount, partitions: 8).Cache());
            if (CheckTotal(sums) is { } violation) return violation;

            // The second job starts from the cached partitions.
            return CheckTotal(sums);
        }, options: SlowCluster with { GiveUpAfter = 1.Seconds() });

    /// <summary>A worker dies with its cached partitions, and never comes back.</summary>
    /// <inheritdoc cref="Counter" path="/param"/>
    public static ScenarioRun PermanentCrash(Schedule schedule, SparkRules? rules = null) =>
        PlayProgram(schedule, faults: [], rules, (spark, cluster) =>
        {
            var sums = SumByLastDigit(spark.Range(0, NumberCount, partitions: 8).Cache());
            if (CheckTotal(sums) is { } violation) return violation;
            _ = cluster.Crash("w1");
            return CheckTotal(sums);
        });

    /// <summary>
    /// A function throws, and the user tries again at once. The tasks of the failed job are still
    /// running, and leave their outputs among those of the new job.
    /// </summary>
    /// <inheritdoc cref="Counter" path="/param"/>
    public static ScenarioRun SecondAttempt(Schedule schedule, SparkRules? rules = null) =>
        PlayProgram(schedule, faults: [], rules, (spark, cluster) =>
        {
            var isFixed = false;
            var numbers = spark.Range(0, NumberCount, partitions: 4)
                .Map(number => number == 0 && !isFixed ? throw new FormatException("A bad record.") : number);
            var sums = SumByLastDigit(numbers);
            _ = cluster.RunFor(1.Seconds());
            try
            {
                var count = sums.Count();
                return new(SparkProperties.FaultTolerance, $"A job throws, yet it counts {count} records.");
            }
            catch (SparkException failure) when (failure.InnerException is FormatException)
            {
                isFixed = true;
                return CheckTotal(sums);
            }
        });

    /// <summary>
    /// The driver restarts, and begins another job. Then the reports for the old driver arrive.
    /// </summary>
    /// <param name="schedule">Decides the run. A seed will do.</param>
    public static ScenarioRun NewDriver(Schedule schedule) => new SparkShell(schedule).Play(shell =>
    {
        var driver = SparkMachines.Driver;
        var network = shell.Run.Network;
        network.Hold(delivery => delivery.Message is TaskFinished);
        shell.RunFor(1.Seconds()).Ask(driver, "count errors").RunFor(200.Milliseconds());
        var lateReports = network.Held.ToList();
        shell.Crash(driver).Restart(driver).Ask(driver, "list HDFS errors").RunFor(2.Seconds());
        network.Hold(null); // Hold no further messages.
        lateReports.ForEach(network.Release);
        shell.Quiesce();
    });

    private static Rdd<(long Key, long Value)> SumByLastDigit(Rdd<long> numbers) =>
        numbers.Map(number => (Key: number % 10, Value: number)).ReduceByKey((a, b) => a + b, partitions: 6);

    private static Violation? CheckTotal(Rdd<(long Key, long Value)> sums)
    {
        var total = sums.Collect().Sum(sum => sum.Value);
        var expectedTotal = NumberCount * (NumberCount - 1) / 2;
        if (total == expectedTotal) return null;
        return new(SparkProperties.FaultTolerance, $"The total is {total}, and not {expectedTotal}.");
    }
}
