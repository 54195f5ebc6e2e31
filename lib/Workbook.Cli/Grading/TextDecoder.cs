using System.Text;
using System.Text.Unicode;
using Workbook.Files;
using Workbook.Kernel.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>
/// Turns files and their names into text. One class may mix UTF-8 with an older encoding, so the
/// encoding from <c>--encoding</c> applies only to bytes that aren't UTF-8.
/// </summary>
internal sealed class TextDecoder(Encoding otherEncoding)
{
    /// <summary>.NET puts this character in the place of bytes that it can't decode.</summary>
    internal const char Replacement = '\ufffd';

    internal static TextDecoder Default { get; } = new(Encoding.UTF8);

    /// <exception cref="CommandException">.NET has no such encoding.</exception>
    internal static TextDecoder ForEncoding(string? name)
    {
        if (name is null) return Default;

        return new(TextFormat.FindEncoding(name, new DecoderReplacementFallback($"{Replacement}"))
            ?? throw new CommandException($"--encoding takes a name such as gbk or windows-1252, not '{name}'."));
    }

    internal static string DescribeGarbledFile(string name) =>
        $"{name} is not UTF-8; name its encoding with --encoding, such as gbk or windows-1252, or save it as UTF-8.";

    /// <summary>A file's text, and whether some of its bytes could not be decoded.</summary>
    internal (string Text, bool IsGarbled) DecodeFile(byte[] bytes)
    {
        // UTF-16 without a byte order mark may be valid UTF-8, but it is full of NULs.
        var isUtf8 = Utf8.IsValid(bytes) && !bytes.Contains((byte)0);
        using var reader = new StreamReader(new MemoryStream(bytes), isUtf8 ? Encoding.UTF8 : otherEncoding);
        var text = reader.ReadToEnd();
        return (text, IsGarbled: !isUtf8 && text.AsSpan().ContainsAny(Replacement, '\0'));
    }

    /// <summary>
    /// A path in an archive. A name that can't be decoded shows its bytes, as in <c>[D5][C5]</c>,
    /// so that different names stay different.
    /// </summary>
    internal string DecodePath(ReadOnlySpan<byte> path)
    {
        List<string> names = [];
        foreach (var range in path.Split((byte)'/')) names.Add(DecodeName(path[range]));
        return string.Join('/', names);
    }

    private string DecodeName(ReadOnlySpan<byte> name)
    {
        if (Utf8.IsValid(name)) return Encoding.UTF8.GetString(name);

        var text = otherEncoding.GetString(name);
        return text.Contains(Replacement) ? string.Concat(name.ToArray().Select(ShowByte)) : text;
    }

    /// <summary>A backslash may be half of a character, so it must not end a folder.</summary>
    private static string ShowByte(byte value) => value is >= 0x80 or (byte)'\\' ? $"[{value:X2}]" : $"{(char)value}";
}
