using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The work behind a yes, added up over runs.</summary>
/// <param name="Events">The events that happened.</param>
/// <param name="Messages">The messages that arrived.</param>
/// <param name="Asked">
/// The operations that clients began, as far as the scenario records them.
/// </param>
/// <param name="Answered">The operations that were answered.</param>
/// <param name="Checks">The number of times that the properties were checked.</param>
/// <param name="Finished">The runs that no limit cut off.</param>
internal readonly record struct Exercised(
    long Events, long Messages, long Asked, long Answered, long Checks, long Finished)
{
    /// <summary>A call that leaves the simulation, in words; null if there is none.</summary>
    public string? RealWorldCall { get; init; }

    /// <summary>The reason why some run's history proves nothing; null if there is none.</summary>
    public string? HistoryGap { get; init; }

    /// <summary>The runs that have a history without such a gap.</summary>
    public long Histories { get; init; }

    /// <summary>The runs whose checker gave up.</summary>
    public long Undecided { get; init; }

    /// <summary>The messages that were sent.</summary>
    public long Sent { get; init; }

    /// <summary>The faults that were planned.</summary>
    public long Planned { get; init; }

    /// <summary>The planned faults that began before their run ended.</summary>
    public long Begun { get; init; }

    /// <summary>The reason why the runs prove nothing; null if they do.</summary>
    public string? Gap => this switch
    {
        { RealWorldCall: { } code } =>
            $"{code}, which a run cannot follow. Use Spawn, Now, Sleep, After, Call and Disk instead.",
        { Events: 0 } => "No event happened. Add nodes that do something, and call RunFor.",
        { Histories: 0, HistoryGap: { } gap } => gap,
        { Checks: 0 } =>
            "No property was checked. Call Always or Eventually before RunFor, or Judge or WithViolation after it.",
        { Asked: > 0, Answered: 0 } => "No operation was answered. Let the runs last longer, or plan fewer faults.",
        { Finished: 0 } => "Every run was cut off by a limit. Raise the limit, or make the scenario shorter.",
        { Sent: > 0, Messages: 0 } => "No message arrived. Let the runs last longer, or lose fewer messages.",
        { Planned: > 0, Begun: 0 } => "The runs ended before any planned fault began. Let them last longer.",
        { Undecided: > 0 } => "The checker gave up on a history. Use fewer clients, or make the scenario shorter.",
        _ => null,
    };

    public static Exercised Of(ScenarioRun scenario)
    {
        var (run, calls) = (scenario.Run, scenario.History?.Operations ?? []);
        return new(
            run.Events,
            run.Network.Delivered,
            Math.Max(run.Requests.Count, calls.Count),
            Math.Max(run.Requests.Count(request => request.Answer is not null), calls.Count(IsAnswered)),
            run.Checks + (scenario.IsJudged ? 1 : 0),
            run.IsTruncated || run.Chosen is { IsCut: true } ? 0 : 1)
        {
            RealWorldCall = run.Nodes.Select(RealWorldCalls.FirstIn).OfType<string>().FirstOrDefault(),
            HistoryGap = scenario.HistoryGap,
            Histories = scenario is { History: not null, HistoryGap: null } ? 1 : 0,
            Sent = run.Network.Sent,
            Planned = run.Faults.Count,
            Begun = run.Faults.Count(fault => fault is not ActionTrigger && fault.At <= run.Now.SinceStart),
            Undecided = scenario.SometimesReached.Contains(ScenarioRun.CheckerGaveUp) ? 1 : 0,
        };

        static bool IsAnswered(Operation call) => call.Outcome == Outcome.Ok;
    }

    public Exercised Plus(Exercised other) => new(
        Events + other.Events,
        Messages + other.Messages,
        Asked + other.Asked,
        Answered + other.Answered,
        Checks + other.Checks,
        Finished + other.Finished)
    {
        RealWorldCall = RealWorldCall ?? other.RealWorldCall,
        // A run with answers tells more about the gap than a run without.
        HistoryGap = HistoryGap is null or HistoryGaps.NoAnswer ? other.HistoryGap ?? HistoryGap : HistoryGap,
        Histories = Histories + other.Histories,
        Sent = Sent + other.Sent,
        Planned = Planned + other.Planned,
        Begun = Begun + other.Begun,
        Undecided = Undecided + other.Undecided,
    };

    /// <summary><c>The properties held through 1,200 events and 400 messages.</c></summary>
    public override string ToString()
    {
        (long Count, string Noun)[] counts =
            [(Events, "event"), (Messages, "message"), (Answered, "answered operation")];
        var said = counts.Where(counted => counted.Count > 0).Select(counted =>
            FormattableString.Invariant($"{counted.Count:N0} {counted.Noun}{(counted.Count == 1 ? "" : "s")}"));
        return $"The properties held through {Words.List(said)}.";
    }
}
