namespace Workbook.Draw;

/// <summary>
/// Ladders side by side, which lead up to one shared rung. Each rung is a verdict. The reader
/// presses a rung to see its picture and its reason beside the ladders.
/// </summary>
/// <param name="Top">The rung that all ladders share.</param>
/// <param name="Ladders">Each ladder's name, and its rungs from the top down.</param>
public sealed record LadderView(
    RungView Top, params IReadOnlyList<(string Name, IReadOnlyList<RungView> Rungs)> Ladders) : StageView
{
    /// <summary>
    /// The index of the ladder that a little person climbs, up to the first rung that fails; null
    /// for none. The reason for that rung is shown until the reader presses another.
    /// </summary>
    public int? Climbed { get; init; }

    internal override string Kind => "ladder";
}

/// <summary>One rung of a <see cref="LadderView"/>.</summary>
/// <param name="Name">A word or two, unique in the view.</param>
/// <param name="Note">A smaller second line.</param>
/// <param name="Holds">A tick or a cross; null for neither.</param>
/// <param name="Reason">The reason for the verdict.</param>
public sealed record RungView(string Name, string Note, bool? Holds, StageView Reason) : StageView
{
    /// <summary>The picture that goes with the reason.</summary>
    public StageView? Picture { get; init; }

    /// <summary>Draws this rung and the next one side by side, at the same height.</summary>
    public bool IsBesideNext { get; init; }

    internal override string Kind => "rung";

    internal override (string, object?)[] Fields =>
    [
        ("name", Name), ("note", Note), ("badge", Holds switch { true => "yes", false => "no", null => null }),
        ("reason", Reason), ("picture", Picture), ("isBesideNext", IsBesideNext),
    ];
}
