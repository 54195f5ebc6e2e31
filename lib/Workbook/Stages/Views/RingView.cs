namespace Workbook.Draw;

/// <summary>
/// A stretch of a <see cref="RingView"/>, clockwise from one position to another.
/// </summary>
/// <param name="From">Its start. A position is a share of a turn, clockwise from the top.</param>
/// <param name="To">Its end. If this is the lower one, the arc passes the top.</param>
/// <param name="Hue">Its color.</param>
public readonly record struct RingArc(double From, double To, Hue Hue) : IViewTuple;

/// <summary>A disc on a <see cref="RingView"/>.</summary>
/// <param name="Position">A share of a turn, clockwise from the top.</param>
/// <param name="Hue">Its color.</param>
/// <param name="Label">One letter.</param>
public readonly record struct RingMark(double Position, Hue Hue, string Label) : IViewTuple;

/// <summary>One of many small things that lie just inside a <see cref="RingView"/>.</summary>
/// <param name="Position">A share of a turn, clockwise from the top.</param>
/// <param name="Hue">Its color.</param>
/// <param name="StandsOut">Draws it larger, and further in.</param>
public readonly record struct RingDot(double Position, Hue Hue, bool StandsOut = false) : IViewTuple;

/// <summary>A view that sits on a <see cref="RingView"/>, such as a machine.</summary>
/// <param name="Position">A share of a turn, clockwise from the top.</param>
/// <param name="View">The view on the ring.</param>
/// <param name="Holds">
/// A second view, for what the first one holds. It stands outside the ring. On a phone, it stands
/// below the first view.
/// </param>
public readonly record struct RingSeat(double Position, StageView View, StageView? Holds = null) : IViewTuple;

/// <summary>
/// A tag that points at a <see cref="RingView"/>, with an arrow that runs clockwise.
/// </summary>
/// <param name="Label">One short word.</param>
/// <param name="Position">A share of a turn, clockwise from the top.</param>
/// <param name="Reach">The position at which its arrow ends; null for no arrow.</param>
public sealed record RingPointer(string Label, double Position, double? Reach = null) : IViewTuple
{
    /// <summary>
    /// Lets the reader move it, by dragging or with the arrow keys. That sets the input of this
    /// name to whole degrees, from 0 to 359.
    /// </summary>
    public string? Input { get; init; }
}

/// <summary>A circle with things at positions on it. It takes the free room.</summary>
public sealed record RingView : StageView
{
    /// <summary>The colored stretches.</summary>
    public IReadOnlyList<RingArc> Arcs { get; init; } = [];

    /// <summary>The marks on the circle.</summary>
    public IReadOnlyList<RingMark> Marks { get; init; } = [];

    /// <summary>The small things inside it.</summary>
    public IReadOnlyList<RingDot> Dots { get; init; } = [];

    /// <summary>The views on the circle. There is room for about five.</summary>
    public IReadOnlyList<RingSeat> Seats { get; init; } = [];

    /// <summary>The positions towards which a crack runs from the center.</summary>
    public IReadOnlyList<double> Cracks { get; init; } = [];

    /// <summary>The tag that points at it.</summary>
    public RingPointer? Pointer { get; init; }

    /// <summary>A few words in the middle.</summary>
    public StageView? Center { get; init; }

    /// <summary>A view in the lower left corner, such as a user.</summary>
    public StageView? LowerLeft { get; init; }

    /// <summary>A view in the lower right corner.</summary>
    public StageView? LowerRight { get; init; }

    /// <summary>A small view in the upper right corner. A narrow picture leaves it out.</summary>
    public StageView? Aside { get; init; }

    internal override string Kind => "ring";
}
