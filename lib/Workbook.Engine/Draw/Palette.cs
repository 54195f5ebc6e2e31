namespace Workbook.Draw;

/// <summary>
/// The colors of data in every picture: six hues and gray. Green and red are kept for verdicts.
/// Each color has a contrast of 3 : 1 to both a light page and a dark one. Any two also look
/// different with the three kinds of color blindness (simulated after Machado and others, 2009). A
/// test checks both.
/// </summary>
public static class Palette
{
    private static readonly (string Name, string Hex)[] Colors =
    [
        ("blue", "#2f73bd"), ("orange", "#c16312"), ("purple", "#a178ed"), ("teal", "#139ca1"),
        ("pink", "#e05998"), ("olive", "#819843"), ("gray", "#6f6e77"),
    ];

    /// <summary>The number of colors before they repeat.</summary>
    public static int Count => Colors.Length;

    /// <summary>
    /// The color of the <paramref name="index"/>-th series, as <c>#rrggbb</c>; after the last one
    /// it starts again.
    /// </summary>
    public static string Color(int index) => Colors[WrapIndex(index)].Hex;

    /// <summary>The name of that color.</summary>
    public static string Name(int index) => Colors[WrapIndex(index)].Name;

    /// <summary>The remainder is unsigned, so that a negative index has a color, too.</summary>
    private static int WrapIndex(int index) => (int)((uint)index % (uint)Colors.Length);
}
