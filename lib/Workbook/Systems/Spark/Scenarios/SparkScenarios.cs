using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Spark.Apps;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>
/// Runs that show what each rule prevents: small programs on four workers, mostly while workers
/// crash and restart. <see cref="SparkRules"/> are Spark's rules, and <see cref="PageRankRules"/>
/// are a program's.
/// </summary>
public static partial class SparkScenarios
{
    private const double RoundingTolerance = 1e-9;

    private static readonly NodeId[] Workers = ["w1", "w2", "w3", "w4"];

    private static readonly TimeSpan Deadline = 5.Minutes();

    private static readonly ClusterOptions SlowCluster =
        new() { TaskStartup = 100.Milliseconds(), LostAfter = 1.Seconds() };

    /// <summary>
    /// PageRank on links drawn from the seed, while workers crash, restart and are cut off. The run
    /// is broken if the ranks differ from a single machine's, apart from their order and rounding.
    /// </summary>
    /// <param name="schedule">Decides the links, the faults and the run. A seed will do.</param>
    /// <param name="rules">Spark's rules.</param>
    public static ScenarioRun Ranks(Schedule schedule, SparkRules? rules = null) =>
        Ranks(schedule, rules, isExact: false);

    /// <summary>
    /// With <c>isExact</c>, the ranks must also have the same order, and be equal to the last bit.
    /// Our Spark promises that, but Apache Spark does not.
    /// </summary>
    internal static ScenarioRun Ranks(Schedule schedule, SparkRules? rules, bool isExact)
    {
        var links = DrawLinks(schedule.Seed);
        return PlayProgram(schedule, DrawFaults(schedule.Seed), rules, (spark, cluster) =>
        {
            var oneMachine = new SparkContext(new SparkOptions { Threads = 1, Partitions = spark.Options.Partitions });
            var expected = ComputeRanks(oneMachine);
            var actual = ComputeRanks(spark);
            var difference = DescribeDifference(actual, expected, isExact);
            return difference is null ? null : new(SparkProperties.FaultTolerance, difference);
        });

        (int Page, double Rank)[] ComputeRanks(SparkContext spark)
        {
            var programRules = new PageRankRules { KeepAllMass = false, CheckpointEvery = 3 };
            var ranking = PageRank.Run(spark.Parallelize(links), iterations: 6, programRules, eachIteration: true);
            return ranking.Result.Collect();
        }
    }

    /// <summary>
    /// A cached dataset is read twice, and a worker may be lost in between. The run fails if a
    /// record has changed. Recomputing can replace a copy only if it gives the same records (§2.1).
    /// </summary>
    /// <param name="schedule">Decides the faults and the run. A seed will do.</param>
    /// <param name="deterministic">
    /// If false, a record depends on how many were computed before it.
    /// </param>
    public static ScenarioRun NondeterministicMap(Schedule schedule, bool deterministic = true) =>
        PlayProgram(schedule, DrawFaults(schedule.Seed), rules: null, (spark, cluster) =>
        {
            const int recordsPerPartition = 3;
            const int scramblingPrime = 7919;
            var callCount = 0L;
            var randomNumbers = spark.Range(0, 8 * recordsPerPartition, partitions: 8).Map(number =>
            {
                callCount++;
                return deterministic ? number * scramblingPrime % 100 : callCount;
            }).Named("lots").Cache();

            var before = randomNumbers.Collect();
            _ = cluster.RunFor(4.Seconds());
            var after = randomNumbers.Collect();
            var changedIndex = before.AsSpan().CommonPrefixLength(after);
            if (changedIndex == before.Length) return null;

            var partition = changedIndex / recordsPerPartition;
            new SparkExplanation(cluster.Run).ExplainRepeatedWork(
                report => report.Launch.Partition == partition && report.HasComputed(randomNumbers),
                report => $"computes partition {partition}, and draws {string.Join(", ", (long[])report.Result!)}",
                "There is no copy of the partition, so the driver has the function run again.");
            return new(
                SparkProperties.Immutability,
                $"The same record was {before[changedIndex]} before, and is {after[changedIndex]} now.");
        });

    /// <summary>
    /// A function counts its records in an accumulator while workers are lost. The run fails if
    /// the count is wrong.
    /// </summary>
    /// <param name="schedule">Decides the faults and the run. A seed will do.</param>
    /// <param name="rules">Spark's rules.</param>
    public static ScenarioRun Counter(Schedule schedule, SparkRules? rules = null) =>
        PlayProgram(schedule, DrawFaults(schedule.Seed), rules, (spark, cluster) =>
        {
            const int records = 240;
            const int partitions = 12;
            var counter = spark.Accumulator(0L);
            var pairs = spark.Range(0, records, partitions).Map(number =>
            {
                counter.Add(1);
                return (Key: number % 10, Value: number);
            });
            var sums = pairs.ReduceByKey((a, b) => a + b).Cache();
            _ = sums.Count();
            _ = cluster.RunFor(4.Seconds());
            _ = sums.Count();
            if (counter.Value == records) return null;

            new SparkExplanation(cluster.Run).ExplainRepeatedWork(
                report => report.HasComputed(pairs),
                report =>
                    $"computes partition {report.Launch.Partition}, and adds {records / partitions} to the counter",
                "The lost sums need input from every partition, so the driver runs that task again.");
            return new(
                SparkProperties.CountedOnce, $"There are {records} records, but the counter says {counter.Value}.");
        });

    /// <summary>
    /// Twelve rounds each need the whole previous round, while workers are lost. The run fails
    /// if a round more than four back runs again.
    /// </summary>
    /// <param name="schedule">Decides the faults and the run. A seed will do.</param>
    /// <param name="checkpoint">Whether every third round is checkpointed (§5.4).</param>
    public static ScenarioRun LongLoop(Schedule schedule, bool checkpoint = true) =>
        PlayProgram(schedule, DrawFaults(schedule.Seed), rules: null, (spark, cluster) =>
        {
            const int maxRepeatedRounds = 4;
            const int keyCount = 40;
            var input = spark.Range(0, 120).Map(number => (Key: number % keyCount, Value: number));
            var rounds = new List<Rdd<(long Key, long Value)>> { input };
            for (var round = 1; round <= 12; round++)
            {
                // Multiplying by 3 permutes the keys, so that records move between partitions.
                var sums = rounds[^1].Map(sum => (Key: sum.Key * 3 % keyCount, sum.Value))
                    .ReduceByKey((a, b) => a + b)
                    .Named($"round {round}")
                    .Cache();
                if (checkpoint && round % 3 == 0) sums.Checkpoint();
                rounds.Add(sums);
                _ = sums.Count();

                var oldestRound = Enumerable.Range(1, round)
                    .First(number => spark.LastJob.CountComputedPartitions(rounds[number]) > 0);
                if (round - oldestRound <= maxRepeatedRounds) continue;

                new SparkExplanation(cluster.Run).ExplainRepeatedWork(
                    report => report.HasComputed(rounds[oldestRound]),
                    report => $"computes partition {report.Launch.Partition} of round {oldestRound}",
                    "A lost partition needs the whole round before it, which has lost partitions too, and so on.",
                    isNeedless: true);
                return new(SparkProperties.ShortRecovery,
                    $"To compute round {round}, all rounds back to round {oldestRound} ran again.");
            }

            return null;
        });

    /// <summary>
    /// Six rounds of PageRank without failures. The run fails if a later round reads the input
    /// again or shuffles more than the contributions (§3.2.2), or if an attempt fails.
    /// </summary>
    /// <param name="schedule">Decides the links. A seed will do.</param>
    /// <param name="program">PageRank's rules. KeepAllMass is always switched off here.</param>
    /// <param name="rules">Spark's rules.</param>
    public static ScenarioRun Loop(Schedule schedule, PageRankRules? program = null, SparkRules? rules = null) =>
        PlayProgram(schedule, faults: [], rules, (spark, cluster) =>
        {
            var links = DrawLinks(schedule.Seed);
            var programRules = (program ?? PageRankRules.Default) with { KeepAllMass = false };
            var ranking = PageRank.Run(spark.Parallelize(links), iterations: 6, programRules, eachIteration: true);
            foreach (var round in ranking.Iterations.Skip(1))
            {
                if (round.SourceBytes > 0) return ExplainRepeatedRead(cluster, round);

                var stages = round.Jobs.SelectMany(job => job.Stages);
                var shuffles = stages.Count(stage => stage.EndsInShuffle && stage.Tasks > 0);
                if (shuffles <= 1) continue;

                var reason = program is { CoPartition: false }
                    ? "A Map may have changed the keys, so the next join can't rely on where the links are."
                    : "The links are already in the right partitions, but the next join doesn't check that.";
                new SparkExplanation(cluster.Run).ExplainRepeatedWork(
                    report => report.Launch.Task.Stage is { Shuffle: not null, Rdd.Name: "links" },
                    report => $"sends partition {report.Launch.Partition} of the links through a shuffle",
                    reason,
                    isNeedless: true);
                return new(SparkProperties.ControlledPartitioning,
                    $"Round {round.Number} moves {round.ShuffledBytes} bytes "
                        + $"in {shuffles} shuffles, where one would do.");
            }

            if (!spark.Jobs.Any(HasFailedAttempt)) return null;
            return new(SparkProperties.NoWaste, "A task has to start again, although nothing has failed.");
        });

    /// <summary>
    /// A dataset larger than memory is scanned twice. The run fails if the second scan finds
    /// nothing in the cache.
    /// </summary>
    /// <param name="schedule">Decides the run. A seed will do.</param>
    /// <param name="rules">Spark's rules.</param>
    public static ScenarioRun TooLarge(Schedule schedule, SparkRules? rules = null) =>
        PlayProgram(schedule, faults: [], rules, (spark, cluster) =>
        {
            const int partitions = 40;
            var numbers = spark.Range(0, 4_000, partitions).Cache();
            _ = numbers.Count();
            _ = numbers.Count();
            if (spark.LastJob.CountComputedPartitions(numbers) < partitions) return null;

            new SparkExplanation(cluster.Run).ExplainRepeatedWork(
                report => report.HasComputed(numbers),
                report => $"computes partition {report.Launch.Partition}, and caches it",
                "The second pass starts with the evicted partitions. Each will evict one that is needed soon.");
            return new(SparkProperties.Reuse, "Most partitions fit in memory, yet the second pass found none there.")
            {
                Headline = "The cache never helps",
            };
        }, memory: 6_000);

    /// <summary>
    /// PageRank on a graph in which some pages lack incoming or outgoing links. The run fails
    /// if the ranks do not add up to the number of pages.
    /// </summary>
    /// <param name="schedule">Decides the links, the faults and the run. A seed will do.</param>
    /// <param name="keepAllMass">Off: the program of the notes, in which such pages lose
    /// rank.</param>
    public static ScenarioRun Mass(Schedule schedule, bool keepAllMass = true)
    {
        var links = DrawLinks(schedule.Seed);
        var pages = links.SelectMany(link => new[] { link.From, link.To }).Distinct().Count();
        return PlayProgram(schedule, DrawFaults(schedule.Seed), rules: null, (spark, cluster) =>
        {
            var programRules = new PageRankRules { KeepAllMass = keepAllMass };
            var ranks = PageRank.Run(spark.Parallelize(links), iterations: 5, programRules).Result;
            var sum = ranks.Values().Sum();
            if (Math.Abs(sum - pages) < RoundingTolerance * pages) return null;

            new SparkExplanation(cluster.Run).ExplainLeaks(ranks, links);
            return new(SparkProperties.RankIsConserved, $"The ranks of {pages} pages sum to {sum:0.###}, not {pages}.");
        });
    }

    /// <summary>
    /// A program of random transformations and actions, while workers are lost. The run fails
    /// if a result differs from that of plain lists.
    /// </summary>
    /// <inheritdoc cref="Counter"/>
    public static ScenarioRun AnyProgram(Schedule schedule, SparkRules? rules = null) =>
        PlayProgram(schedule, DrawFaults(schedule.Seed), rules, (spark, _) =>
            new RandomProgram(spark, new Rng(schedule.Seed).Fork("program")).FindWrongResult());

    /// <summary>The <see cref="HardScenario"/>: a shell on one to five workers.</summary>
    /// <inheritdoc cref="Counter"/>
    public static ScenarioRun Hard(Schedule schedule, SparkRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = SlowCluster with { Cores = random.Next(1, 4), GiveUpAfter = random.Pick([3, 120]).Seconds() };
        var cluster = new SparkCluster(workers: random.Next(1, 6), schedule, options);
        var sparkOptions = new SparkOptions
        {
            Partitions = random.Next(2, 5),
            Memory = 1L << random.Next(9, 14), // From 512 bytes to 8 KiB.
            Rules = rules ?? new(),
        };

        var shell = new SparkShell(cluster, sparkOptions, ShellQuestion.CreateAllQuestions);
        ExpectLosses(shell.Run, () => shell.Jobs);
        return HardScenario.Play(shell, new Swarm(Request: 300.Milliseconds(), Timeout: 1.5.Seconds()));
    }

    private static string? DescribeDifference(
        (int Page, double Rank)[] actual, (int Page, double Rank)[] expected, bool isExact)
    {
        if (actual.Length != expected.Length)
            return $"The cluster ranks {actual.Length} pages, but one machine ranks {expected.Length}.";

        foreach (var (actualRow, expectedRow) in actual.Order().Zip(expected.Order()))
        {
            var isClose = Math.Abs(actualRow.Rank - expectedRow.Rank) < RoundingTolerance;
            if (actualRow.Page != expectedRow.Page || !isClose)
                return $"The cluster says {actualRow}, but one machine says {expectedRow}.";
        }

        return isExact && !actual.SequenceEqual(expected) ? "The ranks differ in their order or rounding." : null;
    }

    private static Violation ExplainRepeatedRead(SparkCluster cluster, IterationReport round)
    {
        new SparkExplanation(cluster.Run).ExplainRepeatedWork(
            report => report.Context.Metrics.SourceBytes > 0,
            report => $"reads partition {report.Launch.Partition} of the input",
            "The next round needs the links, too. They were not cached, so the driver starts over from the input.",
            isNeedless: true);
        return new(SparkProperties.Reuse, $"Round {round.Number} has to read the links again, and group them again.");
    }

    private static ScenarioRun PlayProgram(
        Schedule schedule,
        IReadOnlyList<PlannedFault> faults,
        SparkRules? rules,
        Func<SparkContext, SparkCluster, Violation?> program,
        long memory = 1 << 30,
        ClusterOptions? options = null)
    {
        var cluster = new SparkCluster(Workers.Length, schedule, options ?? SlowCluster);
        var spark = new SparkContext(
            cluster, new SparkOptions { Partitions = 6, Memory = memory, Rules = rules ?? SparkRules.All });
        cluster.Run.Plan(faults);
        if (faults.Count > 0) ExpectLosses(cluster.Run, () => spark.Jobs);

        // The deadline ends a program whose action never returns.
        cluster.Run.Always(() => cluster.Now < Deadline
            ? null
            : new Violation(SparkProperties.Finishes, "The program has waited for minutes.") { IsLiveness = true });
        return cluster.Play(_ => cluster.Run.Judge(RunProgram()));

        Violation? RunProgram()
        {
            try
            {
                return program(spark, cluster);
            }
            catch (SparkException exception)
            {
                return new(SparkProperties.Finishes, exception.Message) { IsLiveness = true };
            }
        }
    }

    /// <summary>Demands that some of the explored runs really lose work.</summary>
    private static void ExpectLosses(Simulation run, Func<IReadOnlyList<JobReport>> jobs) => run
        .SometimesInTheEnd("an attempt that came to nothing", () => jobs().Any(HasFailedAttempt))
        .SometimesInTheEnd("a task that was done, lost and done again", () => jobs().Any(HasRepeatedTask));

    private static bool HasFailedAttempt(JobReport job) => job.Tasks.Any(task => !task.Succeeded);

    private static bool HasRepeatedTask(JobReport job) => job.Tasks
        .Where(task => task.Succeeded)
        .CountBy(task => (task.Stage, task.Partition))
        .Any(runCount => runCount.Value > 1);

    private static IReadOnlyList<PlannedFault> DrawFaults(ulong seed) =>
        new FaultProfile
        {
            Until = 3.Seconds(),
            CrashEvery = 6.Seconds(),
            RestartAfter = 1.Seconds(),
            PartitionEvery = 5.Seconds(),
            PartitionFor = 2.Seconds(),
        }.Draw(seed, Workers);

    /// <summary>Draws 10 to 24 pages, with two or three links each on average.</summary>
    private static (int From, int To)[] DrawLinks(ulong seed)
    {
        var random = new Rng(seed).Fork("links");
        var pages = random.Next(10, 25);
        var linkCount = random.Next(2 * pages, 3 * pages);
        return [.. Enumerable.Range(0, linkCount).Select(_ => (random.Next(pages), random.Next(pages)))];
    }
}
