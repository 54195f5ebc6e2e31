using Workbook.Sim;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>
/// The sentences of <see cref="SparkStage"/>. It follows the tasks, so that it can tell new work
/// from repeated work.
/// </summary>
/// <param name="run">The stage's run.</param>
/// <param name="errors">The dataset of the log's errors.</param>
/// <param name="counts">The dataset of their counts.</param>
/// <param name="isCaching">Whether the program caches its datasets.</param>
internal sealed class SparkCaptions(Simulation run, Rdd errors, Rdd counts, bool isCaching)
{
    private readonly HashSet<long> _explainedAttempts = [];
    private readonly HashSet<long> _reportedAttempts = [];
    private readonly SortedDictionary<long, LaunchTask> _runningTasksByAttempt = [];

    /// <summary>The partitions that have been computed at least once.</summary>
    private readonly HashSet<(int Rdd, int Partition)> _computedPartitions = [];

    /// <summary>The tasks that workers have received and not yet reported, oldest first.</summary>
    public IEnumerable<LaunchTask> RunningTasks => _runningTasksByAttempt.Values;

    /// <summary>Whether anything has failed so far, or has seemed to fail.</summary>
    public bool HasFault { get; private set; }

    public string? Explain(TraceRecord record)
    {
        Follow(record);
        return record switch
        {
            { Kind: TraceKind.Delivered, Message: LaunchTask task } when !_explainedAttempts.Contains(task.Attempt) =>
                ExplainLaunches(task),
            { Kind: TraceKind.Delivered, Message: FetchFailed } =>
                $"{record.Peer} could not fetch its input, so the driver must have that input computed again.",
            { Event: WorkerLost { Worker: var worker } } =>
                $"The driver has lost touch with {worker}, and assumes that its cached partitions are gone.",
            _ => null,
        };
    }

    /// <summary>
    /// The dataset that a task works on. A task before a shuffle always reads the errors, because
    /// counting them is the only shuffle. Any other task works on its job's dataset.
    /// </summary>
    public Rdd DatasetOf(LaunchTask task) => task.Task.Stage.Shuffle is null ? task.WholeJob.Rdd : errors;

    private void Follow(TraceRecord record)
    {
        HasFault |= record.Kind is TraceKind.Fault or TraceKind.Dropped
            || record.Message is StartOver or FetchFailed
            || record.Event is WorkerLost;
        if (record is { Kind: TraceKind.Delivered, Message: LaunchTask task }
            && !_reportedAttempts.Contains(task.Attempt))
        {
            _runningTasksByAttempt[task.Attempt] = task;
        }

        if (record is not { Kind: TraceKind.Sent, Message: Report report }) return;
        _reportedAttempts.Add(report.Attempt);
        _runningTasksByAttempt.Remove(report.Attempt);
        if (report is TaskFinished finished) _computedPartitions.UnionWith(finished.Context.Metrics.Computed);
    }

    /// <summary>One sentence for all tasks that the driver has launched together.</summary>
    private string? ExplainLaunches(LaunchTask firstLaunch)
    {
        var launchesUnderWay = run.ListInFlight().Select(delivery => delivery.Message).OfType<LaunchTask>();
        var missingPartitions = new List<int>();
        foreach (var launch in launchesUnderWay.Prepend(firstLaunch))
        {
            if (launch.Task.Stage != firstLaunch.Task.Stage) continue;
            var isNew = _explainedAttempts.Add(launch.Attempt);
            if (isNew && launch.Inputs.CachedPartitions.Count == 0) missingPartitions.Add(launch.Partition);
        }

        var dataset = DatasetOf(firstLaunch);
        var isRepeated = missingPartitions.Exists(partition => _computedPartitions.Contains((dataset.Id, partition)));
        if (firstLaunch.Task.Stage.Shuffle is not null)
            return "Any partition may hold errors of any kind. So even one count needs all three, split by kind.";
        if (missingPartitions.Count == 0)
            return "The driver sends each task to the worker that has its partition in memory.";
        if (dataset == counts) return "Each counting task fetches its kind from all partitions. This is a shuffle.";

        var recipe = dataset == errors ? "read a piece of the log, and keep the errors" : "draw a random number";
        if (!isCaching) return $"Nothing is cached, so each partition is computed from scratch: {recipe}.";
        if (!isRepeated) return $"Each task computes one partition: {recipe}. The result is cached in memory.";
        var subject = missingPartitions.Count == 1
            ? $"Partition {missingPartitions[0]} is"
            : $"{missingPartitions.Count} partitions are";
        return $"{subject} gone, but the driver knows the recipe, or lineage: {recipe}. Only lost work is repeated.";
    }
}
