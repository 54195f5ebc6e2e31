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
/// <param name="Written">The latest value whose write is done.</param>
/// <param name="IsReading">Whether c2 waits for an answer.</param>
/// <param name="LastRead">c2's latest answer; null before the first.</param>
internal readonly record struct WorldState(
    ServerState S1, ServerState S2, ServerState S3, int Written, bool IsReading, ReadResult? LastRead);

/// <summary>A server in the picture. Its value of x is null where it is unknown.</summary>
internal readonly record struct ServerState(string Name, string? Value, Emphasis Emphasis, bool IsCutFromWitness);

/// <summary>The answer to a read.</summary>
/// <param name="Value">The value that it returned.</param>
/// <param name="Least">The latest value whose write was done when it began.</param>
/// <param name="Took">The time until the answer came.</param>
internal sealed record ReadResult(int Value, int Least, TimeSpan Took);

/// <summary>One of the two worlds of a <see cref="CapStage"/>: a Raft store that holds x.</summary>
internal sealed class CapWorld
{
    /// <summary>The first leader, through whose eyes the two worlds are compared.</summary>
    public static readonly NodeId Witness = "s1";

    public static readonly NodeId Writer = "c1";
    public static readonly NodeId Reader = "c2";

    /// <summary>The links that a split cuts: s1 and c2 stay together.</summary>
    private static readonly ImmutableArray<(NodeId Near, NodeId Far)> Links =
        [.. from near in new[] { Witness, Reader } from far in new NodeId[] { "s2", "s3", Writer } select (near, far)];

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

    private readonly Dictionary<NodeId, (Process Client, Instant Since)> _waiting = [];

    /// <summary>
    /// Boots the store. Both clients make one request, so that they know the leader.
    /// </summary>
    public CapWorld(Schedule schedule, KeyValueRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Uniform(9.Milliseconds(), 11.Milliseconds()) };
        Store = new KeyValueCluster(3, 2, schedule, Timing, rules, network);
        Player.Join(Run);
        Store.Raft.StartElection(Witness).RunUntilLeader();
        Store.Put("x", "0").Get("x", Reader);

        // The stage starts at a fixed time, so a rule that is off does not shift it.
        if (230.Milliseconds() - Run.Now.SinceStart is { Ticks: > 0 } rest) Store.RunFor(rest);
        View = new(Run, Witness);
        Run.Operations = [.. Buttons, .. Moves];
    }

    public KeyValueCluster Store { get; }

    public Simulation Run => Store.Run;

    public LocalView View { get; }

    public RisingValue X { get; } = new();

    /// <summary>c2's latest answer.</summary>
    public ReadResult? LastRead { get; private set; }

    public WorldState State => new(
        StateOf("s1"), StateOf("s2"), StateOf("s3"), X.Written, Wait(Reader) is not null, LastRead);

    public ClientOperation[] Buttons =>
    [
        new(Writer, "put x", client => Timed(client, X.Put)),
        new(Reader, "get x", client => Timed(client, Read)) { IsRead = true },
    ];

    public ClientOperation[] Moves => [Player.Move("split the network", Split), Player.Move("heal the network", Heal)];

    /// <summary>Whether any link between the two sides of a split is cut.</summary>
    public bool HasCuts => Links.Any(link => !Run.Network.Connects(link.Near, link.Far));

    /// <summary>Whether s1 can reach no other server.</summary>
    public bool IsWitnessAlone => IsAlone(Witness);

    public bool IsAlone(NodeId server) =>
        Store.Servers.All(other => other == server || !Run[other].IsUp || !Run.Network.Connects(other, server));

    /// <summary>
    /// The time for which a client has waited for its answer; null if it does not.
    /// </summary>
    public TimeSpan? Wait(NodeId client) =>
        _waiting.TryGetValue(client, out var wait) && wait.Client == Run[client].Process ? Run.Now - wait.Since : null;

    /// <summary>
    /// The value of x on a server; null while it is down, or has not read its log yet.
    /// </summary>
    public string? ValueAt(NodeId server) => Run[server].IsUp ? Store[server].Data.GetValueOrDefault("x") : null;

    public bool Leads(NodeId node) => Run[node].Process is Replica { Raft: RaftServer { Role: Role.Leader } };

    public Emphasis EmphasisOf(NodeId node) => Leads(node) ? Emphasis.Leader
        : Run[node].Process is Replica { Raft: RaftServer { Role: Role.Candidate } } ? Emphasis.Candidate
        : Emphasis.None;

    private ServerState StateOf(string server) =>
        new(server, ValueAt(server), EmphasisOf(server), !Run.Network.Connects(server, Witness));

    private async Task<string> Timed(Process client, Func<Process, Task<string>> request)
    {
        if (Wait(client.Self) is null) _waiting[client.Self] = (client, Run.Now);
        var answer = await request(client);
        _waiting.Remove(client.Self);
        return answer;
    }

    private async Task<string> Read(Process client)
    {
        var least = X.Written;
        var since = Run.Now;
        var value = await X.Get(client);
        LastRead = new(RisingValue.Number(value), least, Run.Now - since);
        return value;
    }

    private void Split()
    {
        foreach (var (near, far) in Links) Run.Cut(near, far);
    }

    private void Heal() => Run.Heal();
}
