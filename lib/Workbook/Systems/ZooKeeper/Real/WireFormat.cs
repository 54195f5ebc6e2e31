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
    private ReadOnlySpan<byte> _left = bytes;

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Next(4));

    public long Long() => BinaryPrimitives.ReadInt64BigEndian(Next(8));

    public bool Bool() => Next(1)[0] != 0;

    public ReadOnlySpan<byte> Bytes() => Int() is >= 0 and var length ? Next(length) : [];

    public string Text() => Encoding.UTF8.GetString(Bytes());

    /// <summary>
    /// Reads a znode's data. The tree stores text, so each byte becomes one Latin-1 character.
    /// </summary>
    public string Data() => Encoding.Latin1.GetString(Bytes());

    public IReadOnlyList<string> Texts()
    {
        var texts = new List<string>();
        for (var left = Int(); left > 0; left--) texts.Add(Text());
        return texts;
    }

    private ReadOnlySpan<byte> Next(int length)
    {
        if (length > _left.Length) throw new InvalidDataException("a request that ends in the middle");
        var next = _left[..length];
        _left = _left[length..];
        return next;
    }
}

/// <summary>Writes frames in the same form, one after the other.</summary>
internal sealed class WireWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    public int Length => _bytes.WrittenCount;

    public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    public void Clear() => _bytes.ResetWrittenCount();

    /// <summary>A frame: its length, and what it holds.</summary>
    public void Frame(WireWriter content)
    {
        Int(content.Length);
        _bytes.Write(content.Written.Span);
        content.Clear();
    }

    public WireWriter Int(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(Next(4), value);
        return this;
    }

    public WireWriter Long(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(Next(8), value);
        return this;
    }

    public WireWriter Bool(bool value)
    {
        Next(1)[0] = value ? (byte)1 : (byte)0;
        return this;
    }

    public WireWriter Text(string text) => Encoded(Encoding.UTF8, text);

    public WireWriter Data(string data) => Encoded(Encoding.Latin1, data);

    public WireWriter Texts(IReadOnlyList<string> texts)
    {
        Int(texts.Count);
        foreach (var text in texts) Text(text);
        return this;
    }

    private WireWriter Encoded(Encoding encoding, string text)
    {
        var length = encoding.GetByteCount(text);
        Int(length);
        encoding.GetBytes(text, Next(length));
        return this;
    }

    private Span<byte> Next(int length)
    {
        var next = _bytes.GetSpan(length)[..length];
        _bytes.Advance(length);
        return next;
    }
}
