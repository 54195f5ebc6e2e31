using System.Text;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>Runs that show what each of MapReduce's rules is for.</summary>
public static partial class MapReduceScenarios
{
    private const int MaxWorkers = 5;

    private static readonly TimeSpan Deadline = 2.Minutes();

    /// <summary>
    /// Each of these events must happen in some runs. Otherwise the faults were too mild to test
    /// anything.
    /// </summary>
    private static readonly (string Name, Func<TaskAttempt, bool> Matches)[] CoverageGoals =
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

    private static readonly string[] OneLetterWords = ["a", "b", "c", "d", "e", "f", "g", "h"];

    /// <summary>
    /// The three inputs from the lecture notes: <c>a b</c>, <c>b</c> and <c>a c</c>.
    /// </summary>
    public static IReadOnlyList<InputFile> ThreeInputs =>
        [CreateFile("input1", "a b\n"), CreateFile("input2", "b\n"), CreateFile("input3", "a c\n")];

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
        var restartsQuickly = new Rng(schedule.Seed).Fork("profile").Chance(0.5);
        var profile = new FaultProfile
        {
            Until = 15.Seconds(),
            CrashEvery = 8.Seconds(),
            RestartAfter = restartsQuickly ? 2.Seconds() : 30.Seconds(),
            PartitionEvery = 8.Seconds(),
            PartitionFor = 4.Seconds(),
        };
        var cluster = DrawCluster(Count, DrawInputs(schedule.Seed), schedule, rules);
        cluster.Run.Plan(profile.Draw(schedule.Seed, cluster.Workers));
        foreach (var (goal, matches) in CoverageGoals)
            cluster.Run.SometimesInTheEnd(goal, () => cluster.Coordinator.Attempts.Any(matches));
        return JudgeCounts(cluster);
    }

    /// <summary>
    /// Two workers count the lecture's three inputs, with one reduce task. Nothing fails. Both
    /// workers become idle when only map 2 is left, so both run it.
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun TwoWorkers(Schedule schedule, MapReduceRules? rules = null)
    {
        var options = new ClusterOptions { Workers = 2, Reducers = 1, Rules = rules ?? MapReduceRules.All };
        return JudgeCounts(new(Count, ThreeInputs, schedule, options));
    }

    /// <summary>
    /// Each map task draws a number, and sends a copy to every reducer. If the draw is not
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
                executions++;
                var number = deterministic ? line.Text.Length : executions;
                for (var copy = 0; copy < 4; copy++) emit($"{line.File}-copy{copy}", number);
            })
            .PartitionBy((key, reducers) => LastDigitOf(key) % reducers)
            .Reduce((_, numbers) => numbers.First());
        var cluster = DrawCluster(job, DrawInputs(schedule.Seed), schedule);
        cluster.IsDeterministic = deterministic;
        var faults = new FaultProfile { Until = 15.Seconds(), CrashEvery = 5.Seconds(), RestartAfter = 1.Seconds() };
        cluster.Run.Plan(faults.Draw(schedule.Seed, ["w1", "w2", "w3"]));
        return JudgeJob(cluster, CheckOutput, ExplainOutput);

        Violation? CheckOutput()
        {
            if (FindConflictingCopies(cluster) is not { } conflict) return null;
            var sentence = $"Map {conflict.Map} emits one number, yet the output has both {conflict.Numbers}.";
            return new(MapReduceProperties.SequentialOutput, sentence)
            {
                Headline = "The output mixes two runs of one map task",
            };
        }

        void ExplainOutput(MapReduceExplanation explanation)
        {
            if (FindConflictingCopies(cluster) is { } conflict) explanation.ExplainMixedRuns(conflict.Map);
        }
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
        var job = associative ? CreateSumAndCountJob() : CreateMeanOfMeansJob();
        var inputs = DrawInputs(schedule.Seed, wordsPerFile: 12, maxWordLength: 6);
        var cluster = DrawCluster(job, inputs, schedule);
        return JudgeJob(
            cluster,
            () => MapReduceProperties.FindWrongOutput(cluster, "mean"),
            explanation => explanation.ExplainMeanOfMeans(GetWordLengths));

        IReadOnlyList<int> GetWordLengths(int map, string letter)
        {
            var words = Encoding.UTF8.GetString(inputs[map].Bytes).Split();
            var matchingWords = words.Where(word => word.StartsWith(letter, StringComparison.Ordinal));
            return [.. matchingWords.Select(word => word.Length)];
        }
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on one to five workers. A job takes only seconds, so the
    /// user runs it again and again. Every job that is done must have the right output.
    /// </summary>
    /// <inheritdoc cref="WordCount" path="/param"/>
    public static ScenarioRun Hard(Schedule schedule, MapReduceRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var job = DrawJob(random);
        var inputs = DrawFiles(random);
        var options = new ClusterOptions
        {
            SplitSize = random.Pick([8, 12, 1 << 20]),
            HasLocalSplits = random.Chance(0.3),
            Workers = random.Next(1, MaxWorkers + 1),
            Reducers = random.Next(1, 5),
            Rules = rules ?? MapReduceRules.All,
            Slowness = DrawSlowness(random),
            BackupAfter = random.Pick([0, 2]).Seconds(),
        };
        var cluster = new MapReduceCluster(job, inputs, schedule, options);

        var run = cluster.Run;
        var attempts = new List<TaskAttempt>();
        run.Operations = [new(MapReduceCluster.CoordinatorId, "run the job again when it is done", RunAgain)];
        run.Always(() => cluster.Coordinator.IsDone ? FindWrongCount(cluster) : null);
        foreach (var (goal, matches) in CoverageGoals) run.SometimesInTheEnd(goal, () => attempts.Any(matches));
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

    /// <summary>
    /// Picks a random variant of word count. Some variants add up the offsets of a word's lines
    /// instead of ones, so that a wrong offset shows in the output.
    /// </summary>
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
        string[] sampleLines =
            [GenerateLine(random, wordCount: 4), GenerateLine(random, wordCount: 3), "a a\r\n", "\n"];
        return [.. Enumerable.Range(1, 3).Select(file => CreateFile($"input{file}", GenerateText()))];

        string GenerateText()
        {
            var lineCount = random.Next(4);
            var wholeLines = string.Concat(Enumerable.Range(0, lineCount).Select(_ => random.Pick(sampleLines)));
            var unfinishedLine = random.Pick(["", "b"]);
            return wholeLines + unfinishedLine;
        }
    }

    /// <summary>One worker in five is six times slower than the others.</summary>
    private static IReadOnlyList<double> DrawSlowness(Rng random) =>
        [.. Enumerable.Range(0, MaxWorkers).Select(_ => random.Chance(0.2) ? 6.0 : 1.0)];

    private static MapReduceCluster DrawCluster(
        Job job, IReadOnlyList<InputFile> inputs, Schedule schedule, MapReduceRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        return new MapReduceCluster(job, inputs, schedule, new ClusterOptions
        {
            Workers = random.Next(3, MaxWorkers + 1),
            Rules = rules ?? MapReduceRules.All,
            Slowness = DrawSlowness(random),
        });
    }

    private static ScenarioRun JudgeCounts(MapReduceCluster cluster) =>
        JudgeJob(cluster, () => FindWrongCount(cluster), explanation => explanation.ExplainMissingRule());

    private static Violation? FindWrongCount(MapReduceCluster cluster) =>
        MapReduceProperties.FindWrongOutput(cluster, "count");

    private static ScenarioRun JudgeJob(
        MapReduceCluster cluster, Func<Violation?> checkOutput, Action<MapReduceExplanation> explain)
    {
        var result = cluster.Play(_ =>
        {
            cluster.Run.RunUntil(() => !cluster.IsRunning, cluster.Run.ScaleTimeout(Deadline));
            cluster.Run.Judge(cluster.IsDone ? checkOutput() : JudgeUnfinishedJob(cluster));
        });
        if (result.Violation is null || !cluster.Run.Trace.IsOn) return result;

        var explanation = new MapReduceExplanation(cluster);
        explain(explanation);
        cluster.Run.View = explanation.View;
        return result;
    }

    private static Violation? JudgeUnfinishedJob(MapReduceCluster cluster)
    {
        if (!cluster.IsRunning) return new(MapReduceProperties.Finishes, $"The job {cluster.Status}.");

        // Shrinking may remove every restart. A job without workers breaks no property.
        if (!cluster.Workers.Any(worker => cluster.Run[worker].IsUp)) return null;

        var sentence =
            $"The job is not done after {Deadline.TotalMinutes:0} minutes, because a reduce task still waits.";
        return new(MapReduceProperties.Finishes, sentence) { IsLiveness = true };
    }

    /// <summary>The first map task whose copies differ in the output, and their numbers.</summary>
    private static (int Map, string Numbers)? FindConflictingCopies(MapReduceCluster cluster)
    {
        // A line looks like “input1-copy0 7”, and map 0 reads input1.
        var numbersByFile = cluster.Lines
            .Select(line => line.Split('-', ' '))
            .GroupBy(parts => parts[0], parts => parts[^1]);
        var conflict = numbersByFile.FirstOrDefault(numbers => numbers.Distinct().Count() > 1);
        if (conflict is null) return null;

        var map = LastDigitOf(conflict.Key) - 1;
        return (map, string.Join(" and ", conflict.Distinct()));
    }

    private static int LastDigitOf(string name) => name[^1] - '0';

    private static Job CreateSumAndCountJob()
    {
        return Job
            .Map((Line line, Emit<string, (long Sum, long Count)> emit) =>
            {
                foreach (var word in SplitWords(line)) emit(word[..1], (word.Length, 1));
            })
            .Combine(AddPairs)
            .Reduce((_, pairs) => MeanOf(pairs.Aggregate(AddPairs)));

        static (long Sum, long Count) AddPairs((long Sum, long Count) a, (long Sum, long Count) b) =>
            (a.Sum + b.Sum, a.Count + b.Count);

        static double MeanOf((long Sum, long Count) pair) => Math.Round((double)pair.Sum / pair.Count, digits: 6);
    }

    private static Job CreateMeanOfMeansJob() => Job
        .Map((Line line, Emit<string, double> emit) =>
        {
            foreach (var word in SplitWords(line)) emit(word[..1], word.Length);
        })
        .Combine((a, b) => (a + b) / 2)
        .Reduce((_, means) => Math.Round(means.Average(), digits: 6));

    private static string[] SplitWords(Line line) => line.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static IReadOnlyList<InputFile> DrawInputs(ulong seed, int wordsPerFile = 4, int maxWordLength = 1)
    {
        var random = new Rng(seed).Fork("inputs");
        var names = Enumerable.Range(1, 4).Select(file => $"input{file}");
        return [.. names.Select(name => CreateFile(name, GenerateLine(random, wordsPerFile, maxWordLength)))];
    }

    private static string GenerateLine(Rng random, int wordCount, int maxWordLength = 1)
    {
        var words = new string[wordCount];
        for (var i = 0; i < wordCount; i++)
        {
            var firstLetter = random.Pick(OneLetterWords);
            var padding = new string('x', random.Next(maxWordLength));
            words[i] = firstLetter + padding;
        }

        return string.Join(' ', words) + "\n";
    }

    private static InputFile CreateFile(string name, string text) => new(name, Encoding.UTF8.GetBytes(text));
}
