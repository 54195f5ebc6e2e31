using Workbook.Data;

namespace Workbook.MapReduce.Tasks;

/// <summary>
/// Reads a segment (see <see cref="SegmentWriter"/>). It holds only one key and one value in
/// memory, however large the segment is.
/// </summary>
internal sealed class SegmentReader(Stream stream)
{
    private readonly BinaryReader _reader = new(stream);
    private readonly long _length = stream.Length;
    private byte[] _keyBuffer = [];
    private byte[] _valueBuffer = [];

    /// <summary>The position in the stream just after the current key's last value.</summary>
    private long _groupEnd;

    /// <summary>The current key. The next key overwrites it.</summary>
    public ByteString Key { get; private set; }

    /// <summary>The number of unread bytes in the current key's values.</summary>
    public long BytesLeft => _groupEnd - stream.Position;

    /// <summary>Skips unread values, and reads the next key. Returns false at the end.</summary>
    public bool NextKey()
    {
        if (_groupEnd == _length) return false;
        if (BytesLeft > 0) stream.Position = _groupEnd;
        Key = ReadInto(ref _keyBuffer);
        var valuesLength = _reader.Read7BitEncodedInt64();
        _groupEnd = stream.Position + valuesLength;
        return true;
    }

    /// <summary>Reads the key's next value, if it has one. The next call overwrites it.</summary>
    public bool NextValue(out ByteString value)
    {
        var hasValue = BytesLeft > 0;
        value = hasValue ? ReadInto(ref _valueBuffer) : default;
        return hasValue;
    }

    private ByteString ReadInto(ref byte[] buffer)
    {
        var length = _reader.Read7BitEncodedInt();
        if (buffer.Length < length) buffer = new byte[length];
        stream.ReadExactly(buffer, 0, length);
        return new ByteString(buffer, 0, length);
    }
}
