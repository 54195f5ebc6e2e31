using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Finds the few events of a long run that show why it went wrong.</summary>
internal static class Explanations
{
    /// <summary>A story needs one more frame for the place where the rule would act.</summary>
    private const int Most = 5;

    /// <summary>
    /// Gives a violation its explanation, in the view's words. The latest event gets the ring.
    /// </summary>
    /// <param name="played">The run. Nothing changes if it broke no property.</param>
    /// <param name="find">Picks events from the trace, the most important first. It runs only when
    /// somebody draws the run.</param>
    public static ScenarioRun ShownBy(this ScenarioRun played, Func<List<TraceRecord>, IEnumerable<TraceRecord>> find)
    {
        if (played is not { Broken: { } broken, Run: var run }) return played;
        var explains = Captions(run, find);
        run.View = run.View with { IsFatal = record => explains(record) is not null };
        return played with { Broken = broken with { Explains = explains } };
    }

    /// <summary>The view's sentence for each picked event, and null for all others.</summary>
    public static Func<TraceRecord, string?> Captions(
        Simulation run, Func<List<TraceRecord>, IEnumerable<TraceRecord>> find)
    {
        var captions = new Lazy<Dictionary<long, string>>(() =>
        {
            var words = new TraceWords(run);
            var events = run.Trace.Records
                .Where(record => record.Kind != TraceKind.Sent && !TracePictures.IsTakenAway(record));
            return find([.. events]).DistinctBy(words.Clause).Take(Most)
                .ToDictionary(record => record.Index, record => $"{words.Clause(record)}.");
        });
        return record => captions.Value.GetValueOrDefault(record.Index);
    }

    /// <summary>The arrivals of the messages that match.</summary>
    public static IEnumerable<TraceRecord> Arrivals(this IEnumerable<TraceRecord> trace, Func<Message, bool> matches) =>
        trace.Where(record => record.Kind == TraceKind.Delivered && matches(record.Message!));

    public static IEnumerable<TraceRecord> Crashes(this IEnumerable<TraceRecord> trace) =>
        trace.Where(record => record.Event is NodeCrashed);

    public static IEnumerable<TraceRecord> Remarks(this IEnumerable<TraceRecord> trace) =>
        trace.Where(record => record.Kind == TraceKind.Note);

    /// <summary>
    /// The remarks that mention one of the subjects. Remarks come first if they mention more
    /// subjects, then more of the context, and then if they are later in the list.
    /// </summary>
    public static IEnumerable<TraceRecord> RemarksOn(
        this IEnumerable<TraceRecord> trace, IEnumerable<string?> subjects, params IEnumerable<string?> context) =>
        from remark in trace.Remarks().Reverse()
        let words = $"{remark.Node} {remark.Text}".Split(' ', ',', ':', '\'', '“', '”')
        let hits = subjects.Intersect(words).Count()
        where hits > 0
        orderby hits descending, context.Intersect(words).Count() descending
        select remark;

    /// <summary>Drops the remarks that begin with the same word as an earlier one.</summary>
    public static IEnumerable<TraceRecord> OnePerVerb(this IEnumerable<TraceRecord> remarks) =>
        remarks.DistinctBy(remark => remark.Text!.Split(' ')[0]);
}
