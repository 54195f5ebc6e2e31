using System.Text;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>Runs that show what each of MapReduce's rules is for.</summary>
public static partial class MapReduceScenarios
{
    private static readonly TimeSpan Deadline = 2.Minutes();

    /// <summary>
    /// Each of these events must happen in some runs. Otherwise the faults were too mild to test
    /// anything.
    /// </summary>
    private static readonly (string Sign, Func<TaskAttempt, bool> Holds)[] Signs =
    [
        ("a backup of a map task", attempt => attempt is { IsBackup: true, Kind: TaskKind.Map }),
        ("a backup of a reduce task", attempt => attempt is { IsBackup: true, Kind: TaskKind.Reduce }),
        ("a map task finished twice", attempt => attempt is { Outcome: AttemptOutcome.TooLate, Kind: TaskKind.Map }),
        ("a reduce task finished twice",
            attempt => attempt is { Outcome: AttemptOutcome.TooLate, Kind: TaskKind.Reduce }),
        ("a worker died during a map", attempt => attempt is { Outcome: AttemptOutcome.Lost, Kind: TaskKind.Map }),
        ("a worker died during a reduce",
            attempt => attempt is { Outcome: AttemptOutcome.Lost, Kind: TaskKind.Reduce }),
        ("a finished map's output was lost", attempt => attempt.Outcome == AttemptOutcome.OutputLost),
    ];

    private static readonly string[] Words = ["a", "b", "c", "d", "e", "f", "g", "h"];

    /// <summary>
    /// The three inputs from the lecture notes: <c>a b</c>, <c>b</c> and <c>a c</c>.
    /// </summary>
    public static IReadOnlyList<InputFile> ThreeInputs =>
        [Text("input1", "a b\n"), Text("input2", "b\n"), Text("input3", "a c\n")];

    /// <summary>Word count as written in the lecture, with no combiner.</summary>
    public static Job Count { get; } = Job
        .Map((Line line, Emit<string, int> emit) =>
        {
            foreach (var word in line.Words()) emit(word, 1);
        })
        .Reduce((_, ones) => ones.Sum());

    /// <summary>
    /// Counts words on three to five workers. The seed decides which workers are slow, crash, or
    /// are cut off. The job must finish within two minutes, with the right output.
    /// </summary>
    /// <param name="schedule">A seed or a schedule, which decides the run.</param>
    /// <param name="rules">The rules that are on; all by default.</param>
    public static ScenarioRun WordCount(Schedule schedule, MapReduceRules? rules = null)
    {
        var profile = new FaultProfile
        {
            Until = 15.Seconds(),
            CrashEvery = 8.Seconds(),
            RestartAfter = new Rng(schedule.Seed).Fork("profile").Chance(0.5) ? 2.Seconds() : 30.Seconds(),
            PartitionEvery = 8.Seconds(),
            PartitionFor = 4.Seconds(),
        };
        var cluster = Cluster(Count, Inputs(schedule.Seed), schedule, rules);
        cluster.Run.Plan(profile.Draw(schedule.Seed, cluster.Workers));
        foreach (var (sign, holds) in Signs)
            cluster.Run.SometimesInTheEnd(sign, () => cluster.Coordinator.Attempts.Any(holds));
        return JudgeCounts(cluster);
    }

    /// <summary>
    /// Two workers count the lecture's three inputs, with one reduce task. Nothing fails. Both
    /// workers become idle when only map 2 is left, so both run it.
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun TwoWorkers(Schedule schedule, MapReduceRules? rules = null) => JudgeCounts(
        new(Count, ThreeInputs, schedule, new() { Workers = 2, Reducers = 1, Rules = rules ?? MapReduceRules.All }));

    /// <summary>
    /// Each map task draws a number, its lot, and sends a copy to every reducer. If the draw is not
    /// deterministic and the task runs again, two reducers can see different numbers (§3.3).
    /// </summary>
    /// <param name="schedule">A seed or a schedule, which decides the run.</param>
    /// <param name="deterministic">
    /// If false, the map function reads state outside its arguments.
    /// </param>
    public static ScenarioRun NondeterministicMap(Schedule schedule, bool deterministic = true)
    {
        var executions = 0;
        var job = Job
            .Map((Line line, Emit<string, int> emit) =>
            {
                var lot = deterministic ? line.Text.Length : ++executions;
                for (var copy = 0; copy < 4; copy++) emit($"{line.File}-copy{copy}", lot);
            })
            .PartitionBy((key, reducers) => (key[^1] - '0') % reducers)
            .Reduce((_, lots) => lots.First());
        var cluster = Cluster(job, Inputs(schedule.Seed), schedule);
        cluster.IsDeterministic = deterministic;
        var faults = new FaultProfile { Until = 15.Seconds(), CrashEvery = 5.Seconds(), RestartAfter = 1.Seconds() };
        cluster.Run.Plan(faults.Draw(schedule.Seed, ["w1", "w2", "w3"]));
        return Judge(cluster, Mixed, why => why.TwoRuns(DifferentLots(cluster)?.Map ?? -1));

        Violation? Mixed() => DifferentLots(cluster) is not var (map, lots) ? null
            : new(MapReduceProperties.SequentialOutput, $"Map {map} emits one number, yet the output has both {lots}.")
            {
                Headline = "The output mixes two runs of one map task",
            };
    }

    /// <summary>
    /// Computes the mean word length by first letter. The combiner is either associative (sum and
    /// count) or not (a mean of means). No machine fails, so only the combiner can make the result
    /// wrong (§4.3).
    /// </summary>
    /// <param name="schedule">A seed or a schedule, which decides the input.</param>
    /// <param name="associative">If false, the combiner takes the mean of two means.</param>
    public static ScenarioRun MeanLength(Schedule schedule, bool associative = true)
    {
        var job = associative
            ? (Job)Job.Map((Line line, Emit<string, (long, long)> emit) => EmitLengths(
                line, (key, length) => emit(key, (length, 1))))
                .Combine((a, b) => (a.Item1 + b.Item1, a.Item2 + b.Item2))
                .Reduce((_, pairs) => Mean(pairs.Aggregate((a, b) => (a.Item1 + b.Item1, a.Item2 + b.Item2))))
            : Job.Map((Line line, Emit<string, double> emit) => EmitLengths(line, (key, length) => emit(key, length)))
                .Combine((a, b) => (a + b) / 2)
                .Reduce((_, means) => Math.Round(means.Average(), 6));
        var inputs = Inputs(schedule.Seed, wordsPerFile: 12);
        var cluster = Cluster(job, inputs, schedule);
        return Judge(cluster,
            () => MapReduceProperties.WrongOutput(cluster, "mean"), why => why.MeansOfMeans(Lengths));

        IReadOnlyList<int> Lengths(int map, string letter) => [.. Encoding.UTF8.GetString(inputs[map].Bytes).Split()
            .Where(word => word.StartsWith(letter, StringComparison.Ordinal)).Select(word => word.Length)];
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on one to five workers. A job takes only seconds, so the
    /// user runs it again and again. Every job that is done must have the right output.
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun Hard(Schedule schedule, MapReduceRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var cluster = new MapReduceCluster(DrawJob(random), DrawFiles(random), schedule, new ClusterOptions
        {
            SplitSize = random.Pick([8, 12, 1 << 20]),
            HasLocalSplits = random.Chance(0.3),
            Workers = random.Next(1, 6),
            Reducers = random.Next(1, 5),
            Rules = rules ?? MapReduceRules.All,
            Slowness = [.. Enumerable.Range(0, 5).Select(_ => random.Chance(0.2) ? 6.0 : 1.0)],
            BackupAfter = random.Pick([0, 2]).Seconds(),
        });
        var (run, attempts) = (cluster.Run, new List<TaskAttempt>());
        run.Operations = [new(MapReduceCluster.CoordinatorId, "run the job again when it is done", RunAgain)];
        run.Always(() => cluster.Coordinator.IsDone ? MapReduceProperties.WrongOutput(cluster, "count") : null);
        foreach (var (sign, holds) in Signs) run.SometimesInTheEnd(sign, () => attempts.Any(holds));
        return HardScenario.Play(cluster, new Swarm(Request: 1.Seconds(), Timeout: 4.Seconds()));

        async Task<string> RunAgain(Process process)
        {
            var coordinator = (MapReduceCoordinator)process;
            await coordinator.Ended;
            run.At(run.Now.SinceStart + 1.Milliseconds(), () =>
            {
                if (run[coordinator.Self].Process != coordinator || run.Now >= run.FaultsEnd) return;
                attempts.AddRange(coordinator.Attempts);
                run.Crash(coordinator.Self).Restart(coordinator.Self);
            });
            return cluster.Status;
        }
    }

    /// <summary>Draws a word count. A word may weigh as much as its line's offset.</summary>
    private static Job DrawJob(Rng random)
    {
        var isWeighted = random.Chance(0.3);
        var step = Job.Map((Line line, Emit<string, long> emit) =>
        {
            foreach (var word in line.Words()) emit(word, isWeighted ? line.Offset : 1);
        });
        if (random.Chance(0.5)) step = step.Combine((a, b) => a + b);
        if (random.Chance(0.3)) step = step.PartitionBy((word, reducers) => word[0] % reducers);
        return step.Reduce((_, counts) => counts.Sum());
    }

    /// <summary>Draws three files. They may be empty, equal, or lack the last line break.</summary>
    private static IReadOnlyList<InputFile> DrawFiles(Rng random)
    {
        string[] lines = [Line(random, 4), Line(random, 3), "a a\r\n", "\n"];
        return [.. Enumerable.Range(1, 3).Select(file => Text($"input{file}", DrawLines() + random.Pick(["", "b"])))];

        string DrawLines() => string.Concat(Enumerable.Range(0, random.Next(4)).Select(_ => random.Pick(lines)));
    }

    private static MapReduceCluster Cluster(
        Job job, IReadOnlyList<InputFile> inputs, Schedule schedule, MapReduceRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        return new MapReduceCluster(job, inputs, schedule, new ClusterOptions
        {
            Workers = random.Next(3, 6),
            Rules = rules ?? MapReduceRules.All,
            Slowness = [.. Enumerable.Range(0, 5).Select(_ => random.Chance(0.2) ? 6.0 : 1.0)],
        });
    }

    private static ScenarioRun JudgeCounts(MapReduceCluster cluster) =>
        Judge(cluster, () => MapReduceProperties.WrongOutput(cluster, "count"), why => why.MissingRule());

    private static ScenarioRun Judge(
        MapReduceCluster cluster, Func<Violation?> wrong, Action<MapReduceExplanation> explain)
    {
        var played = cluster.Play(_ => cluster.Run.Judge(cluster.RunToEnd(cluster.Run.Deadline(Deadline)) switch
        {
            { IsDone: true } => wrong(),
            // Shrinking may remove every restart. A job without workers breaks no property.
            { IsRunning: true } when !cluster.Workers.Any(worker => cluster.Run[worker].IsUp) => null,
            { IsRunning: true } => new(MapReduceProperties.Finishes,
                $"The job is not done after {Deadline.TotalMinutes:0} minutes, because a reduce task still waits.")
            {
                IsLiveness = true,
            },
            _ => new(MapReduceProperties.Finishes, $"The job {cluster.Status}."),
        }));
        if (played.Broken is null || !cluster.Run.Trace.IsOn) return played;
        var explanation = new MapReduceExplanation(cluster);
        explain(explanation);
        cluster.Run.View = explanation.View;
        return played;
    }

    /// <summary>The first map task whose copies differ in the output, and their lots.</summary>
    private static (int Map, string Lots)? DifferentLots(MapReduceCluster cluster)
    {
        var lots = cluster.Lines.Select(line => line.Split('-', ' ')).GroupBy(parts => parts[0], parts => parts[^1]);
        return lots.FirstOrDefault(file => file.Distinct().Count() > 1) is { } mixed
            ? (mixed.Key[^1] - '1', string.Join(" and ", mixed.Distinct()))
            : null;
    }

    private static void EmitLengths(Line line, Action<string, long> emit)
    {
        foreach (var word in line.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries)) emit(word[..1], word.Length);
    }

    private static double Mean((long Sum, long Count) pair) => Math.Round((double)pair.Sum / pair.Count, 6);

    private static IReadOnlyList<InputFile> Inputs(ulong seed, int wordsPerFile = 4)
    {
        var random = new Rng(seed).Fork("inputs");
        return [.. Enumerable.Range(1, 4).Select(file => Text($"input{file}", Line(random, wordsPerFile)))];
    }

    private static string Line(Rng random, int words) =>
        string.Join(' ', Enumerable.Range(0, words)
            .Select(_ => random.Pick(Words) + new string('x', random.Next(words > 4 ? 6 : 1)))) + "\n";

    private static InputFile Text(string name, string text) => new(name, Encoding.UTF8.GetBytes(text));
}
