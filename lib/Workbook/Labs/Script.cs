using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Runs a test's <c>async</c> code in virtual time, on the run's only thread. It is not a node, so
/// it appears in no picture.
/// </summary>
internal sealed class Script(Simulation run) : SynchronizationContext
{
    /// <summary>Runs code whose <c>await</c>s come back here.</summary>
    public void Enter(Action code)
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            code();
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    }

    public Task Sleep(TimeSpan length)
    {
        var awake = new TaskCompletionSource();
        run.At((run.Now + length).SinceStart, () => Enter(awake.SetResult));
        return awake.Task;
    }

    /// <summary>
    /// An awaited task has completed in the middle of other code, perhaps a server's. The test
    /// continues after that code.
    /// </summary>
    public override void Post(SendOrPostCallback code, object? state) =>
        run.At(run.Now.SinceStart, () => Enter(() => code(state)));

    public override void Send(SendOrPostCallback code, object? state) =>
        throw new NotSupportedException("A test has one thread.");
}
