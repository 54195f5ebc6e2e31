using System.Text;
using Workbook.Clusters;
using Workbook.Live;
using Workbook.Raft;
using Workbook.Rpc;
using Workbook.Sim;
using Workbook.Tests.Conventions;
using Workbook.ZooKeeper;
using Workbook.ZooKeeper.Real;
using Xunit;

namespace Workbook.Site.Tests.Frozen;

/// <summary>Nodes recover all their state from the folders that earlier releases wrote.</summary>
public sealed class FrozenNodeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_disk_keeps_its_file_names_and_a_journal_its_records()
    {
        string[] names = ["", ".hidden.", "Raft Log.1", "a/b", "state", "课"];
        using var disk = new LiveDisk(FrozenSamples.Copy("1.6/disk", _folder.Path));

        Assert.Equal(names, disk.Files().Except(["journal"]));
        Assert.All(names, name => Assert.Equal($"in {name}", Encoding.UTF8.GetString(disk.Read(name)!)));
        var records = new Journal<Booking>(disk).Read();
        var booked = Assert.IsType<Booked>(records[0]);
        Assert.Equal(new("1A", "Zoë \"Z\", O'Brien\n课", -12, 1500.Milliseconds(), booked.Extras), booked);
        Assert.Equal(["tea", ""], booked.Extras);
        Assert.Equal([new Canceled("1A", null, true), new Canceled("2B", "late", false)], records.Skip(1));
    }

    [Fact]
    public void The_rpc_server_keeps_its_values_and_executes_no_call_twice()
    {
        var run = Boot("1.6/rpc-server", () => new RpcServer(RpcRules.All, Delay.Constant(TimeSpan.Zero)));
        var server = run.Process<RpcServer>("s1");
        run.Add("c1", () => new IdleProcess());

        Assert.Equal(
            new Dictionary<string, string?> { ["x"] = "12", ["the key"] = "Zoë \"课\"", ["log"] = "a" }, server.Data);
        Assert.Equal([("c1.1799160314441", 3), ("c2.1799160319618", 1)], server.SavedCalls);
        Assert.Equal(Err.Ok, Assert.IsType<KeyValueReply>(Resend(sequence: 3)).Err);
        Assert.Null(Resend(sequence: 2));
        Assert.Equal(0, server.ExecutionCount);

        Message? Resend(long sequence) => run.Call(
            "c1", "s1", new RpcRequest(SeenUpTo: 0, new Append("c1.1799160314441", sequence, "x", "2")), 1.Seconds());
    }

    [Fact]
    public void ZooKeeper_keeps_every_znode_with_its_version_and_its_zxids()
    {
        ZooKeeperServer server = null!;
        var options = new ZooKeeperOptions();
        var run = Boot("1.6/zookeeper", () => new Replica(new RaftServer(["s1"], options.Raft), server = new(options)));

        run.RunFor(3.Seconds());

        Assert.Equal(
            new Dictionary<string, Znode>
            {
                ["/"] = new("", Version: 0, Czxid: 0, Mzxid: 0, Pzxid: 9, NextSequence: 2, Owner: 0),
                ["/app"] = new("second", 1, 3, 4, 12, 4, 0),
                ["/app/bytes"] = new("\0\u00ff\"\n", 0, 5, 5, 5, 0, 0),
                ["/app/job-0000000001"] = new("a", 0, 6, 6, 6, 0, 0),
                ["/app/job-0000000002"] = new("b", 0, 7, 7, 7, 0, 0),
            },
            server.Tree.Znodes);
        Assert.Empty(server.Tree.Sessions);
    }

    [Fact, Slow]
    public async Task ZooKeeper_keeps_its_snapshot_and_later_writes_although_it_starts_on_another_port()
    {
        var hasLeader = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stop = new CancellationTokenSource();
        using var node = new ZooKeeperNode(new(FrozenSamples.Copy("2.0/zookeeper", _folder.Path))
        {
            ClientPort = 0,
            Log = line => _ = line.Contains("leader", StringComparison.Ordinal) && hasLeader.TrySetResult(),
        });
        NodeId name = $"{node.Address}";
        var serving = node.RunAsync(stop.Token);
        await Task.WhenAny(hasLeader.Task, serving, Task.Delay(60.Seconds(), stop.Token));
        await stop.CancelAsync();
        await serving;
        Assert.True(hasLeader.Task.IsCompleted, "The server has never become the leader.");

        ZooKeeperServer server = null!;
        var options = new ZooKeeperOptions();
        BootCopy(name, () => new Replica(new RaftServer([name], options.Raft), server = new(options)))
            .RunFor(3.Seconds());

        Assert.Equal(
            new Dictionary<string, Znode>
            {
                ["/"] = new("", Version: 0, Czxid: 0, Mzxid: 0, Pzxid: 44, NextSequence: 2, Owner: 0),
                ["/app"] = new("second", 1, 3, 4, 45, 4, 0),
                ["/app/bytes"] = new("\0\u00ff\"\n", 0, 5, 5, 5, 0, 0),
                ["/app/job-0000000001"] = new("a", 0, 6, 6, 6, 0, 0),
                ["/app/job-0000000003"] = new("after the snapshot", 0, 45, 45, 45, 0, 0),
            },
            server.Tree.Znodes);
    }

    /// <summary>Starts a process on a simulated machine whose disk has a sample's files.</summary>
    private Simulation Boot(string sample, Func<Process> program)
    {
        FrozenSamples.Copy(sample, _folder.Path);
        return BootCopy("s1", program);
    }

    private Simulation BootCopy(NodeId machine, Func<Process> program)
    {
        using var disk = new LiveDisk(_folder.Path);
        var run = new Simulation(1);
        var isCopied = false;
        run.Add(machine, () => isCopied ? program() : new DiskCopier(disk));
        isCopied = true;
        return run.Crash(machine).Restart(machine);
    }

    private sealed class DiskCopier(IDisk original) : Process
    {
        protected override void Start()
        {
            foreach (var file in original.Files()) Disk.Write(file, original.Read(file));
            Disk.Flush();
        }
    }

    private sealed class IdleProcess : Process;
}
