namespace Workbook.Spark.Scheduling;

/// <summary>A task: one partition of one stage.</summary>
internal readonly record struct StageTask(Stage Stage, int Partition)
{
    private const int HashMultiplier = 65_599;

    /// <summary>Whether a single thread would run this task before another.</summary>
    public bool IsBefore(StageTask other) =>
        (Stage.Number, Partition).CompareTo((other.Stage.Number, other.Partition)) < 0;

    /// <summary>Computes a map output, or in the last stage a result for the program.</summary>
    public object? Run(SparkJob job, TaskContext context)
    {
        var partition = Partition;
        return Stage.Shuffle is { } shuffle
            ? context.Run(task => shuffle.RunMapTask(partition, task))
            : context.Run(task => job.Run(partition, task));
    }

    // Tasks are looked up with every message, so the hash uses only two numbers.
    public override int GetHashCode() => Stage is null ? 0 : (Stage.Number * HashMultiplier) + Partition;

    public override string ToString() => $"{Stage}, partition {Partition}";
}

/// <summary>
/// Tracks which tasks of a job are done, running and ready (§5.1). It never decides where or when a
/// task runs, so it serves both local threads and the simulated driver. Recovery is no special
/// case: the board walks back from the action, and anything missing becomes a task again.
/// </summary>
/// <param name="job">The job to run.</param>
/// <param name="tracker">The map outputs that exist.</param>
/// <param name="isMaterialized">Whether a whole dataset is cached or checkpointed now.</param>
internal sealed class JobBoard(SparkJob job, MapOutputTracker tracker, Func<Rdd, bool> isMaterialized)
{
    private readonly HashSet<StageTask> _runningTasks = [];
    private readonly Dictionary<int, object?> _resultByPartition = [];
    private readonly Dictionary<Stage, StageInputs> _inputsByStage = [];
    private Dictionary<WideDependency, Stage>? _stageByShuffle;

    public SparkJob Job => job;

    /// <summary>All stages of the lineage. A stage whose results are kept never runs.</summary>
    public IReadOnlyList<Stage> Stages { get; } = Stage.PlanStages(job);

    public bool IsFinished => _resultByPartition.Count == Stages[^1].Partitions.Count;

    /// <summary>The results, in the order in which the job asks for them.</summary>
    public IEnumerable<object?> Results => job.Partitions.Select(partition => _resultByPartition[partition]);

    public IReadOnlySet<StageTask> RunningTasks => _runningTasks;

    public bool IsDone(StageTask task) =>
        task.Stage.Shuffle is { } shuffle
            ? tracker.HolderOf(shuffle, task.Partition) is not null
            : _resultByPartition.ContainsKey(task.Partition);

    /// <summary>
    /// The tasks that can start now, earliest stage first: their inputs exist, and they are neither
    /// done nor running. The sequence is lazy, so taking one task does not list thousands.
    /// </summary>
    public IEnumerable<StageTask> FindReadyTasks()
    {
        foreach (var stage in WalkLineage().RunnableStages.OrderBy(stage => stage.Number))
        {
            foreach (var partition in stage.Partitions)
            {
                var task = new StageTask(stage, partition);
                if (!IsDone(task) && !_runningTasks.Contains(task)) yield return task;
            }
        }
    }

    public void Start(StageTask task) => _runningTasks.Add(task);

    /// <summary>
    /// An attempt is over without a result: it could not fetch, or its machine is gone.
    /// </summary>
    public void Abandon(StageTask task) => _runningTasks.Remove(task);

    /// <summary>Records the result of a task.</summary>
    /// <param name="holder">The machine that ran the task, and holds its map output.</param>
    /// <param name="result">A result for the program, in the last stage.</param>
    public void Complete(StageTask task, string holder, object? result)
    {
        _runningTasks.Remove(task);
        if (task.Stage.Shuffle is { } shuffle) tracker.Register(shuffle, task.Partition, holder);
        else _resultByPartition.TryAdd(task.Partition, result);
    }

    /// <summary>
    /// The complete shuffles that no task will fetch again, unless something is lost.
    /// </summary>
    public IEnumerable<WideDependency> FindUnneededShuffles()
    {
        var neededShuffles = WalkLineage().NeededShuffles;
        return tracker.CompleteShuffles.Where(shuffle => !neededShuffles.Contains(shuffle)).ToList();
    }

    /// <summary>Walks back from the action until it reaches data that exists.</summary>
    /// <returns>
    /// The needed stages that have all their inputs, and the shuffles that they and later stages
    /// need.
    /// </returns>
    private (List<Stage> RunnableStages, HashSet<WideDependency> NeededShuffles) WalkLineage()
    {
        var runnableStages = new List<Stage>();
        var neededShuffles = new HashSet<WideDependency>(ReferenceEqualityComparer.Instance);
        if (IsFinished) return (runnableStages, neededShuffles);

        _stageByShuffle ??= Stages.SkipLast(1)
            .ToDictionary<Stage, WideDependency>(stage => stage.Shuffle!, ReferenceEqualityComparer.Instance);
        var toVisit = new Stack<Stage>([Stages[^1]]);
        while (toVisit.TryPop(out var stage))
        {
            var (shuffles, missingShuffles) = InputsOf(stage);
            if (missingShuffles.Count == 0) runnableStages.Add(stage);
            foreach (var shuffle in shuffles)
            {
                // missingShuffles may be cached from before a loss, so ask the tracker about each.
                var isFirstVisit = neededShuffles.Add(shuffle);
                if (isFirstVisit && !tracker.IsComplete(shuffle)) toVisit.Push(_stageByShuffle[shuffle]);
            }
        }

        return (runnableStages, neededShuffles);
    }

    /// <summary>
    /// The shuffles that a stage needs, and those of them that are missing. The answer is cached
    /// until a missing shuffle completes, because the stage cannot run before that. Without the
    /// cache, a long loop would walk its waiting stages' datasets again after each finished stage.
    /// </summary>
    private StageInputs InputsOf(Stage stage)
    {
        if (_inputsByStage.TryGetValue(stage, out var inputs)
            && inputs.MissingShuffles.Count > 0
            && !inputs.MissingShuffles.Any(tracker.IsComplete))
        {
            return inputs;
        }

        IReadOnlyList<WideDependency> shuffles = [.. stage.FindInputShuffles(isMaterialized)];
        var missingShuffles = shuffles.Where(shuffle => !tracker.IsComplete(shuffle));
        _inputsByStage[stage] = new StageInputs(shuffles, [.. missingShuffles]);
        return _inputsByStage[stage];
    }

    private readonly record struct StageInputs(
        IReadOnlyList<WideDependency> Shuffles, IReadOnlyList<WideDependency> MissingShuffles);
}
