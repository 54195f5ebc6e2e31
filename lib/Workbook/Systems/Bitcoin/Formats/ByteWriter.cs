using System.Buffers.Binary;

namespace Workbook.Bitcoin;

/// <summary>Writes bytes from front to back into a buffer of the right size.</summary>
internal ref struct ByteWriter(Span<byte> bytes)
{
    private readonly Span<byte> _bytes = bytes;

    /// <summary>The number of bytes written.</summary>
    public int Position { get; private set; }

    public void WriteByte(byte value) => ReserveBytes(1)[0] = value;

    public void WriteInt32(int value) => BinaryPrimitives.WriteInt32LittleEndian(ReserveBytes(4), value);

    public void WriteUInt32(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(ReserveBytes(4), value);

    public void WriteInt64(long value) => BinaryPrimitives.WriteInt64LittleEndian(ReserveBytes(8), value);

    public void WriteHash(Hash256 value) => value.CopyTo(ReserveBytes(Hash256.Size));

    public void WriteOutPoint(TxOutPoint value)
    {
        WriteHash(value.Txid);
        WriteUInt32(value.Index);
    }

    public void WriteBytes(ReadOnlySpan<byte> value) => value.CopyTo(ReserveBytes(value.Length));

    /// <summary>Goes past bytes that were written already.</summary>
    public void Skip(int count) => ReserveBytes(count);

    /// <summary>Writes a length, and then the bytes.</summary>
    public void WriteLengthPrefixed(ReadOnlySpan<byte> value)
    {
        WriteCount(value.Length);
        WriteBytes(value);
    }

    /// <summary>Writes a <see cref="CompactSize"/> in its shortest form.</summary>
    public void WriteCount(int value)
    {
        switch (CompactSize.LengthOf((ulong)value))
        {
            case 1:
                WriteByte((byte)value);
                break;
            case 1 + sizeof(ushort):
                WriteByte(CompactSize.UInt16Prefix);
                BinaryPrimitives.WriteUInt16LittleEndian(ReserveBytes(2), (ushort)value);
                break;
            default:
                WriteByte(CompactSize.UInt32Prefix);
                WriteUInt32((uint)value);
                break;
        }
    }

    private Span<byte> ReserveBytes(int count)
    {
        var slice = _bytes.Slice(Position, count);
        Position += count;
        return slice;
    }
}
