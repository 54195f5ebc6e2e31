using System.Diagnostics;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Lets a watchdog on another thread see a run, and stop it.</summary>
internal sealed class WatchdogHandle
{
    private volatile Harness? _harness;
    private volatile bool _isStopped;

    /// <summary>The harness of the current run; null between runs.</summary>
    public Harness? Harness => _harness;

    public bool IsStopped => _isStopped;

    /// <summary>The place of a cell's loop that was ended; null if none was.</summary>
    public string? LoopPlace { get; private set; }

    public void BeginRun(Harness harness) => _harness = harness;

    public void EndRun() => _harness = null;

    /// <summary>The run ends at its next event, or in the next check of a cell's loop.</summary>
    public void Stop() => _isStopped = true;

    public void EndLoopIfStopped()
    {
        if (!_isStopped) return;
        LoopPlace ??= CodePlace.Locate(new StackTrace(fNeedFileInfo: true));
        ThrowIfStopped();
    }

    public void ThrowIfStopped()
    {
        if (_isStopped) throw new OperationCanceledException("The run was given up.");
    }
}
