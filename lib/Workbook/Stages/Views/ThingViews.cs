namespace Workbook.Draw;

/// <summary>A thing that a <see cref="TileView"/> can look like.</summary>
public enum TileShape
{
    /// <summary>A closed padlock, with room for about four letters.</summary>
    Lock,

    /// <summary>An open padlock.</summary>
    Unlocked,

    /// <summary>A slip of paper, with room for about four letters.</summary>
    Paper,

    /// <summary>An empty folder.</summary>
    Folder,

    /// <summary>A folder from which a sheet sticks out.</summary>
    Files,
}

/// <summary>A place that a <see cref="PanelView"/> can look like.</summary>
public enum PanelShape
{
    /// <summary>A table, on which the content stands.</summary>
    Desk,

    /// <summary>A drum, for data that survives a crash.</summary>
    Disk,

    /// <summary>A memory module with its gold contacts.</summary>
    Memory,

    /// <summary>A board with a clip, for a list that somebody keeps.</summary>
    Clipboard,

    /// <summary>A box with a slit in its lid.</summary>
    BallotBox,
}

/// <summary>A stack of coins, which takes the free room. More coins are thinner.</summary>
/// <param name="Count">The solid coins. At most 60 are drawn.</param>
public sealed record CoinsView(long Count) : StageView
{
    /// <summary>
    /// The number of coins that fit the stack. Give two stacks the same number to draw them at the
    /// same scale.
    /// </summary>
    public long Room { get; init; } = 12;

    /// <summary>
    /// A coin that floats above the stack, because it comes or goes. The tile gives its text, its
    /// hue, its outline and its ring.
    /// </summary>
    public TileView? Loose { get; init; }

    internal override string Kind => "coins";
}
