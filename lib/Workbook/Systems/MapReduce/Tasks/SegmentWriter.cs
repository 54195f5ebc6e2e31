using System.Buffers;
using Workbook.Data;

namespace Workbook.MapReduce.Tasks;

/// <summary>
/// Writes a segment: the pairs of one map task for one reduce task, as groups sorted by key.
/// </summary>
/// <remarks>
/// A group is a key, and then a block with all its values. The key, the block and each value begin
/// with their length in bytes. A length is a varint: seven bits per byte, lowest first.
/// </remarks>
internal sealed class SegmentWriter(Stream stream) : IDisposable
{
    private readonly BinaryWriter _writer = new(stream);
    private readonly BinaryWriter _blockWriter = new(new MemoryStream());
    private readonly ArrayBufferWriter<byte> _scratch = new();

    /// <summary>The number of bytes written so far.</summary>
    public long Length => stream.Position;

    /// <summary>Writes one group. If the segment is to be merged, its keys must ascend.</summary>
    public void Write<TValue>(ByteString key, List<TValue> values, Codec<TValue> codec)
    {
        var block = (MemoryStream)_blockWriter.BaseStream;
        block.SetLength(0);
        foreach (var value in values) WriteWithLength(codec.BytesOf(value, _scratch), _blockWriter);
        WriteWithLength(key, _writer);
        WriteWithLength(new ByteString(block.GetBuffer(), 0, (int)block.Length), _writer);
    }

    /// <summary>Writes all groups of some segments, and joins the groups of equal keys.</summary>
    public void Write(KeyMerge segments)
    {
        while (segments.NextKey())
        {
            WriteWithLength(segments.Key, _writer);
            _writer.Write7BitEncodedInt64(segments.Group.Sum(reader => reader.BytesLeft));
            foreach (var reader in segments.Group)
            {
                while (reader.NextValue(out var value)) WriteWithLength(value, _writer);
            }
        }
    }

    public void Dispose() => _writer.Dispose();

    private static void WriteWithLength(ByteString bytes, BinaryWriter writer)
    {
        writer.Write7BitEncodedInt(bytes.Length);
        writer.Write(bytes.Buffer, bytes.Start, bytes.Length);
    }
}
