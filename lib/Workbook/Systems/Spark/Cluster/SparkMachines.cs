using Workbook.Sim;

namespace Workbook.Spark.Cluster;

/// <summary>
/// Everything that outlasts the crash of a driver or a worker: the machines' names and costs, the
/// stable storage, and the count of sessions.
/// </summary>
internal sealed class SparkMachines(IReadOnlyList<string> workers, ClusterOptions options)
{
    public static readonly NodeId Driver = "driver";

    public IReadOnlyList<string> Workers => workers;

    public ClusterOptions Options => options;

    public StableStorage Storage { get; } = new(workers, options.Replicas);

    /// <summary>
    /// The last session number given out. A worker takes a new one whenever it starts empty.
    /// </summary>
    public long LastSession { get; private set; }

    public long AllocateSession() => ++LastSession;
}
