namespace Workbook.Files;

/// <summary>
/// Shows a stream's first bytes before they are read, even if it can't seek. It also detects
/// damaged gzip data, by adding a byte of padding: see <see cref="ReadPadding"/>.
/// </summary>
internal sealed class PeekedStream : Stream
{
    private const int HeadBytes = 32 << 10;

    private readonly Stream _input;
    private readonly ReadOnlyMemory<byte> _head;
    private int _headBytesRead;
    private bool _wasPaddingRead;

    public PeekedStream(Stream input)
    {
        var head = new byte[HeadBytes];
        _input = input;
        var headLength = input.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        _head = head.AsMemory(0, headLength);
    }

    public ReadOnlySpan<byte> Head => _head.Span;

    /// <summary>Whether the data begins with gzip's magic number.</summary>
    public bool IsGzip => Head is [0x1F, 0x8B, ..];

    /// <summary>The gzip data that these bytes come from, if any.</summary>
    public PeekedStream? CompressedSource { get; init; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        if (_headBytesRead < Head.Length || buffer.IsEmpty) return ReadFromHead(buffer);

        var count = _input.Read(buffer);
        if (count > 0) return count;

        // The decompressed data has ended. If GZipStream never reached the padding after its input,
        // it has silently stopped at bytes that are not gzip.
        if (CompressedSource is not null && !CompressedSource._wasPaddingRead)
            throw new InvalidDataException("Other data follows gzip.");

        return IsGzip ? ReadPadding(buffer) : 0;
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing) _input.Dispose();
        base.Dispose(disposing);
    }

    private int ReadFromHead(Span<byte> buffer)
    {
        var count = Math.Min(buffer.Length, Head.Length - _headBytesRead);
        Head.Slice(_headBytesRead, count).CopyTo(buffer);
        _headBytesRead += count;
        return count;
    }

    /// <summary>
    /// GZipStream silently accepts half a file. So we add one byte of padding. After a whole file,
    /// GZipStream stops at that byte; otherwise it asks for more.
    /// </summary>
    private int ReadPadding(Span<byte> buffer)
    {
        if (_wasPaddingRead) throw new InvalidDataException("The gzip data ends too early.");

        buffer[0] = 0;
        _wasPaddingRead = true;
        return 1;
    }
}
