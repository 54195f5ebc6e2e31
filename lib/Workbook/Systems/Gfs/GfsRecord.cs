using System.Buffers.Binary;
using System.Text;
using Workbook.Data;

namespace Workbook.Gfs;

/// <summary>
/// The wrapper that applications put around appended data (§2.7.2). It has an id, so that a record
/// written twice is counted once, and a checksum, so that junk between records is not mistaken for
/// a record.
/// </summary>
/// <param name="Id">The record's unique id.</param>
/// <param name="Text">The appended text.</param>
public sealed record GfsRecord(string Id, string Text)
{
    // The header: a mark, the length of the id, the length of the text, and the checksum of the
    // rest.
    private const int HeaderSize = 10;
    private const int IdLengthOffset = 1;
    private const int TextLengthOffset = 2;
    private const int ChecksumOffset = 6;
    private const byte Mark = 0xA5;

    /// <summary>The record's bytes in a file.</summary>
    /// <exception cref="ArgumentException">The id has more than 255 bytes.</exception>
    public byte[] ToBytes()
    {
        var id = Encoding.UTF8.GetBytes(Id);
        var text = Encoding.UTF8.GetBytes(Text);
        if (id.Length > byte.MaxValue)
            throw new ArgumentException($"An id has at most {byte.MaxValue} bytes; this one has {id.Length}.");

        byte[] body = [.. id, .. text];
        var header = new byte[HeaderSize];
        header[0] = Mark;
        header[IdLengthOffset] = (byte)id.Length;
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(TextLengthOffset), text.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(ChecksumOffset), (uint)StableHash.Of(body.AsSpan()));
        return [.. header, .. body];
    }

    /// <summary>Finds the records in a chunk, and skips any junk between them.</summary>
    public static IEnumerable<GfsRecord> FindAll(byte[] chunk)
    {
        var offset = 0;
        while (offset < chunk.Length)
        {
            // After junk the next record may begin at any byte: the length that junk gives cannot
            // be trusted.
            var record = Read(chunk.AsSpan(offset), out var length);
            offset += length;
            if (record is not null) yield return record;
        }
    }

    /// <summary>The record that begins here and its length; null and 1 for junk.</summary>
    internal static GfsRecord? Read(ReadOnlySpan<byte> bytes, out int length)
    {
        length = 1;
        if (bytes.Length < HeaderSize || bytes[0] != Mark) return null;

        var idLength = bytes[IdLengthOffset];
        var textLength = BinaryPrimitives.ReadInt32LittleEndian(bytes[TextLengthOffset..]);
        if (textLength < 0 || textLength > bytes.Length - HeaderSize - idLength) return null;

        var body = bytes.Slice(HeaderSize, idLength + textLength);
        var checksum = BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]);
        if ((uint)StableHash.Of(body) != checksum) return null;

        length = HeaderSize + body.Length;
        return new GfsRecord(Encoding.UTF8.GetString(body[..idLength]), Encoding.UTF8.GetString(body[idLength..]));
    }
}
