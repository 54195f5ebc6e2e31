using System.Buffers;
using System.Globalization;
using Workbook.Data;

namespace Workbook.MapReduce.Streaming;

/// <summary>
/// A key or a value between map and reduce. Numbers travel as decimal text, so that other programs
/// can read and write them. Any other type travels as its codec's bytes, because its printed form
/// can't be read back.
/// </summary>
internal sealed class Field<T>(Codec<T> codec)
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <summary>The bytes to send, not yet escaped. The next call overwrites them.</summary>
    public ReadOnlySpan<byte> BytesOf(T value)
    {
        _bytes.ResetWrittenCount();
        if (codec is IntCodec or LongCodec or DoubleCodec) codec.Print(value, _bytes);
        else codec.Encode(value, _bytes);
        return _bytes.WrittenSpan;
    }

    public T ValueOf(ReadOnlySpan<byte> bytes) => codec switch
    {
        IntCodec => (T)(object)int.Parse(bytes, CultureInfo.InvariantCulture),
        LongCodec => (T)(object)long.Parse(bytes, CultureInfo.InvariantCulture),
        DoubleCodec => (T)(object)double.Parse(bytes, NumberStyles.Float, CultureInfo.InvariantCulture),
        _ => codec.Decode(bytes),
    };

    /// <summary>Reads the escaped key or value (the role) of the line with that number.</summary>
    public T Read(ReadOnlySpan<byte> field, string role, long line)
    {
        _bytes.ResetWrittenCount();
        Escapes.Read(field, _bytes);
        try
        {
            return ValueOf(_bytes.WrittenSpan);
        }
        catch (Exception error)
        {
            throw new MapReduceException(
                $"Line {line} has the {role} {MapReduceException.Quote(field)}, which this job can't read: give reduce the output of the same job's map, with a tab between key and value.",
                error);
        }
    }
}
