using System.Globalization;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// The columns that the characters of a line take in an editor or a terminal. Wide characters take
/// two, and combining marks take none (Unicode Standard Annex #11, "East Asian Width").
/// </summary>
internal sealed class ScreenColumns
{
    private const int TabStop = 8;

    /// <summary>Chinese, Japanese and Korean scripts, full-width forms, and emoji.</summary>
    private static readonly (int First, int Last)[] WideRanges =
    [
        (0x1100, 0x115F), (0x231A, 0x231B), (0x2329, 0x232A), (0x23E9, 0x23EC), (0x23F0, 0x23F0),
        (0x23F3, 0x23F3), (0x25FD, 0x25FE), (0x2614, 0x2615), (0x2648, 0x2653), (0x267F, 0x267F),
        (0x2693, 0x2693), (0x26A1, 0x26A1), (0x26AA, 0x26AB), (0x26BD, 0x26BE), (0x26C4, 0x26C5),
        (0x26CE, 0x26CE), (0x26D4, 0x26D4), (0x26EA, 0x26EA), (0x26F2, 0x26F3), (0x26F5, 0x26F5),
        (0x26FA, 0x26FA), (0x26FD, 0x26FD), (0x2705, 0x2705), (0x270A, 0x270B), (0x2728, 0x2728),
        (0x274C, 0x274C), (0x274E, 0x274E), (0x2753, 0x2755), (0x2757, 0x2757), (0x2795, 0x2797),
        (0x27B0, 0x27B0), (0x27BF, 0x27BF), (0x2B1B, 0x2B1C), (0x2B50, 0x2B50), (0x2B55, 0x2B55),
        (0x2E80, 0x303E), (0x3041, 0x3247), (0x3250, 0x4DBF), (0x4E00, 0xA4C6), (0xA960, 0xA97C),
        (0xAC00, 0xD7A3), (0xF900, 0xFAD9), (0xFE10, 0xFE19), (0xFE30, 0xFE6B), (0xFF01, 0xFF60),
        (0xFFE0, 0xFFE6), (0x16FE0, 0x1B2FB), (0x1F004, 0x1F004), (0x1F0CF, 0x1F0CF), (0x1F18E, 0x1F18E),
        (0x1F191, 0x1F19A), (0x1F200, 0x1F320), (0x1F32D, 0x1F335), (0x1F337, 0x1F37C), (0x1F37E, 0x1F393),
        (0x1F3A0, 0x1F3CA), (0x1F3CF, 0x1F3D3), (0x1F3E0, 0x1F3F0), (0x1F3F4, 0x1F3F4), (0x1F3F8, 0x1F43E),
        (0x1F440, 0x1F440), (0x1F442, 0x1F4FC), (0x1F4FF, 0x1F53D), (0x1F54B, 0x1F54E), (0x1F550, 0x1F567),
        (0x1F57A, 0x1F57A), (0x1F595, 0x1F596), (0x1F5A4, 0x1F5A4), (0x1F5FB, 0x1F64F), (0x1F680, 0x1F6C5),
        (0x1F6CC, 0x1F6CC), (0x1F6D0, 0x1F6D2), (0x1F6D5, 0x1F6DF), (0x1F6EB, 0x1F6EC), (0x1F6F4, 0x1F6FC),
        (0x1F7E0, 0x1F7F0), (0x1F90C, 0x1F93A), (0x1F93C, 0x1F945), (0x1F947, 0x1F9FF), (0x1FA70, 0x1FAFF),
        (0x20000, 0x3FFFD),
    ];

    /// <summary>The characters whose width depends on the font or the editor.</summary>
    private static readonly (int First, int Last)[] UncertainRanges =
    [
        (0x00AD, 0x00AD), // the soft hyphen
        (0x0590, 0x0DFF), // scripts that run from right to left, or that join their letters
        (0x200D, 0x200D), // the joiner, which makes one emoji out of several
        (0x202A, 0x202E), // changes of the writing direction
        (0x2066, 0x2069),
        (0x20E3, 0x20E3), // the keycap around a digit
        (0xFB1D, 0xFDFF), // ligatures and letter forms of Hebrew and Arabic
        (0xFE70, 0xFEFC),
        (0xFE0E, 0xFE0F), // the choice between a narrow symbol and a wide emoji
        (0x1F1E6, 0x1F1FF), // the halves of flags
        (0x1F3FB, 0x1F3FF), // skin tones
    ];

    // The column of each UTF-16 code unit, and then the column after the line.
    private readonly int[] _columns;

    /// <param name="line">A line without tabs.</param>
    public ScreenColumns(string line)
    {
        _columns = new int[line.Length + 1];
        var index = 0;
        foreach (var character in line.EnumerateRunes())
        {
            var width = WidthOf(character);
            if (width is null) FirstUncertain ??= (index, character);

            var nextColumn = _columns[index] + (width ?? 1);
            _columns.AsSpan(index + 1, character.Utf16SequenceLength).Fill(nextColumn);
            index += character.Utf16SequenceLength;
        }
    }

    /// <summary>
    /// The first character without a certain width; null if there is none. All later columns are
    /// guesses.
    /// </summary>
    public (int Index, Rune Character)? FirstUncertain { get; }

    /// <summary>The column of the character at an index of the line. Both count from 0.</summary>
    public int ColumnOf(int index) => _columns[index];

    /// <summary>Replaces each tab with blanks up to the next tab stop.</summary>
    public static string ExpandTabs(ReadOnlySpan<char> line)
    {
        if (!line.Contains('\t')) return line.ToString();

        var text = new StringBuilder();
        foreach (var range in line.Split('\t'))
        {
            var piece = line[range].ToString();
            text.Append(piece);
            if (range.End.Value == line.Length) break;

            // Every piece begins at a tab stop.
            var width = new ScreenColumns(piece).ColumnOf(piece.Length);
            text.Append(' ', TabStop - width % TabStop);
        }

        return text.ToString();
    }

    /// <summary>The number of columns; null if it depends on the font or the editor.</summary>
    private static int? WidthOf(Rune character)
    {
        if (character.Value is >= ' ' and <= '~') return 1;
        if (IsIn(UncertainRanges, character)) return null;

        var category = Rune.GetUnicodeCategory(character);
        var isMarkOrInvisible =
            category is UnicodeCategory.NonSpacingMark or UnicodeCategory.EnclosingMark or UnicodeCategory.Format;

        // A Korean syllable may be spelled letter by letter. Its first letter takes both columns.
        var continuesSyllable = character.Value is (>= 0x1160 and <= 0x11FF) or (>= 0xD7B0 and <= 0xD7FF);
        if (isMarkOrInvisible || continuesSyllable) return 0;
        if (IsIn(WideRanges, character)) return 2;

        // The remaining pictures are narrow by the standard, but many fonts draw them wide.
        var isPicture = character.Value is >= 0x1F000 and <= 0x1FAFF;
        var hasNoStandardWidth = category is UnicodeCategory.Control or UnicodeCategory.SpacingCombiningMark
            or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned;
        return isPicture || hasNoStandardWidth ? null : 1;
    }

    private static bool IsIn((int First, int Last)[] ranges, Rune character) =>
        Array.Exists(ranges, range => range.First <= character.Value && character.Value <= range.Last);
}
