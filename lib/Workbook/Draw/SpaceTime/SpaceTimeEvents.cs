namespace Workbook.Draw;

/// <summary>What became of a message.</summary>
public enum ArrowFate
{
    /// <summary>It arrived.</summary>
    Received,

    /// <summary>The network lost it.</summary>
    LostOnTheWay,

    /// <summary>It came to a node that was down, or that took nothing.</summary>
    LostAtReceiver,

    /// <summary>It was still in flight when the record ended.</summary>
    UnderWay,
}

/// <summary>
/// A message in a <see cref="SpaceTimeDiagram"/>. Times are lengths since the start of the run.
/// </summary>
/// <param name="From">The node that sent it.</param>
/// <param name="To">The node it was sent to; the same node for one to itself.</param>
/// <param name="Sent">When it was sent.</param>
/// <param name="Ended">When it arrived or was lost; null while under way, or when nobody knows when
/// it was lost.</param>
/// <param name="Label">A few words on the arrow, such as the message's name; left out where there
/// is no room.</param>
/// <param name="Fate">What became of it.</param>
public sealed record Arrow(
    string From, string To, TimeSpan Sent, TimeSpan? Ended, string Label = "", ArrowFate Fate = ArrowFate.Received)
{
    /// <summary>
    /// What the pointer says of it besides its label, nodes and times: the message's content, say.
    /// </summary>
    public string Detail { get; init; } = "";

    /// <summary>
    /// Its colour, by <see cref="Palette"/>; null for the colour of text. One kind of message or
    /// one term, one colour.
    /// </summary>
    public int? Hue { get; init; }

    /// <summary>
    /// What its colour stands for, in the legend; nothing when that explains itself.
    /// </summary>
    public string Kind { get; init; } = "";

    /// <summary>How much it stands out. A thick arrow never loses its label.</summary>
    public Accent Accent { get; init; }

    /// <summary>A message that was lost.</summary>
    /// <param name="from">The node that sent it.</param>
    /// <param name="to">The node it was meant for.</param>
    /// <param name="sent">When it was sent.</param>
    /// <param name="at">When it was lost, if known.</param>
    /// <param name="label">A few words on the arrow.</param>
    /// <param name="atReceiver">Whether it did arrive, but at a node that was down.</param>
    public static Arrow Lost(
        string from, string to, TimeSpan sent, TimeSpan? at = null, string label = "", bool atReceiver = false) =>
        new(from, to, sent, at, label, atReceiver ? ArrowFate.LostAtReceiver : ArrowFate.LostOnTheWay);

    /// <summary>A message that had not arrived when the record ended.</summary>
    public static Arrow UnderWay(string from, string to, TimeSpan sent, string label = "") =>
        new(from, to, sent, null, label, ArrowFate.UnderWay);
}

/// <summary>
/// What a mark stands for, which decides its shape and which labels go first where there is little
/// room.
/// </summary>
public enum MarkKind
{
    /// <summary>Something worth a word: a timer, a write to disk, a decision.</summary>
    Note,

    /// <summary>The node's state changed: it became leader, it committed.</summary>
    Change,

    /// <summary>A fault ended.</summary>
    Repair,

    /// <summary>Something went wrong: a property was broken, a disk failed.</summary>
    Fault,

    /// <summary>The event by which the whole run went wrong: it is ringed.</summary>
    Fatal,
}

/// <summary>Something that happened at one moment in a <see cref="SpaceTimeDiagram"/>.</summary>
/// <param name="Node">Where; null for the whole system, drawn as a line across all nodes.</param>
/// <param name="At">When, since the start of the run.</param>
/// <param name="Label">A few words; left out where there is no room.</param>
/// <param name="Kind">What it stands for.</param>
public sealed record Mark(string? Node, TimeSpan At, string Label, MarkKind Kind = MarkKind.Note)
{
    /// <summary>What the pointer says of it besides.</summary>
    public string Detail { get; init; } = "";

    /// <summary>Its colour, by <see cref="Palette"/>; null for the colour of text.</summary>
    public int? Hue { get; init; }

    /// <summary>How much it stands out.</summary>
    public Accent Accent { get; init; }
}

/// <summary>A number in a <see cref="SpaceTimeDiagram"/>, with its sentence below.</summary>
/// <param name="Node">The lane that gets the number; null for the whole system.</param>
/// <param name="At">When, since the start of the run.</param>
/// <param name="Sentence">What happens there, and why it matters.</param>
public sealed record Callout(string? Node, TimeSpan At, string Sentence);

/// <summary>What held on a node, or on several, for a while.</summary>
public enum StretchKind
{
    /// <summary>
    /// A state of a node, drawn as the colour of its line: leader, primary, holds the lock, term 3.
    /// </summary>
    State,

    /// <summary>The node was down: it did nothing and lost what it had not flushed.</summary>
    Crashed,

    /// <summary>The nodes could talk to each other but to no others.</summary>
    Partitioned,
}

/// <summary>
/// Something that held for a while in a <see cref="SpaceTimeDiagram"/>. Times are lengths since the
/// start of the run.
/// </summary>
/// <param name="Nodes">The nodes it held on.</param>
/// <param name="From">When it began.</param>
/// <param name="To">When it ended; null when it still held at the end.</param>
/// <param name="Kind">What it was.</param>
/// <param name="Label">What the legend (states) or the place where it begins (partitions) calls
/// it.</param>
public sealed record Stretch(
    IReadOnlyList<string> Nodes, TimeSpan From, TimeSpan? To, StretchKind Kind, string Label = "")
{
    /// <summary>The same on one node.</summary>
    public Stretch(string node, TimeSpan from, TimeSpan? to, StretchKind kind, string label = "")
        : this([node], from, to, kind, label)
    {
    }

    /// <summary>
    /// A state's colour, by <see cref="Palette"/>; states of the same label should have the same.
    /// Terms count on: 1, 2, 3…
    /// </summary>
    public int Hue { get; init; }
}

/// <summary>
/// What a node held from a moment on, shown beside its line: its log, a version, a lock. Times are
/// lengths since the start of the run.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="At">Since when.</param>
/// <param name="Value">The value; the entries of a log are tiles, anything else is a few
/// words.</param>
/// <param name="Name">What stands before those words: <c>votedFor</c>.</param>
public sealed record Holding(string Node, TimeSpan At, ReplayView Value, string Name = "")
{
    /// <inheritdoc/>
    public override string ToString() => Name.Length > 0 ? $"{Name} {Value}" : $"{Value}";
}
