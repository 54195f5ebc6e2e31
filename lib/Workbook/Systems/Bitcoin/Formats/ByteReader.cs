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
    public readonly int BytesLeft => _bytes.Length - Position;

    /// <summary>Returns a coming byte without consuming it, or -1 past the end.</summary>
    public readonly int Peek(int ahead = 0) => BytesLeft > ahead ? _bytes[Position + ahead] : -1;

    public byte ReadByte(string fieldName) => ReadBytes(1, fieldName)[0];

    public int ReadInt32(string fieldName) => BinaryPrimitives.ReadInt32LittleEndian(ReadBytes(4, fieldName));

    public uint ReadUInt32(string fieldName) => BinaryPrimitives.ReadUInt32LittleEndian(ReadBytes(4, fieldName));

    public long ReadInt64(string fieldName) => BinaryPrimitives.ReadInt64LittleEndian(ReadBytes(8, fieldName));

    public Hash256 ReadHash(string fieldName) => new(ReadBytes(Hash256.Size, fieldName));

    /// <summary>Reads this many bytes, without copying them.</summary>
    public ReadOnlySpan<byte> ReadBytes(int count, string fieldName)
    {
        if (count > BytesLeft)
        {
            var unit = count == 1 ? "byte" : "bytes";
            var shortage = BytesLeft switch
            {
                0 => "the bytes end here",
                1 => "only 1 is left",
                _ => $"only {BytesLeft} are left",
            };
            throw CreateFault(BitcoinError.Truncated, $"expected {fieldName}, {count} {unit}; {shortage}");
        }

        var slice = _bytes.Slice(Position, count);
        Position += count;
        return slice;
    }

    /// <summary>Reads a length, and then that many bytes.</summary>
    public ReadOnlySpan<byte> ReadLengthPrefixed(string fieldName)
    {
        var length = ReadCount(minItemSize: 1, fieldName);
        return ReadBytes(length, fieldName);
    }

    /// <summary>
    /// Reads a <see cref="CompactSize"/> that counts items of at least the given size. Refuses a
    /// count that the remaining bytes can't hold.
    /// </summary>
    public int ReadCount(int minItemSize, string fieldName)
    {
        var start = Position;
        var count = ReadCompactSize(fieldName);
        if (count <= (ulong)(BytesLeft / minItemSize)) return (int)count;

        var bytesThatFollow = BytesLeft == 1 ? "1 byte follows" : $"{BytesLeft} bytes follow";
        var isLengthInBytes = minItemSize == 1;
        var error = isLengthInBytes ? BitcoinError.Truncated : BitcoinError.CountTooLarge;
        Position = start;
        throw CreateFault(error, $"the size of {fieldName} is {count}, but only {bytesThatFollow}");
    }

    private ulong ReadCompactSize(string fieldName)
    {
        var start = Position;
        var prefix = ReadByte($"the size of {fieldName}");
        if (prefix < CompactSize.UInt16Prefix) return prefix;

        var width = prefix switch
        {
            CompactSize.UInt16Prefix => sizeof(ushort),
            CompactSize.UInt32Prefix => sizeof(uint),
            _ => sizeof(ulong),
        };
        var valueBytes = ReadBytes(width, $"the size of {fieldName}");
        var value = 0UL;
        for (var index = width - 1; index >= 0; index--) value = (value << 8) | valueBytes[index];

        var shortestLength = CompactSize.LengthOf(value);
        if (shortestLength == 1 + width) return value;

        var verb = shortestLength == 1 ? "is" : "are";
        Position = start;
        throw CreateFault(BitcoinError.NotMinimal,
            $"the size of {fieldName}, {value}, is written in {1 + width} bytes; "
                + $"{shortestLength} {verb} enough, and only the shortest form is allowed");
    }

    /// <summary>Throws if any bytes are left.</summary>
    public readonly void ExpectEnd(string fieldName)
    {
        if (BytesLeft == 0) return;
        var surplus = BytesLeft == 1 ? "1 more byte follows" : $"{BytesLeft} more bytes follow";
        throw CreateFault(BitcoinError.Overlong, $"expected the end of {fieldName}; {surplus}");
    }

    /// <summary>Creates an error at the current position.</summary>
    public readonly BitcoinException CreateFault(BitcoinError error, string problem) =>
        new(error, $"Byte {Position}: {problem}.") { Position = Position };
}
