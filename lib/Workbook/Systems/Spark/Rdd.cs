using Workbook.Draw;

namespace Workbook.Spark;

/// <summary>
/// The part of a resilient distributed dataset that does not depend on the record type (§2.1). A
/// dataset is read-only and partitioned. Its lineage says how to compute each partition from other
/// datasets, as often as needed. The scheduler sees only this (Table 3).
/// </summary>
[TypeFormatterSource]
public abstract class Rdd : IDisplay
{
    /// <summary>
    /// The longest chain of narrow transformations: iterators nest that deep on a thread's stack.
    /// </summary>
    internal const int MaxNarrowSteps = 4_000;

    private string? _name;
    private IReadOnlyList<Dependency> _dependencies;

    private protected Rdd(
        SparkContext context, string operation, int partitions, params IReadOnlyList<Dependency> dependencies)
    {
        if (dependencies.FirstOrDefault(dependency => dependency.Parent.Context != context) is { } foreign)
            throw new SparkException(
                $"{foreign.Parent.Label} belongs to another SparkContext than {operation}: make both in one context.");

        Context = context;
        Operation = operation;
        Partitions = partitions;
        _dependencies = dependencies;
        Id = context.AllocateRddId();
        NarrowSteps = dependencies.OfType<NarrowDependency>()
            .Select(narrow => narrow.Parent.NarrowSteps + 1)
            .DefaultIfEmpty(0)
            .Max();
        if (NarrowSteps > MaxNarrowSteps)
            throw new SparkException(
                $"{operation} would be narrow transformation {NarrowSteps:N0} in a row: every few hundred rounds, call Checkpoint on a dataset and then an action.");
    }

    /// <summary>The context in which the dataset was created.</summary>
    public SparkContext Context { get; }

    /// <summary>The number of the dataset in its context, from 0.</summary>
    public int Id { get; }

    /// <summary>
    /// The transformation or source that made it, as in Table 2: <c>map</c>, <c>reduceByKey</c>,
    /// <c>textFile</c>.
    /// </summary>
    public string Operation { get; private protected set; }

    /// <summary>The name given by <see cref="Rdd{T}.Named"/>, or null.</summary>
    public string? Name => _name;

    /// <summary>The number of partitions.</summary>
    public int Partitions { get; }

    /// <summary>The partitioner that placed its keys. Null if their placement is unknown.</summary>
    public Partitioner? Partitioner { get; private protected init; }

    /// <summary>The dependencies on its parents. Empty once it is checkpointed.</summary>
    public IReadOnlyList<Dependency> Dependencies => _dependencies;

    /// <summary>Whether, and where, its partitions are kept once they are computed.</summary>
    public StorageLevel StorageLevel { get; private protected set; }

    /// <summary>
    /// Whether all partitions are in the checkpoint, so that its ancestors are never computed
    /// again.
    /// </summary>
    public bool IsCheckpointed { get; private set; }

    /// <summary>Whether <see cref="Rdd{T}.Checkpoint"/> was called on it.</summary>
    internal bool IsMarkedForCheckpoint { get; private protected set; }

    /// <summary>The dataset's name in error messages.</summary>
    internal string Label => _name is null ? $"dataset {Id}" : $"dataset {Id}, {_name}";

    /// <summary>The extra time per record on the simulated cluster.</summary>
    internal TimeSpan TimePerRecord { get; private protected set; }

    /// <summary>The length of the longest chain of narrow transformations that ends here.</summary>
    internal int NarrowSteps { get; private set; }

    /// <summary>
    /// The size of a source partition on disk, in bytes. It is 0 for a derived dataset.
    /// </summary>
    internal virtual long SourceBytesOf(int partition) => 0;

    /// <summary>
    /// Says where a source's record comes from, such as a line of a file. Null if that is unknown.
    /// </summary>
    internal virtual string? DescribeOrigin(int partition, long record) => null;

    /// <summary>Runs a job that does nothing but write partitions to the checkpoint.</summary>
    internal abstract void RunCheckpointJob(IReadOnlyList<int> partitions);

    private protected void SetName(string name) => _name = name;

    /// <summary>Makes the checkpoint the source, and drops the lineage (§5.4).</summary>
    internal void ForgetLineage()
    {
        IsCheckpointed = true;
        _dependencies = [];
        NarrowSteps = 0;
    }

    /// <summary>
    /// The lineage as text: one line per dataset, with its number in brackets and its parents below
    /// it. A stage begins with its number of partitions in parentheses, and <c>+-</c> marks a
    /// shuffle.
    /// </summary>
    public string ToDebugString() => LineageText.Of(this);

    /// <summary>A dataset at the end of a cell shows its lineage; it runs nothing.</summary>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToDebugString());

    public override string ToString()
    {
        var prefix = _name is null ? "" : $"{_name}: ";
        var noun = Partitions == 1 ? "partition" : "partitions";
        return $"{prefix}{Operation}, {Partitions} {noun} ({Id})";
    }
}

/// <summary>
/// The place where a dataset's partitions are kept once they are computed (§3.2, persist).
/// </summary>
public enum StorageLevel
{
    /// <summary>Not kept. Each use computes them again.</summary>
    None,

    /// <summary>
    /// Kept in memory as objects. A partition that does not fit is computed again.
    /// </summary>
    MemoryOnly,

    /// <summary>Kept in memory. A partition that does not fit goes to the local disk.</summary>
    MemoryAndDisk,

    /// <summary>Written to the local disk.</summary>
    DiskOnly,
}
