using System.Buffers;

namespace Workbook.MapReduce.Streaming;

/// <summary>Writes lines with escaped fields to a stream, many lines at a time.</summary>
internal sealed class LineSink(Stream output)
{
    private const int FlushAt = 64 << 10;

    private readonly ArrayBufferWriter<byte> _lines = new();

    /// <summary>
    /// The error of the stream itself. It passes through the job's function, which is not to blame.
    /// </summary>
    public IOException? Failure { get; private set; }

    public void Write(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Escapes.Write(key, _lines);
        _lines.Write("\t"u8);
        Write(value);
    }

    public void Write(ReadOnlySpan<byte> value)
    {
        Escapes.Write(value, _lines);
        _lines.Write("\n"u8);
        if (_lines.WrittenCount >= FlushAt) Flush();
    }

    public void Flush()
    {
        try
        {
            output.Write(_lines.WrittenSpan);
            output.Flush();
            _lines.ResetWrittenCount();
        }
        catch (IOException error)
        {
            Failure = error;
            throw;
        }
    }
}
