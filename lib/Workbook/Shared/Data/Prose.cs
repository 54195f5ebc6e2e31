using System.Globalization;
using System.Text;

namespace Workbook.Data;

/// <summary>Finds the words in a text, for the word counts of MapReduce and Spark.</summary>
/// <remarks>
/// It needs neither a dictionary nor a culture, so every machine finds the same words. The price is
/// that Thai and kana, which have no spaces, are cut into phrases.
/// </remarks>
public static class Prose
{
    private const char SoftHyphen = '\u00AD', NonJoiner = '\u200C', Joiner = '\u200D';

    /// <summary>English filler words in lower case, which say nothing about a subject.</summary>
    public static IReadOnlySet<string> StopWords { get; } = Words("""
        a about after again all also am an and any are as at be because been before being both but by can could did do
        does don't down each even for from had has have he her here him his how i if in into is it it's its just like
        may me might more most much must my no nor not now of off on once one only or other our out over own same
        shall she should so some still such than that the thee their them then there these they this those thou though
        through thy to too under up upon us very was we were what when where which while who why will with would ye
        yet you your
        """).ToHashSet();

    /// <summary>
    /// The words of a text, in lower case. A word is a run of letters and digits, which may have
    /// apostrophes inside. Chinese has no spaces, so each Chinese character counts as a word.
    /// Text is not normalized, so é (NFC) and e with a combining accent (NFD) give two words.
    /// </summary>
    /// <example><c>Don't sail, 水手!</c> has the words <c>don't sail 水 手</c>.</example>
    public static IEnumerable<string> Words(string text)
    {
        var lowerAscii = Ascii.IsValid(text) ? text.ToLowerInvariant() : null;
        for (var end = 0; NextWord(text, ref end, out var start);)
            yield return lowerAscii?[start..end] ?? Fold(text[start..end]);
    }

    /// <summary>The words by the rule of MIT's lab 1: runs of letters, in their own case.</summary>
    /// <example><c>Don't sail, 水手!</c> has the words <c>Don t sail 水手</c>.</example>
    public static IEnumerable<string> MitWords(string text)
    {
        for (var at = 0; at < text.Length; at++)
        {
            var start = at;
            while (RuneAt(text, at) is var rune && Rune.IsLetter(rune)) at += rune.Utf16SequenceLength;
            if (at > start) yield return text[start..at];
        }
    }

    /// <summary>Where each word is in the text.</summary>
    internal static IEnumerable<Range> Places(string text)
    {
        for (var end = 0; NextWord(text, ref end, out var start);) yield return start..end;
    }

    /// <summary>Finds the first word after <paramref name="end"/>, and moves to its end.</summary>
    private static bool NextWord(string text, ref int end, out int start)
    {
        start = end;
        while (start < text.Length && !Rune.IsLetterOrDigit(RuneAt(text, start))) start++;
        if (start == text.Length) return false;
        var first = RuneAt(text, start);
        end = IsChinese(first) ? start + first.Utf16SequenceLength : EndOfWord(text, start);
        return true;
    }

    private static int EndOfWord(string text, int at)
    {
        while (true)
        {
            while (at < text.Length && char.IsAsciiLetter(text[at])) at++;
            var rune = RuneAt(text, at);
            var joins = rune.Value is '\'' or '’' or SoftHyphen or NonJoiner or Joiner;
            if (!IsSpelling(joins ? RuneAt(text, at + 1) : rune)) return at;
            at += rune.Utf16SequenceLength;
        }
    }

    /// <summary>Lower case, with Greek's final ς and Turkish's İ, and one apostrophe.</summary>
    private static string Fold(string word) => (word is [_, .., 'Σ'] ? word[..^1] + 'ς' : word)
        .Replace('İ', 'i').Replace('’', '\'').Replace("\u00AD", "", StringComparison.Ordinal).ToLowerInvariant();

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
