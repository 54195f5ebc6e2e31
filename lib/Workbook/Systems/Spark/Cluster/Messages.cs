using Workbook.Sim;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;
using Workbook.Spark.Storage;

namespace Workbook.Spark.Cluster;

// All machines share this process, so messages carry functions and records by reference, and nobody
// changes them. Traces leave out internal members. A message delivers its blocks at once, and the
// task that fetched them is charged for the transfer (see TaskExecutor).

/// <summary>Worker → driver, again and again: I am here.</summary>
/// <param name="Session">
/// A number that the worker gets whenever it starts empty: at boot, and after
/// <see cref="StartOver"/>.
/// </param>
internal sealed record Heartbeat(long Session) : Message;

/// <summary>
/// Driver → worker: you were declared lost, and others do your work. Drop everything, and come back
/// in a new session.
/// </summary>
internal sealed record StartOver(long Session) : Message;

/// <summary>Driver → worker: run this. It is sent again until the worker answers.</summary>
/// <param name="Attempt">A number that is unique across all attempts at all tasks.</param>
/// <param name="Session">The worker's session that the task is meant for.</param>
/// <param name="Job">The job's number. The worker may drop the map outputs of earlier jobs.</param>
/// <param name="Stage">The number of the task's stage.</param>
/// <param name="Partition">The task's partition.</param>
[InProcess]
internal sealed record LaunchTask(long Attempt, long Session, int Job, int Stage, int Partition)
    : Message, IRequest<Launched>
{
    internal required StageTask Task { get; init; }

    internal required SparkJob WholeJob { get; init; }

    internal required TaskInputs Inputs { get; init; }

    internal required CancellationToken Cancel { get; init; }
}

/// <summary>Worker → driver: acknowledges a <see cref="LaunchTask"/>.</summary>
internal sealed record Launched : Message;

/// <summary>Worker → worker: send me the outputs of these map tasks.</summary>
[InProcess]
internal sealed record FetchBlocks(int Shuffle, IReadOnlyList<int> Maps) : Message, IRequest<Blocks>
{
    internal required WideDependency Dependency { get; init; }
}

/// <summary>Worker → worker: here they are; null for those that I do not have.</summary>
[InProcess]
internal sealed record Blocks(int Shuffle) : Message
{
    internal required IReadOnlyList<MapOutput?> Outputs { get; init; }
}

/// <summary>Worker → worker: I need a partition that you keep.</summary>
[InProcess]
internal sealed record FetchKept(int Rdd, int Partition) : Message, IRequest<KeptBlock>
{
    internal required Rdd Dataset { get; init; }
}

/// <summary>Worker → worker: the partition, or null if I no longer keep it.</summary>
[InProcess]
internal sealed record KeptBlock(int Rdd, int Partition, bool IsOnDisk) : Message
{
    internal required Block? Block { get; init; }
}

/// <summary>
/// Worker → driver: the outcome of an attempt. The worker repeats it until the driver answers.
/// </summary>
internal abstract record Report(long Attempt) : Message, IRequest<Noted>
{
    /// <summary>The workers that did not answer this task's fetches.</summary>
    internal IReadOnlyList<string> SilentWorkers { get; init; } = [];
}

/// <summary>Worker → driver: the task is done.</summary>
[InProcess]
internal sealed record TaskFinished(long Attempt) : Report(Attempt)
{
    /// <summary>The request that started the attempt, so that pictures can name the task.</summary>
    internal required LaunchTask Launch { get; init; }

    internal required TaskContext Context { get; init; }

    internal required object? Result { get; init; }

    /// <summary>
    /// The partitions that the worker has cached or evicted since its last report.
    /// </summary>
    internal required IReadOnlyList<CacheChange> CacheChanges { get; init; }

    /// <summary>Whether the task has computed a partition of a dataset.</summary>
    internal bool HasComputed(Rdd dataset) => Context.Metrics.Computed.Any(partition => partition.Rdd == dataset.Id);
}

/// <summary>Worker → driver: a function of the program threw.</summary>
[InProcess]
internal sealed record TaskFailed(long Attempt) : Report(Attempt)
{
    internal required Exception Exception { get; init; }
}

/// <summary>Worker → driver: an input of the task was not where you said.</summary>
[InProcess]
internal sealed record FetchFailed(long Attempt) : Report(Attempt)
{
    internal required IReadOnlyList<MissingInput> MissingInputs { get; init; }
}

/// <summary>Driver → worker: acknowledges a <see cref="Report"/>.</summary>
internal sealed record Noted : Message;

/// <summary>A partition that a worker has started or stopped keeping.</summary>
internal readonly record struct CacheChange(Rdd Rdd, int Partition, bool IsCached);

/// <summary>
/// An input that was not on the expected worker. It is either a map task's output, and then
/// <c>Shuffle</c> is set, or a cached partition, and then <c>CachedRdd</c> is set.
/// </summary>
internal sealed record MissingInput(string Holder, WideDependency? Shuffle, Rdd? CachedRdd, int Partition);
