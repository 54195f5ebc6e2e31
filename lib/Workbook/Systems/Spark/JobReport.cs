using Workbook.Spark.Scheduling;

namespace Workbook.Spark;

/// <summary>One stage of a job that has run.</summary>
/// <param name="Number">Its number in the job.</param>
/// <param name="Rdd">The dataset that its tasks computed.</param>
/// <param name="Tasks">
/// The number of tasks that succeeded. It is 0 if the stage was skipped because its output existed.
/// </param>
/// <param name="EndsInShuffle">Whether its results go through a shuffle, and not to the
/// program.</param>
public sealed record StageReport(int Number, Rdd Rdd, int Tasks, bool EndsInShuffle);

/// <summary>One task that has run.</summary>
/// <param name="Stage">The number of its stage in the job.</param>
/// <param name="Partition">The partition it computed.</param>
/// <param name="Machine">The thread or worker it ran on.</param>
/// <param name="Start">When it began, since the context was made.</param>
/// <param name="End">When it ended.</param>
/// <param name="Metrics">The task's measurements. Null for a failed attempt.</param>
public sealed record TaskReport(
    int Stage, int Partition, string Machine, TimeSpan Start, TimeSpan End, TaskMetrics? Metrics)
{
    /// <summary>Whether the task produced a result.</summary>
    public bool Succeeded => Metrics is not null;
}

/// <summary>The stages, tasks and costs of the job that an action ran.</summary>
/// <param name="Number">The number of the job in its context, from 0.</param>
/// <param name="Action">The action that asked for it: <c>collect</c>, <c>count</c>.</param>
/// <param name="Rdd">The dataset that it was called on.</param>
/// <param name="Stages">The stages of its lineage.</param>
/// <param name="Tasks">The tasks in the order in which they ended.</param>
/// <param name="Start">When it began, since the context was made.</param>
/// <param name="End">When it ended.</param>
public sealed record JobReport(
    int Number,
    string Action,
    Rdd Rdd,
    IReadOnlyList<StageReport> Stages,
    IReadOnlyList<TaskReport> Tasks,
    TimeSpan Start,
    TimeSpan End)
{
    /// <summary>The job's duration.</summary>
    public TimeSpan Elapsed => End - Start;

    /// <summary>The bytes that went through shuffles.</summary>
    public long ShuffledBytes => SumMetric(metrics => metrics.ShuffleBytesWritten);

    /// <summary>The records that went through shuffles.</summary>
    public long ShuffledRecords => SumMetric(metrics => metrics.ShuffleRecordsWritten);

    /// <summary>The bytes read from files and collections.</summary>
    public long SourceBytes => SumMetric(metrics => metrics.SourceBytes);

    /// <summary>The records that went through functions, counted once per function.</summary>
    public long Records => SumMetric(metrics => metrics.Records);

    /// <summary>
    /// The number of a dataset's partitions that were computed, without failed attempts.
    /// </summary>
    public int CountComputedPartitions(Rdd rdd) =>
        Tasks.Sum(task => task.Metrics?.Computed.Count(partition => partition.Rdd == rdd.Id) ?? 0);

    private long SumMetric(Func<TaskMetrics, long> value) =>
        Tasks.Sum(task => task.Metrics is { } metrics ? value(metrics) : 0);
}
