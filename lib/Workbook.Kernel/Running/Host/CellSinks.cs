using System.Collections.Concurrent;
using System.Diagnostics;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// The sinks of all cells that have run, and the updates of their values. A sink outlives its
/// cell, because background work may still use it.
/// </summary>
internal sealed class CellSinks
{
    // Updates of shown values are throttled to these rates. If a value changes again while its
    // update waits, only the latest update is sent.
    private const double UpdatesPerSecond = 500;
    private const double UpdateBytesPerSecond = 4 << 20;
    private static readonly TimeSpan SendInterval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<int, CellSink> _sinksByCellId = [];
    private readonly Dictionary<long, ValueUpdated> _updatesByValueId = [];
    private readonly Lock _updateLock = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private TimeSpan _updatesDue;
    private long _lastValueId;

    internal CellSinks(Action<HostReport> send, NotebookSettings settings)
    {
        Send = send;
        Settings = settings;
        // One loop flushes all output. If printing started a timer instead, a node that prints
        // would use a real timer, which a simulation reports as an error.
        _ = FlushForeverAsync();
    }

    internal Action<HostReport> Send { get; }

    internal NotebookSettings Settings { get; }

    /// <summary>Makes the sink of a cell that is about to run.</summary>
    internal CellSink Add(RunCell cell, CancellationToken interrupt)
    {
        var progress = new WorkProgress(text => Send(new ProgressChanged(text) { Cell = cell.Id }));
        var sink = new CellSink(cell.Id, this, new CellInput(cell.MayAsk, interrupt), progress);
        _sinksByCellId[cell.Id] = sink;
        return sink;
    }

    internal void DeliverLine(GiveLine input) =>
        _sinksByCellId.GetValueOrDefault(input.Cell)?.Input.AddLine(input.Line);

    /// <summary>A new number for a shown value.</summary>
    internal long CreateValueId() => Interlocked.Increment(ref _lastValueId);

    internal void QueueUpdate(ValueUpdated update)
    {
        lock (_updateLock)
        {
            _updatesByValueId[update.Id] = update;
            SendUpdates(evenIfEarly: false);
        }
    }

    /// <summary>Sends all output that waits.</summary>
    internal void Flush() => Flush(evenIfEarly: true);

    private async Task FlushForeverAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(SendInterval);
                Flush(evenIfEarly: false);
            }
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException)
        {
            // The runner is gone, and this process is about to end.
        }
    }

    private void Flush(bool evenIfEarly)
    {
        foreach (var (_, sink) in _sinksByCellId) sink.Flush();
        lock (_updateLock) SendUpdates(evenIfEarly);
    }

    private void SendUpdates(bool evenIfEarly)
    {
        if (_updatesByValueId.Count == 0) return;
        if (!evenIfEarly && _clock.Elapsed < _updatesDue) return;
        foreach (var update in _updatesByValueId.Values) Send(update);
        var bytes = _updatesByValueId.Values.Sum(update => DisplayAllowance.BytesOf(update.Data));
        var seconds = (_updatesByValueId.Count / UpdatesPerSecond) + (bytes / UpdateBytesPerSecond);
        _updatesDue = _clock.Elapsed + SendInterval + TimeSpan.FromSeconds(seconds);
        _updatesByValueId.Clear();
    }
}
