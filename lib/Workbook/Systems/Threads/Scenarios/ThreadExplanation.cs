using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>Captions for the steps that explain why one of the small programs failed.</summary>
internal static class ThreadExplanation
{
    private const int MaxFrames = 6;

    /// <summary>
    /// Turns a failed run into a story of the steps that have captions. The last of them is the
    /// one that breaks the run.
    /// </summary>
    /// <param name="result">The run.</param>
    /// <param name="caption">A sentence for each step that matters.</param>
    /// <param name="headline">A headline that says what happened.</param>
    /// <param name="explanation">
    /// A clause that says how the missing rule prevents the failure; null if no rule is missing.
    /// </param>
    public static ScenarioRun WithStory(
        this ScenarioRun result, Func<TraceRecord, string?> caption, string headline, string? explanation)
    {
        if (result.Violation is not { } violation) return result;

        var steps = result.Run.Trace.Records
            .Where(step => caption(step) is not null)
            .DistinctBy(caption)
            .TakeLast(MaxFrames)
            .ToList();
        result.Run.View = result.Run.View with { CanShowViolation = step => step == steps.LastOrDefault() };

        var captionedRun = result.WithViolation(violation with { Explains = caption, Headline = headline });
        return captionedRun with { Frames = [.. steps.Select(DrawFrame)] };

        StoryFrame DrawFrame(TraceRecord step, int index)
        {
            var showsRule = step == steps[^1] && explanation is not null;
            return new(caption(step)!, ThreadDiagrams.DrawStepsUpTo(steps, index))
            {
                Otherwise = showsRule ? $"With the rule, {explanation}." : "",
            };
        }
    }

    public static string? ExplainDoubleFetch(TraceRecord step, string page) => step.Event switch
    {
        _ when !IsThreadForPage(step.Node, page) => null,
        StepTaken { Kind: StepKind.Read, Result: false } =>
            $"Thread {step.Node} asks whether {page} is in the set of fetched pages. It is not.",
        StepTaken { Kind: StepKind.Change } => $"Thread {step.Node} adds {page} to the set, and fetches it.",
        _ => null,
    };

    public static string? ExplainUncountedChild(TraceRecord step) => step.Event switch
    {
        StepTaken { Kind: StepKind.Read, Result: false } => $"Thread {step.Node} finds that its page is new.",
        StepTaken { Kind: StepKind.Change } => $"Thread {step.Node} adds the page to the set of fetched pages.",
        StepTaken { Kind: StepKind.Sleep } => $"Thread {step.Node} fetches its page, and starts a child for each link.",
        StepTaken { Kind: StepKind.WaitForGroup } =>
            $"Thread {step.Node} finds its wait group at 0, and returns. A child that hasn't run yet isn't counted.",
        _ => null,
    };

    public static string? ExplainMissingAnswer(TraceRecord step, Web web) => step.Event switch
    {
        StepTaken { Kind: StepKind.Sleep } when web.LinksOf(step.Node.Name) is null =>
            $"The worker for {step.Node} finds that its page is missing, and ends without sending a list.",
        StepTaken { Kind: StepKind.Send } when step.Node.Name == web.First =>
            $"The worker for {step.Node} sends its list of links.",
        StepTaken { Kind: StepKind.Receive } =>
            "The coordinator, main, starts a worker per new page, and expects a list from each.",
        ThreadStuck => "All workers have ended, but the coordinator still expects one more list.",
        _ => null,
    };

    /// <summary>
    /// P is the producer, and “a” its first item. The loser is the thread that finds the queue
    /// empty after it wakes up.
    /// </summary>
    public static string? ExplainEmptyQueue(TraceRecord step, string loser) => step.Event switch
    {
        StepTaken { Kind: StepKind.Wait } when step.Node.Name == loser =>
            $"{loser} finds the queue empty, so it unlocks and sleeps.",
        StepTaken { Kind: StepKind.Signal } => "P has put an item into the queue, and signals.",
        StepTaken { Kind: StepKind.Take, Result: "a" } => $"{step.Node} gets the lock first, and takes the item.",
        StepTaken { Kind: StepKind.Wake } when step.Node.Name == loser => $"{loser} wakes up, and gets the lock back.",
        StepTaken { Kind: StepKind.Take, Result: ThreadScenarios.NoItem } => $"{loser} doesn't check again.",
        _ => null,
    };

    /// <summary>Only the last step of each kind matters here.</summary>
    public static string? ExplainLostSignal(TraceRecord step, Simulation run) => step.Event switch
    {
        StepTaken taken when FindLastStep(taken.Kind, run).Index != step.Index => null,
        StepTaken { Kind: StepKind.Read, Result: int votes } =>
            $"The candidate, main, sees {votes} of 3 votes, and decides to wait.",
        StepTaken { Kind: StepKind.Change } => $"{step.Node} adds the last vote, without taking the lock.",
        StepTaken { Kind: StepKind.Signal } => $"{step.Node} signals. Nobody is waiting yet, so the signal is lost.",
        StepTaken { Kind: StepKind.Wait } => "Only now does the candidate go to sleep.",
        _ => null,
    };

    public static string? ExplainCrossedCalls(TraceRecord step) => step.Event switch
    {
        StepTaken { Kind: StepKind.Lock } =>
            $"Server {step.Node} takes its own lock, and keeps it while it calls the other server.",
        ThreadStuck => $"{step.Node}'s call needs the other server's lock, so it waits.",
        _ => null,
    };

    /// <summary>A crawler's thread is named after the link that it follows: <c>a→b</c>.</summary>
    private static bool IsThreadForPage(NodeId thread, string page) =>
        thread.Name is not null && thread.Name.EndsWith($"→{page}", StringComparison.Ordinal);

    private static TraceRecord FindLastStep(StepKind kind, Simulation run) =>
        run.Trace.Records.Last(step => step.Event is StepTaken taken && taken.Kind == kind);
}
