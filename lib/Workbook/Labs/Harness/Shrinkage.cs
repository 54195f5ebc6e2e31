namespace Workbook.Labs;

/// <summary>The state that all runs share while one failing run is shrunk.</summary>
/// <param name="failure">The failure that a smaller run must still show.</param>
/// <param name="events">The events of the run that failed.</param>
internal sealed class Shrinkage(LabFailure failure, long events)
{
    // A safety failure's picture is worth some time. For a liveness failure, each attempt also
    // needs a run that passes, and the picture shows little.
    private readonly long _most = failure.IsCertain ? 1_000_000 : 150_000;

    private long _played;

    /// <summary>
    /// The events of the smallest run so far. Left-out steps may also let a test go on for longer;
    /// that is not smaller.
    /// </summary>
    public long Smallest { get; private set; } = events;

    /// <summary>Whether enough has been played; a picture need not be perfect.</summary>
    public bool IsOver => _played > _most;

    /// <summary>Begins a new search, from a run with this many events.</summary>
    public void Restart(long size) => (Smallest, _played) = (size, 0);

    /// <summary>Whether the run fails in the same way, and is not longer.</summary>
    public bool Accepts(LabRun run)
    {
        _played += run.Scenario.Run.Events;
        return run.Failure?.Kind == failure.Kind && run.Scenario.Run.Events <= Smallest;
    }

    public void Played(LabRun run) => _played += run.Scenario.Run.Events;

    public void Took(LabRun run) => Smallest = run.Scenario.Run.Events;
}
