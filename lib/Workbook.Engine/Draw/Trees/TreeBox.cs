namespace Workbook.Draw;

/// <summary>
/// The look of a box in a <see cref="TreeDiagram"/>. The diagram's legend explains each look.
/// </summary>
public enum TreeLook
{
    /// <summary>A plain frame.</summary>
    Usual,

    /// <summary>Filled, for boxes that belong together.</summary>
    Filled,

    /// <summary>
    /// A strong frame in another colour, for boxes that the reader should look at.
    /// </summary>
    Marked,

    /// <summary>Dashed, for abandoned boxes.</summary>
    Left,

    /// <summary>Faint, for a box that represents many.</summary>
    Faint,
}

/// <summary>A box of a <see cref="TreeDiagram"/>.</summary>
/// <param name="Name">Links name it by this, so no two boxes share one.</param>
/// <param name="Column">Its place from the left, in boxes; 0 or more.</param>
/// <param name="Row">Its place from the top, in boxes; 0 or more.</param>
public sealed record TreeBox(string Name, double Column, double Row)
{
    /// <summary>A word or two in bold.</summary>
    public string Label { get; init; } = "";

    /// <summary>A few words below the label.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The box's tooltip, which also appears in the text form.</summary>
    public string Hint { get; init; } = "";

    /// <summary>The box's look.</summary>
    public TreeLook Look { get; init; }

    /// <summary>The boxes that it is linked to: the one before, or those it is made of.</summary>
    public IReadOnlyList<string> From { get; init; } = [];
}
