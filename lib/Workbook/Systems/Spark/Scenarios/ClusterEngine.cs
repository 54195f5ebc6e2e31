using System.Runtime.ExceptionServices;
using Workbook.Sim;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Cluster;

/// <summary>
/// Runs jobs on a simulated cluster. An action advances virtual time until its job is over. A
/// task's result does not depend on which worker runs it, or when.
/// </summary>
internal sealed class ClusterEngine : IEngine
{
    private readonly SparkContext _context;
    private readonly SparkCluster _cluster;
    private readonly Instant _contextStart;
    private SparkDriver _driver = null!;
    private MapOutputTracker _outputTracker = null!;
    private CacheTracker _cacheTracker = null!;

    public ClusterEngine(SparkContext context, SparkCluster cluster)
    {
        _context = context;
        _cluster = cluster;
        cluster.BootMachines(BootDriver, context.Options);
        _contextStart = cluster.Run.Now;
    }

    private bool IsDriverPausedForGood =>
        _cluster.Run[SparkMachines.Driver].IsPaused && _cluster.Run.FaultsEnd <= _cluster.Run.Now;

    public int CountCachedPartitions(Rdd rdd) => _cacheTracker.CountPartitions(rdd);

    public void Forget(Rdd rdd)
    {
        _cacheTracker.Forget(rdd);
        foreach (var worker in _cluster.Workers)
        {
            if (_cluster.Run[worker].IsUp) _cluster.Run.Process<SparkWorker>(worker).Forget(rdd);
        }
    }

    public bool HasCheckpoint(Rdd rdd, int partition) => _cluster.Machines.Storage.HasCheckpoint(rdd, partition);

    public (IReadOnlyList<object?> Results, JobReport Report) Run(SparkJob job)
    {
        using var stop = LongWork.LinkInterrupt(_context.Options.Cancel);
        var cancel = stop.Token;
        if (!IsUp(_driver)) throw _cluster.CreateJobError(DescribeDriverCrash(job), _cluster.Run.Now);

        var clusterJob = BeginJob(job, cancel);
        var driver = _driver;
        var start = _cluster.Run.Now;
        try
        {
            bool ShouldStop() => clusterJob.IsOver || cancel.IsCancellationRequested || !IsUp(driver);
            var hasStopped = false;
            while (!hasStopped)
            {
                hasStopped = _cluster.Run.RunUntil(ShouldStop, 1.Hours());

                // A job may take any time. The driver ends a hopeless one, but not while paused.
                if (!hasStopped && IsDriverPausedForGood)
                    throw _cluster.CreateJobError($"{job.Action} on {job.Rdd.Label} has no result", start);
            }

            cancel.ThrowIfCancellationRequested();
            if (!clusterJob.IsOver) throw _cluster.CreateJobError(DescribeDriverCrash(job), start);
            if (clusterJob.HasGivenUp) throw _cluster.CreateJobError(clusterJob.Failure!.Message, start);
            return GetResults(clusterJob, start);
        }
        finally
        {
            EndJob(clusterJob);
        }
    }

    /// <summary>
    /// Runs a job for a process inside the simulation, which cannot advance time and so awaits the
    /// job. A crash of the driver ends the wait.
    /// </summary>
    public async Task<(IReadOnlyList<object?> Results, JobReport Report)> RunInSimulation(SparkJob job)
    {
        var clusterJob = BeginJob(job, _context.Options.Cancel);
        var start = _cluster.Run.Now;
        try
        {
            await clusterJob.Completion;
            return GetResults(clusterJob, start);
        }
        finally
        {
            EndJob(clusterJob);
        }
    }

    /// <summary>
    /// A restarted driver knows nothing about the workers' cached partitions and map outputs.
    /// </summary>
    private SparkDriver BootDriver()
    {
        _outputTracker = new MapOutputTracker();
        _cacheTracker = new CacheTracker();
        _driver = new SparkDriver(_cluster.Machines, _outputTracker, _cacheTracker);
        return _driver;
    }

    private bool IsUp(SparkDriver driver) => _cluster.Run[SparkMachines.Driver].Process == driver;

    private ClusterJob BeginJob(SparkJob job, CancellationToken cancel)
    {
        var board = new JobBoard(job, _outputTracker, _context.IsMaterialized);
        var clusterJob = new ClusterJob(board, _cluster.Options.MaxAttempts, cancel);
        _cluster.ScheduleJobCrashes(job.Number);
        _driver.BeginJob(clusterJob);
        return clusterJob;
    }

    private (IReadOnlyList<object?> Results, JobReport Report) GetResults(ClusterJob clusterJob, Instant start)
    {
        if (clusterJob.Failure is { } failure) ExceptionDispatchInfo.Throw(failure);
        return ([.. clusterJob.Board.Results], clusterJob.CreateReport(_contextStart, start, _cluster.Run.Now));
    }

    /// <summary>
    /// Stops the job from starting more tasks. A worker drops the job's map outputs when it gets a
    /// task of a later job.
    /// </summary>
    private void EndJob(ClusterJob clusterJob)
    {
        // This does nothing to a job that has ended by itself.
        clusterJob.Fail(new OperationCanceledException("The job is over."));
        foreach (var stage in clusterJob.Board.Stages)
        {
            if (stage.Shuffle is { } shuffle) _outputTracker.Forget(shuffle);
        }
    }

    private static string DescribeDriverCrash(SparkJob job) =>
        $"{job.Action} on {job.Rdd.Label} has no result, because the driver crashed";
}
