using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Finds the few events of a long run that show why it went wrong.</summary>
internal static class Explanations
{
    /// <summary>A story needs one more frame for the place where the rule would act.</summary>
    private const int MaxCaptions = 5;

    /// <summary>
    /// Explains a violation by giving captions to some events. Pictures mark the latest of these
    /// events as the one that broke the property.
    /// </summary>
    /// <param name="scenario">The run. Nothing changes if it broke no property.</param>
    /// <param name="pickEvents">Picks events from the trace, the most important first. It runs
    /// only when somebody draws the run.</param>
    public static ScenarioRun WithExplanation(
        this ScenarioRun scenario, Func<List<TraceRecord>, IEnumerable<TraceRecord>> pickEvents)
    {
        if (scenario.Violation is not { } violation) return scenario;

        var run = scenario.Run;
        var captionOf = CreateCaptions(run, pickEvents);
        run.View = run.View with { CanShowViolation = record => captionOf(record) is not null };
        return scenario with { Violation = violation with { Explains = captionOf } };
    }

    /// <summary>The view's sentence for each picked event, and null for all others.</summary>
    public static Func<TraceRecord, string?> CreateCaptions(
        Simulation run, Func<List<TraceRecord>, IEnumerable<TraceRecord>> pickEvents)
    {
        var captions = new Lazy<Dictionary<long, string>>(() =>
        {
            var words = new TraceWords(run);
            var events = run.Trace.Records
                .Where(record => record.Kind != TraceKind.Sent && !TracePictures.IsDroppedByShrinking(record));
            var pickedEvents = pickEvents([.. events]).DistinctBy(words.ClauseOf).Take(MaxCaptions);
            return pickedEvents.ToDictionary(record => record.Index, record => $"{words.ClauseOf(record)}.");
        });
        return record => captions.Value.GetValueOrDefault(record.Index);
    }

    /// <summary>The arrivals of the messages that match.</summary>
    public static IEnumerable<TraceRecord> FindArrivals(
        this IEnumerable<TraceRecord> trace, Func<Message, bool> matches) =>
        trace.Where(record => record.Kind == TraceKind.Delivered && matches(record.Message!));

    public static IEnumerable<TraceRecord> FindCrashes(this IEnumerable<TraceRecord> trace) =>
        trace.Where(record => record.Event is NodeCrashed);

    public static IEnumerable<TraceRecord> FindRemarks(this IEnumerable<TraceRecord> trace) =>
        trace.Where(record => record.Kind == TraceKind.Note);

    /// <summary>
    /// The notes that mention one of the subjects. They are ranked by the number of subjects that
    /// they mention, and then by the number of context words. Among equals, the latest comes first.
    /// </summary>
    public static IEnumerable<TraceRecord> FindRemarksOn(
        this IEnumerable<TraceRecord> trace, IEnumerable<string?> subjects, params IEnumerable<string?> context)
    {
        var latestFirst = trace.FindRemarks().Reverse();
        return latestFirst
            .Where(remark => CountMentions(remark, subjects) > 0)
            .OrderByDescending(remark => CountMentions(remark, subjects))
            .ThenByDescending(remark => CountMentions(remark, context));

        static int CountMentions(TraceRecord remark, IEnumerable<string?> terms)
        {
            var words = $"{remark.Node} {remark.Text}".Split(' ', ',', ':', '\'', '“', '”');
            return terms.Intersect(words).Count();
        }
    }

    /// <summary>Drops the remarks that begin with the same word as an earlier one.</summary>
    public static IEnumerable<TraceRecord> DistinctByVerb(this IEnumerable<TraceRecord> remarks) =>
        remarks.DistinctBy(remark => remark.Text!.Split(' ')[0]);
}
