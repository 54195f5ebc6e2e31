using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Workbook.Cli.Grading;

/// <summary>
/// Decodes sources and file names whose encoding nobody wrote down. Unicode is recognized for
/// certain, and the older encodings by a guess that also works for a name of two characters.
/// </summary>
/// <remarks>
/// The guess reads the bytes outside ASCII as pairs. Each East Asian code page scores a pair by how
/// common its character is, and the best average wins. Text with few such bytes is Western.
/// </remarks>
internal sealed partial class GuessingEncoding : Encoding
{
    private const int WesternWindowsCodePage = 1252;
    private const int WesternDosCodePage = 850;
    private const int CyrillicCodePage = 1251;
    private const byte FirstNonAscii = 0x80;
    private const byte MinTrailByte = 0x40;
    private const byte FirstCyrillicLowercase = 0xe0;
    private const byte LastDosLetter = 0xa5;
    private const char ByteOrderMark = '\ufeff';
    private const int SampleLength = 200;

    /// <summary>With this score or more, a text is not taken for Cyrillic.</summary>
    private const double ConvincingScore = 0.85;

    private const double MinLowercaseShare = 0.7;

    /// <summary>
    /// GBK, Shift JIS, Big5 and Korean, each with a score for a pair of bytes. An everyday
    /// character scores 1, and a rare one less.
    /// </summary>
    private static readonly (int CodePage, Func<byte, byte, double> ScorePair)[] DoubleByteCodePages =
    [
        (936, ScoreGbkPair),
        (932, (lead, _) => IsCommonInShiftJis(lead) ? 1 : 0),
        (950, (lead, _) => IsCommonInBig5(lead) ? 1 : 0),
        (949, (lead, trail) => IsCommonInKorean(lead, trail) ? 1 : 0),
    ];

    private GuessingEncoding()
    {
    }

    /// <summary>For the names in a zip file that aren't marked as UTF-8.</summary>
    internal static GuessingEncoding ForFileNames { get; } = new();

    internal static string DecodeText(byte[] bytes)
    {
        // A byte order mark at the start settles the question.
        var encoding = bytes switch
        {
            [0xef, 0xbb, 0xbf, ..] => UTF8,
            [0xff, 0xfe, 0, 0, ..] => UTF32,
            [0, 0, 0xfe, 0xff, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true),
            [0xff, 0xfe, ..] => Unicode,
            [0xfe, 0xff, ..] => BigEndianUnicode,
            _ => GuessUtf16(bytes) ?? GuessEncoding(bytes, WesternWindowsCodePage),
        };
        return encoding.GetString(bytes).TrimStart(ByteOrderMark);
    }

    /// <summary>Windows writes the Western names in a zip file in the code page of DOS.</summary>
    internal static string DecodeFileName(ReadOnlySpan<byte> bytes)
    {
        var hasDosLetters = bytes.ContainsAnyInRange(FirstNonAscii, LastDosLetter);
        var encoding = GuessEncoding(bytes.ToArray(), hasDosLetters ? WesternDosCodePage : WesternWindowsCodePage);
        return encoding.GetString(bytes);
    }

    public override int GetCharCount(byte[] bytes, int index, int count) =>
        DecodeFileName(bytes.AsSpan(index, count)).Length;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        var name = DecodeFileName(bytes.AsSpan(byteIndex, byteCount));
        name.CopyTo(chars.AsSpan(charIndex));
        return name.Length;
    }

    public override int GetMaxCharCount(int byteCount) => byteCount + 1;

    public override int GetByteCount(char[] chars, int index, int count) => UTF8.GetByteCount(chars, index, count);

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        UTF8.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => UTF8.GetMaxByteCount(charCount);

    /// <summary>In UTF-16, each ASCII letter has a zero byte. Null if zeros are rare.</summary>
    private static Encoding? GuessUtf16(byte[] bytes)
    {
        var length = Math.Min(bytes.Length, SampleLength);
        var zeroOffsets = Enumerable.Range(0, length).Where(offset => bytes[offset] == 0).ToList();
        // Pure ASCII would have a zero in every second byte. A quarter of that is enough.
        var threshold = length / 8;
        if (zeroOffsets.Count(int.IsOddInteger) > threshold) return Unicode;
        if (zeroOffsets.Count(int.IsEvenInteger) > threshold) return BigEndianUnicode;
        return null;
    }

    private static Encoding GuessEncoding(byte[] bytes, int westernCodePage)
    {
        if (Utf8.IsValid(bytes)) return UTF8;
        var text = Latin1.GetString(bytes);
        if (!NonWesternWordPattern().IsMatch(text)) return EncodingOf(westernCodePage);

        var best = DoubleByteCodePages
            .Select(candidate => (candidate.CodePage, Score: ScoreText(bytes, candidate.ScorePair)))
            .MaxBy(candidate => candidate.Score);
        if (best.Score < ConvincingScore && IsMostlyCyrillic(bytes)) return EncodingOf(CyrillicCodePage);
        return EncodingOf(best.Score > 0 ? best.CodePage : westernCodePage);
    }

    /// <summary>Small Cyrillic letters would otherwise pass for rare Chinese characters.</summary>
    private static bool IsMostlyCyrillic(byte[] bytes)
    {
        var nonAsciiCount = bytes.Count(value => value >= FirstNonAscii);
        var lowercaseCount = bytes.Count(value => value >= FirstCyrillicLowercase);
        return lowercaseCount > MinLowercaseShare * nonAsciiCount;
    }

    private static double ScoreGbkPair(byte lead, byte trail)
    {
        var isOutsideGb2312 = lead < 0xa1 || trail < 0xa1;
        if (isOutsideGb2312) return 0.2;

        return lead switch
        {
            <= 0xa3 => 1, // Punctuation and symbols
            >= 0xb0 and <= 0xd7 => 1, // Everyday characters
            >= 0xd8 => 0.6, // Rarer characters
            _ => 0,
        };
    }

    private static bool IsCommonInShiftJis(byte lead) => lead is <= 0x83 or (>= 0x88 and <= 0x98);

    private static bool IsCommonInBig5(byte lead) => lead is >= 0xa1 and <= 0xc6;

    private static bool IsCommonInKorean(byte lead, byte trail) => lead is >= 0xb0 and <= 0xc8 && trail >= 0xa1;

    /// <summary>The average over all pairs; 0 when a first byte has no second one.</summary>
    private static double ScoreText(byte[] bytes, Func<byte, byte, double> scorePair)
    {
        var sum = 0.0;
        var pairCount = 0;
        for (var index = 0; index < bytes.Length; index++)
        {
            var lead = bytes[index];
            if (lead < FirstNonAscii) continue;

            index++;
            if (index == bytes.Length || bytes[index] < MinTrailByte) return 0;
            sum += scorePair(lead, bytes[index]);
            pairCount++;
        }

        return sum / pairCount;
    }

    private static Encoding EncodingOf(int codePage) => CodePagesEncodingProvider.Instance.GetEncoding(codePage)!;

    /// <summary>
    /// Finds a run of bytes outside ASCII. In Western text, they come singly, or as a pair inside a
    /// word.
    /// </summary>
    [GeneratedRegex(@"[\x80-\xff]{3}|(?<![A-Za-z])[\x80-\xff]{2}(?![A-Za-z])|([\x81-\x83][\x40-\x7e]){2}")]
    private static partial Regex NonWesternWordPattern();
}
