using Workbook.MapReduce.Cluster;
using Workbook.Sim;

namespace Workbook.MapReduce;

/// <summary>The sentences of <see cref="MapReduceStage"/>: what has happened, and why.</summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="maps">The number of map tasks.</param>
internal sealed class MapReduceStageExplanation(MapReduceCluster cluster, int maps)
{
    private readonly HashSet<(string Sentence, MapReduceCoordinator Job)> _said = [];

    private Simulation Run => cluster.Run;

    private MapReduceCoordinator Coordinator => cluster.Coordinator;

    public string? Explain(TraceRecord record) => record switch
    {
        { Kind: TraceKind.Sent, Message: RunMap order } => Assigned(Coordinator.Attempts[order.Attempt]),
        { Kind: TraceKind.Sent, Message: RunReduce order } => Assigned(Coordinator.Attempts[order.Attempt]),
        { Kind: TraceKind.Delivered, Message: RunMap } =>
            PerJob("Each map task reads one file, and makes a pair such as (a,1) for every word in it."),
        { Kind: TraceKind.Sent, Message: MapFinished } =>
            PerJob("The pairs stay on the worker's own disk. The coordinator only learns where they are."),
        { Kind: TraceKind.Sent, Message: FetchSegment } =>
            PerJob("Two reduce tasks fetch the pairs: one collects every a, the other every b and c. "
                + "This is the shuffle."),
        { Kind: TraceKind.Sent, Message: ReduceHasInput } =>
            PerJob(Run.Process<DataWorker>(record.Node).Input?.Maps < maps
                ? "A reduce task starts to add up, although it lacks the pairs of some map tasks."
                : "Once a reduce task has its pairs from all three map tasks, it adds up the ones for each word."),
        { Event: WorkerPresumedDead dead } => Noticed(dead.Worker, dead.HasRestarted),
        { Event: WorkerReturned back } => $"{back.Worker} answers again: it was not dead.",
        { Event: NodeRestarted } when record.Node == MapReduceCluster.CoordinatorId =>
            "A new coordinator knows nothing of earlier work, so the job starts from the beginning.",
        { Event: NodeRestarted } when Coordinator.Attempts.Count > 0 =>
            $"{record.Node} boots again, as a new worker without any of its old pairs.",
        _ when SecondReport(record) is { } map => PerJob($"{record.Peer} reports map {map}, which is already done. "
            + $"The coordinator {(cluster.Rules.FirstCompletionOnly ? "ignores that" : "accepts both results")}."),
        _ when Reported(record) is { } attempt && HasOvertaken(attempt) => PerJob(
            $"{record.Peer}'s backup of map {attempt.Task} is the first to report, so the job can use its pairs."),
        { Kind: TraceKind.Dropped, Message: FetchSegment } when Run[record.Node].IsUp && Run[record.Peer].IsUp =>
            PerJob("A request for pairs is lost. The reduce task will ask again, until it has them all."),
        _ => null,
    };

    /// <summary>The map task that has just been reported by a second worker, if any.</summary>
    public int? SecondReport(TraceRecord record) =>
        Reported(record) is { Outcome: AttemptOutcome.TooLate } attempt ? attempt.Task : null;

    public IEnumerable<TaskAttempt> AttemptsAt(TaskKind kind, int task) =>
        Coordinator.Attempts.Where(attempt => attempt.Kind == kind && attempt.Task == task);

    /// <summary>Whether a backup has finished before the attempt that it backs up.</summary>
    public bool HasOvertaken(TaskAttempt attempt) => attempt is { IsBackup: true, Outcome: AttemptOutcome.Completed }
        && AttemptsAt(attempt.Kind, attempt.Task)
            .Any(other => other.Outcome == AttemptOutcome.Running && Run[other.Worker].IsUp);

    private string? Assigned(TaskAttempt attempt)
    {
        var isPointless = attempt.Outcome == AttemptOutcome.Lost
            || (attempt.IsBackup && Run.UnderWay().Any(delivery => delivery.Message is ReduceFinished));
        if (isPointless) return null;
        var task = $"{attempt.Kind} {attempt.Task}";
        if (attempt.IsBackup) return $"{task} is taking long, so {attempt.Worker} runs it too, as a backup task.";
        return AttemptsAt(attempt.Kind, attempt.Task).LastOrDefault(other => other.Number < attempt.Number) switch
        {
            null => null,
            { Outcome: AttemptOutcome.OutputLost } lost =>
                $"{task} was done, but its pairs are on {lost.Worker}'s disk, so {attempt.Worker} runs it again.",
            _ => $"{task} starts again on {attempt.Worker}.",
        };
    }

    private string Noticed(NodeId worker, bool hasRestarted)
    {
        var isStranded = !cluster.Rules.RerunCompletedMaps && Coordinator.Attempts.Any(
            attempt => attempt.Outcome == AttemptOutcome.OutputLost && attempt.Worker == worker);
        var sentence = hasRestarted
            ? $"The coordinator notices that {worker} has rebooted."
            : $"{worker} stays silent, so it counts as dead.";
        return sentence + (isStranded ? " Nobody makes its pairs again, so a reduce task may wait forever." : "");
    }

    /// <summary>The map attempt of this job whose report has just arrived, if any.</summary>
    private TaskAttempt? Reported(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: MapFinished report }
        && Coordinator.Attempts.ElementAtOrDefault(report.Attempt) is { } attempt
        && (attempt.Worker, attempt.Session) == (record.Peer, report.Session) ? attempt : null;

    /// <summary>Each job has a new coordinator, and hears each sentence once.</summary>
    private string? PerJob(string sentence) => _said.Add((sentence, Coordinator)) ? sentence : null;
}
