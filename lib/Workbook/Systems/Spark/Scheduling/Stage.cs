namespace Workbook.Spark.Scheduling;

/// <summary>
/// A chain of narrow transformations that ends in a shuffle or the action, and runs as one task per
/// partition (§5.1, Figure 5). Stages are planned from the lineage alone. Cached data decides later
/// which of them must run.
/// </summary>
internal sealed class Stage
{
    /// <summary>
    /// The shuffles that it needs, if none of its datasets is ever kept. That is true of most
    /// stages in a long loop.
    /// </summary>
    private readonly IReadOnlyList<WideDependency>? _needs;

    private Stage(Rdd rdd, WideDependency? shuffle, IReadOnlyList<int> partitions)
    {
        (Rdd, Shuffle, Partitions) = (rdd, shuffle, partitions);
        MayNeed = [.. Needs(_ => false)];
        if (!Pipeline(_ => false).Any(each => each.IsCheckpointed || each.StorageLevel != StorageLevel.None))
            _needs = MayNeed;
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
    public IReadOnlyList<WideDependency> MayNeed { get; }

    /// <summary>The shuffles that its tasks fetch from.</summary>
    /// <param name="isKept">Whether all partitions of a dataset are kept, so that nothing before it
    /// is needed.</param>
    public IEnumerable<WideDependency> Needs(Func<Rdd, bool> isKept) =>
        _needs ?? Pipeline(isKept).Where(each => !isKept(each))
            .SelectMany(each => each.Dependencies.OfType<WideDependency>());

    /// <summary>
    /// The datasets that its tasks compute, the last one first; those that are kept end their
    /// branch.
    /// </summary>
    public IEnumerable<Rdd> Pipeline(Func<Rdd, bool> isKept)
    {
        var seen = new HashSet<Rdd> { Rdd };
        var waiting = new Stack<Rdd>([Rdd]);
        while (waiting.TryPop(out var next))
        {
            yield return next;
            if (isKept(next)) continue;
            foreach (var narrow in next.Dependencies.OfType<NarrowDependency>().Reverse())
            {
                if (seen.Add(narrow.Parent)) waiting.Push(narrow.Parent);
            }
        }
    }

    /// <summary>Cuts a job's lineage at its shuffles.</summary>
    /// <returns>All stages, each after those it depends on. The last is the action's.</returns>
    public static IReadOnlyList<Stage> Of(SparkJob job)
    {
        var stages = new List<Stage>();
        var planned = new HashSet<WideDependency>(ReferenceEqualityComparer.Instance);

        // A loop of a thousand rounds has a thousand stages, which is too deep for recursion.
        var waiting = new Stack<Stage>([new Stage(job.Rdd, null, [.. job.Partitions.Distinct()])]);
        while (waiting.TryPeek(out var next))
        {
            if (next.MayNeed.FirstOrDefault(shuffle => !planned.Contains(shuffle)) is { } missing)
            {
                waiting.Push(new Stage(missing.Parent, missing, [.. Enumerable.Range(0, missing.Parent.Partitions)]));
                continue;
            }

            waiting.Pop();
            if (next.Shuffle is { } shuffle) planned.Add(shuffle);
            next.Number = stages.Count;
            stages.Add(next);
        }

        return stages;
    }

    public override string ToString() => $"stage {Number}";
}
