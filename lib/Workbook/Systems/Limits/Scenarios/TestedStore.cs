using Workbook.Check;
using Workbook.Clusters;
using Workbook.Dynamo;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.ZooKeeper;

namespace Workbook.Limits;

/// <summary>A request of a <see cref="TestedStore"/>, and its answer once there is one.</summary>
internal sealed class TestedRequest
{
    /// <summary>The value that was read, or “done”; null while the client waits.</summary>
    public string? Answer { get; set; }

    /// <summary>The time until the answer came.</summary>
    public TimeSpan Latency { get; set; }
}

/// <summary>
/// Wraps the Raft store, ZooKeeper or Dynamo behind the same Get and Put, so that one experiment
/// runs on all. It has three servers, and the clients c1 and c2. The keys x and y begin as “old”.
/// </summary>
internal sealed class TestedStore
{
    public const string OldValue = "old";
    public const string NewValue = "new";

    private readonly Action<Func<bool>> _runUntil;
    private readonly Func<Process, string, Task<string?>> _get;
    private readonly Func<Process, string, string, Task> _put;
    private readonly HistoryRecorder _history;

    private TestedStore(
        string name, Simulation run, IReadOnlyList<NodeId> servers, Action<Func<bool>> runUntil,
        Func<Process, string, Task<string?>> get, Func<Process, string, string, Task> put)
    {
        Name = name;
        Run = run;
        Servers = servers;
        _runUntil = runUntil;
        _get = get;
        _put = put;
        _history = new(run);

        Await(Put("c1", "x", OldValue));
        Await(Put("c1", "y", OldValue));
        run.RunFor(500.Milliseconds());
        foreach (var key in new[] { "x", "y" }) Await(Get("c2", key));
    }

    public string Name { get; }

    public Simulation Run { get; }

    /// <summary>The servers. The first one leads, if any does, and c2 prefers the last.</summary>
    public IReadOnlyList<NodeId> Servers { get; }

    /// <summary>The checker's verdict on all that the clients have seen.</summary>
    public bool IsLinearizable => StoreJudge.CheckLinearizability(_history.ToHistory()).Verdict == Verdict.Yes;

    /// <summary>The Raft store. Its timeouts suit a round trip of up to 100 ms.</summary>
    public static TestedStore BootRaft(string name, Schedule schedule, ReadMode reads = ReadMode.Log)
    {
        var timing = new RaftOptions
        {
            ElectionTimeoutMin = 400.Milliseconds(),
            ElectionTimeoutMax = 800.Milliseconds(),
        };
        var store = new KeyValueCluster(servers: 3, clients: 2, schedule, new() { Reads = reads, Raft = timing });
        store.Raft.StartElection("s1").TryRunUntilLeader();
        return new(name, store.Run, store.Servers, isDone => store.RunUntil(isDone), ReadKey, WriteKey);

        static async Task<string?> ReadKey(Process client, string key)
        {
            var reply = await ((StoreClient)client).Get(key);
            return reply.Value;
        }

        static Task WriteKey(Process client, string key, string value) => ((StoreClient)client).Put(key, value);
    }

    /// <summary>ZooKeeper. Its clients ask again whenever they lose their connection.</summary>
    public static TestedStore BootZooKeeper(string name, Schedule schedule)
    {
        var cluster = new ZooKeeperCluster(
            servers: 3, clients: 2, schedule, options: new() { SessionTimeout = 10.Seconds() });
        cluster.Create("/x").Create("/y");
        ConnectClient("c1", cluster.Servers[0]);
        ConnectClient("c2", cluster.Servers[^1]);
        return new(name, cluster.Run, cluster.Servers, isDone => cluster.RunUntil(isDone), ReadKey, WriteKey);

        // A client takes the first server that accepts it, and that may be any of them.
        void ConnectClient(NodeId client, NodeId server)
        {
            while (cluster[client].Server != server)
                cluster.Invoke<ZooKeeperClient>(client, session => session.Move()).RunFor(200.Milliseconds());
        }

        static async Task<string?> ReadKey(Process client, string key)
        {
            var reply = await Recipes.Retry(() => ((ZooKeeperClient)client).GetData($"/{key}"));
            return reply.Data;
        }

        static Task WriteKey(Process client, string key, string value) =>
            Recipes.Retry(() => ((ZooKeeperClient)client).SetData($"/{key}", value));
    }

    /// <summary>Dynamo, with R and W both equal to the quorum.</summary>
    public static TestedStore BootDynamo(string name, Schedule schedule, int quorum)
    {
        var dynamo = new DynamoCluster(nodes: 3, clients: 2, schedule, options: new() { R = quorum, W = quorum });
        return new(name, dynamo.Run, dynamo.Servers, isDone => dynamo.RunUntil(isDone), ReadKey, WriteKey);

        static async Task<string?> ReadKey(Process client, string key)
        {
            var reply = await ((DynamoClient)client).Get(key);
            return string.Join(" and ", reply.Values);
        }

        static Task WriteKey(Process client, string key, string value) => ((DynamoClient)client).Put(key, value);
    }

    /// <summary>Cuts off the last server together with c2.</summary>
    public void SplitNetwork() => Run.Network.Partition("the minority", [Servers[^1], "c2"]);

    /// <summary>Begins a read.</summary>
    public TestedRequest Get(NodeId client, string key) =>
        BeginRequest(client, "get", key, value: null, process => _get(process, key));

    /// <summary>Begins a write.</summary>
    public TestedRequest Put(NodeId client, string key, string value) =>
        BeginRequest(client, "put", key, value, async process =>
        {
            await _put(process, key, value);
            return null;
        });

    /// <summary>
    /// Begins a write that reads the key first, because Dynamo keeps a write beside any version
    /// that its client has not read. The history shows only the write.
    /// </summary>
    public TestedRequest Replace(NodeId client, string key, string value) =>
        BeginRequest(client, "put", key, value, async process =>
        {
            await _get(process, key);
            await _put(process, key, value);
            return null;
        });

    /// <summary>Runs until a request has its answer.</summary>
    /// <exception cref="BlockedException">It has none in time.</exception>
    public TestedRequest Await(TestedRequest request)
    {
        _runUntil(() => request.Answer is not null);
        return request;
    }

    private TestedRequest BeginRequest(
        NodeId client, string verb, string key, string? value, Func<Process, Task<string?>> send)
    {
        var request = new TestedRequest();
        var startTime = Run.Now;
        var call = _history.Invoke(_history.UnusedClientName(client.Name), verb, key, value);
        Run.Ask(new ClientOperation(client, $"{verb} {key}", async process =>
        {
            var valueRead = await send(process);
            call.Return(valueRead);
            request.Latency = Run.Now - startTime;
            request.Answer = valueRead ?? "done";
            return request.Answer;
        }));
        return request;
    }
}
