using System.Diagnostics;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Asks a cell's long call for its progress, and reports each change. A cell whose calls are all
/// over within two seconds reports nothing.
/// </summary>
/// <param name="report">Takes the new text, which is null when no long call runs.</param>
internal sealed class WorkProgress(Action<string?> report)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    private readonly Lock _lock = new();
    private readonly Stopwatch _clock = new();
    private TimeSpan _due = FirstDelay;
    private volatile Func<string>? _describe;
    private string? _reportedText;

    /// <summary>Follows a call until the result is disposed; null during another call.</summary>
    internal IDisposable? BeginWork(Func<string> describe)
    {
        // The many runs of an exploration must not wait for the lock.
        if (_describe is not null) return null;
        lock (_lock)
        {
            if (_describe is not null) return null;
            _describe = describe;
            _clock.Start();
            return new Work(this);
        }
    }

    internal void ReportIfDue()
    {
        lock (_lock)
        {
            if (_clock.Elapsed < _due) return;
            _due = _clock.Elapsed + Interval;
            try
            {
                var text = _describe?.Invoke();
                if (text != _reportedText) report(text);
                _reportedText = text;
            }
            catch (OutOfMemoryException)
            {
                // The cell has filled the memory, and will report that itself.
            }
        }
    }

    /// <summary>The cell has ended. Its background work shows no progress.</summary>
    internal void Close()
    {
        lock (_lock) _due = TimeSpan.MaxValue;
    }

    private sealed class Work(WorkProgress progress) : IDisposable
    {
        public void Dispose() => progress._describe = null;
    }
}
