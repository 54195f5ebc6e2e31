using Workbook.Spark.Cluster;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark;

/// <content>A context whose jobs run on a simulated cluster.</content>
public sealed partial class SparkContext
{
    /// <summary>
    /// Creates a context on a simulated cluster that does not have one yet. Actions run in virtual
    /// time, and give the same results as on this machine.
    /// </summary>
    /// <param name="options">
    /// The options. The threads are ignored, and the memory is that of each worker.
    /// </param>
    /// <exception cref="SparkException">A number is less than 1, or the cluster has a
    /// context.</exception>
    public SparkContext(SparkCluster cluster, SparkOptions? options = null)
        : this(CombineOptions(cluster, options), context => new ClusterEngine(context, cluster))
    {
    }

    /// <summary>
    /// Collects a dataset for a process inside the simulation, which must await the job instead of
    /// advancing time.
    /// </summary>
    internal async Task<T[]> CollectInSimulation<T>(Rdd<T> rdd)
    {
        int[] partitions = [.. Enumerable.Range(0, rdd.Partitions)];
        var job = new SparkJob<T, T[]>("collect", rdd, partitions, (records, _) => records.ToArray());
        var (results, report) = await ((ClusterEngine)_engine).RunInSimulation(job);
        _jobs = _jobs.Add(report);

        // The job has read every partition, so it has written the dataset's whole checkpoint.
        if (rdd.IsMarkedForCheckpoint) rdd.ForgetLineage();
        return [.. results.SelectMany(part => (T[])part!)];
    }

    private static SparkOptions CombineOptions(SparkCluster cluster, SparkOptions? options)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        options ??= new SparkOptions();
        return options with { Rules = cluster.Rules ?? options.Rules };
    }
}
