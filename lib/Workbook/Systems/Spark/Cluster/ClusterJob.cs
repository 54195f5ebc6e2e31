using Workbook.Sim;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Cluster;

/// <summary>One attempt at a task, on a worker.</summary>
internal sealed record Attempt(
    long Number, ClusterJob Job, StageTask Task, WorkerState Worker, long Session, Instant Start);

/// <summary>
/// One job on the cluster: its progress, the outcome of every attempt, and its end.
/// </summary>
/// <param name="board">The job's tasks.</param>
/// <param name="maxAttempts">The maximum number of attempts per task.</param>
/// <param name="cancel">Stops the job.</param>
internal sealed class ClusterJob(JobBoard board, int maxAttempts, CancellationToken cancel)
{
    private readonly List<AttemptOutcome> _outcomes = [];
    private readonly Dictionary<StageTask, int> _attemptCountByTask = [];
    private readonly Dictionary<StageTask, Instant> _readyTimeByTask = [];
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (StageTask Task, Exception Cause)? _failure;

    public JobBoard Board => board;

    public CancellationToken Cancel => cancel;

    /// <summary>The reason why the job failed. Null while it may still succeed.</summary>
    public Exception? Failure => _failure?.Cause;

    public bool IsOver => _completion.Task.IsCompleted;

    /// <summary>Completes when the job succeeds or fails.</summary>
    public Task Completion => _completion.Task;

    /// <summary>
    /// The tasks that can start. Tasks after a failed task are left out, because nobody needs their
    /// results.
    /// </summary>
    public IEnumerable<StageTask> FindReadyTasks() =>
        board.FindReadyTasks().Where(task => _failure is not { } failure || task.IsBefore(failure.Task));

    /// <summary>The time when a task became ready. The first call records it.</summary>
    public Instant GetOrRecordReadyTime(StageTask task, Instant now)
    {
        _readyTimeByTask.TryAdd(task, now);
        return _readyTimeByTask[task];
    }

    /// <summary>Records the start of an attempt.</summary>
    /// <returns>False if the task has used up its attempts, which fails the job.</returns>
    public bool TryStartAttempt(StageTask task)
    {
        _readyTimeByTask.Remove(task);
        _attemptCountByTask[task] = _attemptCountByTask.GetValueOrDefault(task) + 1;
        if (_attemptCountByTask[task] > maxAttempts)
        {
            GiveUp(
                $"Partition {task.Partition} of {task.Stage.Rdd.Label} or its output was lost "
                + $"in all {maxAttempts} attempts: "
                + "have workers crash less often, heal the network between them, or checkpoint. "
                + "On a slow network, raise the cluster's LostAfter and RpcTimeout.");
            return false;
        }

        board.Start(task);
        return true;
    }

    public void CompleteAttempt(Attempt attempt, TaskFinished report, Instant now)
    {
        if (IsOver) return;
        report.Context.CommitUpdates();
        board.Complete(attempt.Task, attempt.Worker.Name, report.Result);
        RecordOutcome(attempt, report.Context.Metrics, now);
        if (board.IsFinished) _completion.TrySetResult();
        EndIfFailureIsFinal();
    }

    /// <summary>Records an attempt that failed because its worker or an input was lost.</summary>
    public void AbandonAttempt(Attempt attempt, Instant now)
    {
        if (IsOver) return;
        board.Abandon(attempt.Task);
        RecordOutcome(attempt, metrics: null, now);
        EndIfFailureIsFinal();
    }

    /// <summary>
    /// Records that a function of the program threw. Of two failures, the job reports the one that
    /// a single core would reach first.
    /// </summary>
    public void FailAttempt(Attempt attempt, Exception cause, Instant now)
    {
        if (IsOver) return;
        var isEarliest = _failure is null || attempt.Task.IsBefore(_failure.Value.Task);
        if (isEarliest) _failure = (attempt.Task, cause);
        AbandonAttempt(attempt, now);
    }

    /// <summary>Whether faults have ended the job, and not an error in its code.</summary>
    public bool HasGivenUp { get; private set; }

    /// <summary>Ends the job now, because faults keep it from finishing.</summary>
    public void GiveUp(string reason)
    {
        HasGivenUp = !IsOver;
        Fail(new SparkException(reason));
    }

    /// <summary>Ends the job now, even if tasks are still running.</summary>
    public void Fail(Exception cause)
    {
        if (IsOver) return;
        _failure = (Task: default, Cause: cause);
        _completion.TrySetResult();
    }

    /// <summary>The job's report. Its times count from <paramref name="contextStart"/>.</summary>
    public JobReport CreateReport(Instant contextStart, Instant start, Instant end)
    {
        var stages = board.Stages.Select(stage => new StageReport(
            stage.Number,
            stage.Rdd,
            Tasks: _outcomes.Count(outcome => outcome.Task.Stage == stage && outcome.Metrics is not null),
            EndsInShuffle: stage.Shuffle is not null));
        var tasks = _outcomes.Select(outcome => outcome.ToReport(contextStart));
        var job = board.Job;
        return new JobReport(
            job.Number, job.Action, job.Rdd, [.. stages], [.. tasks], start - contextStart, end - contextStart);
    }

    private void RecordOutcome(Attempt attempt, TaskMetrics? metrics, Instant now) =>
        _outcomes.Add(new(attempt.Task, attempt.Worker.Name, attempt.Start, now, metrics));

    /// <summary>A failure is final once no earlier task is running or ready.</summary>
    private void EndIfFailureIsFinal()
    {
        if (_failure is not { } failure || IsOver) return;
        var isEarlierTaskRunning = board.RunningTasks.Any(task => task.IsBefore(failure.Task));
        if (!isEarlierTaskRunning && !FindReadyTasks().Any()) _completion.TrySetResult();
    }

    /// <summary>An attempt that has ended. It has no metrics if it has failed.</summary>
    private sealed record AttemptOutcome(
        StageTask Task, string Machine, Instant StartTime, Instant EndTime, TaskMetrics? Metrics)
    {
        public TaskReport ToReport(Instant contextStart) =>
            new(Task.Stage.Number, Task.Partition, Machine, StartTime - contextStart, EndTime - contextStart, Metrics);
    }
}
