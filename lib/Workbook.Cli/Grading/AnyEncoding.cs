using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace Workbook.Cli.Grading;

/// <summary>
/// Decodes sources and file names whose encoding nobody wrote down. Unicode is recognized for
/// certain, and the older encodings by a guess that also works for a name of two characters.
/// </summary>
internal sealed partial class AnyEncoding : Encoding
{
    private const int Windows = 1252;
    private const int Dos = 850;
    private const int Cyrillic = 1251;

    /// <summary>
    /// GBK, Shift JIS, Big5 and Korean, each with the first bytes of its everyday characters.
    /// </summary>
    private static readonly (int CodePage, Func<byte, byte, double> Likelihood)[] DoubleByte =
    [
        (936, (lead, trail) => trail < 0xa1 || lead < 0xa1 ? 0.2
            : lead is <= 0xa3 or (>= 0xb0 and <= 0xd7) ? 1 : lead >= 0xd8 ? 0.6 : 0),
        (932, (lead, _) => lead is <= 0x83 or (>= 0x88 and <= 0x98) ? 1 : 0),
        (950, (lead, _) => lead is >= 0xa1 and <= 0xc6 ? 1 : 0),
        (949, (lead, trail) => lead is >= 0xb0 and <= 0xc8 && trail >= 0xa1 ? 1 : 0),
    ];

    private AnyEncoding()
    {
    }

    /// <summary>For the names in a zip file that aren't marked as UTF-8.</summary>
    internal static AnyEncoding OfNames { get; } = new();

    internal static string Text(byte[] bytes)
    {
        var start = bytes.Take(200).ToList();
        var zeros = start.Index().Where(pair => pair.Item == 0).ToLookup(pair => pair.Index % 2);
        var encoding = bytes switch
        {
            [0xef, 0xbb, 0xbf, ..] => UTF8,
            [0xff, 0xfe, 0, 0, ..] => UTF32,
            [0, 0, 0xfe, 0xff, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true),
            [0xff, 0xfe, ..] => Unicode,
            [0xfe, 0xff, ..] => BigEndianUnicode,
            _ when zeros[1].Count() > start.Count / 8 => Unicode,
            _ when zeros[0].Count() > start.Count / 8 => BigEndianUnicode,
            _ => Guess(bytes, Windows),
        };
        return encoding.GetString(bytes).TrimStart('\ufeff');
    }

    /// <summary>Windows writes the Western names in a zip file in the code page of DOS.</summary>
    internal static string Name(ReadOnlySpan<byte> bytes) =>
        Guess(bytes.ToArray(), bytes.ContainsAnyInRange<byte>(0x80, 0xa5) ? Dos : Windows).GetString(bytes);

    public override int GetCharCount(byte[] bytes, int index, int count) => Name(bytes.AsSpan(index, count)).Length;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        var name = Name(bytes.AsSpan(byteIndex, byteCount));
        name.CopyTo(chars.AsSpan(charIndex));
        return name.Length;
    }

    public override int GetMaxCharCount(int byteCount) => byteCount + 1;

    public override int GetByteCount(char[] chars, int index, int count) => UTF8.GetByteCount(chars, index, count);

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        UTF8.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetMaxByteCount(int charCount) => UTF8.GetMaxByteCount(charCount);

    private static Encoding Guess(byte[] bytes, int western)
    {
        if (Utf8.IsValid(bytes)) return UTF8;
        var text = Latin1.GetString(bytes);
        if (!ForeignWord().IsMatch(text)) return Page(western);
        var (page, likelihood) = DoubleByte.Select(known => (known.CodePage, Likelihood(bytes, known.Likelihood)))
            .MaxBy(scored => scored.Item2);
        var high = bytes.Where(value => value >= 0x80).ToList();
        // Its small letters begin at E0, and look like rare Chinese characters.
        var isCyrillic = likelihood < 0.85 && high.Count(value => value >= 0xe0) > 0.7 * high.Count;
        return Page(isCyrillic ? Cyrillic : likelihood > 0 ? page : western);
    }

    /// <summary>The average over all pairs; 0 when a first byte has no second one.</summary>
    private static double Likelihood(byte[] bytes, Func<byte, byte, double> ofPair)
    {
        var sum = 0.0;
        var pairs = 0;
        for (var at = 0; at < bytes.Length; at++)
        {
            if (bytes[at] < 0x80) continue;
            if (++at == bytes.Length || bytes[at] < 0x40) return 0;
            (sum, pairs) = (sum + ofPair(bytes[at - 1], bytes[at]), pairs + 1);
        }

        return sum / pairs;
    }

    private static Encoding Page(int number) => CodePagesEncodingProvider.Instance.GetEncoding(number)!;

    /// <summary>In Western text, such bytes come singly, or as a pair inside a word.</summary>
    [GeneratedRegex(@"[\x80-\xff]{3}|(?<![A-Za-z])[\x80-\xff]{2}(?![A-Za-z])|([\x81-\x83][\x40-\x7e]){2}")]
    private static partial Regex ForeignWord();
}
