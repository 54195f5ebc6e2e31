namespace Workbook.Draw;

/// <summary>One bar of a <see cref="PilesView"/>.</summary>
/// <param name="Label">The kind of thing that lies on it. No other pile in the view has it.</param>
/// <param name="Count">The number of its tiles.</param>
/// <param name="Finality">The outline of its tiles.</param>
public sealed record Pile(string Label, int Count, Finality Finality = Finality.Plain) : IViewTuple
{
    /// <summary>Writes the count beside the pile.</summary>
    public bool IsCounted { get; init; }

    /// <summary>
    /// The correct number of tiles, for a pile that has too many or too few. The pile is then
    /// ringed, its extra tiles are crossed out, and its missing tiles are ghosts.
    /// </summary>
    public int? ShouldBe { get; init; }

    /// <summary>For each tile, the key of the view from which it flies in.</summary>
    public IReadOnlyList<string> Sources { get; init; } = [];
}

/// <summary>
/// A bar chart whose bars are made of tiles. It shows as many piles as fit, and says how many more
/// there are. Ringed piles are the last to be left out. It needs a key.
/// </summary>
/// <param name="Piles">The piles, from the top.</param>
/// <param name="Longest">The number of tiles that fill a line, which sets the scale.</param>
public sealed record PilesView(IReadOnlyList<Pile> Piles, int Longest) : StageView
{
    internal override string Kind => "piles";
}

/// <summary>One short text in a <see cref="BucketView"/>.</summary>
/// <param name="Text">A word or two.</param>
/// <param name="Key">A name that is unique in the picture.</param>
public sealed record BucketItem(string Text, string Key) : IViewTuple
{
    /// <summary>Its color; null leaves it without one.</summary>
    public Hue? Hue { get; init; }

    /// <summary>When it first appears, it flies in from the view or item with that key.</summary>
    public string? From { get; init; }
}

/// <summary>
/// A box of short texts, whose size does not depend on their number. It shows as many as fit, and
/// says how many more there are.
/// </summary>
/// <param name="Label">Its name: a number or a letter, or a word on a sheet of paper.</param>
/// <param name="Items">The texts, in reading order.</param>
public sealed record BucketView(string Label, IReadOnlyList<BucketItem> Items) : StageView
{
    /// <summary>Draws it as a sheet of paper, on which the items are running text.</summary>
    public bool IsPaper { get; init; }

    /// <summary>Draws it as a ghost.</summary>
    public bool IsLost { get; init; }

    /// <summary>Rings it in red, as one of the facts that clash.</summary>
    public bool IsRinged { get; init; }

    internal override string Kind => "bucket";
}

/// <summary>
/// One phase of a pipeline: a column with a heading. On a narrow screen, the phases are stacked,
/// each title runs along the left edge, and only screen readers get the note.
/// </summary>
/// <param name="Title">One word.</param>
/// <param name="Note">What happens here, in a few words.</param>
/// <param name="Content">The view inside; null leaves room for links.</param>
public sealed record PhaseView(string Title, string Note, StageView? Content) : StageView
{
    internal override string Kind => "phase";
}
