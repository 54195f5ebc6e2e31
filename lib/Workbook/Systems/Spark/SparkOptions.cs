namespace Workbook.Spark;

/// <summary>The options of a context. The defaults suit a laptop.</summary>
public sealed record SparkOptions
{
    /// <summary>
    /// The number of tasks that run at once on this machine. Null means one, or one per core
    /// after <see cref="SparkContext.AsParallel"/> and in PageRank.
    /// </summary>
    public int? Threads { get; init; }

    /// <summary>
    /// The default number of partitions of a source. A floating-point sum may depend on it, but on
    /// no other option.
    /// </summary>
    public int Partitions { get; init; } = 8;

    /// <summary>
    /// The memory for cached partitions, in bytes; 2 GiB by default. On a simulated cluster, this
    /// is the memory of each worker.
    /// </summary>
    public long Memory { get; init; } = 2L << 30;

    /// <summary>
    /// The rules that are switched on. The default is all of them.
    /// </summary>
    public SparkRules Rules { get; init; } = SparkRules.All;

    /// <summary>
    /// Stops the job that runs; its action then throws <see cref="OperationCanceledException"/>.
    /// </summary>
    public CancellationToken Cancel { get; init; }
}
