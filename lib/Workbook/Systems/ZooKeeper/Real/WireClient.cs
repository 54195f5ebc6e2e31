using System.Buffers.Binary;
using System.Net.Sockets;
using Workbook.Sim;

namespace Workbook.ZooKeeper.Real;

/// <summary>
/// A client that is connected over TCP. It is served on the server's own thread. Replies that are
/// ready at the same time are sent together.
/// </summary>
/// <param name="socket">The connection.</param>
/// <param name="name">
/// A name that no other connection to any server of the group has ever had.
/// </param>
/// <param name="spawn">Runs code beside the server's.</param>
internal sealed class WireClient(Socket socket, NodeId name, Action<Func<Task>> spawn)
{
    /// <summary>A znode's 1 MB of data, and room for the rest of a request.</summary>
    private const int MaxRequestBytes = (1 << 20) + 1024;
    private const int MaxQueuedBytes = 64 << 20;
    private const int InitialBufferBytes = 16 << 10;
    private const int HeaderBytes = sizeof(int);

    private readonly Queue<(int Type, Request Request)> _openRequests = [];
    private readonly WireWriter _frameContent = new();
    private WireWriter _queuedFrames = new();
    private WireWriter _framesInFlight = new();
    private bool _isSending;
    private bool _isClosing;

    /// <summary>Whether anything has come from it.</summary>
    public bool HasSentFrame { get; private set; }

    /// <summary>Hands the client's requests to the server, until either side hangs up.</summary>
    /// <exception cref="InvalidDataException">
    /// The client sent something that is not in ZooKeeper's protocol.
    /// </exception>
    /// <exception cref="SocketException">The connection broke.</exception>
    public async Task Serve(ZooKeeperServer server)
    {
        var connection = new Connection(new ConnectionId(name, Number: 0), QueueMessage, HangUp);
        var buffer = new byte[InitialBufferBytes];
        var filledBytes = 0;
        try
        {
            while (true)
            {
                var receivedBytes = await socket.ReceiveAsync(buffer.AsMemory(filledBytes));
                if (receivedBytes == 0) break;
                filledBytes += receivedBytes;
                var (consumedBytes, missingBytes) = HandleFrames(server, connection, buffer.AsSpan(0, filledBytes));

                // Move the incomplete frame to the front, and make room for its rest.
                filledBytes -= consumedBytes;
                buffer.AsSpan(consumedBytes, filledBytes).CopyTo(buffer);
                if (filledBytes + missingBytes > buffer.Length) Array.Resize(ref buffer, filledBytes + missingBytes);
            }
        }
        finally
        {
            server.HangUp(connection.Id);
            connection.Close();
        }
    }

    /// <summary>
    /// Handles all complete frames. Returns the bytes consumed, and how many more the next frame
    /// needs at least.
    /// </summary>
    private (int ConsumedBytes, int MissingBytes) HandleFrames(
        ZooKeeperServer server, Connection connection, ReadOnlySpan<byte> bytes)
    {
        var offset = 0;
        while (bytes.Length - offset >= HeaderBytes)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(bytes[offset..]);
            if (length is < 0 or > MaxRequestBytes) throw new InvalidDataException($"a request of {length:N0} bytes");
            var frameEnd = offset + HeaderBytes + length;
            if (frameEnd > bytes.Length) return (offset, frameEnd - bytes.Length);

            HasSentFrame = true;
            var frame = bytes.Slice(offset + HeaderBytes, length);
            offset = frameEnd;
            if (connection.IsClosed) continue;
            if (connection.ConnectRequest is null)
            {
                server.OnRequest(connection, ClientProtocol.ReadGreeting(frame));
                continue;
            }

            var pending = ClientProtocol.ReadRequest(frame);
            _openRequests.Enqueue(pending);
            server.OnRequest(connection, pending.Request);
        }

        return (offset, MissingBytes: 1);
    }

    private void QueueMessage(Message message)
    {
        if (message is Connected connected)
            ClientProtocol.Write(_frameContent, connected);
        else if (message is Expired)
            ClientProtocol.Write(_frameContent, connected: null);
        else if (message is Notification notification)
            ClientProtocol.Write(_frameContent, notification);
        else if (message is ZooKeeperReply reply && _openRequests.TryDequeue(out var pending))
            ClientProtocol.Write(_frameContent, pending.Type, pending.Request, reply);

        _queuedFrames.WriteFrame(_frameContent);

        // Drop a client that does not read its replies, before they fill the memory.
        if (_queuedFrames.Length > MaxQueuedBytes) socket.Dispose();
        StartSending();
    }

    private void HangUp()
    {
        _isClosing = true;
        StartSending();
    }

    private void StartSending()
    {
        if (_isSending) return;
        _isSending = true;
        spawn(SendQueuedFrames);
    }

    private async Task SendQueuedFrames()
    {
        // Let the server finish its current step, which may produce more replies.
        await Task.Yield();
        try
        {
            while (_queuedFrames.Length > 0)
            {
                (_queuedFrames, _framesInFlight) = (_framesInFlight, _queuedFrames);
                var sentBytes = 0;
                while (sentBytes < _framesInFlight.Length)
                    sentBytes += await socket.SendAsync(_framesInFlight.WrittenBytes[sentBytes..]);
                _framesInFlight.Clear();
            }

            // This also ends the loop that reads from the socket.
            if (_isClosing) socket.Shutdown(SocketShutdown.Both);
            _isSending = false;
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The client is gone. The loop that reads from the socket notices that, too.
        }
    }
}
