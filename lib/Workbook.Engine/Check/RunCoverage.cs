using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Counts the work that runs have done. A yes means nothing without such work.</summary>
/// <param name="EventCount">The events that happened.</param>
/// <param name="DeliveredMessages">The messages that arrived.</param>
/// <param name="StartedOperations">
/// The operations that clients began, as far as the scenario records them.
/// </param>
/// <param name="AnsweredOperations">The operations that were answered.</param>
/// <param name="PropertyCheckCount">The number of times that the properties were checked.</param>
/// <param name="FinishedRuns">The runs that no limit cut off.</param>
internal readonly record struct RunCoverage(
    long EventCount,
    long DeliveredMessages,
    long StartedOperations,
    long AnsweredOperations,
    long PropertyCheckCount,
    long FinishedRuns)
{
    /// <summary>A call that leaves the simulation, in words; null if there is none.</summary>
    public string? RealWorldCall { get; init; }

    /// <summary>The reason why some run's history proves nothing; null if there is none.</summary>
    public string? HistoryGap { get; init; }

    /// <summary>The runs that have a history without such a gap.</summary>
    public long UsefulHistories { get; init; }

    /// <summary>The runs whose checker gave up.</summary>
    public long UndecidedRuns { get; init; }

    /// <summary>The runs that broke no property, but whose work failed or did not end.</summary>
    public long UnfinishedRuns { get; init; }

    /// <summary>That work in the first such run, as a clause; null if there is none.</summary>
    public string? UnfinishedWork { get; init; }

    /// <summary>The messages that were sent.</summary>
    public long SentMessages { get; init; }

    /// <summary>Whether a run had nodes. Threads that share memory have none.</summary>
    public bool HasNodes { get; init; }

    /// <summary>Whether a node has written a file.</summary>
    public bool HasFiles { get; init; }

    /// <summary>The faults that were planned.</summary>
    public long PlannedFaults { get; init; }

    /// <summary>The planned faults that began before their run ended.</summary>
    public long StartedFaults { get; init; }

    /// <summary>The faults that happened, planned or not; null if there were none.</summary>
    public TriedFaults? Faults { get; init; }

    /// <summary>
    /// The reason why the runs prove nothing; null if they have done enough work.
    /// </summary>
    public string? UnknownReason => this switch
    {
        { RealWorldCall: { } code } =>
            $"{code}, which a run cannot follow. Use Spawn, Now, Sleep, After, Random, Call and Disk instead.",
        { EventCount: 0 } => "No event happened. Add nodes that do something, and call RunFor.",
        { UsefulHistories: 0, HistoryGap: { } gap } => gap,
        { PropertyCheckCount: 0 } =>
            "No property was checked. Call Always or Eventually before RunFor, or Judge or WithViolation after it.",
        { StartedOperations: > 0, AnsweredOperations: 0 } =>
            "No operation was answered. Let the runs last longer, or plan fewer faults.",
        { FinishedRuns: 0 } => "Every run was cut off by a limit. Raise the limit, or make the scenario shorter.",
        { SentMessages: > 0, DeliveredMessages: 0 } =>
            "No message arrived. Let the runs last longer, or lose fewer messages.",
        { PlannedFaults: > 0, StartedFaults: 0 } =>
            "The runs ended before any planned fault began. Let them last longer.",
        { UndecidedRuns: > 0 } => "The checker gave up on a history. Use fewer clients, or make the scenario shorter.",
        _ => null,
    };

    public static RunCoverage Of(ScenarioRun scenario)
    {
        var run = scenario.Run;
        var calls = scenario.History?.Operations ?? [];
        var answeredRequests = run.Requests.Count(request => request.Answer is not null);
        var answeredCalls = calls.Count(call => call.Outcome == Outcome.Ok);
        var isCutOff = run.IsTruncated || run.ChosenOrder is { IsTruncated: true };
        var unfinishedWork = isCutOff || scenario.HasFinding ? null : scenario.UnfinishedWork;
        return new(
            EventCount: run.Events,
            DeliveredMessages: run.Network.Delivered,
            StartedOperations: Math.Max(run.Requests.Count, calls.Count),
            AnsweredOperations: Math.Max(answeredRequests, answeredCalls),
            PropertyCheckCount: run.PropertyCheckCount + (scenario.IsJudged ? 1 : 0),
            FinishedRuns: isCutOff ? 0 : 1)
        {
            RealWorldCall = run.Nodes.Select(RealWorldCalls.FindFirstIn).OfType<string>().FirstOrDefault(),
            HistoryGap = scenario.HistoryGap,
            UsefulHistories = scenario is { History: not null, HistoryGap: null } ? 1 : 0,
            SentMessages = run.Network.Sent,
            HasNodes = run.Nodes.Count > 0,
            HasFiles = run.Nodes.Any(node => node.Disk.Contents.Count > 0),
            Faults = TriedFaults.Of(run),
            PlannedFaults = run.Faults.Count,
            StartedFaults = run.Faults.Count(fault => fault is not ActionTrigger && fault.At <= run.Now.SinceStart),
            UndecidedRuns = scenario.IsUndecided ? 1 : 0,
            UnfinishedRuns = unfinishedWork is null ? 0 : 1,
            UnfinishedWork = unfinishedWork,
        };
    }

    public RunCoverage Plus(RunCoverage other) => new(
        EventCount + other.EventCount,
        DeliveredMessages + other.DeliveredMessages,
        StartedOperations + other.StartedOperations,
        AnsweredOperations + other.AnsweredOperations,
        PropertyCheckCount + other.PropertyCheckCount,
        FinishedRuns + other.FinishedRuns)
    {
        RealWorldCall = RealWorldCall ?? other.RealWorldCall,
        HistoryGap = ChooseHistoryGap(HistoryGap, other.HistoryGap),
        UsefulHistories = UsefulHistories + other.UsefulHistories,
        SentMessages = SentMessages + other.SentMessages,
        HasNodes = HasNodes || other.HasNodes,
        HasFiles = HasFiles || other.HasFiles,
        Faults = TriedFaults.Combine(Faults, other.Faults),
        PlannedFaults = PlannedFaults + other.PlannedFaults,
        StartedFaults = StartedFaults + other.StartedFaults,
        UndecidedRuns = UndecidedRuns + other.UndecidedRuns,
        UnfinishedRuns = UnfinishedRuns + other.UnfinishedRuns,
        UnfinishedWork = UnfinishedWork ?? other.UnfinishedWork,
    };

    /// <summary><c>The properties held through 1,200 events and 400 messages.</c></summary>
    public override string ToString()
    {
        List<string> counts = [];
        if (EventCount > 0) counts.Add(Words.Count(EventCount, "event"));
        if (DeliveredMessages > 0) counts.Add(Words.Count(DeliveredMessages, "message"));
        if (AnsweredOperations > 0) counts.Add(Words.Count(AnsweredOperations, "answered operation"));
        return $"The properties held through {Words.List(counts)}.";
    }

    /// <summary>
    /// Keeps the first reason, unless it says only that no call was answered. Any other reason is
    /// more helpful.
    /// </summary>
    private static string? ChooseHistoryGap(string? first, string? second)
    {
        if (second is null) return first;
        return first is null or HistoryGaps.NoAnswer ? second : first;
    }
}
