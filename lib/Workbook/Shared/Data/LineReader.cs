using System.Text;
using System.Text.Unicode;
using Workbook.Live;

namespace Workbook.Data;

/// <summary>
/// Reads the lines that begin in a split. A line ends at LF, CRLF or CR, or with the stream.
/// A byte order mark is no part of the first line.
/// </summary>
/// <param name="input">Positioned at the split's first byte. The reader disposes of it.</param>
/// <param name="split">The place of those bytes in their file.</param>
/// <param name="refuse">Creates the exception for a line that can't be read.</param>
internal sealed class LineReader(Stream input, Split split, Refusal refuse) : IDisposable
{
    private const int LongestLine = 256 << 20;

    private byte[] _buffer = new byte[Math.Clamp(split.Length, 256, 64 << 10)];
    private int _start, _end;
    private long _lines;
    private bool _ended;

    /// <summary>Reads a stream of unknown length to its end.</summary>
    public LineReader(Stream input, string file, Refusal refuse)
        : this(input, Split.ToEnd(file), refuse)
    {
    }

    /// <summary>The byte order mark, which Windows programs often put before a text.</summary>
    private static ReadOnlySpan<byte> Mark => "\uFEFF"u8;

    public string File => split.File;

    /// <summary>The line without its line break. The next read overwrites it.</summary>
    public ByteString Current { get; private set; }

    /// <summary>The line with its line break and any byte order mark.</summary>
    public ByteString Raw { get; private set; }

    /// <summary>Checks each line. Without a format, a line may hold any bytes.</summary>
    public TextFormat? Format { get; set; }

    /// <summary>The line's offset in the file, in bytes.</summary>
    public long Offset { get; private set; }

    /// <summary>The next line's offset in the file, in bytes.</summary>
    public long NextOffset { get; private set; } = split.Offset;

    /// <summary>Counts the file's lines before the first one that this reader reads.</summary>
    public Func<long> LinesBefore { get; init; } = () => 0;

    /// <summary>The line's number, from 1. This may read all earlier splits of a file.</summary>
    public long LineNumber() => LinesBefore() + _lines;

    /// <summary>Reads the next line. Returns false after the split's last line.</summary>
    public bool MoveNext()
    {
        if (NextOffset - split.Offset >= split.Length) return false;
        var searched = 0;
        int found;
        while ((found = _buffer.AsSpan((_start + searched).._end).IndexOfAny((byte)'\n', (byte)'\r')) < 0 && !_ended)
        {
            searched = _end - _start;
            Fill();
        }

        if (_start == _end) return false;
        var length = found < 0 ? _end - _start : searched + found;

        // The LF of a CRLF may not have been read yet.
        if (!_ended && _buffer.AsSpan((_start + length).._end) is [(byte)'\r']) Fill();
        var taken = length + (found < 0 ? 0 : _buffer.AsSpan((_start + length).._end).StartsWith("\r\n"u8) ? 2 : 1);
        var mark = NextOffset == 0 && _buffer.AsSpan(_start, length).StartsWith(Mark) ? Mark.Length : 0;
        Current = new ByteString(_buffer, _start + mark, length - mark);
        Raw = new ByteString(_buffer, _start, taken);
        (Offset, NextOffset, _start) = (NextOffset, NextOffset + taken, _start + taken);
        _lines++;
        if (Format is null) return true;
        if (Current.Span.Contains((byte)0)) throw Format.CreateNulBytesError(File);
        return Utf8.IsValid(Current.Span) ? true : throw Format.CreateNotUtf8Error($"Line {LineNumber()} of {File}");
    }

    public void Dispose() => input.Dispose();

    private void Fill()
    {
        _buffer.AsSpan(_start.._end).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        if (_end == LongestLine)
            throw refuse($"Line {LineNumber() + 1} of {File} has 256 MB or more: cut the input into shorter lines.");
        if (_end == _buffer.Length) Array.Resize(ref _buffer, Math.Min(2 * _end, LongestLine));
        var read = Read(_buffer.AsSpan(_end));
        _end += read;
        _ended = read == 0;
        if (_ended && split.Length < long.MaxValue && NextOffset + _end < split.Offset + split.Length)
            throw refuse(TextInput.BecameShorter(File));
    }

    private int Read(Span<byte> into)
    {
        try
        {
            return input.Read(into);
        }
        catch (Exception error) when (error is IOException or InvalidDataException or DecoderFallbackException)
        {
            throw refuse(TextFormat.DescribeReadError(File, error), error);
        }
    }
}
