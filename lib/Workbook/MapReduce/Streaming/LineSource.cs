namespace Workbook.MapReduce.Streaming;

/// <summary>Reads a stream line by line. A line ends at LF, at CRLF, or with the stream.</summary>
internal sealed class LineSource(Stream input)
{
    private const int LongestLine = 256 << 20;

    private byte[] _buffer = new byte[64 << 10];
    private int _start, _end;
    private long _dropped;
    private bool _ended;

    /// <summary>The line without its line break. The next read overwrites it.</summary>
    public ByteString Current { get; private set; }

    /// <summary>The line's number, from 1.</summary>
    public long Number { get; private set; }

    /// <summary>The number of bytes before the line.</summary>
    public long Offset { get; private set; }

    public bool MoveNext()
    {
        var searched = 0;
        int found;
        while ((found = _buffer.AsSpan((_start + searched).._end).IndexOf((byte)'\n')) < 0 && !_ended)
        {
            searched = _end - _start;
            Fill();
        }

        if (_start == _end) return false;
        var length = found < 0 ? _end - _start : searched + found;
        var isCrLf = found >= 0 && length > 0 && _buffer[_start + length - 1] == '\r';
        Current = new ByteString(_buffer, _start, isCrLf ? length - 1 : length);
        Offset = _dropped + _start;
        Number++;
        _start += found < 0 ? length : length + 1;
        return true;
    }

    private void Fill()
    {
        if (_start > 0) _buffer.AsSpan(_start.._end).CopyTo(_buffer);
        (_dropped, _start, _end) = (_dropped + _start, 0, _end - _start);
        if (_end == LongestLine)
            throw new MapReduceException($"Line {Number + 1} has 256 MB or more: cut the input into shorter lines.");
        if (_end == _buffer.Length) Array.Resize(ref _buffer, 2 * _end);
        var read = input.Read(_buffer.AsSpan(_end));
        _end += read;
        _ended = read == 0;
    }
}
