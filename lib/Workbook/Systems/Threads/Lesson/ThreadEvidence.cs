using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>Captions for the steps that explain why one of the small programs failed.</summary>
internal static class ThreadEvidence
{
    /// <summary>
    /// Turns a failed run into a story of the steps that have captions. The last of them is the
    /// fatal one.
    /// </summary>
    /// <param name="played">The run.</param>
    /// <param name="caption">A sentence for each step that matters.</param>
    /// <param name="headline">A headline that says what happened.</param>
    /// <param name="cure">A clause that says how the missing rule prevents the failure.</param>
    public static SceneRun Explained(
        this SceneRun played, Func<TraceRecord, string?> caption, string headline, string cure)
    {
        if (played.Broken is not { } broken) return played;
        var steps = played.Run.Trace.Records.Where(step => caption(step) is not null).DistinctBy(caption)
            .TakeLast(6).ToList();
        played.Run.View = played.Run.View with { IsFatal = step => step == steps.LastOrDefault() };
        var frames = steps.Select((step, at) => new StoryFrame(caption(step)!, ThreadPictures.UpTo(steps, at))
        {
            Otherwise = step == steps[^1] ? $"With the rule, {cure}." : "",
        });
        return played.Breaking(broken with { Explains = caption, Headline = headline }) with { Frames = [.. frames] };
    }

    public static string? FetchedTwice(TraceRecord step, string page) => Words(step) switch
    {
        _ when step.Node.Name?.EndsWith($"→{page}", StringComparison.Ordinal) != true => null,
        ["reads", _, "no"] => $"Thread {step.Node} asks whether {page} is in the set of fetched pages. It is not.",
        ["changes", ..] => $"Thread {step.Node} adds {page} to the set, and fetches it.",
        _ => null,
    };

    public static string? Uncounted(TraceRecord step) => Words(step) switch
    {
        ["reads", _, "no"] => $"Thread {step.Node} finds that its page is new.",
        ["changes", ..] => $"Thread {step.Node} adds the page to the set of fetched pages.",
        ["sleeps", ..] => $"Thread {step.Node} fetches its page, and starts a child for each link.",
        ["has", "waited", ..] =>
            $"Thread {step.Node} finds its wait group at 0, and returns. A child that hasn't run yet isn't counted.",
        _ => null,
    };

    public static string? Unanswered(TraceRecord step, Web web) => Words(step) switch
    {
        ["sleeps", ..] when web.Links(step.Node.Name) is null =>
            $"The worker for {step.Node} finds that its page is missing, and ends without sending a list.",
        ["sends", ..] when step.Node.Name == web.First => $"The worker for {step.Node} sends its list of links.",
        ["receives", ..] => "The coordinator, main, starts a worker per new page, and expects a list from each.",
        ["is", "stuck"] => "All workers have ended, but the coordinator still expects one more list.",
        _ => null,
    };

    public static string? EmptyQueue(TraceRecord step, string loser) => Words(step) switch
    {
        ["waits", ..] when step.Node.Name == loser => $"{loser} finds the queue empty, so it unlocks and sleeps.",
        ["signals", ..] => "P has put an item into the queue, and signals.",
        ["takes", .., "a"] => $"{step.Node} gets the lock first, and takes the item.",
        ["wakes", ..] when step.Node.Name == loser => $"{loser} wakes up, and gets the lock back.",
        ["takes", .., "nothing"] => $"{loser} doesn't check again.",
        _ => null,
    };

    /// <summary>Only the last step of each kind matters here.</summary>
    public static string? LostSignal(TraceRecord step, Simulation run) => Words(step) switch
    {
        [var verb, ..] when run.Trace.Records.Last(other => Words(other)[0] == verb).Index != step.Index => null,
        ["reads", _, var votes] => $"The candidate, main, sees {votes} of 3 votes, and decides to wait.",
        ["changes", ..] => $"{step.Node} adds the last vote, without taking the lock.",
        ["signals", ..] => $"{step.Node} signals. Nobody is waiting yet, so the signal is lost.",
        ["waits", ..] => "Only now does the candidate go to sleep.",
        _ => null,
    };

    public static string? CrossedCalls(TraceRecord step) => Words(step) switch
    {
        ["locks", ..] => $"Server {step.Node} takes its own lock, and keeps it while it calls the other server.",
        ["is", "stuck"] => $"{step.Node}'s call needs the other server's lock, so it waits.",
        _ => null,
    };

    private static string[] Words(TraceRecord step) => (step.Text ?? "").Split(' ');
}
