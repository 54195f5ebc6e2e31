using System.Runtime.ExceptionServices;

namespace Workbook.Data;

/// <summary>Runs workers side by side, each on its own thread.</summary>
internal static class AllCores
{
    /// <summary>
    /// Starts the workers, and waits for all of them. If a worker throws, the others are asked to
    /// stop, and the first exception is thrown here. A browser has no threads and runs only worker
    /// 0, so each worker must take tasks until none is left.
    /// </summary>
    /// <param name="workers">The number of threads.</param>
    /// <param name="work">Gets the worker's number, from 0, and the signal to stop.</param>
    /// <param name="cancel">Asks all workers to stop.</param>
    /// <param name="stackBytes">The size of each thread's stack; 0 means the default.</param>
    public static void Run(
        int workers, Action<int, CancellationToken> work, CancellationToken cancel, int stackBytes = 0)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        Exception? failure = null;
        if (OperatingSystem.IsBrowser())
        {
            RunWorker(worker: 0);
        }
        else
        {
            var threads = Enumerable.Range(0, workers)
                .Select(worker => new Thread(() => RunWorker(worker), stackBytes) { IsBackground = true })
                .ToList();
            threads.ForEach(thread => thread.Start());
            threads.ForEach(thread => thread.Join());
        }

        if (failure is not null) ExceptionDispatchInfo.Throw(failure);

        void RunWorker(int worker)
        {
            try
            {
                work(worker, stop.Token);
            }
            catch (Exception error)
            {
                // Only the first failure counts, because it makes the other workers stop.
                Interlocked.CompareExchange(ref failure, error, comparand: null);
                stop.Cancel();
            }
        }
    }
}
