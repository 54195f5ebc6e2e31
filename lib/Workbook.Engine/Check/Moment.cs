using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>An event that a picture must show, however routine it is.</summary>
/// <param name="Record">The event. Any record of a message stands for its whole arrow.</param>
/// <param name="Sentence">Its numbered caption; empty for none.</param>
/// <param name="Accent">Its emphasis in the picture.</param>
internal sealed record Moment(TraceRecord Record, string Sentence, Accent Accent = Accent.Strong)
{
    /// <summary>
    /// The events that the view explains, or else those that the violation explains.
    /// </summary>
    public static List<Moment> Explained(Simulation run, Violation? violation = null) =>
        Explained(run, run.View.Explains) is [_, ..] moments ? moments
        : violation?.Explains is { } explains ? Explained(run, explains)
        : [];

    private static List<Moment> Explained(Simulation run, Func<TraceRecord, string?> explains) =>
    [
        .. run.Trace.Records.Where(record => record.Time.SinceStart >= run.View.Begins)
            .Select(record => new Moment(record, explains(record) ?? ""))
            .Where(moment => moment.Sentence.Length > 0)
            .DistinctBy(moment => moment.Sentence),
    ];

    /// <summary>
    /// The event that broke the promise. There is none when something merely failed to happen.
    /// </summary>
    public static TraceRecord? Fatal(ScenarioRun scenario)
    {
        var run = scenario.Run;
        if (scenario.Broken?.IsLiveness ?? run.Failure?.IsLiveness ?? !scenario.IsSafety) return null;
        var end = scenario.SeenBy?.Invoke() ?? (run.Failure?.Time ?? run.Now).SinceStart;
        return Last(run, record => record is { Node.Name: not null, Kind: not TraceKind.Dropped }
            && record.Time.SinceStart <= end
            && run.View.IsFatal(record));
    }

    /// <summary>The message that set off the fatal event, if a message did.</summary>
    public static IEnumerable<Moment> Culprit(Simulation run, TraceRecord? fatal) =>
        fatal is { } effect && Trigger(run, effect) is { Kind: TraceKind.Delivered } arrival
            ? [new(arrival, "", Accent.Culprit)]
            : [];

    /// <summary>The last arrival, timer or fault on the event's machine, up to the event.</summary>
    public static TraceRecord? Trigger(Simulation run, TraceRecord effect) => Last(run, record =>
        record.Index <= effect.Index
        && record.Node == effect.Node
        && record.Kind is TraceKind.Delivered or TraceKind.Timer or TraceKind.Fault);

    public static TraceRecord? Last(Simulation run, Func<TraceRecord, bool> matches) =>
        run.Trace.Records.Where(matches).Select(record => (TraceRecord?)record).LastOrDefault();
}
