namespace Workbook.MapReduce.Model;

/// <summary>
/// A job's size for the cluster model: how many bytes it reads, shuffles and writes.
/// </summary>
/// <param name="Name">The job's name in pictures.</param>
/// <param name="Maps">The number of map tasks, M.</param>
/// <param name="Reducers">The number of reduce tasks, R.</param>
public sealed record Workload(string Name, double InputBytes, int Maps, int Reducers)
{
    /// <summary>Bytes that map tasks write for each byte they read.</summary>
    public double IntermediateRatio { get; init; } = 1;

    /// <summary>Bytes that reduce tasks write for each byte they fetch.</summary>
    public double OutputRatio { get; init; } = 1;

    /// <summary>CPU seconds of a map task for each megabyte (10⁶ bytes) of input.</summary>
    public double MapSecondsPerMegabyte { get; init; } = 0.065;

    /// <summary>
    /// CPU seconds of a reduce task, its sort included, for each megabyte fetched.
    /// </summary>
    public double ReduceSecondsPerMegabyte { get; init; } = 0.1;

    /// <summary>Bytes that one map task reads.</summary>
    public double SplitBytes => InputBytes / Maps;

    /// <summary>Bytes that one reduce task fetches from one map task.</summary>
    public double SegmentBytes => SplitBytes * IntermediateRatio / Reducers;
}

/// <summary>The paper's two programs (§5).</summary>
public static class Workloads
{
    /// <summary>Sorts 10¹⁰ records of 100 bytes each (§5.3): M = 15,000, R = 4,000.</summary>
    public static readonly Workload Sort = new("sort", InputBytes: 1e12, Maps: 15_000, Reducers: 4_000);

    /// <summary>
    /// Searches the same data as the sort for a rare pattern (§5.2): M = 15,000, R = 1, hardly any
    /// output.
    /// </summary>
    public static readonly Workload Grep = new("grep", InputBytes: 1e12, Maps: 15_000, Reducers: 1)
    {
        IntermediateRatio = 1e-5,
        MapSecondsPerMegabyte = 0.02,
    };
}
