using Workbook.Sim;
using Workbook.Spark.Cluster;

namespace Workbook.Spark.Paper;

/// <summary>
/// The machines of §6, and their costs. Most numbers are the paper's measurements, above all from
/// Figure 9. Five numbers are calibrated, each to match one published bar. All other bars follow
/// from them, and test the model.
/// </summary>
public static class PaperMachines
{
    /// <summary>
    /// The input size for each bar of Figure 9, which is also the file system's block size (§6).
    /// </summary>
    private const double Block = 256e6;

    /// <summary>
    /// A machine with Spark: EC2's m1.xlarge with 4 cores (§6). A core takes 15.4 − 2.9 s to parse
    /// 256 MB of text from the file system into points (Figure 9).
    /// </summary>
    /// <remarks>
    /// Two numbers are calibrated. Reading 256 MB from disk takes 4 s, the gap between Hadoop's
    /// first and later iterations in Figure 7 (80 and 76 s; each task has one of four disks). The
    /// shuffle rate matches the 23 s of Figure 10. The gigabit network is our assumption. A record
    /// costs only the time declared for its function.
    /// </remarks>
    public static ClusterOptions Spark { get; } = new()
    {
        Cores = 4,
        DiskBytesPerSecond = Block / 4,
        NetworkBytesPerSecond = 125e6,
        ParsedBytesPerSecond = Block / (15.4 - 2.9),
        RecordsPerSecond = 1e12,
        ShuffledBytesPerSecond = 2.6e6,
    };

    /// <summary>
    /// The same machine with Hadoop, where each iteration is a separate job. Empty jobs took at
    /// least 25 s in the paper (§6.1). The overhead of a real job is calibrated on the 76 s of
    /// logistic regression's later iterations in Figure 7.
    /// </summary>
    public static ClusterOptions Hadoop { get; } =
        Spark with { JobStartup = 57.Seconds(), HeartbeatEvery = 3.Seconds(), LostAfter = 30.Seconds() };

    /// <summary>
    /// Hadoop that reads a binary file out of a file system in memory: no disk, and 8.4 − 2.9 s for
    /// 256 MB (Figure 9), most of it for making objects.
    /// </summary>
    public static ClusterOptions HadoopBinMem { get; } =
        Hadoop with { DiskBytesPerSecond = 1e12, ParsedBytesPerSecond = Block / (8.4 - 2.9) };

    /// <summary>
    /// Spark's startup time, calibrated on the 46 s of logistic regression's first iteration in
    /// Figure 7.
    /// </summary>
    public static TimeSpan SparkStartup { get; } = 27.Seconds();

    /// <summary>A figure's cluster. It keeps no trace, because only times are read.</summary>
    internal static SparkCluster Cluster(int machines, ulong seed, ClusterOptions options) =>
        new(machines, Schedule.Times(seed) with { Trace = TraceLimit.Off }, options);

    /// <summary>
    /// The tasks of §6.1 and §6.3: 100 GB in 400 parts, so that each of 400 cores has one.
    /// </summary>
    internal static int Parts => 400;

    /// <summary>Bytes of one part.</summary>
    internal static double PartBytes => 100e9 / Parts;

    /// <summary>
    /// The seconds that logistic regression computes per input byte: 2.9 s for 256 MB in memory
    /// (Figure 9).
    /// </summary>
    internal static double LogisticRegressionPerByte => 2.9 / Block;

    /// <summary>
    /// The seconds that k-means computes per input byte, calibrated on the 33 s of Spark's later
    /// iterations in Figure 7.
    /// </summary>
    internal static double KMeansPerByte => 33 / PartBytes;

    /// <summary>
    /// The time to write bytes to a file system that keeps three copies. Two copies cross the
    /// network, which the machine's cores share.
    /// </summary>
    internal static TimeSpan Replicated(double bytes) =>
        (2 * bytes * Spark.Cores / Spark.NetworkBytesPerSecond).Seconds();
}
