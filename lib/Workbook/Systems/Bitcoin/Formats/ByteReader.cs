using System.Buffers.Binary;

namespace Workbook.Bitcoin;

/// <summary>
/// Reads bytes from front to back. If bytes are missing, it reports the position and what was
/// expected, before it allocates anything.
/// </summary>
internal ref struct ByteReader(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>The number of bytes read.</summary>
    public int Position { get; private set; }

    /// <summary>The number of bytes not yet read.</summary>
    public readonly int Left => _bytes.Length - Position;

    /// <summary>Returns a coming byte without consuming it, or -1 past the end.</summary>
    public readonly int Peek(int ahead = 0) => Left > ahead ? _bytes[Position + ahead] : -1;

    public byte Byte(string what) => Bytes(1, what)[0];

    public int Int32(string what) => BinaryPrimitives.ReadInt32LittleEndian(Bytes(4, what));

    public uint UInt32(string what) => BinaryPrimitives.ReadUInt32LittleEndian(Bytes(4, what));

    public long Int64(string what) => BinaryPrimitives.ReadInt64LittleEndian(Bytes(8, what));

    public Hash256 Hash(string what) => new(Bytes(Hash256.Size, what));

    /// <summary>Reads this many bytes, without copying them.</summary>
    public ReadOnlySpan<byte> Bytes(int count, string what)
    {
        if (count > Left)
            throw Wrong(BitcoinError.Truncated,
                $"expected {what}, {count} byte{(count == 1 ? "" : "s")}; {(Left == 0 ? "the bytes end here" : $"only {Left} {(Left == 1 ? "is" : "are")} left")}");

        var read = _bytes.Slice(Position, count);
        Position += count;
        return read;
    }

    /// <summary>Reads a length, and then that many bytes.</summary>
    public ReadOnlySpan<byte> Sized(string what) => Bytes(Count(1, what), what);

    /// <summary>
    /// Reads a <see cref="CompactSize"/> that counts items of at least <paramref name="smallest"/>
    /// bytes each. Refuses a count that the remaining bytes can't hold.
    /// </summary>
    public int Count(int smallest, string what)
    {
        var start = Position;
        var first = Byte($"the size of {what}");
        ulong value = first;
        if (first >= 0xfd)
        {
            var width = 1 << (first - 0xfc);
            var digits = Bytes(width, $"the size of {what}");
            value = 0;
            for (var index = width - 1; index >= 0; index--) value = (value << 8) | digits[index];
            if (CompactSize.Length(value) != 1 + width)
            {
                Position = start;
                throw Wrong(BitcoinError.NotMinimal,
                    $"the size of {what}, {value}, is written in {1 + width} bytes; {CompactSize.Length(value)} {(value < 0xfd ? "is" : "are")} enough, and only the shortest form is allowed");
            }
        }

        if (value <= (ulong)(Left / smallest)) return (int)value;
        var most = Left;
        Position = start;
        throw Wrong(smallest == 1 ? BitcoinError.Truncated : BitcoinError.CountTooLarge,
            $"the size of {what} is {value}, but only {most} byte{(most == 1 ? "" : "s")} follow{(most == 1 ? "s" : "")}");
    }

    /// <summary>Throws if any bytes are left.</summary>
    public readonly void End(string what)
    {
        if (Left > 0)
            throw Wrong(BitcoinError.Overlong,
                $"expected the end of {what}; {Left} more byte{(Left == 1 ? " follows" : "s follow")}");
    }

    /// <summary>An error at the place that has been reached.</summary>
    public readonly BitcoinException Wrong(BitcoinError error, string what) =>
        new(error, $"Byte {Position}: {what}.") { Position = Position };
}
