using System.Collections.Immutable;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>All that the picture shows of a <see cref="CapWorld"/>.</summary>
/// <param name="S1">The server on the reader's side.</param>
/// <param name="S2">A server on the writer's side.</param>
/// <param name="S3">The other server on that side.</param>
/// <param name="LastWrite">The latest value whose write is done.</param>
/// <param name="IsReading">Whether c2 waits for an answer.</param>
/// <param name="LastRead">c2's latest answer; null before the first.</param>
internal readonly record struct WorldState(
    ServerState S1, ServerState S2, ServerState S3, int LastWrite, bool IsReading, ReadResult? LastRead);

/// <summary>A server in the picture. Its value of x is null where it is unknown.</summary>
internal readonly record struct ServerState(string Name, string? Value, Emphasis Emphasis, bool IsCutFromWitness);

/// <summary>The answer to a read.</summary>
/// <param name="Value">The value that it returned.</param>
/// <param name="ValueAtStart">The latest value whose write was done when it began.</param>
/// <param name="Latency">The time until the answer came.</param>
internal sealed record ReadResult(int Value, int ValueAtStart, TimeSpan Latency);

/// <summary>One of the two worlds of a <see cref="CapStage"/>: a Raft store that holds x.</summary>
internal sealed class CapWorld
{
    /// <summary>The first leader, through whose eyes the two worlds are compared.</summary>
    public static readonly NodeId Witness = "s1";

    public static readonly NodeId Writer = "c1";
    public static readonly NodeId Reader = "c2";

    /// <summary>The links that a split cuts: s1 and c2 stay together.</summary>
    private static readonly ImmutableArray<(NodeId Near, NodeId Far)> LinksAcrossSplit =
    [
        (Witness, "s2"), (Witness, "s3"), (Witness, Writer),
        (Reader, "s2"), (Reader, "s3"), (Reader, Writer),
    ];

    private static readonly TimeSpan StageStart = 230.Milliseconds();

    private static readonly KeyValueOptions Timing = new()
    {
        RetryAfter = 300.Milliseconds(),
        Raft = new()
        {
            HeartbeatInterval = 100.Milliseconds(),
            ElectionTimeoutMin = 200.Milliseconds(),
            ElectionTimeoutMax = 350.Milliseconds(),
            TellCommitsAtOnce = true,
            Rules = RaftRules.Paper,
        },
    };

    private readonly Dictionary<NodeId, (Process Client, Instant Since)> _openRequestByClient = [];

    /// <summary>
    /// Boots the store. Both clients make one request, so that they know the leader.
    /// </summary>
    public CapWorld(Schedule schedule, KeyValueRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        Store = new KeyValueCluster(servers: 3, clients: 2, schedule, Timing, rules, network);
        Player.Join(Run);
        Store.Raft.StartElection(Witness).TryRunUntilLeader();
        Store.Put("x", "0").Get("x", Reader);

        // The setup may take less time when a rule is off. Waiting until a fixed time lets the
        // stage start at the same moment with any rules.
        var timeUntilStart = StageStart - Run.Now.SinceStart;
        if (timeUntilStart > TimeSpan.Zero) Store.RunFor(timeUntilStart);
        WitnessView = new(Run, Witness);
        Run.Operations = [.. Buttons, .. Moves];
    }

    public KeyValueCluster Store { get; }

    public Simulation Run => Store.Run;

    public LocalView WitnessView { get; }

    /// <summary>Reads and writes the key x. Each write stores a higher number.</summary>
    public RisingValue X { get; } = new();

    /// <summary>c2's latest answer.</summary>
    public ReadResult? LastRead { get; private set; }

    public WorldState State => new(
        StateOf("s1"), StateOf("s2"), StateOf("s3"), X.HighestWritten, IsWaiting(Reader), LastRead);

    public ClientOperation[] Buttons =>
    [
        new(Writer, "put x", client => TrackRequest(client, X.Put)),
        new(Reader, "get x", client => TrackRequest(client, ReadX)) { IsRead = true },
    ];

    public ClientOperation[] Moves =>
        [Player.CreateMove("split the network", SplitNetwork), Player.CreateMove("heal the network", HealNetwork)];

    /// <summary>Whether any link between the two sides of a split is cut.</summary>
    public bool HasCuts => LinksAcrossSplit.Any(link => !Run.Network.Connects(link.Near, link.Far));

    /// <summary>Whether s1 can reach no other server.</summary>
    public bool IsWitnessAlone => IsAlone(Witness);

    public bool IsAlone(NodeId server) =>
        Store.Servers.All(other => other == server || !Run[other].IsUp || !Run.Network.Connects(other, server));

    /// <summary>
    /// The time for which a client has waited for its answer; null if it is not waiting.
    /// </summary>
    public TimeSpan? WaitTimeOf(NodeId client)
    {
        if (!_openRequestByClient.TryGetValue(client, out var request)) return null;

        var hasCrashedSince = request.Client != Run[client].Process;
        return hasCrashedSince ? null : Run.Now - request.Since;
    }

    public bool IsWaiting(NodeId client) => WaitTimeOf(client) is not null;

    /// <summary>
    /// The value of x on a server; null while it is down, or has not read its log yet.
    /// </summary>
    public string? ValueAt(NodeId server) => Run[server].IsUp ? Store[server].Data.GetValueOrDefault("x") : null;

    public bool IsLeader(NodeId node) => RoleOf(node) == Role.Leader;

    public Emphasis EmphasisOf(NodeId node) => RoleOf(node) switch
    {
        Role.Leader => Emphasis.Leader,
        Role.Candidate => Emphasis.Candidate,
        _ => Emphasis.None,
    };

    private Role? RoleOf(NodeId node) => Run[node].Process is Replica { Raft: RaftServer raft } ? raft.Role : null;

    private ServerState StateOf(string server) =>
        new(server, ValueAt(server), EmphasisOf(server), IsCutFromWitness: !Run.Network.Connects(server, Witness));

    private async Task<string> TrackRequest(Process client, Func<Process, Task<string>> request)
    {
        if (!IsWaiting(client.Self)) _openRequestByClient[client.Self] = (client, Run.Now);
        var answer = await request(client);
        _openRequestByClient.Remove(client.Self);
        return answer;
    }

    private async Task<string> ReadX(Process client)
    {
        var valueAtStart = X.HighestWritten;
        var startTime = Run.Now;
        var value = await X.Get(client);
        LastRead = new(RisingValue.ParseValue(value), valueAtStart, Run.Now - startTime);
        return value;
    }

    private void SplitNetwork()
    {
        foreach (var (near, far) in LinksAcrossSplit) Run.Cut(near, far);
    }

    private void HealNetwork() => Run.Heal();
}
