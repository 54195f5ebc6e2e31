using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Workbook.Sim;

namespace Workbook.Live;

/// <summary>
/// The queue of messages for one address. It connects when there is something to send, and again
/// after a failure.
/// </summary>
/// <remarks>
/// A message that can't be sent is lost, as in any network. The process has its timeouts.
/// </remarks>
internal sealed class Outbox
{
    private const long MaxQueuedBytes = Frame.MaxBytes;

    private readonly Channel<byte[]> _frames = Channel.CreateUnbounded<byte[]>();
    private readonly NodeId _receiver;
    private readonly IPEndPoint _address;
    private readonly byte[] _helloFrame;
    private readonly Action<string> _logError;
    private readonly CancellationToken _shutdown;
    private NetworkStream? _stream;
    private long _queuedBytes;
    private bool _hasReportedLoss;

    public Outbox(
        NodeId receiver, IPEndPoint address, byte[] helloFrame, Action<string> logError, CancellationToken shutdown)
    {
        _receiver = receiver;
        _address = address;
        _helloFrame = helloFrame;
        _logError = logError;
        _shutdown = shutdown;
        Completion = Task.Run(SendAll, CancellationToken.None);
    }

    /// <summary>Completes when it is closed and nothing is left to send.</summary>
    public Task Completion { get; }

    /// <summary>Queues a frame, or drops it if the queue is full. It never waits.</summary>
    public void Add(byte[] frame)
    {
        var queuedBytes = Interlocked.Read(ref _queuedBytes);
        if (queuedBytes > 0 && queuedBytes + frame.Length > MaxQueuedBytes)
        {
            ReportLoss($"{queuedBytes} bytes wait for it already");
            return;
        }

        Interlocked.Add(ref _queuedBytes, frame.Length);
        _frames.Writer.TryWrite(frame);
    }

    /// <summary>Accepts no more frames.</summary>
    public void Close() => _frames.Writer.TryComplete();

    private async Task SendAll()
    {
        try
        {
            await foreach (var frame in _frames.Reader.ReadAllAsync(_shutdown).ConfigureAwait(false))
            {
                await Send(frame).ConfigureAwait(false);
                Interlocked.Add(ref _queuedBytes, -frame.Length);
            }
        }
        catch (OperationCanceledException)
        {
            // The node has ended.
        }
        finally
        {
            Disconnect(_stream);
        }
    }

    private async Task Send(byte[] frame)
    {
        var stream = Volatile.Read(ref _stream);
        try
        {
            stream ??= await Connect().ConfigureAwait(false);
            await stream.WriteAsync(frame, _shutdown).ConfigureAwait(false);
            _hasReportedLoss = false;
        }
        catch (Exception exception) when (exception is IOException or SocketException or ObjectDisposedException)
        {
            Disconnect(stream);
            ReportLoss(exception.Message);
        }
    }

    private async Task<NetworkStream> Connect()
    {
        var socket = new Socket(_address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(_address, _shutdown).ConfigureAwait(false);

            // If nobody listens, TCP may connect a socket to itself, when it happens to get the
            // port that it calls.
            if (socket.LocalEndPoint!.Equals(socket.RemoteEndPoint))
                throw new SocketException((int)SocketError.ConnectionRefused);

            var stream = new NetworkStream(socket, ownsSocket: true);
            await stream.WriteAsync(_helloFrame, _shutdown).ConfigureAwait(false);
            Volatile.Write(ref _stream, stream);
            _ = WatchForClose(stream);
            return stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Waits for the other node to close the connection. The next message then needs a new one.
    /// </summary>
    private async Task WatchForClose(NetworkStream stream)
    {
        try
        {
            // The other node never writes on this connection, so the read ends only when it closes.
            await stream.ReadAsync(new byte[1], _shutdown).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is IOException
            or OperationCanceledException
            or ObjectDisposedException)
        {
            // The connection has ended in each of these cases, too.
        }

        Disconnect(stream);
    }

    private void Disconnect(NetworkStream? stream)
    {
        if (stream is null) return;

        // A newer connection may have replaced this one, and must stay.
        Interlocked.CompareExchange(ref _stream, null, stream);
        stream.Dispose();
    }

    /// <summary>Reports a loss once, until a message gets through again.</summary>
    private void ReportLoss(string reason)
    {
        if (_hasReportedLoss) return;
        _hasReportedLoss = true;
        _logError($"what is sent to {_receiver} is lost: {reason}");
    }
}
