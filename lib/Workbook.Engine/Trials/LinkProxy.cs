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
/// <param name="closed">The end of the trial.</param>
internal sealed class LinkProxy(Trial trial, NodeId? caller, NodeId node, int port, CancellationToken closed)
{
    /// <summary>The name of every caller that is neither a node nor a recorded client.</summary>
    internal static readonly NodeId Outside = "outside";

    public async Task Serve(Socket listener)
    {
        while (!closed.IsCancellationRequested)
        {
            try
            {
                _ = Connect(await listener.AcceptAsync(closed));
            }
            catch (SocketException error)
            {
                if (error.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset) continue;
                trial.Fail(new TrialException($"The proxy of {node} cannot accept connections: {error.Message}"));
                return;
            }
        }
    }

    private async Task Connect(Socket accepted)
    {
        using var near = accepted;
        using var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var over = CancellationTokenSource.CreateLinkedTokenSource(closed);
        try
        {
            near.NoDelay = true;
            var from = ((IPEndPoint)near.RemoteEndPoint!).Port;
            var to = TrialNetwork.PortOf(near);
            // The search takes a while, so nobody waits for it while all links are well.
            var sender = caller is { } known ? Task.FromResult(known) : Task.Run(() => Owner(from, to));
            var receiver = Task.FromResult(node);
            if (!trial.Network.IsWell) await trial.Network.WaitForLink(await sender, node, over.Token);
            await far.ConnectAsync(IPAddress.Loopback, port, over.Token);
            trial.Nodes.First(known => known.Id == node).WasReached = true;
            Task[] ways =
                [Carry(near, far, sender, receiver, over.Token), Carry(far, near, receiver, sender, over.Token)];
            // If one direction breaks, the other ends with it.
            await await Task.WhenAny(ways);
            await Task.WhenAll(ways);
        }
        catch (Exception broken) when (broken is SocketException or OperationCanceledException)
        {
            near.Close(timeout: 0);
        }
        finally
        {
            await over.CancelAsync();
        }
    }

    /// <summary>Reading goes on while earlier pieces wait, so their delays do not add up.</summary>
    private async Task Carry(Socket source, Socket target, Task<NodeId> from, Task<NodeId> to, CancellationToken end)
    {
        var pieces = Channel.CreateBounded<(Instant Sent, byte[]? Bytes)>(256);
        _ = Receive(source, pieces.Writer, end);
        while (true)
        {
            var (sent, bytes) = await pieces.Reader.ReadAsync(end);
            if (!trial.Network.IsWell)
            {
                var due = sent + trial.Network.Delay(await from, await to);
                while (due - trial.Now is { Ticks: > 0 } rest) await Task.Delay(rest + 1.Milliseconds(), end);
                await trial.Network.WaitForLink(await from, await to, end);
            }

            if (bytes is null) throw new SocketException((int)SocketError.ConnectionReset);
            if (bytes.Length == 0) break;
            for (var done = 0; done < bytes.Length;) done += await target.SendAsync(bytes.AsMemory(done), end);
        }

        target.Shutdown(SocketShutdown.Send);
    }

    /// <summary>The last piece is empty after a clean close, and null after a reset.</summary>
    private async Task Receive(Socket source, ChannelWriter<(Instant, byte[]?)> pieces, CancellationToken end)
    {
        var buffer = new byte[1 << 14];
        try
        {
            for (var count = -1; count != 0;)
            {
                count = await source.ReceiveAsync(buffer, end);
                await pieces.WriteAsync((trial.Now, buffer[..count]), end);
            }
        }
        catch (SocketException)
        {
            await pieces.WriteAsync((trial.Now, null), end);
        }
    }

    /// <summary>Linux knows which process holds the other end of a connection.</summary>
    private NodeId Owner(int from, int to) =>
        NodeProcesses.Socket(from, to) is { } socket && !NodeProcesses.Holds(Environment.ProcessId, socket)
            ? trial.Nodes.FirstOrDefault(
                other => other.Processes().Any(process => NodeProcesses.Holds(process, socket)))?.Id ?? Outside
            : Outside;
}
