using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Workbook.Sim;

namespace Workbook.Trials;

/// <summary>Carries connections to one port of a node, as far as the links allow.</summary>
/// <param name="trial">The trial, with its clock and links.</param>
/// <param name="caller">The only caller; null if all nodes share this proxy.</param>
/// <param name="node">The node that is called.</param>
/// <param name="port">The port where it listens.</param>
/// <param name="trialEnd">The end of the trial.</param>
internal sealed class LinkProxy(Trial trial, NodeId? caller, NodeId node, int port, CancellationToken trialEnd)
{
    private const int MaxChunkBytes = 16 << 10;
    private const int MaxQueuedChunks = 256;

    /// <summary>The name of every caller that is neither a node nor a recorded client.</summary>
    internal static readonly NodeId Outside = "outside";

    public async Task AcceptConnections(Socket listener)
    {
        while (!trialEnd.IsCancellationRequested)
        {
            try
            {
                var connection = await listener.AcceptAsync(trialEnd);
                _ = RelayConnection(connection);
            }
            catch (SocketException error)
            {
                if (error.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset) continue;
                trial.Fail(new TrialException($"The proxy of {node} cannot accept connections: {error.Message}"));
                return;
            }
        }
    }

    private async Task RelayConnection(Socket connection)
    {
        using var callerSocket = connection;
        using var nodeSocket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        nodeSocket.NoDelay = true;
        using var connectionEnd = CancellationTokenSource.CreateLinkedTokenSource(trialEnd);
        try
        {
            callerSocket.NoDelay = true;
            var callerPort = ((IPEndPoint)callerSocket.RemoteEndPoint!).Port;
            var proxyPort = TrialNetwork.PortOf(callerSocket);

            // Finding the caller takes a while, so we wait for it only if some link has a fault.
            var sender = caller is { } knownCaller
                ? Task.FromResult(knownCaller)
                : Task.Run(() => FindCaller(callerPort, proxyPort));
            var receiver = Task.FromResult(node);
            if (!trial.Network.IsHealthy) await trial.Network.WaitForLink(await sender, node, connectionEnd.Token);

            await nodeSocket.ConnectAsync(IPAddress.Loopback, port, connectionEnd.Token);
            var calledNode = trial.Nodes.First(candidate => candidate.Id == node);
            calledNode.WasReachedByProxy = true;

            var requests = ForwardBytes(callerSocket, nodeSocket, sender, receiver, connectionEnd.Token);
            var replies = ForwardBytes(nodeSocket, callerSocket, receiver, sender, connectionEnd.Token);

            // Awaiting the first direction throws if it broke, which ends the other one, too. After
            // a clean close, the other direction may finish.
            var firstToEnd = await Task.WhenAny(requests, replies);
            await firstToEnd;
            await Task.WhenAll(requests, replies);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // A timeout of 0 resets the connection.
            callerSocket.Close(timeout: 0);
        }
        finally
        {
            await connectionEnd.CancelAsync();
        }
    }

    /// <summary>
    /// Forwards one direction of a connection. A second task goes on reading while earlier chunks
    /// wait, so that their delays do not add up.
    /// </summary>
    private async Task ForwardBytes(
        Socket source, Socket target, Task<NodeId> from, Task<NodeId> to, CancellationToken cancel)
    {
        var chunks = Channel.CreateBounded<(Instant SentAt, byte[]? Bytes)>(MaxQueuedChunks);
        _ = ReceiveChunks(source, chunks.Writer, cancel);
        while (true)
        {
            var (sentAt, bytes) = await chunks.Reader.ReadAsync(cancel);
            if (!trial.Network.IsHealthy)
            {
                var delay = trial.Network.GetDelayAndMarkUsed(await from, await to);
                await SleepUntil(sentAt + delay, cancel);
                await trial.Network.WaitForLink(await from, await to, cancel);
            }

            // Null means that the source was reset, and an empty chunk that it closed cleanly.
            if (bytes is null) throw new SocketException((int)SocketError.ConnectionReset);
            if (bytes.Length == 0) break;
            await SendAll(target, bytes, cancel);
        }

        target.Shutdown(SocketShutdown.Send);
    }

    private async Task SleepUntil(Instant time, CancellationToken cancel)
    {
        var timeLeft = time - trial.Now;
        while (timeLeft > TimeSpan.Zero)
        {
            // Task.Delay rounds down to whole milliseconds.
            await Task.Delay(timeLeft + 1.Milliseconds(), cancel);
            timeLeft = time - trial.Now;
        }
    }

    private static async Task SendAll(Socket target, byte[] bytes, CancellationToken cancel)
    {
        var bytesSent = 0;
        while (bytesSent < bytes.Length) bytesSent += await target.SendAsync(bytes.AsMemory(bytesSent), cancel);
    }

    /// <summary>The last chunk is empty after a clean close, and null after a reset.</summary>
    private async Task ReceiveChunks(Socket source, ChannelWriter<(Instant, byte[]?)> chunks, CancellationToken cancel)
    {
        var buffer = new byte[MaxChunkBytes];
        try
        {
            while (true)
            {
                var count = await source.ReceiveAsync(buffer, cancel);
                await chunks.WriteAsync((trial.Now, buffer[..count]), cancel);
                if (count == 0) return;
            }
        }
        catch (SocketException)
        {
            await chunks.WriteAsync((trial.Now, null), cancel);
        }
    }

    /// <summary>Linux knows which process holds the other end of a connection.</summary>
    private NodeId FindCaller(int callerPort, int proxyPort)
    {
        var socket = NodeProcesses.FindSocket(callerPort, proxyPort);
        if (socket is null || NodeProcesses.HasSocket(Environment.ProcessId, socket)) return Outside;

        foreach (var candidate in trial.Nodes)
        {
            if (candidate.ListProcesses().Any(process => NodeProcesses.HasSocket(process, socket))) return candidate.Id;
        }

        return Outside;
    }
}
