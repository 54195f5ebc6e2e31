namespace Workbook.Labs;

/// <summary>The handle through which another thread watches a run, and stops it.</summary>
internal sealed class Stage
{
    private volatile Harness? _harness;
    private volatile bool _isStopped;

    /// <summary>The harness that is played on now.</summary>
    public Harness? Harness => _harness;

    public bool IsStopped => _isStopped;

    public void Enter(Harness harness) => _harness = harness;

    public void Leave() => _harness = null;

    /// <summary>The run ends at its next event, should it ever come to one.</summary>
    public void Stop() => _isStopped = true;

    public void ThrowIfStopped()
    {
        if (_isStopped) throw new OperationCanceledException("The run was given up.");
    }
}
