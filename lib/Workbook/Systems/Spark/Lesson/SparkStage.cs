using Workbook.Draw;
using Workbook.Sim;
using Workbook.Spark.Cluster;
using Workbook.Stages;

namespace Workbook.Spark;

/// <summary>Lecture 15's stage: workers cache a log's errors, and lose them (§2.2.1).</summary>
public sealed class SparkStage() : SystemStage<SparkCluster, SparkRules>(SparkRules.Table)
{
    // The names of the two rules that the reader can switch off.
    internal const string Cache = "Cache";
    private const string FixedSeed = "FixedSeed";

    private const int Partitions = 3;
    private const string RightErrors = "mail web db web";
    private const string RightCounts = "db=1 mail=1 web=2";

    /// <summary>The lines of each partition. A line is "ok", or the kind of an error.</summary>
    private static readonly string[][] Log = [["ok", "mail", "web"], ["db", "ok", "ok"], ["ok", "web", "ok"]];
    private static readonly string[] ErrorKinds = ["db", "mail", "web"];

    private static readonly ClusterOptions Options = new()
    {
        Cores = Partitions,
        TaskStartup = 100.Milliseconds(),
        LostAfter = 1.4.Seconds(),
        RpcTimeout = 1.Seconds(),
        Network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) },
    };

    private readonly Dictionary<Rdd, string> _firstAnswers = [];
    private SparkContext _spark = null!;
    private Rdd<string> _errors = null!;
    private Rdd<string> _counts = null!;
    private Rdd<string> _numbers = null!;
    private SparkCaptions _captions = null!;
    private SparkStagePicture _picture = null!;
    private Violation? _violation;
    private bool _hasCrashed;
    private bool _hasReadAllAgain;
    private bool _hasShuffledAgain;

    protected internal override string Title => "What if memory is lost?";

    protected internal override string FreePlayPrompt =>
        "Ask the driver a question, crash a worker, and ask again. How much work has to be repeated?";

    protected internal override string Introduction =>
        "A log with db, mail and web errors is stored in three pieces, or partitions. The driver runs your program.";

    protected internal override IEnumerable<StageScenario> Scenarios => SparkStageScenarios.All;

    protected internal override Scoreboard Score
    {
        get
        {
            if (Violation is null)
                return new("Work is repeated only after a failure.", Holds: !_picture.IsWasteful,
                    ($"{_picture.LossCount}", "lost"), ($"{_picture.RepeatCount}", "repeated"));
            if (Violation.Property == SparkProperties.Immutability)
                return new("A dataset never changes.", Holds: false, ("1", "dataset"), ("2", "answers"));
            return new(Violation.Property.Definition, Holds: false);
        }
    }

    protected internal override StageView Picture => _picture.Current;

    protected internal override string VisibleMachines => "driver w1 w2 w3";

    /// <summary>Every two machines of this group have a link.</summary>
    protected internal override string LinkedGroups => "driver w1 w2 w3";

    protected internal override TimeSpan VirtualTimePerSecond => 400.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
    [
        (Cache, "every question reads the whole log again"),
        (FixedSeed, "a lost partition comes back with different random numbers"),
    ];

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreateButton("list errors", _errors),
        CreateButton("count by kind", _counts),
        CreateButton("list numbers", _numbers),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make Spark repeat work, without crashing anything",
            () => _picture.RepeatCount > 0 && !_hasCrashed && DisabledRule != Cache)
        {
            Hint = "How does the driver know that a worker is alive?",
            Lesson = "The driver can't tell a dead worker from a silent one, so it has the partition computed again. "
                + "Two copies do no harm, because a dataset never changes: both have the same records.",
            SolutionScript = """
                seed 1 until 5.6s
                0ms driver list errors
                1500ms isolate w2 — w2 keeps its partition, but its heartbeats don't get through.
                3700ms driver list errors — What does the driver think of w2 now?
                """,
        },
        new("destroy every cached partition, and still get the answer",
            () => _hasReadAllAgain && _captions.HasFault && DisabledRule != Cache)
        {
            Hint = "What is left when all memory is gone, and who could work with it?",
            Lesson = "The log is safe in the file system, and the driver knows how each partition was made from it. "
                + "This recipe, the lineage, is far cheaper to keep than copies of the data.",
            SolutionScript = """
                seed 1 until 6s
                0ms driver list errors
                1500ms crash w1 — Each worker holds one partition.
                1550ms crash w2 — Two are left.
                1600ms crash w3 — This is the last one.
                1700ms restart w1 — Somebody has to do the work.
                3700ms driver list errors — Only the recipe is left.
                """,
        },
        new("lose one partition whose repair needs all three partitions of errors", () => _hasShuffledAgain)
        {
            Hint = "Follow the lines in the picture backwards. Which partitions have three parents?",
            Lesson = "A partition of errors comes from one partition of the log: a narrow dependency. A count comes "
                + "from all partitions of errors: a wide dependency. Long jobs save checkpoints to limit such repairs.",
            SolutionScript = """
                seed 1 until 6s
                1ms driver count by kind — Errors of one kind must meet on one worker.
                1900ms crash w3 — w3 has the count for web.
                3700ms driver count by kind — What does it take to get that count back?
                """,
        },
        new("get two different answers from the same dataset", () => Violation is not null)
        {
            Hint = "Which of the three recipes might give another result when it runs again?",
            Lesson = "Spark repairs a partition by running your function again, so that function must be "
                + "deterministic. Spark can't check this. Give each partition a fixed seed for its random numbers.",
            SolutionScript = """
                seed 1 until 3s; without FixedSeed
                1ms driver list numbers — Each worker draws a number and caches it.
                300ms crash w2 — Destroy one of the numbers.
                2200ms driver list numbers — Does the same number come back?
                """,
            HowRulePrevents = ExplainSameNumber,
        },
    ];

    private Rdd<string>[] Datasets => [_errors, _counts, _numbers];

    internal override string NameInAtlas(string rule) =>
        base.NameInAtlas(
            rule == FixedSeed ? SparkRules.DeterministicFunctions : nameof(Apps.PageRankRules.PersistLinks));

    protected override SparkCluster Boot(Schedule schedule, SparkRules rules)
    {
        var cluster = new SparkCluster(workers: 3, schedule, Options);
        var sharedRandom = cluster.Run.Random.Fork("numbers");
        _spark = new SparkContext(cluster, new SparkOptions { Threads = 1, Rules = rules });

        var log = _spark.Generate(Partitions, partition => Log[partition]).WithCostPerRecord(400.Milliseconds());
        _errors = log.Filter(line => line != "ok").Named("errors");
        var byKind = Partitioner.By<string>(Partitions, kind => ErrorKinds.IndexOf(kind));
        _counts = _errors.Map(kind => (kind, 1))
            .ReduceByKey((sum, count) => sum + count, byKind)
            .Map(count => $"{count.Key}={count.Value}")
            .Named("counts");
        _numbers = _spark.Generate(Partitions, DrawNumber).Named("numbers");

        var isCaching = DisabledRule != Cache;
        if (isCaching)
        {
            foreach (var dataset in Datasets) dataset.Cache();
        }

        _captions = new(cluster.Run, _errors, _counts, isCaching);
        _picture = new(cluster.Run, _captions, Log, Datasets, isCaching);
        return cluster.RunFor(20.Milliseconds());

        IEnumerable<string> DrawNumber(int partition)
        {
            var random = DisabledRule == FixedSeed ? sharedRandom : new Rng(seed: (ulong)partition);
            var number = random.Next(10, 100);
            return [$"{number}"];
        }
    }

    protected internal override string NameOfRule(string rule) =>
        rule == Cache ? "Keep datasets in memory" : "Random numbers have a fixed seed";

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        if (process is not SparkWorker worker) return new("knows the recipes");
        var tasks = _captions.RunningTasks.Where(task => task.Session == worker.Session).ToList();
        if (tasks.Count == 0) return new("idle");
        return new(tasks.Exists(ReadsLog) ? "reads the log" : "runs a task", Emphasis.Active);
    }

    /// <summary>An empty label draws a message as a small dot, and null hides it.</summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        LaunchTask { Task.Stage.Shuffle: not null } task => $"split errors {task.Partition}",
        LaunchTask task => $"get {task.WholeJob.Rdd.Name} {task.Partition}",
        TaskFinished report => report.Result is string[] records ? string.Join(' ', records) : "done",
        Blocks blocks => blocks.Outputs.Contains(null) ? "I have lost it" : "your share",
        FetchFailed => "my input is missing",
        StartOver => "forget everything",
        Launched or Noted => null,
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        var sentence = _captions.Explain(record);
        _picture.Follow(record);
        _hasCrashed |= record.Kind == TraceKind.Fault && Run.Nodes.Any(node => !node.IsUp);
        return sentence;
    }

    /// <summary>
    /// The violation that <see cref="CheckAnswer"/> has found. The cluster can't check answers
    /// itself, because it does not know the program.
    /// </summary>
    protected internal override Violation? Judge() => _violation;

    private string? ExplainSameNumber(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: TaskFinished report }) return null;
        if (DisabledRule == FixedSeed || !_firstAnswers.ContainsKey(_numbers)) return null;
        if (!report.HasComputed(_numbers)) return null;
        return $"{record.Peer} has drawn the number again from the same seed, so it is the same number.";
    }

    /// <summary>Null for the random numbers, which have no single right answer.</summary>
    private string? RightAnswerOf(Rdd dataset)
    {
        if (dataset == _errors) return RightErrors;
        return dataset == _counts ? RightCounts : null;
    }

    private bool ReadsLog(LaunchTask task) => task.Inputs.Sources.Any(source => source.Rdd != _numbers);

    private ClientOperation CreateButton(string name, Rdd<string> dataset) =>
        new(SparkMachines.Driver, name, driver => ((SparkDriver)driver).RunInTurn(() => CollectAnswer(dataset)))
        {
            IsRead = true,
        };

    private async Task<string> CollectAnswer(Rdd<string> dataset)
    {
        _picture.ClearRepairs();
        try
        {
            var answer = string.Join(' ', await _spark.CollectInSimulation(dataset));
            CheckAnswer(dataset, answer, _spark.LastJob);
            var seconds = Math.Round(_spark.LastJob.Elapsed.TotalSeconds, 1);
            return $"{answer}, in {Words.Number(seconds)} s";
        }
        catch (SparkException exception)
        {
            Say($"The driver gives up: {exception.Message}");
            return "the job has failed";
        }
    }

    private void CheckAnswer(Rdd dataset, string answer, JobReport job)
    {
        if (RightAnswerOf(dataset) is { } rightAnswer && answer != rightAnswer)
            _violation = new(SparkProperties.FaultTolerance, $"The answer is {answer}, not {rightAnswer}.");

        var wasLogRead = _firstAnswers.ContainsKey(_errors) || _firstAnswers.ContainsKey(_counts);
        _hasReadAllAgain |= wasLogRead && job.CountComputedPartitions(_errors) >= Partitions;
        var isFirstAnswer = _firstAnswers.TryAdd(dataset, answer);
        if (isFirstAnswer) return;

        _hasShuffledAgain |= _captions.HasFault && job.ShuffledRecords > 0;
        var firstAnswer = _firstAnswers[dataset];
        if (firstAnswer == answer) return;
        _violation = new(
            SparkProperties.Immutability, $"The same dataset was {firstAnswer} before, and is {answer} now.");
        if (dataset == _numbers) _picture.ShowContradiction(firstAnswer.Split(' '));
    }
}
