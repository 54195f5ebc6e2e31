using System.Buffers;
using System.Text;

namespace Workbook.Data;

/// <summary>
/// Encodes any plain data with <see cref="RecordJson"/>. Equal values may get different bytes, so
/// this codec is not for keys.
/// </summary>
internal sealed class JsonCodec<T> : Codec<T>
{
    public override void Encode(T value, IBufferWriter<byte> to)
    {
        using var json = new MemoryStream();
        RecordJson.Write(json, value, reason => new InvalidDataException(
            $"A {TypeNames.Of(typeof(T))} cannot be written: {reason}. Use plain records, lists and numbers."));
        to.Write(json.ToArray());
    }

    public override T Decode(ReadOnlySpan<byte> bytes) => RecordJson.Read<T>(bytes);

    /// <summary>A record's own ToString would leave out the items of its lists.</summary>
    public override void Print(T value, IBufferWriter<byte> to)
    {
        if (value is not null && RecordType.IsScalar(value.GetType())) base.Print(value, to);
        else Encoding.UTF8.GetBytes(ReadableJson.Of(value), to);
    }
}
