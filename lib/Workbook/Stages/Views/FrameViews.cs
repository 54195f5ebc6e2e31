namespace Workbook.Draw;

/// <summary>Views beside or below each other. Null members are left out.</summary>
public sealed record StackView : StageView
{
    private StackView(bool isRow, IEnumerable<StageView?> members)
    {
        IsRow = isRow;
        Members = [.. members.OfType<StageView>()];
    }

    /// <summary>On a phone, a row becomes a column, and a column becomes a row.</summary>
    public bool TurnsOnPhone { get; init; }

    /// <summary>On a phone, the last member comes first.</summary>
    public bool ReversesOnPhone { get; init; }

    /// <summary>The members keep their own sizes, and continue in the next line.</summary>
    public bool Wraps { get; init; }

    internal override string Kind => "stack";

    internal override (string, object?)[] Fields =>
    [
        ("isRow", IsRow), ("turns", TurnsOnPhone), ("reverses", ReversesOnPhone), ("wraps", Wraps),
        ("members", Members),
    ];

    private bool IsRow { get; }

    private StageView[] Members { get; }

    /// <summary>Views from left to right.</summary>
    public static StackView Row(params IEnumerable<StageView?> members) => new(isRow: true, members);

    /// <summary>Views from top to bottom.</summary>
    public static StackView Column(params IEnumerable<StageView?> members) => new(isRow: false, members);
}

/// <summary>Room for the messages between two rows of machines. Only a phone needs it.</summary>
public sealed record GapView : StageView
{
    internal override string Kind => "gap";
}

/// <summary>How final a thing is. Dashed may change, solid is final, and lost is a ghost.</summary>
public enum Finality
{
    /// <summary>A pale shape: the question does not arise.</summary>
    Plain,

    /// <summary>A dashed shape: not committed yet, or not on disk yet.</summary>
    Tentative,

    /// <summary>A solid shape.</summary>
    Final,

    /// <summary>A ghost: the thing was here, and is gone.</summary>
    Lost,
}

/// <summary>A card around other views.</summary>
/// <param name="Title">Its heading; empty for none.</param>
/// <param name="Content">The view inside.</param>
public sealed record PanelView(string Title, StageView? Content) : StageView
{
    /// <summary>A few small words beside the heading.</summary>
    public string? Note { get; init; }

    /// <summary>The card's outline.</summary>
    public Finality Finality { get; init; }

    /// <summary>Rings it in red, as one of the facts that clash.</summary>
    public bool IsRinged { get; init; }

    /// <summary>
    /// Makes it a faint area through which network links show, such as a data center.
    /// </summary>
    public bool IsZone { get; init; }

    /// <summary>Leaves it out on a phone, where it matters less than the room.</summary>
    public bool HidesOnPhone { get; init; }

    /// <summary>Draws the card as the place where its content is kept.</summary>
    public PanelShape? Furniture { get; init; }

    internal override string Kind => "panel";
}

/// <summary>One piece of data: a log entry, a version, a word, a partition.</summary>
/// <param name="Text">A word or two.</param>
/// <param name="Finality">Its outline.</param>
public sealed record TileView(string Text, Finality Finality = Finality.Plain) : StageView
{
    /// <summary>A smaller second line.</summary>
    public string? Note { get; init; }

    /// <summary>Rings it in red, as one of the facts that clash.</summary>
    public bool IsRinged { get; init; }

    /// <summary>Draws it no larger than a word, for views that hold dozens.</summary>
    public bool IsSmall { get; init; }

    /// <summary>Makes it a large card with the symbol <c>icon-…</c> of <c>cast.svg</c>.</summary>
    public string? Icon { get; init; }

    /// <summary>Hatches it, for a place that holds no data.</summary>
    public bool IsHatched { get; init; }

    /// <summary>Draws it large, as the picture's main subject.</summary>
    public bool IsLarge { get; init; }

    /// <summary>Draws it as this thing, with the text on it and the note below it.</summary>
    public TileShape? Thing { get; init; }

    internal override string Kind => "tile";
}

/// <summary>The type in which a text is set.</summary>
public enum TextStyle
{
    /// <summary>A small label.</summary>
    Label,

    /// <summary>The heading of a part of the picture.</summary>
    Heading,

    /// <summary>Italic, for a remark that points at the evidence.</summary>
    Note,
}

/// <summary>Words in a picture. A part between two <c>**</c> is bold.</summary>
public sealed record TextView(string Text, TextStyle Style = TextStyle.Label) : StageView
{
    internal override string Kind => "text";
}

/// <summary>The way in which a link is drawn.</summary>
public enum LinkStyle
{
    /// <summary>A line.</summary>
    Line,

    /// <summary>A dashed line.</summary>
    Dashed,

    /// <summary>A line with a tip at its end.</summary>
    Arrow,

    /// <summary>A pale band, as wide as the amount that flows.</summary>
    Band,
}

/// <summary>A curve between two views. It may stand anywhere in the picture's tree.</summary>
/// <param name="Start">The key of a view, or the name of a machine.</param>
/// <param name="End">The same for its other end. While an end is missing, nothing is drawn.</param>
/// <param name="Style">The way in which it is drawn.</param>
public sealed record LinkView(string Start, string End, LinkStyle Style = LinkStyle.Line) : StageView
{
    /// <summary>The width of the curve in pixels.</summary>
    public double Width { get; init; } = 2;

    /// <summary>Lets it run straight wherever its ends face each other.</summary>
    public bool IsDirect { get; init; }

    internal override string Kind => "link";
}

/// <summary>The side of a machine on which its name, state and buttons stand.</summary>
public enum Side
{
    /// <summary>Below it.</summary>
    Below,

    /// <summary>Above it, so that network links from below cross no words.</summary>
    Above,

    /// <summary>At its right, for a machine at the head of a row.</summary>
    Right,
}

/// <summary>
/// The place of a machine in the picture. The player adds its shape, state and buttons, and leads
/// links and messages to it. Without such a view, a machine and its messages are not drawn.
/// </summary>
/// <param name="Name">The machine.</param>
/// <param name="Words">The side for its words.</param>
public sealed record MachineView(string Name, Side Words = Side.Below) : StageView
{
    /// <summary>Its size in pixels on a wide screen. A phone takes a fifth off.</summary>
    public int Size { get; init; } = 60;

    /// <summary>Leaves out its requests and answers, where the picture shows them.</summary>
    public bool IsQuiet { get; init; }

    /// <summary>
    /// Makes this a mere picture of the machine, for showing it in a second run. The value picks
    /// its face, such as <c>none</c> or <c>leader</c>. It has no buttons or messages, and its key
    /// is <c>twin s1</c> for the machine s1.
    /// </summary>
    public string? TwinFace { get; init; }

    internal override string Kind => "machine";
}

/// <summary>The one property that a stage watches, with its numbers.</summary>
/// <param name="Property">The property as a sentence: <c>A seat is sold only once.</c></param>
/// <param name="Holds">The verdict so far.</param>
/// <param name="Figures">
/// One or two numbers, each with its meaning. While the property is broken, the last is red.
/// </param>
public sealed record Scoreboard(string Property, bool Holds, params (string Number, string Meaning)[] Figures)
    : StageView
{
    internal override string Kind => "scoreboard";
}
