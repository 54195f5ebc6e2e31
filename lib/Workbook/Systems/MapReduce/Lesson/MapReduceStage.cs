using Workbook.Draw;
using Workbook.MapReduce.Cluster;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.MapReduce;

/// <summary>Lecture 1's stage: five workers count the words of the reader's text (§3).</summary>
/// <remarks>
/// In the paper, every worker takes both kinds of tasks. Here three only map and two only reduce,
/// so that the words flow across the picture in one direction.
/// </remarks>
public sealed class MapReduceStage() : SystemStage<MapReduceCluster, MapReduceRules>(MapReduceRules.Table)
{
    private const int MaxQuotedLetters = 20;
    private const int NeutralHue = -1;

    internal static readonly NodeId[] Mappers = ["w1", "w2", "w3"];
    internal static readonly NodeId[] Reducers = ["w4", "w5"];

    private static readonly Job WordCountJob = Job
        .Map((Line line, Emit<string, int> emit) =>
        {
            foreach (var word in line.Words()) emit(word, 1);
        })
        .Reduce((_, ones) => ones.Sum());

    private readonly HashSet<Process> _stalledWorkers = [];
    private string _text = "";
    private WordCountInput _input = null!;
    private WordCountFlow _flow = null!;
    private MapReduceCaptions _captions = null!;
    private WordCountPicture? _picture;

    /// <summary>
    /// The workers that were up and could reach the coordinator when the job ended.
    /// </summary>
    private int _survivorCount;

    protected internal override string Title => "Count every word";

    protected internal override string FreePlayPrompt =>
        "Type a text, or start over. Then press a worker to crash it, at the worst moment you can find.";

    protected internal override string Introduction => _input switch
    {
        { WordCount: 0 } => "This text has no words, so there is nothing to count. Type a few.",
        { IsCutShort: true } =>
            $"The stage counts only the first {Words.Count(_input.WordCount, "word")} of this text. "
            + "A cell below counts a whole file.",
        _ => "The text is cut into three splits. A coordinator hands out the tasks.",
    };

    protected internal override IEnumerable<StageScenario> Scenarios =>
        [WordCountScenarios.NormalRun, WordCountScenarios.WorkerCrash, WordCountScenarios.DoubleCount];

    protected internal override string VisibleMachines => "coordinator w1 w2 w3 w4 w5";

    protected internal override TimeSpan VirtualTimePerSecond => 600.Milliseconds();

    protected internal override Scoreboard Score => new(
        "Each word counts exactly once.",
        Violation is null && CurrentPicture.WrongPile is null,
        ($"{_input.WordCount}", _input.WordCount == 1 ? "word" : "words"),
        ($"{CurrentPicture.CountedWords}", "counted"));

    protected internal override StageView Picture => CurrentPicture.View;

    protected internal override StageView Controls => new TextInputView("text", InputLabel, _text);

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(MapReduceRules.FirstCompletionOnly),
        nameof(MapReduceRules.SamePartitionEverywhere),
        nameof(MapReduceRules.AtomicRename),
        nameof(MapReduceRules.RerunCompletedMaps),
        nameof(MapReduceRules.ReduceWaitsForAllMaps),
        nameof(MapReduceRules.BackupTasks));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new(MapReduceCluster.CoordinatorId, "new job", RestartCoordinator),
        .. Cluster.Workers.Select(worker => CreateButton<Process>(worker, "slow down", StallWorker)),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
        [FatalCrashChallenge, OvertakeChallenge, LastWorkerChallenge, GarbledFileChallenge];

    private Challenge FatalCrashChallenge =>
        new("find the one crash that ruins the job",
            () => !Run[MapReduceCluster.CoordinatorId].IsUp && !Coordinator.IsDone)
        {
            Hint = "A worker's task can run elsewhere. Which machine knows something that no other knows?",
            Lesson = "Only the coordinator knows which tasks are done, so the user must run the job again. The paper "
                + "accepts that: among thousands of machines some always fail, but rarely this particular one.",
            SolutionScript = "seed 1; 500ms crash coordinator — Workers can be replaced. Can the coordinator?",
            WhyTooLate = () => Coordinator.IsDone ? "The job is done, and its output is safe from any crash." : null,
        };

    private Challenge OvertakeChallenge =>
        new("make one worker overtake another", () => Coordinator.Attempts.Any(_captions.HasOvertaken))
        {
            Hint = "Two living workers must have the same task. When does the coordinator stop waiting?",
            Lesson = "One slow machine, a straggler, would hold up the whole job. So near the end, idle workers run "
                + "backup copies of the remaining tasks, and the first to finish counts.",
            SolutionScript =
                "seed 1 until 6s; 1ms w3 slow down — w3 stays alive, but another program takes its processor.",
            WhyTooLate = () => Coordinator.IsDone ? "The job is done, so no task is left to overtake." : null,
        };

    private Challenge LastWorkerChallenge =>
        new("finish with only one worker left", () => Coordinator.IsDone && Violation is null && _survivorCount <= 1)
        {
            Hint = "A worker is needed only until its results are somewhere else. When is that, for each of them?",
            Lesson = "A mapper is needed until every reducer has fetched its pairs. A reducer is needed until it has "
                + "renamed its file. Before those moments, a crash means that the task must run again.",
            SolutionScript = """
                seed 1 until 4s
                1700ms crash w1 — The reducers have fetched all pairs. Who needs the mappers now?
                1750ms crash w2 — The same goes for w2.
                1800ms crash w3 — And for w3.
                3100ms crash w4 — w4 has renamed its file, while w5 still writes.
                """,
            WhyTooLate = () => Coordinator.IsDone && _survivorCount > 1
                ? $"The job has finished with {_survivorCount} workers left."
                : null,
        };

    private Challenge GarbledFileChallenge =>
        new("garble an output file", () => BreaksWithout(nameof(MapReduceRules.AtomicRename)))
        {
            Hint = "A crashed reducer writes nothing more. Can you get two living ones to write the same output?",
            Lesson = "A late worker may wake up and go on writing, even after the job is done. So each execution "
                + "writes a file of its own, and only a whole file gets the real name.",
            SolutionScript = """
                seed 1 until 9s; without AtomicRename
                2700ms w5 slow down — w5 has begun to write. Make it so slow that w4 gets its task, too.
                """,
            WhyTooLate = () => Coordinator.IsDone && !_flow.ReduceExecutions.Any(CanGarbleOutput)
                ? "The job is done, and no two reducers wrote the same output at once."
                : null,
            HowRulePrevents = record => Cluster.Rules.AtomicRename && IsEndOfConcurrentWrite(record)
                ? "Two reducers wrote the same output at once, but each had a temporary file of its own."
                : null,
        };

    private string InputLabel =>
        _input.IsCutShort ? $"Cut off after {Words.Count(_input.WordCount, "word")}" : "Type your own text";

    private MapReduceCoordinator Coordinator => Cluster.Coordinator;

    /// <summary>The picture is made again only after an event that may have changed it.</summary>
    private WordCountPicture CurrentPicture
    {
        get
        {
            if (_picture is null || !_picture.IsCurrent) _picture = new(Cluster, _input, _flow);
            return _picture;
        }
    }

    /// <summary>
    /// The times are chosen so that maps end just after the reducers poll. The reader can then
    /// crash a mapper before the next poll. The workers differ a little in speed, so that one thing
    /// happens at a time.
    /// </summary>
    protected override MapReduceCluster Boot(Schedule schedule, MapReduceRules rules)
    {
        var options = new ClusterOptions
        {
            Rules = rules,
            Workers = Mappers.Length + Reducers.Length,
            TaskKindsOf = worker => [Mappers.Contains(worker) ? TaskKind.Map : TaskKind.Reduce],
            Slowness = [0.88, 0.94, 1, 1, 1.25],
            Network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) },
            Costs = new(Map: 1220.Milliseconds(), Reduce: 600.Milliseconds(), Write: 200.Milliseconds()),
            BackupAfter = 3.5.Seconds(),
            MaxFetchTimeout = 4.Seconds(),
        };
        _text = ReadInput("text", WordCountScenarios.DefaultText);
        _input = new(_text);
        var cluster = new MapReduceCluster(WordCountJob, _input.Files, schedule, options);
        cluster.Run.View = cluster.Run.View with { ColorBy = message => (message as FetchedSegment)?.Reduce };
        _flow = new(cluster);
        _captions = new(cluster, _flow);
        return cluster;
    }

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(MapReduceRules.FirstCompletionOnly) => "Accept only the first report",
        nameof(MapReduceRules.SamePartitionEverywhere) => "All mappers use the same hash",
        nameof(MapReduceRules.AtomicRename) => "Write a temporary file first",
        nameof(MapReduceRules.RerunCompletedMaps) => "Map lost pairs again",
        nameof(MapReduceRules.ReduceWaitsForAllMaps) => "Wait for every split",
        _ => "Back up slow tasks",
    };

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        _ when _stalledWorkers.Contains(process) => new("is slow", Emphasis.Alarm),
        DataWorker { HasLeft: false, Input.FetchedMapCount: < WordCountInput.SplitCount } => new("waits"),
        DataWorker { HasLeft: false, Input: not null } worker =>
            new("adds up", Emphasis.Active, Hue: worker.RunningTasks[TaskKind.Reduce]),
        DataWorker worker when IsMapping(worker) => new("maps", Emphasis.Active, NeutralHue),
        DataWorker => new(""),
        _ when Coordinator.IsDone => new("job is done"),
        _ => new($"{Coordinator.MapsDone + Coordinator.ReducesDone} of 5 done"),
    };

    /// <summary>An empty label draws a message as a small dot, and null hides it.</summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        RunMap order => $"map {order.Map}",
        // Each worker gets its first task at the same moment. The reduce tasks among these have no
        // label, because it would cover those of the map tasks.
        RunReduce order => order.Attempt < Cluster.Workers.Count ? "" : $"reduce {order.Reduce}",
        MapFinished report => $"map {report.Map} done",
        ReduceFinished report => $"reduce {report.Reduce} done",
        FetchedSegment { Bytes: null } => "I have lost it",
        FetchedSegment segment => Words.Count(WordCountFlow.ParseWords(segment.Bytes).Length, "pair"),
        AskJob or JobDescription or RequestTask or Pong or FetchSegment => "",
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _flow.ApplyRecord(record);
        var mayChangePicture = record.Event is not null || record.Message is RunMap or RunReduce or FetchedSegment;
        if (mayChangePicture) _picture = null;
        if (record.Event is JobEnded { Failure: null }) return JudgeFinishedJob();

        // A late reducer may still write after the job is done.
        var isLateReduce = record.Event is TaskDone { Kind: TaskKind.Reduce } && Cluster.IsDone;
        if (isLateReduce && Cluster.FindDifference() is { } difference)
        {
            ReportWrongOutput(difference);
            return $"The job was done, but {record.Node} has gone on writing into the output file.";
        }

        return _input.WordCount > 0 ? _captions.Explain(record) : null;
    }

    private static bool IsMapping(DataWorker worker) =>
        worker.RunningTasks.TryGetValue(TaskKind.Map, out var map) && !worker.HasMapped(map);

    private bool CanGarbleOutput(WordCountFlow.ReduceExecution execution) =>
        execution.HasConcurrentWriter || (!execution.IsDone && _flow.IsAlive(execution.Worker));

    private bool IsEndOfConcurrentWrite(TraceRecord record)
    {
        if (record.Event is not TaskDone { Kind: TaskKind.Reduce }) return false;
        var lastReduce = _flow.ReduceExecutions.LastOrDefault(execution => execution.Worker.Self == record.Node);
        return lastReduce is { HasConcurrentWriter: true };
    }

    private Task<string> RestartCoordinator(Process coordinator)
    {
        Run.At(Run.Now.SinceStart, () => Run.Crash(coordinator.Self).Restart(coordinator.Self));
        return Task.FromResult("");
    }

    /// <summary>Another program takes the processor as soon as the current step is over.</summary>
    private string? StallWorker(Process worker)
    {
        if (!_stalledWorkers.Add(worker)) return null;
        worker.OwnHost.Spawn(async () =>
        {
            await worker.OwnHost.Work(5.Seconds());
            _stalledWorkers.Remove(worker);
        });
        return $"Another program takes {worker.Self}'s processor for five seconds.";
    }

    private string? JudgeFinishedJob()
    {
        _survivorCount = Cluster.Workers.Count(
            worker => Run[worker].IsUp && Run.Network.Connects(worker, MapReduceCluster.CoordinatorId));
        if (Cluster.FindDifference() is { } difference)
        {
            ReportWrongOutput(difference);
            return "The job is done, and nobody has reported an error.";
        }

        return _input.WordCount > 0 ? "The job is done. A single machine would have counted the same." : null;
    }

    /// <summary>Ends the run, because its output differs from the sequential program's.</summary>
    private void ReportWrongOutput(string difference) =>
        Violation ??= new(MapReduceProperties.SequentialOutput, DescribeWrongPile() ?? difference);

    private string? DescribeWrongPile()
    {
        if (CurrentPicture.WrongPile is not { } pile) return null;

        // The text has no such word, so it comes from a garbled line.
        if (pile.ShouldBe == 0) return "An output file has a line that makes no sense.";

        var word = Words.Cut(pile.Label, MaxQuotedLetters);
        var isInEveryFile = Cluster.Output.All(file => WordCountFlow.ParseCounts(file).ContainsKey(pile.Label));
        return isInEveryFile
            ? $"“{word}” has two counts, one in each file."
            : $"The count for “{word}” is {pile.Count}, not {pile.ShouldBe}.";
    }
}
