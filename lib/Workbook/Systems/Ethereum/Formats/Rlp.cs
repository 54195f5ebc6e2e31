namespace Workbook.Ethereum;

/// <summary>
/// An item in Ethereum's serialization format: bytes, or a list of items (RLP; yellow paper,
/// appendix B). Each item has only one valid encoding, the shortest.
/// </summary>
public sealed class Rlp
{
    /// <summary>
    /// The maximum nesting of lists: more than real data needs, and safe for a small stack.
    /// </summary>
    private const int Deepest = 256;

    private readonly byte[]? _bytes;

    private Rlp(byte[]? bytes, IReadOnlyList<Rlp> items) => (_bytes, Items) = (bytes, items);

    /// <summary>Whether it is a list.</summary>
    public bool IsList => _bytes is null;

    /// <summary>The items of a list, or no items for bytes.</summary>
    public IReadOnlyList<Rlp> Items { get; }

    /// <summary>The bytes.</summary>
    /// <exception cref="FormatException">It is a list.</exception>
    public byte[] Bytes => _bytes ?? throw new FormatException("Here are bytes wanted, and this is a list.");

    /// <summary>The bytes as a number.</summary>
    /// <exception cref="FormatException">It is a list, has more than 32 bytes, or begins with a
    /// 0.</exception>
    public UInt256 Number => Bytes is not [0, ..] and { Length: <= 32 } ? UInt256.Read(Bytes)
        : throw new FormatException("A number has at most 32 bytes, and none of them is a leading 0.");

    public static implicit operator Rlp(byte[] bytes) => new(bytes, []);

    public static implicit operator Rlp(UInt256 number) => new(number.ToShortBytes(), []);

    public static implicit operator Rlp(ulong number) => (UInt256)number;

    /// <summary>Creates a list of items.</summary>
    public static Rlp List(params IReadOnlyList<Rlp> items) => new(null, items);

    /// <summary>Parses exactly one item.</summary>
    /// <exception cref="FormatException">
    /// The encoding is not the shortest, is truncated, is nested more than 256 deep, or has
    /// trailing bytes.
    /// </exception>
    public static Rlp Parse(ReadOnlySpan<byte> bytes)
    {
        var item = Read(ref bytes, 0);
        return bytes.IsEmpty ? item : throw new FormatException($"{bytes.Length} bytes are left over after the item.");
    }

    /// <summary>The encoding.</summary>
    public byte[] ToBytes()
    {
        var bytes = new MemoryStream();
        Write(bytes);
        return bytes.ToArray();
    }

    private void Write(MemoryStream to)
    {
        if (_bytes is [< 0x80])
        {
            to.WriteByte(_bytes[0]);
            return;
        }

        var content = _bytes;
        if (content is null)
        {
            var inner = new MemoryStream();
            foreach (var item in Items) item.Write(inner);
            content = inner.ToArray();
        }

        var first = IsList ? 0xc0 : 0x80;
        if (content.Length < 56)
        {
            to.WriteByte((byte)(first + content.Length));
        }
        else
        {
            var size = new UInt256((ulong)content.Length).ToShortBytes();
            to.WriteByte((byte)(first + 55 + size.Length));
            to.Write(size);
        }

        to.Write(content);
    }

    private static Rlp Read(ref ReadOnlySpan<byte> bytes, int depth)
    {
        if (depth > Deepest) throw new FormatException($"These lists are nested more than {Deepest} deep.");
        if (bytes.IsEmpty) throw new FormatException("The encoding ends where an item should begin.");
        var first = bytes[0];
        if (first < 0x80) return Take(ref bytes, 1).ToArray();
        var isList = first >= 0xc0;
        bytes = bytes[1..];
        var length = first - (isList ? 0xc0 : 0x80);
        if (length > 55) length = LongLength(Take(ref bytes, length - 55));
        var content = Take(ref bytes, length);
        if (!isList)
        {
            return content is [< 0x80]
                ? throw new FormatException("A byte below 80 stands for itself, without a length.")
                : content.ToArray();
        }

        var items = new List<Rlp>();
        while (!content.IsEmpty) items.Add(Read(ref content, depth + 1));
        return List(items);
    }

    private static int LongLength(ReadOnlySpan<byte> size)
    {
        if (size[0] == 0) throw new FormatException("A length begins with a 0.");
        var length = UInt256.Read(size);
        return length < 56 ? throw new FormatException("A length below 56 is written in one byte.")
            : length > int.MaxValue ? throw new FormatException("The length goes beyond the end.") : (int)(ulong)length;
    }

    private static ReadOnlySpan<byte> Take(ref ReadOnlySpan<byte> bytes, int length)
    {
        if (length > bytes.Length)
            throw new FormatException(
                $"The length goes beyond the end: {length} bytes are promised, and {bytes.Length} are there.");
        var taken = bytes[..length];
        bytes = bytes[length..];
        return taken;
    }
}
