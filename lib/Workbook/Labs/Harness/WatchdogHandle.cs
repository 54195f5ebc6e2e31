namespace Workbook.Labs;

/// <summary>Lets a watchdog on another thread see a run, and stop it.</summary>
internal sealed class WatchdogHandle
{
    private volatile Harness? _harness;
    private volatile bool _isStopped;

    /// <summary>The harness of the current run; null between runs.</summary>
    public Harness? Harness => _harness;

    public bool IsStopped => _isStopped;

    public void BeginRun(Harness harness) => _harness = harness;

    public void EndRun() => _harness = null;

    /// <summary>The run ends at its next event, should it ever come to one.</summary>
    public void Stop() => _isStopped = true;

    public void ThrowIfStopped()
    {
        if (_isStopped) throw new OperationCanceledException("The run was given up.");
    }
}
