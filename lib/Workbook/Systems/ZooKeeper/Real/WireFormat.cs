using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Workbook.ZooKeeper.Real;

/// <summary>
/// Reads the format of ZooKeeper's own clients. Numbers are big-endian. Texts, bytes and lists
/// begin with their length, which is −1 for null.
/// </summary>
/// <exception cref="InvalidDataException">From each of its methods, when the bytes end too
/// soon.</exception>
internal ref struct WireReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _unreadBytes = bytes;

    public int ReadInt() => BinaryPrimitives.ReadInt32BigEndian(TakeBytes(4));

    public long ReadLong() => BinaryPrimitives.ReadInt64BigEndian(TakeBytes(8));

    public bool ReadBool() => TakeBytes(1)[0] != 0;

    public ReadOnlySpan<byte> ReadBytes()
    {
        var length = ReadInt();
        return length >= 0 ? TakeBytes(length) : [];
    }

    public string ReadText() => Encoding.UTF8.GetString(ReadBytes());

    /// <summary>
    /// Reads a znode's data. The tree stores text, so each byte becomes one Latin-1 character.
    /// </summary>
    public string ReadData() => Encoding.Latin1.GetString(ReadBytes());

    public IReadOnlyList<string> ReadTexts()
    {
        var texts = new List<string>();
        var count = ReadInt();
        for (var index = 0; index < count; index++) texts.Add(ReadText());
        return texts;
    }

    private ReadOnlySpan<byte> TakeBytes(int length)
    {
        if (length > _unreadBytes.Length) throw new InvalidDataException("a request that ends in the middle");
        var span = _unreadBytes[..length];
        _unreadBytes = _unreadBytes[length..];
        return span;
    }
}

/// <summary>Writes frames in the same form, one after the other.</summary>
internal sealed class WireWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public int Length => _bytes.WrittenCount;

    public ReadOnlyMemory<byte> WrittenBytes => _bytes.WrittenMemory;

    public void Clear() => _bytes.ResetWrittenCount();

    /// <summary>Writes the content's length and its bytes, and then clears the content.</summary>
    public void WriteFrame(WireWriter content)
    {
        WriteInt(content.Length);
        _bytes.Write(content.WrittenBytes.Span);
        content.Clear();
    }

    public WireWriter WriteInt(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(ReserveBytes(4), value);
        return this;
    }

    public WireWriter WriteLong(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(ReserveBytes(8), value);
        return this;
    }

    public WireWriter WriteBool(bool value)
    {
        ReserveBytes(1)[0] = value ? (byte)1 : (byte)0;
        return this;
    }

    public WireWriter WriteText(string text) => WriteEncodedText(Encoding.UTF8, text);

    public WireWriter WriteData(string data) => WriteEncodedText(Encoding.Latin1, data);

    public WireWriter WriteTexts(IReadOnlyList<string> texts)
    {
        WriteInt(texts.Count);
        foreach (var text in texts) WriteText(text);
        return this;
    }

    private WireWriter WriteEncodedText(Encoding encoding, string text)
    {
        var length = encoding.GetByteCount(text);
        WriteInt(length);
        encoding.GetBytes(text, ReserveBytes(length));
        return this;
    }

    private Span<byte> ReserveBytes(int length)
    {
        var span = _bytes.GetSpan(length)[..length];
        _bytes.Advance(length);
        return span;
    }
}
