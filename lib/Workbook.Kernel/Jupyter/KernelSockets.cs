using NetMQ;
using NetMQ.Sockets;
using Workbook.Kernel.Running;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// Queues a message for one socket. Any thread may call this, and it never waits for the receiver.
/// </summary>
internal delegate void Send(byte[][] frames);

/// <summary>
/// The kernel's ZeroMQ sockets. NetMQ allows only one thread to use a socket. So one thread
/// receives and sends for all of them, and the other threads hand it their messages.
/// </summary>
internal sealed class KernelSockets : IDisposable
{
    /// <summary>Any program on this machine can connect, so a frame's size has a limit.</summary>
    private const int MaxRequestBytes = 32 << 20;

    /// <summary>
    /// The limit for subscriptions and heartbeats. NetMQ stores a subscription by recursion, so a
    /// long one would overflow the stack.
    /// </summary>
    private const int MaxSignalBytes = 512;

    /// <summary>
    /// NetMQ drops messages once so many wait for one peer. A busy editor could reach the default,
    /// which is 1,000.
    /// </summary>
    private const int MaxQueuedMessages = 1_000_000;

    private const byte SubscribeFlag = 1;

    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(2);

    private readonly ConnectionFile _connection;
    private readonly List<NetMQSocket> _sockets = [];
    private readonly NetMQQueue<(NetMQSocket Socket, byte[][] Frames)> _outgoing = new();
    private readonly NetMQPoller _poller;
    private readonly Lock _closeLock = new();
    private bool _isClosed;

    internal KernelSockets(ConnectionFile connection)
    {
        _connection = connection;
        _outgoing.ReceiveReady += (_, _) => SendQueued();
        _poller = [_outgoing];
    }

    /// <summary>Opens a socket on which a message's first frame names the peer.</summary>
    /// <exception cref="EngineException">The port is taken.</exception>
    internal Send OpenRouter(int port, Action<Send, byte[][]> receive) => Open(
        // An editor that reconnects keeps its name, and its old connection may still seem alive.
        new RouterSocket { Options = { MaxMsgSize = MaxRequestBytes, RouterHandover = true } }, port, receive);

    /// <summary>Opens a socket that sends to all subscribers, and reports each new topic.</summary>
    /// <exception cref="EngineException">The port is taken.</exception>
    internal Send OpenPublisher(int port, Action<Send, byte[]> confirm)
    {
        var socket = new XPublisherSocket { Options = { MaxMsgSize = MaxSignalBytes, ManualPublisher = true } };
        return Open(socket, port, (send, frames) =>
        {
            if (frames is not [[SubscribeFlag, .. var topic]]) return;

            // A subscription needs no key, so other users must be gone before it begins.
            OtherUsers.Disconnect(port);
            socket.Subscribe(topic);
            confirm(send, topic);
        });
    }

    /// <summary>Opens a socket that returns each message to its sender.</summary>
    /// <exception cref="EngineException">The port is taken.</exception>
    internal void OpenEcho(int port) =>
        Open(new RouterSocket { Options = { MaxMsgSize = MaxSignalBytes } }, port, (send, frames) => send(frames));

    /// <summary>Starts the thread that calls the receivers. Open all sockets first.</summary>
    internal void Start() => _poller.RunAsync("sockets", isBackgroundThread: true);

    /// <summary>Gives the last messages, such as the reply to a shutdown, time to leave.</summary>
    public void Dispose()
    {
        lock (_closeLock) _isClosed = true;
        // This waits for the poller's thread, so the sockets belong to this thread afterwards.
        _poller.Dispose();
        SendQueued();
        _outgoing.Dispose();
        foreach (var socket in _sockets) socket.Dispose();
        NetMQConfig.Cleanup(block: true);
    }

    private Send Open(NetMQSocket socket, int port, Action<Send, byte[][]> receive)
    {
        _sockets.Add(socket);
        socket.Options.SendHighWatermark = MaxQueuedMessages;
        socket.Options.Linger = LingerTime;
        try
        {
            socket.Bind(_connection.AddressOf(port));
        }
        catch (Exception error) when (error is NetMQException or System.Net.Sockets.SocketException)
        {
            throw new EngineException(
                $"The kernel can't open port {port} ({error.GetBaseException().Message}): start it again.", error);
        }

        socket.ReceiveReady += (_, _) => receive(Enqueue, ReceiveFrames(socket));
        _poller.Add(socket);
        return Enqueue;

        void Enqueue(byte[][] frames)
        {
            lock (_closeLock)
            {
                if (!_isClosed) _outgoing.Enqueue((socket, frames));
            }
        }
    }

    private static byte[][] ReceiveFrames(NetMQSocket socket)
    {
        try
        {
            return [.. socket.ReceiveMultipartBytes()];
        }
        catch (IndexOutOfRangeException)
        {
            // NetMQ's manual publisher reads the first byte even of an empty frame.
            return [];
        }
    }

    private void SendQueued()
    {
        while (_outgoing.TryDequeue(out var message, TimeSpan.Zero)) message.Socket.SendMultipartBytes(message.Frames);
    }
}
