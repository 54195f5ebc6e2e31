namespace Workbook.Draw;

/// <summary>
/// Lanes on which time runs to the right. Bars are what happened, and the reader may drag them.
/// Bands, points, arrows and shades are what follows from that, so they fade while they are out of
/// date.
/// </summary>
/// <param name="End">The time at the right edge.</param>
/// <param name="Lanes">The lanes from the top, each with a name of its own.</param>
public sealed record TimelineView(double End, params IReadOnlyList<TimeLane> Lanes) : StageView
{
    /// <summary>
    /// The input that a drag or a new value sets. It gets all bars, lane by lane, as
    /// <c>Alice write 1 4-30, Carol read 1 22-54</c>. A drag moves by whole units of time, and
    /// keeps the bars of a lane apart.
    /// </summary>
    public string? Input { get; init; }

    /// <summary>The time at the left edge. Whatever begins earlier is cut there.</summary>
    public double Start { get; init; }

    /// <summary>The labels of an axis below the lanes.</summary>
    public IReadOnlyList<(double At, string Text)> Ticks { get; init; } = [];

    /// <summary>Makes bars and bands lower, to leave room for arrows between the lanes.</summary>
    public bool IsSlim { get; init; }

    /// <summary>The points, arrows, shades and notes.</summary>
    public IReadOnlyList<TimeMark> Marks { get; init; } = [];

    internal override string Kind => "timeline";
}

/// <summary>One lane of a <see cref="TimelineView"/>.</summary>
/// <param name="Name">The name at its left.</param>
/// <param name="Symbol">Its symbol in <c>cast.svg</c>: <c>person-2</c>, <c>server</c>.</param>
public sealed record TimeLane(string Name, string Symbol) : StageView
{
    /// <summary>Its bars, from left to right.</summary>
    public IReadOnlyList<TimeBar> Bars { get; init; } = [];

    /// <summary>Its bands.</summary>
    public IReadOnlyList<TimeBand> Bands { get; init; } = [];

    /// <summary>A line under the bands. The lane is then a card, and shows no name.</summary>
    public string? Caption { get; init; }

    /// <summary>A tick or a cross on its symbol; null for neither.</summary>
    public bool? Holds { get; init; }

    internal override string Kind => "lane";

    internal override (string, object?)[] Fields =>
    [
        ("name", Name), ("symbol", Symbol), ("bars", Bars), ("bands", Bands), ("caption", Caption),
        ("badge", Holds switch { true => "yes", false => "no", null => null }),
    ];
}

/// <summary>Something that a lane does for a while, such as a request.</summary>
/// <param name="Start">The time at which it begins.</param>
/// <param name="End">The time at which it ends. That may be the same time.</param>
/// <param name="Text">A word for it: <c>write</c>.</param>
/// <param name="Value">The value after that word; empty for none.</param>
public sealed record TimeBar(double Start, double End, string Text, string Value = "") : StageView
{
    /// <summary>Fills it with its strong color, as for a write.</summary>
    public bool IsSolid { get; init; }

    /// <summary>Rings it in red, as one of the facts that clash.</summary>
    public bool IsRinged { get; init; }

    /// <summary>Lets the reader move it, and each of its ends.</summary>
    public bool IsDraggable { get; init; }

    /// <summary>The values through which a press on its value goes, each with its color.</summary>
    public IReadOnlyList<(string Value, Hue Hue)> Choices { get; init; } = [];

    internal override string Kind => "timeBar";
}

/// <summary>Something that holds for a while, such as a value or a clock's uncertainty.</summary>
/// <param name="Start">The time at which it begins.</param>
/// <param name="End">The time at which it ends.</param>
/// <param name="Text">Its words. They stand beside a short band, if there is room.</param>
/// <param name="ShortText">The words where there is little room.</param>
public sealed record TimeBand(double Start, double End, string Text, string ShortText) : StageView
{
    /// <summary>Its row in the lane, from 0.</summary>
    public int Row { get; init; }

    /// <summary>Its outline.</summary>
    public Finality Finality { get; init; }

    /// <summary>Rings it in red, as one of the facts that clash.</summary>
    public bool IsRinged { get; init; }

    internal override string Kind => "timeBand";
}

/// <summary>A mark on a <see cref="TimelineView"/>.</summary>
public abstract record TimeMark : StageView
{
    private protected TimeMark()
    {
    }
}

/// <summary>A diamond at one instant of a lane.</summary>
/// <param name="Lane">The lane's name.</param>
/// <param name="At">The instant.</param>
public sealed record TimePoint(string Lane, double At) : TimeMark
{
    /// <summary>A lane further down, to which a line drops from the diamond.</summary>
    public string? Target { get; init; }

    /// <summary>The instant changes that lane. Its line is then an arrow, and not dotted.</summary>
    public bool IsChange { get; init; }

    /// <summary>A word or a number on a tag, which takes the place of the diamond.</summary>
    public string? Text { get; init; }

    /// <summary>Rings the tag in red, as one of the facts that clash.</summary>
    public bool IsRinged { get; init; }

    internal override string Kind => "timePoint";
}

/// <summary>An arrow from a lane at one time to a lane at a later time.</summary>
/// <param name="Tail">The lane and the time at which it begins.</param>
/// <param name="Tip">The lane and the time at which it ends.</param>
/// <param name="Text">A few words beside its tip; empty for none.</param>
public sealed record TimeArrow((string Lane, double At) Tail, (string Lane, double At) Tip, string Text) : TimeMark
{
    /// <summary>Lets it end halfway in a cross, like a message that never arrives.</summary>
    public bool IsLost { get; init; }

    internal override string Kind => "timeArrow";
}

/// <summary>A pale strip across all lanes, as for a fault or a clash.</summary>
/// <param name="Start">The time at which it begins.</param>
/// <param name="End">The time at which it ends.</param>
public sealed record TimeShade(double Start, double End) : TimeMark
{
    internal override string Kind => "timeShade";
}

/// <summary>A line across all lanes, as for the present.</summary>
/// <param name="At">Its time.</param>
/// <param name="Text">A word or two above it.</param>
public sealed record TimeCursor(double At, string Text) : TimeMark
{
    internal override string Kind => "timeCursor";
}

/// <summary>A remark above a lane, which points at one time.</summary>
/// <param name="Lane">The lane's name.</param>
/// <param name="At">The time.</param>
/// <param name="Text">A few words.</param>
public sealed record TimeNote(string Lane, double At, string Text) : TimeMark
{
    internal override string Kind => "timeNote";
}
