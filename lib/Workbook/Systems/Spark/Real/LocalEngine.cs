using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Workbook.Data;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;

namespace Workbook.Spark.Real;

/// <summary>
/// Runs jobs on this machine's threads. Results do not depend on the threads, because a task's
/// records depend only on its partition, and blocks are fetched in partition order.
/// </summary>
internal sealed class LocalEngine(SparkContext context) : IEngine
{
    private readonly LocalExecutor _executor = new(context.Options);
    private readonly MapOutputTracker _tracker = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    public int CountCachedPartitions(Rdd rdd) => _executor.CountCachedPartitions(rdd);

    public void Forget(Rdd rdd) => _executor.Forget(rdd);

    public bool HasCheckpoint(Rdd rdd, int partition) => _executor.HasCheckpoint(rdd, partition);

    public (IReadOnlyList<object?> Results, JobReport Report) Run(SparkJob job)
    {
        var start = _clock.Elapsed;
        var board = new JobBoard(job, _tracker, context.IsMaterialized);
        using var cancel = LongWork.LinkInterrupt(context.Options.Cancel);
        var run = new JobRun(this, board, cancel.Token);
        // The total is unknown, because a job skips the tasks whose results are cached.
        using var progress = LongWork.ShowProgress(
            () => $"job {job.Number} ({job.Action}), tasks done: {run.Tasks.Count:N0}");
        try
        {
            var usesAllCores = context.IsParallel || context.FirstOwnDataset is not null;
            var maxThreads = context.Options.Threads ?? (usesAllCores ? Environment.ProcessorCount : 1);
            var maxTasksPerStage = board.Stages.Max(stage => stage.Partitions.Count);
            run.Run(threads: Math.Min(maxThreads, maxTasksPerStage));
        }
        finally
        {
            RemoveShuffles(board);
        }

        var successesByStage = run.Tasks.Where(task => task.Succeeded).ToLookup(task => task.Stage);
        var stages = board.Stages.Select(stage => new StageReport(
            stage.Number, stage.Rdd, successesByStage[stage.Number].Count(), EndsInShuffle: stage.Shuffle is not null));
        var report = new JobReport(job.Number, job.Action, job.Rdd, [.. stages], run.Tasks, start, _clock.Elapsed);
        return ([.. board.Results], report);
    }

    /// <summary>Whether a stage may call a reader's functions, which expect one thread.</summary>
    private bool MustTakeTurns(Stage stage) =>
        context is { IsParallel: false, Options.Threads: null, FirstOwnDataset: { } firstOwn }
        && (stage.Shuffle?.Partitioner is not (null or HashPartitioner)
            || stage.WalkPipeline(isMaterialized: _ => false).Any(rdd => rdd.Id < firstOwn));

    /// <summary>
    /// Drops a job's map outputs. This is a separate method because the browser's runtime loses a
    /// method's variables if it optimizes a loop inside a <c>finally</c>.
    /// </summary>
    private void RemoveShuffles(JobBoard board)
    {
        foreach (var stage in board.Stages)
        {
            if (stage.Shuffle is { } shuffle) RemoveShuffle(shuffle);
        }
    }

    private void RemoveShuffle(WideDependency shuffle)
    {
        _tracker.Forget(shuffle);
        _executor.Remove(shuffle);
    }

    /// <summary>One running job. Each thread takes the next task until none is left.</summary>
    private sealed class JobRun(LocalEngine engine, JobBoard board, CancellationToken cancel)
    {
        private readonly object _lock = new();
        private readonly Lock _turn = new();
        private readonly List<TaskReport> _taskReports = [];
        private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        private Queue<StageTask> _readyTasks = [];

        /// <summary>
        /// The failure that a single thread would reach first, so that the error is always the
        /// same. The other tasks are stopped once no earlier task is running.
        /// </summary>
        private (StageTask Task, Exception Cause)? _failure;

        public IReadOnlyList<TaskReport> Tasks => _taskReports;

        public void Run(int threads)
        {
            using var stop = _stop;
            using var wakeOnStop = stop.Token.Register(WakeThreads);
            AllCores.Run(threads, RunTasks, cancel, TaskStack.SizeInBytes);
            cancel.ThrowIfCancellationRequested();
            if (_failure is { } failure) ExceptionDispatchInfo.Throw(failure.Cause);
        }

        private void WakeThreads()
        {
            lock (_lock) Monitor.PulseAll(_lock);
        }

        private void RunTasks(int worker, CancellationToken otherThreadFailure)
        {
            using var stopOnFailure = otherThreadFailure.Register(_stop.Cancel);
            while (WaitForTask() is { } task)
            {
                using var turn = engine.MustTakeTurns(task.Stage) ? _turn.EnterScope() : default;
                RunTask(task, $"thread {worker + 1}");
            }
        }

        /// <summary>
        /// Waits until a task is ready, and returns it. Null when the job is over.
        /// </summary>
        private StageTask? WaitForTask()
        {
            lock (_lock)
            {
                while (_failure is null && !board.IsFinished && !_stop.IsCancellationRequested)
                {
                    if (StartNextTask() is { } task) return task;
                    if (board.RunningTasks.Count == 0)
                        throw new InvalidOperationException(
                            $"The job {board.Job.Action} cannot go on, and is not done.");
                    Monitor.Wait(_lock);
                }

                return null;
            }
        }

        private StageTask? StartNextTask()
        {
            if (_readyTasks.Count == 0) _readyTasks = new Queue<StageTask>(board.FindReadyTasks());
            if (!_readyTasks.TryDequeue(out var task)) return null;
            board.Start(task);
            return task;
        }

        private void RunTask(StageTask task, string thread)
        {
            var start = engine._clock.Elapsed;
            var context = new TaskContext(engine._executor, _stop.Token);
            try
            {
                var result = task.Run(board.Job, context);
                lock (_lock) CompleteTask(task, result, context, CreateReport(context.Metrics));
            }
            catch (FetchFailedException)
            {
                // A cached partition was evicted after the task became ready. The board notices
                // that when it next walks the lineage.
                lock (_lock)
                {
                    board.Abandon(task);
                    _readyTasks.Clear();
                    _taskReports.Add(CreateReport(metrics: null));
                }
            }
            catch (Exception e)
            {
                lock (_lock)
                {
                    board.Abandon(task);
                    var isEarliest = _failure is null || task.IsBefore(_failure.Value.Task);
                    if (isEarliest && !_stop.IsCancellationRequested) _failure = (task, e);
                }
            }

            lock (_lock)
            {
                if (_failure is { } failure && !board.RunningTasks.Any(other => other.IsBefore(failure.Task)))
                    _stop.Cancel();
                Monitor.PulseAll(_lock);
            }

            TaskReport CreateReport(TaskMetrics? metrics) =>
                new(task.Stage.Number, task.Partition, thread, start, engine._clock.Elapsed, metrics);
        }

        private void CompleteTask(StageTask task, object? result, TaskContext context, TaskReport report)
        {
            var shuffle = task.Stage.Shuffle;
            context.CommitUpdates();
            if (shuffle is not null) engine._executor.StoreMapOutput(shuffle, task.Partition, (MapOutput)result!);
            board.Complete(task, report.Machine, result);
            _taskReports.Add(report);

            if (shuffle is null || !engine._tracker.IsComplete(shuffle)) return;
            foreach (var oldShuffle in board.FindUnneededShuffles().ToList()) engine.RemoveShuffle(oldShuffle);
        }
    }
}
