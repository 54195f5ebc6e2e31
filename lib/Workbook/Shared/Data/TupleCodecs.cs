using System.Buffers;

namespace Workbook.Data;

/// <summary>
/// Encodes pairs so that they sort by the first item, then by the second. The first item is
/// <em>delimited</em>: it ends with 00 00, and a zero byte inside it becomes 00 FF. So ("a", "z")
/// sorts before ("ab", "a"), although "a" is a prefix of "ab".
/// </summary>
internal sealed class PairCodec<T1, T2>(Codec<T1> first, Codec<T2> second) : Codec<(T1, T2)>
{
    public override void Encode((T1, T2) value, IBufferWriter<byte> to)
    {
        DelimitedItem.Write(first, value.Item1, to);
        second.Encode(value.Item2, to);
    }

    public override (T1, T2) Decode(ReadOnlySpan<byte> bytes)
    {
        var item1 = DelimitedItem.Read(first, ref bytes);
        return (item1, second.Decode(bytes));
    }

    public override void Print((T1, T2) value, IBufferWriter<byte> to)
    {
        first.Print(value.Item1, to);
        to.Write(" "u8);
        second.Print(value.Item2, to);
    }

    internal override (T1, T2) Copy((T1, T2) value, ArrayBufferWriter<byte> scratch) =>
        (first.Copy(value.Item1, scratch), second.Copy(value.Item2, scratch));
}

/// <summary>Encodes triples like <see cref="PairCodec{T1, T2}"/>.</summary>
internal sealed class TripleCodec<T1, T2, T3>(Codec<T1> first, Codec<T2> second, Codec<T3> third) : Codec<(T1, T2, T3)>
{
    public override void Encode((T1, T2, T3) value, IBufferWriter<byte> to)
    {
        DelimitedItem.Write(first, value.Item1, to);
        DelimitedItem.Write(second, value.Item2, to);
        third.Encode(value.Item3, to);
    }

    public override (T1, T2, T3) Decode(ReadOnlySpan<byte> bytes)
    {
        var item1 = DelimitedItem.Read(first, ref bytes);
        var item2 = DelimitedItem.Read(second, ref bytes);
        return (item1, item2, third.Decode(bytes));
    }

    public override void Print((T1, T2, T3) value, IBufferWriter<byte> to)
    {
        first.Print(value.Item1, to);
        to.Write(" "u8);
        second.Print(value.Item2, to);
        to.Write(" "u8);
        third.Print(value.Item3, to);
    }

    internal override (T1, T2, T3) Copy((T1, T2, T3) value, ArrayBufferWriter<byte> scratch) =>
        (first.Copy(value.Item1, scratch), second.Copy(value.Item2, scratch), third.Copy(value.Item3, scratch));
}

/// <summary>Encodes an item with an end mark, and keeps its sort order.</summary>
internal static class DelimitedItem
{
    private static ReadOnlySpan<byte> EscapedZero => [0, 0xFF];

    private static ReadOnlySpan<byte> EndMark => [0, 0];

    public static void Write<T>(Codec<T> codec, T value, IBufferWriter<byte> to)
    {
        var item = new ArrayBufferWriter<byte>();
        codec.Encode(value, item);
        foreach (var itemByte in item.WrittenSpan) to.Write(itemByte == 0 ? EscapedZero : [itemByte]);
        to.Write(EndMark);
    }

    public static T Read<T>(Codec<T> codec, ref ReadOnlySpan<byte> bytes)
    {
        var item = new ArrayBufferWriter<byte>();
        var index = 0;
        while (bytes[index] != EndMark[0] || bytes[index + 1] != EndMark[1])
        {
            item.Write(bytes.Slice(index, 1));
            index += bytes[index] == 0 ? EscapedZero.Length : 1;
        }

        bytes = bytes[(index + EndMark.Length)..];
        return codec.Decode(item.WrittenSpan);
    }
}
