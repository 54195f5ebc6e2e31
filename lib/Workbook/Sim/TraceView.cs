namespace Workbook.Sim;

/// <summary>
/// How a system wants its runs to be drawn: what is left out, what things are called, and what
/// colours mean. A run has its own (<see cref="Simulation.View"/>).
/// </summary>
public sealed record TraceView
{
    /// <summary>Stands above the picture: <c>A Raft group</c>.</summary>
    public string Title { get; init; } = "A run";

    /// <summary>
    /// When the story begins, since the start of the run: what led up to it is not drawn.
    /// </summary>
    public TimeSpan Begins { get; init; }

    /// <summary>
    /// Whom pictures show; everybody when there is none. What others do is left out.
    /// </summary>
    public IReadOnlyCollection<string> Nodes { get; init; } = [];

    /// <summary>
    /// Which messages are drawn where not all are asked for: heartbeats that changed nothing are
    /// not.
    /// </summary>
    public Func<Message, bool> Shows { get; init; } = _ => true;

    /// <summary>What a message is called on its arrow.</summary>
    public Func<Message, string> Label { get; init; } = message => message.GetType().Name;

    /// <summary>
    /// The colours of messages, and their meanings for the legend. A message has the colour of the
    /// first entry that it matches.
    /// </summary>
    public IReadOnlyList<(string Meaning, Func<Message, bool> Matches)> Colours { get; init; } = [];

    /// <summary>
    /// A number that colours the messages without an entry in <see cref="Colours"/>: Raft's term,
    /// say. Null gives a message the colour of text.
    /// </summary>
    public Func<Message, long?> ColourBy { get; init; } = _ => null;

    /// <summary>
    /// The colour of a message, null for the colour of text, and its meaning in the legend.
    /// </summary>
    internal (int? Hue, string Meaning) ColourOf(Message message)
    {
        var place = Colours.ToList().FindIndex(colour => colour.Matches(message));
        return place < 0 ? ((int?)ColourBy(message), "") : (place + 1, Colours[place].Meaning);
    }

    /// <summary>
    /// What a state is called on the node's line, and its colour; null leaves the line as it was.
    /// </summary>
    public Func<string, (string Label, int Hue)?> State { get; init; } = _ => null;

    /// <summary>
    /// What stands beside the nodes' lines when it changes: names of fields that the system records
    /// for stepping through, such as <c>log</c>.
    /// </summary>
    public IReadOnlyCollection<string> Lifelines { get; init; } = [];

    /// <summary>
    /// Which event a broken run is blamed on: the last of those that this picks; the last of all
    /// when left out.
    /// </summary>
    public Func<TraceRecord, bool> IsFatal { get; init; } = _ => true;

    /// <summary>
    /// How a story tells any event, without a full stop: <c>s2 votes for s3 in term 1</c>. A
    /// message comes as its sending, from the record's node to its peer. Null quotes the event's
    /// label.
    /// </summary>
    public Func<TraceRecord, string?> Narrates { get; init; } = _ => null;

    /// <summary>
    /// A sentence for each event that explains the run, and null for all others. A picture always
    /// draws such an event, thick and numbered, and lists the sentences. Each sentence is used
    /// once, for the first event since <see cref="Begins"/> that gets it.
    /// </summary>
    public Func<TraceRecord, string?> Explains { get; init; } = _ => null;

    /// <summary>
    /// What a remark, a state or a fault is called beside the node's line; null leaves it out.
    /// </summary>
    public Func<string, string?> Mark { get; init; } = text => text;
}
