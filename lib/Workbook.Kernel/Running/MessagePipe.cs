using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Workbook.Kernel.Running;

/// <summary>Sends and receives messages over a stream, one JSON object per line.</summary>
internal sealed class MessagePipe<TOut, TIn>(Stream stream, JsonTypeInfo<TOut> outType, JsonTypeInfo<TIn> inType)
    : IDisposable
{
    private readonly byte[] _buffer = new byte[1 << 16];
    private readonly Lock _writeLock = new();
    private ArraySegment<byte> _unread = ArraySegment<byte>.Empty;

    /// <summary>Sends a message, whole, from any thread.</summary>
    internal void Send(TOut message)
    {
        var line = JsonSerializer.SerializeToUtf8Bytes(message, outType);
        Array.Resize(ref line, line.Length + 1);
        line[^1] = (byte)'\n';
        lock (_writeLock) stream.Write(line);
    }

    /// <summary>The next message, or null when the other side is gone.</summary>
    internal TIn? Receive()
    {
        try
        {
            return ReadLine() is { } line ? JsonSerializer.Deserialize(line, inType) : default;
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or JsonException)
        {
            // A process that is killed while it writes leaves half a line.
            return default;
        }
    }

    public void Dispose() => stream.Dispose();

    /// <summary>A line may hold a huge chart, so it is never decoded as a whole.</summary>
    private byte[]? ReadLine()
    {
        List<byte[]> pieces = [];
        while (!_unread.AsSpan().Contains((byte)'\n'))
        {
            pieces.Add([.. _unread]);
            _unread = new(_buffer, 0, stream.Read(_buffer));
            if (_unread.Count == 0) return null;
        }

        var end = _unread.AsSpan().IndexOf((byte)'\n');
        pieces.Add([.. _unread[..end]]);
        _unread = _unread[(end + 1)..];
        var line = new MemoryStream(pieces.Sum(piece => piece.Length));
        foreach (var piece in pieces) line.Write(piece);
        return line.GetBuffer();
    }
}
