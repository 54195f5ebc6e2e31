using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Workbook.Tests.Live;
using Workbook.ZooKeeper;
using Workbook.ZooKeeper.Real;

namespace Workbook.Tests.ZooKeeper;

/// <summary>
/// A server on a port of this machine, for clients that speak ZooKeeper's own protocol, and for
/// some that do not.
/// </summary>
public sealed class RealServerTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zookeeper-").FullName;
    private readonly CancellationTokenSource _stop = new();
    private ZooKeeperNode _server = null!;
    private Task _running = null!;

    public ValueTask InitializeAsync()
    {
        _server = new ZooKeeperNode(new ZooKeeperNodeOptions(_folder) { ClientPort = 0 });
        _running = _server.RunAsync(_stop.Token);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_client_gets_its_answers_in_order_with_ZooKeepers_own_errors()
    {
        using var client = await WireSession.Connect(_server.Clients.Port);
        client.Ask(1, 1, to => to.WriteText("/x").WriteData("\u00ff1").WriteInt(0).WriteInt(0));
        client.Ask(2, 4, to => to.WriteText("/x").WriteBool(true));
        client.Ask(3, 1, to => to.WriteText("x").WriteData("").WriteInt(0).WriteInt(0));
        client.Ask(4, 2, to => to.WriteText("/x").WriteInt(7));
        client.Ask(5, 77, to => to.WriteInt(0));
        client.Ask(6, 5, to => to.WriteText("/x").WriteData("2").WriteInt(0));
        var answers = await client.Answers(7);
        Assert.Equal([1, 2, 3, 4, 5, -1, 6], answers.Select(answer => answer.Xid));
        Assert.Equal(
            [
                ErrorCode.Ok, ErrorCode.Ok, ErrorCode.BadArguments, ErrorCode.BadVersion, ErrorCode.Unimplemented,
                ErrorCode.Ok, ErrorCode.Ok,
            ],
            answers.Select(answer => answer.Error));
    }

    [Theory]
    [InlineData(31, "world", "anyone", 0, ErrorCode.Ok)]
    [InlineData(1, "world", "anyone", 0, ErrorCode.Unimplemented)]
    [InlineData(31, "digest", "ann:hash", 0, ErrorCode.Unimplemented)]
    [InlineData(31, "world", "anyone", 4, ErrorCode.Unimplemented)]
    public async Task No_znode_is_created_with_an_access_list_or_a_flag_that_would_be_ignored(
        int permissions, string scheme, string id, int flags, ErrorCode expected)
    {
        using var client = await WireSession.Connect(_server.Clients.Port);

        client.Ask(1, 1, to => to.WriteText("/x").WriteData("")
            .WriteInt(1).WriteInt(permissions).WriteText(scheme).WriteText(id).WriteInt(flags));
        client.Ask(2, 3, to => to.WriteText("/x").WriteBool(false));

        var exists = expected == ErrorCode.Ok ? ErrorCode.Ok : ErrorCode.NoNode;
        Assert.Equal([(1, expected), (2, exists)], await client.Answers(2));
    }

    [Fact]
    public async Task Only_the_client_that_sends_nonsense_is_disconnected()
    {
        using var client = await WireSession.Connect(_server.Clients.Port);
        using var silent = new TcpClient("127.0.0.1", _server.Clients.Port);
        foreach (var nonsense in (byte[][])[
            [0x7f, 0xff, 0xff, 0xff, 1],
            [0xff, 0xff, 0xff, 0xff],
            [0, 0, 0, 2, 0, 0],
            "GET / HTTP/1.1\r\n\r\n"u8.ToArray(),
        ])
        {
            using var other = new TcpClient("127.0.0.1", _server.Clients.Port);
            await other.GetStream().WriteAsync(nonsense);
            Assert.Equal(0, await other.GetStream().ReadAtLeastAsync(new byte[1], 1, throwOnEndOfStream: false));
        }

        for (var hurry = 0; hurry < 20; hurry++)
        {
            using var other = new TcpClient("127.0.0.1", _server.Clients.Port)
            {
                LingerState = new LingerOption(true, 0),
            };
        }

        client.Ask(1, 11, _ => { });
        Assert.Equal([(1, ErrorCode.Ok)], await client.Answers(1));
    }

    [Fact]
    public async Task Twenty_thousand_reads_may_be_under_way_at_once()
    {
        using var client = await WireSession.Connect(_server.Clients.Port);
        var answers = client.Answers(20_000);
        for (var xid = 1; xid <= 20_000; xid++) client.Ask(xid, 3, to => to.WriteText("/").WriteBool(false));
        Assert.Equal(Enumerable.Range(1, 20_000), (await answers).Select(answer => answer.Xid));
    }

    [Fact, Slow]
    public async Task A_client_is_not_given_a_session_that_began_at_another_server()
    {
        using Socket first = LiveCluster.DeadPort(out _), second = LiveCluster.DeadPort(out _),
            third = LiveCluster.DeadPort(out _);
        Socket[] held = [first, second, third];
        var ports = Array.ConvertAll(held, socket => ((IPEndPoint)socket.LocalEndPoint!).Port);
        // Only Linux lets a server listen on a port that is still held against others.
        if (!OperatingSystem.IsLinux()) Array.ForEach(held, socket => socket.Dispose());
        var group = ports.Select(port => new ZooKeeperNode(new(Path.Combine(_folder, $"{port}"))
        {
            ClientPort = 0,
            Port = port,
            Servers = [.. ports.Select(other => $"127.0.0.1:{other}")],
        })).ToList();
        _running = Task.WhenAll([_running, .. group.Select(server => server.RunAsync(_stop.Token))]);

        // Once there is a leader, both other servers number their clients from the start.
        (await WireSession.Connect(group[0].Clients.Port)).Dispose();
        using var client = await WireSession.Connect(group[1].Clients.Port);
        for (var count = 0; count < 5; count++) (await WireSession.Connect(group[2].Clients.Port)).Dispose();

        // A change of leader may end the connection, but nothing may come before the ping's reply.
        Assert.Contains(await client.Ping(xid: 7), (int?[])[7, null]);
    }

    /// <summary>Python's client for ZooKeeper, where Debian's package is installed.</summary>
    [Fact, Slow]
    public async Task An_existing_client_finds_its_lock_here()
    {
        const string program =
            """
            import sys, threading
            from kazoo.client import KazooClient
            taken = []
            def work(name):
                zk = KazooClient(sys.argv[1]); zk.start(15)
                with zk.Lock("/lock", name): taken.append(name); taken.append(name)
                zk.stop()
            threads = [threading.Thread(target=work, args=(str(n),)) for n in range(3)]
            [t.start() for t in threads]; [t.join() for t in threads]
            zk = KazooClient(sys.argv[1]); zk.start(15)
            print(len(taken), taken[0::2] == taken[1::2], zk.exists("/lock").cversion)
            zk.stop()
            """;
        Assert.SkipUnless(
            await Run("import kazoo") == "", "There is no kazoo on this machine (Debian: python3-kazoo).");
        // The last number counts three creations and three deletions under the lock.
        Assert.Equal("6 True 6", await Run(program));

        async Task<string> Run(string code)
        {
            using var python = Start("/usr/bin/python3", code);
            return python is null
                ? "no Python"
                : (await python.StandardOutput.ReadToEndAsync() + (await python.StandardError.ReadToEndAsync())).Trim();
        }

        Process? Start(string file, string code) => !File.Exists(file) ? null
            : Process.Start(new ProcessStartInfo(file, ["-c", code, $"{_server.Clients}"])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
    }

    /// <summary>The least client that there can be.</summary>
    private sealed class WireSession(TcpClient tcp) : IDisposable
    {
        private readonly WireWriter _content = new();
        private readonly WireWriter _frame = new();

        /// <summary>Tries until the server has made itself its leader.</summary>
        public static async Task<WireSession> Connect(int port)
        {
            while (true)
            {
                var session = new WireSession(new TcpClient("127.0.0.1", port));
                session.Say(to =>
                to.WriteInt(0).WriteLong(0).WriteInt(10_000).WriteLong(0).WriteData(new string('\0', 16)));
                if (await session.Frame() is not null) return session;
                session.Dispose();
                await Task.Delay(50);
            }
        }

        public void Ask(int xid, int type, Action<WireWriter> content) =>
            Say(to => content(to.WriteInt(xid).WriteInt(type)));

        /// <summary>Pings, and returns the next frame's xid; null if the server hangs up.</summary>
        public async Task<int?> Ping(int xid)
        {
            try
            {
                Ask(xid, 11, _ => { });
                return await Frame() is { } frame ? new WireReader(frame).ReadInt() : null;
            }
            catch (IOException)
            {
                return null;
            }
        }

        public async Task<IReadOnlyList<(int Xid, ErrorCode Error)>> Answers(int count)
        {
            var answers = new List<(int, ErrorCode)>();
            while (answers.Count < count) answers.Add(Head((await Frame())!));
            return answers;
        }

        public void Dispose() => tcp.Dispose();

        private static (int Xid, ErrorCode Error) Head(byte[] frame)
        {
            var from = new WireReader(frame);
            var (xid, _) = (from.ReadInt(), from.ReadLong());
            return (xid, (ErrorCode)from.ReadInt());
        }

        private void Say(Action<WireWriter> content)
        {
            content(_content);
            _frame.WriteFrame(_content);
            tcp.GetStream().Write(_frame.WrittenBytes.Span);
            _frame.Clear();
        }

        private async Task<byte[]?> Frame()
        {
            var length = new byte[4];
            if (await tcp.GetStream().ReadAtLeastAsync(length, 4, throwOnEndOfStream: false) < 4) return null;
            var frame = new byte[System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(length)];
            await tcp.GetStream().ReadExactlyAsync(frame);
            return frame;
        }
    }
}
