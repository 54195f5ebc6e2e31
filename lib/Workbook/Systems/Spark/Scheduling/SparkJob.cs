using Workbook.Data;

namespace Workbook.Spark.Scheduling;

/// <summary>The job of an action: a function to run on some partitions of a dataset.</summary>
internal abstract class SparkJob(string action, Rdd rdd, IReadOnlyList<int> partitions)
{
    /// <summary>The number of the job in its context, from 0.</summary>
    public int Number { get; } = rdd.Context.AllocateJobNumber();

    public string Action => action;

    public Rdd Rdd => rdd;

    /// <summary>The partitions that are asked for.</summary>
    public IReadOnlyList<int> Partitions => partitions;

    public abstract object? Run(int partition, TaskContext task);

    /// <summary>
    /// The size of a partition's result in bytes, for its transfer to the driver.
    /// </summary>
    public abstract long BytesOf(object? result);
}

/// <inheritdoc/>
internal sealed class SparkJob<T, TResult>(
    string action, Rdd<T> rdd, IReadOnlyList<int> partitions, Func<IEnumerable<T>, OperationScope, TResult> body)
    : SparkJob(action, rdd, partitions)
{
    private const int NullResultBytes = 64;

    public override object? Run(int partition, TaskContext task)
    {
        var scope = task.BeginScope(ScopeKind.Action, Number, Action, rdd, partition);
        return body(scope.Consume(rdd.Read(partition, task)), scope);
    }

    public override long BytesOf(object? result) => result switch
    {
        T[] records => RecordSize.Of<T>(records),
        TResult value => RecordSize.Of([value]),
        _ => NullResultBytes,
    };
}

/// <summary>Runs jobs, on this machine's threads or on the simulated cluster.</summary>
internal interface IEngine
{
    /// <summary>Runs a job to its end.</summary>
    /// <returns>One result per requested partition, in order, and the job's report.</returns>
    (IReadOnlyList<object?> Results, JobReport Report) Run(SparkJob job);

    /// <summary>The number of a dataset's partitions that are kept.</summary>
    int CountCachedPartitions(Rdd rdd);

    /// <summary>Drops a dataset's kept partitions.</summary>
    void Forget(Rdd rdd);

    bool HasCheckpoint(Rdd rdd, int partition);
}
