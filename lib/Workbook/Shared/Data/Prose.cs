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
    private const char SoftHyphen = '\u00AD';
    private const char NonJoiner = '\u200C';
    private const char Joiner = '\u200D';

    private static readonly string SoftHyphenText = SoftHyphen.ToString();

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
        // An ASCII text is quicker to convert as a whole.
        var lowerAscii = Ascii.IsValid(text) ? text.ToLowerInvariant() : null;
        var word = FindWord(text, from: 0);
        while (word is { } range)
        {
            yield return lowerAscii is null ? FoldCase(text[range]) : lowerAscii[range];
            word = FindWord(text, from: range.End.Value);
        }
    }

    /// <summary>The words by the rule of MIT's lab 1: runs of letters, in their own case.</summary>
    /// <example><c>Don't sail, 水手!</c> has the words <c>Don t sail 水手</c>.</example>
    public static IEnumerable<string> MitWords(string text)
    {
        var start = 0;
        while (start < text.Length)
        {
            var end = SkipLetters(text, start);
            if (end > start) yield return text[start..end];
            start = end + 1;
        }
    }

    /// <summary>Where each word is in the text.</summary>
    internal static IEnumerable<Range> FindWordRanges(string text)
    {
        var word = FindWord(text, from: 0);
        while (word is { } range)
        {
            yield return range;
            word = FindWord(text, from: range.End.Value);
        }
    }

    private static int SkipLetters(string text, int index)
    {
        while (true)
        {
            var rune = RuneAt(text, index);
            if (!Rune.IsLetter(rune)) return index;
            index += rune.Utf16SequenceLength;
        }
    }

    /// <summary>The first word at or after an index; null if there is none.</summary>
    private static Range? FindWord(string text, int from)
    {
        var start = from;
        while (start < text.Length && !Rune.IsLetterOrDigit(RuneAt(text, start))) start++;
        if (start == text.Length) return null;

        var first = RuneAt(text, start);
        var end = IsChinese(first) ? start + first.Utf16SequenceLength : FindEndOfWord(text, start);
        return start..end;
    }

    private static int FindEndOfWord(string text, int index)
    {
        while (true)
        {
            while (index < text.Length && char.IsAsciiLetter(text[index])) index++;
            var rune = RuneAt(text, index);

            // An apostrophe, a soft hyphen or a zero-width joiner belongs to the word only if the
            // word goes on after it.
            var isJoiner = rune.Value is '\'' or '’' or SoftHyphen or NonJoiner or Joiner;
            var decidingRune = isJoiner ? RuneAt(text, index + 1) : rune;
            if (!CanContinueWord(decidingRune)) return index;
            index += rune.Utf16SequenceLength;
        }
    }

    /// <summary>
    /// Converts a word to lower case. A final Greek Σ becomes ς, and a Turkish İ becomes i. Curly
    /// apostrophes become straight, and soft hyphens are dropped.
    /// </summary>
    private static string FoldCase(string word)
    {
        if (word.Length > 1 && word.EndsWith('Σ')) word = word[..^1] + 'ς';
        return word
            .Replace('İ', 'i')
            .Replace('’', '\'')
            .Replace(SoftHyphenText, "", StringComparison.Ordinal)
            .ToLowerInvariant();
    }

    /// <summary>Accents, and the vowels of Hindi or Thai, are marks and not letters.</summary>
    private static bool CanContinueWord(Rune rune) => Rune.IsLetterOrDigit(rune)
        ? !IsChinese(rune)
        : Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;

    /// <summary>Unicode's blocks of CJK ideographs, which Japanese uses too.</summary>
    private static bool IsChinese(Rune rune) =>
        rune.Value is (>= 0x3400 and <= 0x9FFF) or (>= 0xF900 and <= 0xFAFF) or (>= 0x20000 and <= 0x3FFFF);

    /// <summary>
    /// The character at an index. Past the end, or inside a surrogate pair, it is U+FFFD, which is
    /// no letter.
    /// </summary>
    private static Rune RuneAt(string text, int index) =>
        index < text.Length && Rune.TryGetRuneAt(text, index, out var rune) ? rune : Rune.ReplacementChar;
}
