using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>A worker has finished a task, and is about to report it.</summary>
internal sealed record TaskDone(TaskKind Kind, int Task) : TraceEvent
{
    public override string Text => $"{(Kind == TaskKind.Map ? "map" : "reduce")} {Task} done";
}

/// <summary>
/// A reduce task starts to write its output, usually under a temporary name (§3.3).
/// </summary>
internal sealed record OutputBegun(int Reduce, string File, bool IsTemporary) : TraceEvent
{
    public override string Text => IsTemporary ? "writes a temporary file" : $"writes mr-out-{Reduce}";
}

/// <summary>The coordinator hears a second report of a map task that is done (§3.3).</summary>
internal sealed record DuplicateReported(bool IsAccepted) : TraceEvent
{
    public override string Text => $"{(IsAccepted ? "accepts" : "ignores")} the duplicate";
}

/// <summary>The coordinator gives up on a worker that is silent, or has restarted (§3.3).</summary>
internal sealed record WorkerPresumedDead(NodeId Worker, bool HasRestarted) : TraceEvent
{
    public override string Text => $"{Worker} is presumed dead ({(HasRestarted ? "restarted" : "silent")})";
}

/// <summary>The coordinator hears from a worker that it had given up on.</summary>
internal sealed record WorkerReturned(NodeId Worker) : TraceEvent
{
    public override string Text => $"{Worker} was not dead after all";
}

/// <summary>The coordinator's last state: the job is done, or has failed for this reason.</summary>
internal sealed record JobEnded(string? Failure) : TraceEvent
{
    public override string Text => Failure is null ? "done" : $"failed: {Failure}";
}

/// <summary>A worker's last state: it asks for no more tasks.</summary>
internal sealed record WorkerLeft : TraceEvent
{
    public override string Text => "gone home";
}
