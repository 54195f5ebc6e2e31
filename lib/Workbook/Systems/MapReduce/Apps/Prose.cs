using System.Globalization;
using System.Text;

namespace Workbook.MapReduce;

/// <summary>Finds the words in a text that a person has written, in any language.</summary>
/// <remarks>
/// It needs neither a dictionary nor a culture, so every machine finds the same words. A map
/// function must be deterministic (§3.3).
/// </remarks>
public static class Prose
{
    /// <summary>
    /// The words of a text, in lower case. A word is a run of letters and digits, which may have
    /// apostrophes inside. Chinese has no spaces, so each Chinese character counts as a word.
    /// </summary>
    /// <example><c>Don't sail, 水手!</c> has the words <c>don't sail 水 手</c>.</example>
    public static IEnumerable<string> Words(string text) =>
        Places(text).Select(place => text[place].ToLowerInvariant().Replace('’', '\''));

    /// <summary>Where each word is in the text.</summary>
    internal static IEnumerable<Range> Places(string text)
    {
        for (var at = 0; at < text.Length;)
        {
            var (start, first) = (at, RuneAt(text, at));
            at += first.Utf16SequenceLength;
            if (!Rune.IsLetterOrDigit(first)) continue;
            while (!IsChinese(first) && GoesOn(text, at)) at += RuneAt(text, at).Utf16SequenceLength;
            yield return start..at;
        }
    }

    private static bool GoesOn(string text, int at) =>
        IsSpelling(RuneAt(text, at)) || (RuneAt(text, at).Value is '\'' or '’' && IsSpelling(RuneAt(text, at + 1)));

    /// <summary>Accents, and the vowels of Hindi or Thai, are marks and not letters.</summary>
    private static bool IsSpelling(Rune rune) => Rune.IsLetterOrDigit(rune)
        ? !IsChinese(rune)
        : Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Unicode's blocks of CJK ideographs, which Japanese uses too.</summary>
    private static bool IsChinese(Rune rune) =>
        rune.Value is (>= 0x3400 and <= 0x9FFF) or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x3FFFF);

    /// <summary>The end of the text, and half a character, are no letters.</summary>
    private static Rune RuneAt(string text, int at) =>
        at < text.Length && Rune.TryGetRuneAt(text, at, out var rune) ? rune : Rune.ReplacementChar;
}
