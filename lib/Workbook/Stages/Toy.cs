using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// A stage without machines or time. Its only move is a new input, such as a history that the
/// reader has dragged. Its <see cref="SystemStage.Introduction"/> explains the result.
/// </summary>
public abstract class Toy : SystemStage
{
    /// <inheritdoc/>
    protected internal abstract override StageView Picture { get; }

    /// <inheritdoc/>
    protected internal sealed override string VisibleMachines => "";

    /// <inheritdoc/>
    protected internal sealed override TimeSpan VirtualTimePerSecond => TimeSpan.Zero;

    /// <inheritdoc/>
    protected internal sealed override IEnumerable<(string Name, string Prevents)> Rules => [];

    /// <summary>Reads the inputs, and works out all that the stage shows.</summary>
    /// <exception cref="FormatException">An input makes no sense.</exception>
    protected abstract void Compute();

    internal sealed override ICluster Boot(Schedule schedule)
    {
        Compute();
        return new EmptyCluster(new Simulation(schedule));
    }

    private sealed record EmptyCluster(Simulation Run) : ICluster
    {
        public ReplayRecorder? Recorder => null;

        public string? UnrecoverableReason => null;

        public ScenarioRun RunToCompletion(Action<Simulation> story) => Verdict();

        public ScenarioRun Verdict() => new(Message: null, Run);
    }
}
