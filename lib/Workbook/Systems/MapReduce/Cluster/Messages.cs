using Workbook.Data;
using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>Worker → coordinator: what is this job?</summary>
public sealed record AskJob : Message, IRequest<JobDescription>;

/// <summary>Coordinator → worker: the description of the job.</summary>
/// <param name="Splits">The input, M splits.</param>
/// <param name="Reducers">The number of reduce tasks, R.</param>
public sealed record JobDescription(IReadOnlyList<Split> Splits, int Reducers) : Message
{
    /// <summary>
    /// The number of earlier jobs on a simulated cluster, whose messages may still be under way.
    /// </summary>
    public int Number { get; init; }
}

/// <summary>
/// Worker → coordinator: I have a free slot. Answered by <see cref="RunMap"/>,
/// <see cref="RunReduce"/> or <see cref="JobIsDone"/>, as soon as one applies.
/// </summary>
/// <param name="Kind">The kind of task that the slot can run.</param>
/// <param name="Session">
/// The number of this worker process. A restarted worker has a higher one.
/// </param>
public sealed record RequestTask(TaskKind Kind, long Session) : Message
{
    /// <summary>The number of the job that the worker works for.</summary>
    public int Job { get; init; }
}

/// <summary>Coordinator → worker: run this map task.</summary>
/// <param name="Map">0 to M − 1.</param>
/// <param name="Attempt">A number that identifies this execution within the job.</param>
/// <param name="IsLocal">Whether the worker has a copy of the split on its own disk (§3.4).</param>
public sealed record RunMap(int Map, int Attempt, bool IsLocal) : Message;

/// <summary>Coordinator → worker: run this reduce task.</summary>
/// <param name="Reduce">0 to R − 1.</param>
/// <param name="Attempt">A number that identifies this execution within the job.</param>
public sealed record RunReduce(int Reduce, int Attempt) : Message;

/// <summary>Coordinator → worker: the job is over, so you may exit.</summary>
public sealed record JobIsDone : Message;

/// <summary>Worker → coordinator: the map task's segments are on my disk.</summary>
public sealed record MapFinished(int Map, int Attempt, long Session) : Message, IRequest<Noted>;

/// <summary>
/// Worker → coordinator: my reduce task has all its input, and no longer needs the map outputs.
/// </summary>
public sealed record ReduceHasInput(int Reduce, int Attempt, long Session) : Message;

/// <summary>Worker → coordinator: the reduce task's output file is in place.</summary>
public sealed record ReduceFinished(int Reduce, int Attempt, long Session) : Message, IRequest<Noted>;

/// <summary>
/// Worker → coordinator: the task failed, for example because the job's function threw.
/// </summary>
public sealed record TaskFailed(TaskKind Kind, int Task, string Reason) : Message, IRequest<Noted>;

/// <summary>Coordinator → worker: I acknowledge your report.</summary>
public sealed record Noted : Message;

/// <summary>
/// Worker → coordinator: send me your list of finished maps, from the given index on.
/// </summary>
public sealed record AskMapOutputs(int From) : Message, IRequest<MapOutputs>;

/// <summary>Coordinator → worker: the answer to <see cref="AskMapOutputs"/>.</summary>
/// <param name="Outputs">The finished maps from the requested index on.</param>
public sealed record MapOutputs(IReadOnlyList<MapOutput> Outputs) : Message;

/// <summary>The worker process that holds a finished map task's segments.</summary>
public readonly record struct MapOutput(int Map, NodeId Worker, long Session);

/// <summary>Worker → worker: give me segment r of your map m.</summary>
public sealed record FetchSegment(int Map, int Reduce, long Session) : Message, IRequest<FetchedSegment>;

/// <summary>
/// Worker → worker: the requested segment, or no bytes if the sender does not have it (any more).
/// </summary>
public sealed record FetchedSegment(int Map, int Reduce, byte[]? Bytes) : Message
{
    public override long WireBytes() => Bytes?.Length ?? 0;
}

/// <summary>Coordinator → worker: are you there? (§3.3). Answered by <see cref="Pong"/>.</summary>
public sealed record Ping : Message;

/// <summary>Worker → coordinator: I am.</summary>
public sealed record Pong(long Session) : Message;
