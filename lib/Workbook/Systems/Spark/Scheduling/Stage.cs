namespace Workbook.Spark.Scheduling;

/// <summary>
/// A chain of narrow transformations that ends in a shuffle or the action, and runs as one task per
/// partition (§5.1, Figure 5). Stages are planned from the lineage alone. Cached data decides later
/// which of them must run.
/// </summary>
internal sealed class Stage
{
    /// <summary>
    /// The answer of <see cref="FindInputShuffles"/>, if it can't change because none of the
    /// stage's datasets is cached or checkpointed. Otherwise null.
    /// </summary>
    private readonly IReadOnlyList<WideDependency>? _fixedInputShuffles;

    private Stage(Rdd rdd, WideDependency? shuffle, IReadOnlyList<int> partitions)
    {
        Rdd = rdd;
        Shuffle = shuffle;
        Partitions = partitions;
        AllInputShuffles = [.. FindInputShuffles(isMaterialized: _ => false)];

        var datasets = WalkPipeline(isMaterialized: _ => false);
        var mayKeepData = datasets.Any(dataset => dataset.IsCheckpointed || dataset.StorageLevel != StorageLevel.None);
        if (!mayKeepData) _fixedInputShuffles = AllInputShuffles;
    }

    /// <summary>
    /// Its number in the job, from 0. The stages that it depends on have smaller numbers.
    /// </summary>
    public int Number { get; private set; }

    /// <summary>The dataset that its tasks compute.</summary>
    public Rdd Rdd { get; }

    /// <summary>
    /// The shuffle that its tasks write for; null in the last stage, whose results go to the
    /// program.
    /// </summary>
    public WideDependency? Shuffle { get; }

    /// <summary>Its tasks' partitions, of <see cref="Rdd"/>.</summary>
    public IReadOnlyList<int> Partitions { get; }

    /// <summary>The shuffles that its tasks fetch from when nothing is kept.</summary>
    public IReadOnlyList<WideDependency> AllInputShuffles { get; }

    /// <summary>The shuffles that its tasks fetch from.</summary>
    /// <param name="isMaterialized">
    /// Whether a whole dataset is cached or checkpointed, so that nothing before it is needed.
    /// </param>
    public IEnumerable<WideDependency> FindInputShuffles(Func<Rdd, bool> isMaterialized)
    {
        if (_fixedInputShuffles is not null) return _fixedInputShuffles;
        return WalkPipeline(isMaterialized)
            .Where(dataset => !isMaterialized(dataset))
            .SelectMany(dataset => dataset.Dependencies.OfType<WideDependency>());
    }

    /// <summary>
    /// The datasets that its tasks compute, the last one first. The walk does not go on to the
    /// parents of a dataset that is cached or checkpointed.
    /// </summary>
    public IEnumerable<Rdd> WalkPipeline(Func<Rdd, bool> isMaterialized)
    {
        var visited = new HashSet<Rdd> { Rdd };
        var toVisit = new Stack<Rdd>([Rdd]);
        while (toVisit.TryPop(out var next))
        {
            yield return next;
            if (isMaterialized(next)) continue;
            foreach (var narrow in next.Dependencies.OfType<NarrowDependency>().Reverse())
            {
                if (visited.Add(narrow.Parent)) toVisit.Push(narrow.Parent);
            }
        }
    }

    /// <summary>
    /// Cuts a job's lineage at its shuffles. A depth-first search starts at the action, and numbers
    /// a stage once all stages that feed it have their numbers.
    /// </summary>
    /// <returns>All stages, each after those it depends on. The last is the action's.</returns>
    public static IReadOnlyList<Stage> PlanStages(SparkJob job)
    {
        var stages = new List<Stage>();
        var plannedShuffles = new HashSet<WideDependency>(ReferenceEqualityComparer.Instance);

        // A loop of a thousand rounds has a thousand stages, which is too deep for recursion.
        var openStages = new Stack<Stage>();
        openStages.Push(new Stage(job.Rdd, shuffle: null, [.. job.Partitions.Distinct()]));
        while (openStages.TryPeek(out var stage))
        {
            if (stage.AllInputShuffles.FirstOrDefault(shuffle => !plannedShuffles.Contains(shuffle)) is { } input)
            {
                var partitions = Enumerable.Range(0, input.Parent.Partitions);
                openStages.Push(new Stage(input.Parent, input, [.. partitions]));
                continue;
            }

            openStages.Pop();
            if (stage.Shuffle is { } shuffle) plannedShuffles.Add(shuffle);
            stage.Number = stages.Count;
            stages.Add(stage);
        }

        return stages;
    }

    public override string ToString() => $"stage {Number}";
}
