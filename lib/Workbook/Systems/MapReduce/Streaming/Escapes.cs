using System.Buffers;
using System.Globalization;
using System.Text;

namespace Workbook.MapReduce.Streaming;

/// <summary>
/// Turns any bytes into one field of a line, and back. Hadoop ends a line at CR, too, and PySpark
/// fails on bytes that are not UTF-8. No byte of a field is smaller than the tab, so sorting whole
/// lines also sorts their keys.
/// </summary>
internal static class Escapes
{
    private static ReadOnlySpan<byte> Special => "\\\t\n\r"u8;

    private static ReadOnlySpan<byte> Letters => "\\tnr"u8;

    private static ReadOnlySpan<byte> Digits => "0123456789abcdef"u8;

    public static void Write(ReadOnlySpan<byte> bytes, IBufferWriter<byte> to)
    {
        while (true)
        {
            var plain = 0;
            while (Rune.DecodeFromUtf8(bytes[plain..], out var rune, out var length) == OperationStatus.Done
                && rune.Value is >= ' ' and not '\\')
            {
                plain += length;
            }

            to.Write(bytes[..plain]);
            if (plain == bytes.Length) return;
            var odd = bytes[plain];
            if (Special.IndexOf(odd) is >= 0 and var special) to.Write([(byte)'\\', Letters[special]]);
            else to.Write([(byte)'\\', (byte)'x', Digits[odd >> 4], Digits[odd & 15]]);
            bytes = bytes[(plain + 1)..];
        }
    }

    /// <summary>
    /// Undoes <see cref="Write"/>. Another program may have written the field, so a backslash that
    /// begins no escape stays as it is.
    /// </summary>
    public static void Read(ReadOnlySpan<byte> field, IBufferWriter<byte> to)
    {
        while (field.IndexOf((byte)'\\') is >= 0 and var at)
        {
            to.Write(field[..at]);
            field = field[(at + 1)..];
            var (meant, length) = field switch
            {
                [var letter, ..] when Letters.Contains(letter) => (Special[Letters.IndexOf(letter)], 1),
                [(byte)'x', _, _, ..] when byte.TryParse(field[1..3], NumberStyles.AllowHexSpecifier, null, out var hex)
                    => (hex, 3),
                _ => ((byte)'\\', 0),
            };
            to.Write([meant]);
            field = field[length..];
        }

        to.Write(field);
    }
}
