using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>An event of a run, with all that a replay needs and the trace doesn't keep.</summary>
/// <param name="RecordsEnd">The index of the first trace record after the event.</param>
/// <param name="Time">The time of the event, in case it has no record.</param>
/// <param name="View">The run's labels at that time.</param>
/// <param name="Handler">The class of the process that has received the event's message.</param>
/// <param name="Effects">Null for most events, because they change nothing that is shown.</param>
internal sealed record CapturedEvent(
    EventStory Story, long RecordsEnd, Instant Time, TraceView View, Type? Handler, EventEffects? Effects);

/// <summary>The changes that an event has made, beyond its messages.</summary>
internal sealed record EventEffects
{
    public IReadOnlyList<ReplayChange> Changes { get; init; } = [];

    public IReadOnlyList<ReplayVerdict> Verdicts { get; init; } = [];

    public IReadOnlyList<string> PrintedLines { get; init; } = [];

    /// <summary>The failure with which the run has ended.</summary>
    public string? Failure { get; init; }

    /// <summary>The lines of notebook cells that have run.</summary>
    public ReplaySource? CellSource { get; init; }

    /// <summary>The class of the first process that a restart has booted.</summary>
    public Type? BootedClass { get; init; }

    /// <summary>The sentence for an event with faults. It depends on the nodes of that time.</summary>
    public string? FaultText { get; init; }

    public IReadOnlyList<string> Restarted { get; init; } = [];

    /// <summary>The links that are cut now; null when they are the same as before.</summary>
    public IReadOnlyList<(string From, string To)>? Cuts { get; init; }
}
