using System.Net;
using System.Net.Sockets;
using Workbook.Live;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper.Real;

/// <summary>The settings of a real server.</summary>
/// <param name="Folder">
/// The folder for its log and snapshots. Each server needs its own, and the same one after a
/// restart.
/// </param>
public sealed record ZooKeeperNodeOptions(string Folder)
{
    /// <summary>
    /// The port of 127.0.0.1 for ZooKeeper's clients; 0 takes any that is free. The default is
    /// 2181.
    /// </summary>
    public int ClientPort { get; init; } = 2181;

    /// <summary>The port of 127.0.0.1 for the other servers; 0 takes any that is free.</summary>
    public int Port { get; init; }

    /// <summary>
    /// The addresses at which the group's servers listen for each other, this one included:
    /// <c>127.0.0.1:4801</c>. Empty for a single server.
    /// </summary>
    public IReadOnlyList<string> Servers { get; init; } = [];

    /// <summary>
    /// Gets a line for each change of state, and for what goes wrong with connections.
    /// </summary>
    public Action<string>? Log { get; init; }
}

/// <summary>
/// A real server for any client that speaks ZooKeeper's own protocol. It runs the same code as the
/// simulator.
/// </summary>
/// <example><code>
/// using var server = new ZooKeeperNode(new ZooKeeperNodeOptions("zk"));
/// await server.RunAsync(stop.Token);           // and, elsewhere: KazooClient("127.0.0.1:2181")
/// </code></example>
public sealed class ZooKeeperNode : IDisposable
{
    private static readonly ZooKeeperOptions GroupOptions = new()
    {
        MaxRaftState = 16 << 20, // 16 MB
        SnapshotStep = 1000,
        SessionTimeout = 10.Seconds(),
        Raft = new RaftOptions
        {
            TellCommitsAtOnce = true,
            HeartbeatInterval = 100.Milliseconds(),
            ElectionTimeoutMin = 1.Seconds(),
            ElectionTimeoutMax = 2.Seconds(),
        },
    };

    /// <summary>
    /// A single server need not wait for a leader, so its election timeout is tiny.
    /// </summary>
    private static readonly ZooKeeperOptions SingleServerOptions = GroupOptions with
    {
        Raft = GroupOptions.Raft with { ElectionTimeoutMin = 1.Milliseconds(), ElectionTimeoutMax = 2.Milliseconds() },
    };

    private readonly ZooKeeperNodeOptions _options;
    private readonly TcpListener _clientListener;
    private readonly LiveNode _node;

    /// <summary>
    /// Opens both ports. Clients can connect from now on, and are served once the node runs.
    /// </summary>
    /// <exception cref="IOException">A port is taken.</exception>
    /// <exception cref="ArgumentException">
    /// A port or an address is invalid, or the server's address is not in its own group.
    /// </exception>
    public ZooKeeperNode(ZooKeeperNodeOptions options)
    {
        if (options.ClientPort is < 0 or > IPEndPoint.MaxPort)
            throw new ArgumentException($"{options.ClientPort} is not a port; give one up to 65535, or 0 for any.");
        foreach (var server in options.Servers)
        {
            if (!IPEndPoint.TryParse(server, out var address) || address.Port == 0)
                throw new ArgumentException($"'{server}' is not a server's address; give one such as 127.0.0.1:4801.");
        }

        _options = options;
        _node = new LiveNode(new LiveOptions { Port = options.Port, Folder = options.Folder, Log = options.Log });
        _clientListener = new TcpListener(IPAddress.Loopback, options.ClientPort);
        try
        {
            if (options.Servers.Count > 0 && !options.Servers.Contains($"{_node.Address}"))
                throw new ArgumentException(
                    $"This server listens on {_node.Address}, which is not among {string.Join(", ", options.Servers)}.");

            _clientListener.Start();
        }
        catch (SocketException exception)
        {
            Dispose();
            throw new IOException(
                $"Port {options.ClientPort} of 127.0.0.1 cannot be had: {exception.Message}. Give another, or 0 for any that is free.",
                exception);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The address at which it listens for ZooKeeper's clients.</summary>
    public IPEndPoint Clients => (IPEndPoint)_clientListener.LocalEndpoint;

    /// <summary>The address at which it listens for the other servers.</summary>
    public IPEndPoint Address => _node.Address;

    /// <summary>Serves until it is canceled.</summary>
    /// <exception cref="LiveNodeException">It cannot go on; its disk is full, say.</exception>
    public async Task RunAsync(CancellationToken cancellation = default)
    {
        using var _ = this;
        NodeId[] group = _options.Servers.Count == 0
            ? [_node.Self]
            : [.. _options.Servers.Select(server => (NodeId)server)];
        await _node.RunAsync(new Server(group, _clientListener), cancellation).ConfigureAwait(false);
    }

    /// <summary>Gives the ports back.</summary>
    public void Dispose()
    {
        _clientListener.Dispose();
        _node.Dispose();
    }

    /// <summary>The simulator's server, plus a listener for TCP clients.</summary>
    private sealed class Server(NodeId[] group, TcpListener clientListener) : LayeredProcess
    {
        private static readonly TimeSpan GreetingTimeout = 10.Seconds();

        private readonly ZooKeeperOptions _options = group.Length == 1 ? SingleServerOptions : GroupOptions;
        private ZooKeeperServer _server = null!;
        private Replica _replica = null!;
        private long _clientCount;

        protected override void Start()
        {
            if (group.Length == 1) UpdateAddressInSnapshot();
            _server = new ZooKeeperServer(_options);
            _replica = new Replica(new RaftServer(group, _options.Raft), _server);
            StartLayers(_replica);
            Spawn(AcceptClients);
        }

        protected override Process LayerFor(Message message) => _replica;

        /// <summary>
        /// A snapshot names the group's servers by their addresses. A single server may get another
        /// port at each start, and would then wait forever for the server at its old address.
        /// </summary>
        private void UpdateAddressInSnapshot()
        {
            var disk = new RaftDisk(Disk, Halt);
            var state = disk.Read();
            if (RaftConfiguration.Parse(state.SnapshotConfiguration).Servers is [var address] && address != Self)
                disk.Replace(state with { SnapshotConfiguration = $"{RaftConfiguration.Of(group)}" }, inOneStep: true);
        }

        private async Task AcceptClients()
        {
            while (true)
            {
                try
                {
                    var socket = await clientListener.AcceptSocketAsync();
                    Spawn(() => ServeClient(socket));
                }
                catch (SocketException exception)
                {
                    Note($"a client could not be taken: {exception.Message}");
                    await Sleep(100.Milliseconds());
                }
            }
        }

        private async Task ServeClient(Socket socket)
        {
            using var _ = socket;
            _clientCount++;
            var name = $"client {_clientCount}";

            // The name goes into the replicated log, so it must be unique among all servers and all
            // their restarts.
            var client = new WireClient(socket, $"{name} of {UniqueName}", Spawn);
            var greetingTimer = After(GreetingTimeout, () =>
            {
                if (!client.HasSentFrame) socket.Dispose();
            });
            try
            {
                socket.NoDelay = true;
                await client.Serve(_server);
            }
            catch (InvalidDataException exception)
            {
                Note($"{name} was hung up on: it sent {exception.Message}");
            }
            catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
            {
                // The client is gone. It may resume its session until that times out.
            }

            greetingTimer.Cancel();
        }
    }
}
