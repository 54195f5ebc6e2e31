using Workbook.MapReduce.Cluster;

namespace Workbook.MapReduce.Real;

/// <summary>
/// A worker in its own process. It keeps answering messages while the job's functions run, however
/// long they take.
/// </summary>
internal sealed class LiveDataWorker(WorkerSettings settings, LiveTimes times) : DataWorker(settings)
{
    protected override TimeSpan Patience => times.Patience;

    protected override TimeSpan FetchPatience => times.Patience;

    protected override TimeSpan GiveUpAfter => times.GiveUpAfter;

    /// <summary>Whether the worker has received the job's description.</summary>
    public bool KnowsJob { get; private set; }

    protected override async Task Prepare(JobDescription job)
    {
        await base.Prepare(job);
        KnowsJob = true;
    }

    // Each function gets its own thread. In the small thread pool, two slow functions would block
    // the network code, and the worker would seem dead.
    protected override Task<T> Compute<T>(Func<T> function) =>
        Task.Factory.StartNew(function, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
