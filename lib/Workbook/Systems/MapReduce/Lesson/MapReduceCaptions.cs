using Workbook.MapReduce.Cluster;
using Workbook.Sim;

namespace Workbook.MapReduce;

/// <summary>The sentences of <see cref="MapReduceStage"/>: what has happened, and why.</summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="flow">The words in that cluster.</param>
internal sealed class MapReduceCaptions(MapReduceCluster cluster, WordCountFlow flow)
{
    private readonly HashSet<(string Sentence, MapReduceCoordinator Job)> _usedSentences = [];

    private Simulation Run => cluster.Run;

    private MapReduceCoordinator Coordinator => cluster.Coordinator;

    public string? Explain(TraceRecord record) => record switch
    {
        { Kind: TraceKind.Sent, Message: RunMap order } => ExplainAssignment(Coordinator.Attempts[order.Attempt]),
        { Kind: TraceKind.Sent, Message: RunReduce order } => ExplainAssignment(Coordinator.Attempts[order.Attempt]),
        { Kind: TraceKind.Delivered, Message: RunMap } =>
            SayOnce("Each mapper reads one split, and makes the pair (word, 1) for every word in it."),
        { Kind: TraceKind.Sent, Message: MapFinished } =>
            SayOnce("The pairs stay on the mapper's own disk, and hash(word) % 2 picks their partition."),
        { Kind: TraceKind.Sent, Message: FetchSegment } =>
            SayOnce("Each reducer fetches its partition from every mapper. This is the shuffle."),
        { Kind: TraceKind.Sent, Message: ReduceHasInput } => SayOnce(ExplainReduceStart(record.Node)),
        { Event: OutputBegun begun } => SayOnce(begun.IsTemporary
            ? "A reducer writes its sums into a temporary file."
            : "A reducer writes straight into the output file, where anybody could read half of it."),
        { Event: TaskDone(TaskKind.Reduce, var reduce) } when cluster.Rules.AtomicRename =>
            SayOnce($"{record.Node} renames its whole file to mr-out-{reduce}."),
        { Event: NodeCrashed } => ExplainCrash(record.Node),
        { Event: WorkerPresumedDead dead } => ExplainPresumedDeath(dead.Worker, dead.HasRestarted),
        { Event: WorkerReturned comeback } => $"{comeback.Worker} answers again: it was not dead.",
        { Event: NodeRestarted } when record.Node == MapReduceCluster.CoordinatorId =>
            "A new coordinator knows nothing of earlier work, so the job starts from the beginning.",
        { Event: NodeRestarted } when Coordinator.Attempts.Count > 0 =>
            $"{record.Node} boots again, as a new worker without any of its old pairs.",
        { Kind: TraceKind.Delivered, Message: MapFinished report } => ExplainReport(report, record.Peer),
        { Kind: TraceKind.Dropped, Message: FetchSegment } when Run[record.Node].IsUp && Run[record.Peer].IsUp =>
            SayOnce("A request for pairs is lost. The reducer will ask again, until it has them all."),
        _ => null,
    };

    /// <summary>Whether a backup has finished while the first worker is still at work.</summary>
    public bool HasOvertaken(TaskAttempt attempt) =>
        attempt is { IsBackup: true, Outcome: AttemptOutcome.Completed }
        && AttemptsOf(attempt.Kind, attempt.Task).Any(IsStillWorking);

    private bool IsStillWorking(TaskAttempt attempt) =>
        attempt.Outcome == AttemptOutcome.Running && Run[attempt.Worker].IsUp && !HasResult(attempt);

    private IEnumerable<TaskAttempt> AttemptsOf(TaskKind kind, int task) =>
        Coordinator.Attempts.Where(attempt => attempt.Kind == kind && attempt.Task == task);

    private bool HasResult(TaskAttempt attempt)
    {
        if (attempt.Kind == TaskKind.Map)
            return flow.MapResults.Any(
                result => result.Worker.Self == attempt.Worker && result.MapTask == attempt.Task);
        return flow.ReduceExecutions.Any(execution =>
            execution.IsDone && execution.Worker.Self == attempt.Worker && execution.ReduceTask == attempt.Task);
    }

    private string ExplainReduceStart(NodeId reducer)
    {
        var lacksSplits = Run.Process<DataWorker>(reducer).Input?.FetchedMapCount < WordCountInput.SplitCount;
        return lacksSplits
            ? "A reducer starts to add up, although it lacks the pairs of some splits."
            : "Once a reducer has its pairs from all three splits, it adds up each pile.";
    }

    private string? ExplainCrash(NodeId machine)
    {
        // A machine that is already up again has only rebooted for a new job, which needs no
        // caption.
        if (Run[machine].IsUp) return null;

        var lastReduce = flow.ReduceExecutions.LastOrDefault(execution => execution.Worker.Self == machine);
        if (lastReduce is { IsDone: true })
            return $"{machine} crashes, but mr-out-{lastReduce.ReduceTask} is safe in the shared file system.";
        if (flow.MapResults.Any(result => result.Worker.Self == machine))
            return $"{machine} crashes, and nobody can fetch the pairs on its disk any more.";
        return null;
    }

    private string? ExplainAssignment(TaskAttempt attempt)
    {
        if (attempt.Outcome == AttemptOutcome.Lost) return null;

        // A backup is pointless if a reducer's report is already on its way.
        if (attempt.IsBackup && Run.ListInFlight().Any(delivery => delivery.Message is ReduceFinished)) return null;

        var task = $"{attempt.Kind} {attempt.Task}";
        if (attempt.IsBackup) return $"{task} is taking long, so {attempt.Worker} runs it too, as a backup task.";

        var previous = AttemptsOf(attempt.Kind, attempt.Task).LastOrDefault(other => other.Number < attempt.Number);
        return previous switch
        {
            null => null,
            { Outcome: AttemptOutcome.OutputLost } lost =>
                $"{task} was done, but its pairs are on {lost.Worker}'s disk, so {attempt.Worker} runs it again.",
            _ => $"{task} starts again on {attempt.Worker}.",
        };
    }

    private string ExplainPresumedDeath(NodeId worker, bool hasRestarted)
    {
        var isOutputLostForever = !cluster.Rules.RerunCompletedMaps && Coordinator.Attempts.Any(
            attempt => attempt.Outcome == AttemptOutcome.OutputLost && attempt.Worker == worker);
        var sentence = hasRestarted
            ? $"The coordinator notices that {worker} has rebooted."
            : $"{worker} stays silent, so it counts as dead.";
        return sentence + (isOutputLostForever ? " Nobody makes its pairs again, so a reducer may wait forever." : "");
    }

    private string? ExplainReport(MapFinished report, NodeId worker)
    {
        // The report may belong to an earlier job.
        var attempt = Coordinator.Attempts.ElementAtOrDefault(report.Attempt);
        if (attempt is null || attempt.Worker != worker || attempt.Session != report.Session) return null;

        var map = attempt.Task;
        if (attempt.Outcome == AttemptOutcome.TooLate)
        {
            var reaction = cluster.Rules.FirstCompletionOnly ? "ignores that" : "accepts both results";
            return SayOnce($"{worker} reports map {map}, which is already done. The coordinator {reaction}.");
        }

        if (!HasOvertaken(attempt)) return null;
        return SayOnce($"{worker}'s backup of map {map} is the first to report, so the job can use its pairs.");
    }

    /// <summary>Returns each sentence once per job. Each job has a new coordinator.</summary>
    private string? SayOnce(string sentence)
    {
        var isNew = _usedSentences.Add((sentence, Coordinator));
        return isNew ? sentence : null;
    }
}
