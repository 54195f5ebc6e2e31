using System.Runtime.CompilerServices;
using System.Text;
using Workbook.Data;

namespace Workbook.Spark.Apps.Edges;

/// <summary>
/// The arrows between the ends of a link. An arrow is a symbol such as <c>→</c>, or a shaft of dashes
/// or equals signs with a head at one end or both: <c>-></c>, <c>&lt;==</c>, <c>&lt;-></c>.
/// </summary>
internal static class Arrows
{
    private const char UnitSeparator = '\u001F';

    [Flags]
    private enum Heads
    {
        None = 0,
        Left = 1,
        Right = 2,
        Both = Left | Right,
    }

    public static bool IsIn(ReadOnlySpan<byte> text)
    {
        for (var index = 0; index < text.Length;)
        {
            if (Read(text, ref index) != Heads.None) return true;
        }

        return false;
    }

    /// <summary>
    /// Splits a row at the arrows outside of quotes. The field at the first arrow's tail comes first.
    /// False means an open quote.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool SplitRow(ReadOnlySpan<byte> row, List<ByteString> fields, out bool isTwoWay)
    {
        var marked = new byte[row.Length + PackedKey.Size];
        var length = 0;
        var firstHeads = Heads.None;
        for (var index = 0; index < row.Length;)
        {
            var start = index;
            var heads = Read(row, ref index);
            if (row[start] == '"') index += row[index..].IndexOf((byte)'"') + 1;
            if (firstHeads == Heads.None) firstHeads = heads;

            if (heads != Heads.None) marked[length++] = (byte)UnitSeparator;
            else while (start < index) marked[length++] = row[start++];
        }

        isTwoWay = firstHeads == Heads.Both;
        if (!Csv.SplitRow(new ByteString(marked, 0, length), UnitSeparator, fields)) return false;
        if (firstHeads == Heads.Left) fields.Reverse();
        return true;
    }

    /// <summary>Moves past an arrow, a shaft without heads, or any other byte.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Heads Read(ReadOnlySpan<byte> text, ref int index)
    {
        if (text[index] is (byte)'<' or (byte)'-' or (byte)'=' or > 0xE0) return ReadArrow(text, ref index);
        index++;
        return Heads.None;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static Heads ReadArrow(ReadOnlySpan<byte> text, ref int index)
    {
        var first = ReadCharacter(text, ref index);
        if (first is '→' or '⟶' or '⇒' or '➔') return Heads.Right;
        if (first is '←' or '↔') return first == '←' ? Heads.Left : Heads.Both;
        if (first != '<' && !IsShaft(first)) return Heads.None;

        var hasShaft = first != '<';
        for (var next = index; IsShaft(ReadCharacter(text, ref next)); index = next) hasShaft = true;
        if (!hasShaft) return Heads.None;

        var leftHead = first == '<' ? Heads.Left : Heads.None;
        if (text[index..] is not [(byte)'>', ..]) return leftHead;
        index++;
        return leftHead | Heads.Right;
    }

    private static bool IsShaft(int character) => character is '-' or '=' or '–' or '—';

    private static int ReadCharacter(ReadOnlySpan<byte> text, ref int index)
    {
        Rune.DecodeFromUtf8(text[index..], out var rune, out var size);
        index += size;
        return rune.Value;
    }
}
