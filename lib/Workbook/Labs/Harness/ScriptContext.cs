using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The synchronization context of a test's script. It runs that <c>async</c> code in virtual time,
/// on the run's only thread. It is not a node, so it appears in no picture.
/// </summary>
internal sealed class ScriptContext(Simulation run) : RunContext(run)
{
    protected override NodeId Owner => default;

    /// <summary>Runs code whose <c>await</c>s come back here.</summary>
    public void Enter(Action code)
    {
        using var scope = BeginScope();
        code();
    }

    public Task Sleep(TimeSpan length)
    {
        var completion = new TaskCompletionSource();
        Simulation.At((Simulation.Now + length).SinceStart, () => Enter(completion.SetResult));
        return completion.Task;
    }

    /// <summary>
    /// An awaited task has completed in the middle of other code, perhaps a server's. The test
    /// continues after that code.
    /// </summary>
    protected override void ScheduleContinuation(Action code) =>
        Simulation.At(Simulation.Now.SinceStart, () => Enter(code));
}
