using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Workbook.Cells;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Reports the exceptions of background work under the cell that started the work. The process goes
/// on, so the reader keeps the variables.
/// </summary>
internal sealed class BackgroundErrors
{
    /// <summary>
    /// The number of calls of <see cref="SearchFailedTasks"/> that collect garbage after an
    /// exception. One may be too few, because a task can still be referenced just after it fails.
    /// </summary>
    private const int SearchesInEditor = 3;

    /// <summary>The pause after a search grows by this multiple of the search's duration.</summary>
    private const int DelayPerSearchTime = 10;
    private static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// The cell in which each exception was thrown. It is recorded at the throw, because the
    /// handlers for unhandled exceptions run where the cell is no longer known.
    /// </summary>
    private readonly ConditionalWeakTable<Exception, CellSink> _sinksByException = [];

    private readonly ConcurrentQueue<(CellSink Sink, ErrorOutput Error)> _unobservedErrors = [];
    private readonly Lock _searchLock = new();
    private int _searchesPerThrow = 1;
    private volatile int _searchesLeft;

    /// <summary>Takes over the handlers of the whole process.</summary>
    internal BackgroundErrors()
    {
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) => RecordThrow(thrown.Exception);
        TaskScheduler.UnobservedTaskException += (_, unobserved) => QueueUnobserved(unobserved.Exception);
        ExceptionHandling.SetUnhandledExceptionHandler(ReportUncaught);
    }

    /// <summary>
    /// Searches between cells, too. Only editors want that: a rendered page must not depend on
    /// the time of a search.
    /// </summary>
    internal void KeepSearching()
    {
        var previous = Interlocked.Exchange(ref _searchesPerThrow, SearchesInEditor);
        var isAlreadySearching = previous == SearchesInEditor;
        if (isAlreadySearching) return;
        _ = SearchForeverAsync();
    }

    /// <summary>
    /// Reports the failed tasks that nobody can await any more. Only the garbage collector knows
    /// them, so it runs if an exception was thrown lately.
    /// </summary>
    internal void SearchFailedTasks()
    {
        lock (_searchLock)
        {
            if (_searchesLeft > 0)
            {
                _searchesLeft--;
                GC.Collect();
                // A cell's finalizer that never returns must not stop the notebook.
                var finalizers = new Thread(GC.WaitForPendingFinalizers) { IsBackground = true };
                finalizers.Start();
                finalizers.Join(TimeSpan.FromSeconds(5));
            }

            var failures = new List<(CellSink Sink, ErrorOutput Error)>();
            while (_unobservedErrors.TryDequeue(out var failure)) failures.Add(failure);
            foreach (var (sink, error) in failures.OrderBy(failure => $"{failure.Error}", StringComparer.Ordinal))
                sink.ReportError(error, isUncaught: false);
        }
    }

    private async Task SearchForeverAsync()
    {
        var delay = MinDelay;
        while (true)
        {
            await Task.Delay(delay);
            var start = Stopwatch.GetTimestamp();
            SearchFailedTasks();
            delay = MinDelay + (DelayPerSearchTime * Stopwatch.GetElapsedTime(start));
        }
    }

    private void RecordThrow(Exception thrown)
    {
        // A synchronization context means a simulation, which reports its nodes' exceptions itself.
        if (SynchronizationContext.Current is not null || CurrentSink.CallerSink is not CellSink sink) return;
        // Recording it would need memory, and throw again.
        if (thrown is OutOfMemoryException) return;
        _sinksByException.AddOrUpdate(thrown, sink);
        if (thrown is not OperationCanceledException) _searchesLeft = _searchesPerThrow;
    }

    /// <summary>Libraries abandon tasks on purpose, so only the reader's own code counts.</summary>
    private void QueueUnobserved(AggregateException unobserved)
    {
        foreach (var thrown in unobserved.Flatten().InnerExceptions)
        {
            if (thrown is OperationCanceledException) continue;
            if (!_sinksByException.TryGetValue(thrown, out var sink)) continue;
            if (CellErrors.HasCellFrame(thrown)) _unobservedErrors.Enqueue((sink, CellErrors.From(thrown)));
        }
    }

    /// <summary>Returns whether the exception is handled, so that the process may go on.</summary>
    private bool ReportUncaught(Exception thrown)
    {
        if (Interruption.IsInterrupt(thrown)) return true;
        var sink = _sinksByException.TryGetValue(thrown, out var thrower) ? thrower : (CellSink?)CurrentSink.Latest;
        sink?.ReportError(CellErrors.From(thrown), isUncaught: true);
        return sink is not null;
    }
}
