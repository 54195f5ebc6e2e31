using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Tests.Clusters.FirstSystem;

#pragma warning disable CS1591, SA1649 // The page that shows this code explains it.

// messages
public sealed record Copy(KeyValueRequest Request) : Message, IRequest<KeyValueReply>;

// server
public sealed class PairServer(NodeId? backup, PairRules rules) : Process
{
    private readonly Dictionary<string, string?> _data = [];
    private readonly Dictionary<KeyValueRequest, KeyValueReply> _replies = [];
    private Task _last = Task.CompletedTask;
    private bool _isPrimary;

    protected override void Receive(Message message, Sender from)
    {
        if (Incarnation > 1) return; // A restarted server has lost its data.
        if (message is Copy copy && !_isPrimary) from.Reply(ApplyOnce(copy.Request));
        if (message is KeyValueRequest request) Spawn(() => _last = ServeAfter(_last, request, from));
    }

    private async Task ServeAfter(Task earlier, KeyValueRequest request, Sender client)
    {
        _isPrimary = true;
        await earlier; // Both servers must apply the requests in the same order.
        if (!rules.CopyFirst) client.Reply(ApplyOnce(request));
        if (backup is { } other) await CallWithRetry(other, new Copy(request), 50.Milliseconds());
        client.Reply(ApplyOnce(request));
    }

    private KeyValueReply ApplyOnce(KeyValueRequest request)
    {
        if (!_replies.ContainsKey(request))
            (_data[request.Key], _replies[request]) = request.Apply(_data.GetValueOrDefault(request.Key));
        return _replies[request];
    }
}

// client
public sealed class PairClient : StoreClient
{
    private NodeId _server = "s1";

    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        var reply = await Ask(_server, request, atMost);
        if (reply is null) _server = "s2";
        return reply;
    }
}

// cluster
public sealed class PairCluster : StoreCluster<PairCluster>
{
    public PairCluster(Schedule? seed = null, PairRules? rules = null)
        : base(new Simulation(seed ?? 1UL))
    {
        Run.Add("s2", () => new PairServer(null, rules ?? PairRules.All));
        Run.Add("s1", () => new PairServer("s2", rules ?? PairRules.All));
        AddClients(2, () => new PairClient());
    }

    public override IReadOnlyList<NodeId> Servers => ["s1", "s2"];

    public override string ToString() => string.Join(", ", Run.Nodes);
}

// rules
public sealed record PairRules
{
    public static readonly PairRules All = new();

    public bool CopyFirst { get; init; } = true;

    public static RuleTable<PairRules> Table { get; } = new("A pair")
    {
        { nameof(CopyFirst), "", "a confirmed write is lost", PairScenarios.Failover },
    };
}

public static class PairScenarios
{
    public static ScenarioRun Failover(Schedule schedule, PairRules? rules = null)
    {
        var pair = new PairCluster(schedule, rules);
        pair.Run.Plan(new Swarm(4.Milliseconds(), 100.Milliseconds()) { Crashing = ["s1"] });
        return pair.Play(_ => pair.Quiesce(["x"]));
    }
}
