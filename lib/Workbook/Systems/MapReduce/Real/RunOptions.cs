namespace Workbook.MapReduce;

/// <summary>The options for running a job on this machine. The defaults suit a laptop.</summary>
public sealed record RunOptions
{
    /// <summary>
    /// The number of tasks that run at once. Null means one, or one per core for a job that has
    /// asked with <c>AsParallel</c>.
    /// </summary>
    public int? Workers { get; init; }

    /// <summary>
    /// The approximate number of input bytes per map task; splits always end at the end of a line.
    /// Null means 16 MB (§3.1 suggests 16 to 64), or less for a small input, so that every core
    /// gets three tasks. A smaller file gets its own task, and so does a file that is compressed or
    /// not UTF-8. A task holds all its pairs in memory.
    /// </summary>
    public long? SplitSize { get; init; }

    /// <summary>
    /// Whether the output of an earlier job may be replaced. It stays in place until the new output
    /// is complete.
    /// </summary>
    public bool Overwrite { get; init; }

    /// <summary>Gets a report after each task, on the thread that ran it.</summary>
    public IProgress<JobProgress>? Progress { get; init; }

    /// <summary>
    /// Stops the job; it then throws <see cref="OperationCanceledException"/> and leaves nothing
    /// behind.
    /// </summary>
    public CancellationToken Cancel { get; init; }
}

/// <summary>The progress of a job.</summary>
/// <param name="MapsDone">Map tasks done.</param>
/// <param name="Maps">The number of map tasks, M.</param>
/// <param name="ReducesDone">Reduce tasks done.</param>
/// <param name="Reduces">The number of reduce tasks, R.</param>
/// <param name="BytesRead">Bytes of input that finished map tasks have read.</param>
/// <param name="Elapsed">Real time since the job began.</param>
public sealed record JobProgress(
    int MapsDone, int Maps, int ReducesDone, int Reduces, long BytesRead, long InputBytes, TimeSpan Elapsed)
{
    /// <inheritdoc/>
    public override string ToString() =>
        $"{Elapsed.TotalSeconds:0.0} s: {MapsDone} of {Maps} map tasks, {ReducesDone} of {Reduces} reduce tasks";
}
