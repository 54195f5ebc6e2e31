using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>One server and its clients, in virtual time.</summary>
/// <example><code>
/// new RpcCluster().Put("x", "1").Get("x")                // 1
/// </code></example>
public sealed class RpcCluster : StoreCluster<RpcCluster>
{
    /// <summary>The server's name.</summary>
    public static readonly NodeId Server = "server";

    /// <summary>Boots the server, and clients c1, c2…, at virtual time 0.</summary>
    /// <param name="clients">The number of clients.</param>
    /// <param name="seed">The seed for every random choice of the run; 1 when left out.</param>
    /// <param name="network">
    /// The network's behavior. When left out, messages take 10 ms and are never lost.
    /// </param>
    /// <param name="handling">The time that a handler takes; 1 ms when left out.</param>
    public RpcCluster(
        int clients = 2,
        Schedule? seed = null,
        RpcRules? rules = null,
        NetworkOptions? network = null,
        Delay? handling = null)
        : base(new Simulation(
            seed ?? 1UL, new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) }.OverrideWith(network)))
    {
        Run.View = RpcDiagrams.View;
        Run.Add(Server, () => new RpcServer(rules ?? RpcRules.All, handling ?? Delay.Constant(1.Milliseconds())));
        var sharedClientId = rules is { OwnClientId: false } ? "c" : null;
        AddClients(clients, () => new RpcClient(Server, clientId: sharedClientId));
    }

    /// <inheritdoc/>
    public override IReadOnlyList<NodeId> Servers => [Server];

    /// <inheritdoc/>
    protected override string ProgressRequirement =>
        "There is only one server, so a client asks it until it answers.";

    /// <summary>A call may wait behind hundreds of its client's slow calls.</summary>
    protected override TimeSpan LivenessTimeout => 5.Minutes();

    /// <summary>Slows the link from a client to the server for a while, and does not wait.</summary>
    /// <param name="client">The client whose requests are late.</param>
    /// <param name="by">The extra delay of each request.</param>
    /// <param name="during">The time from now after which the link is fast again.</param>
    public RpcCluster SlowRequests(NodeId client, TimeSpan by, TimeSpan during)
    {
        if (!Clients.Contains(client)) throw new ArgumentException($"{client} is no client: give one such as c1.");
        if (by < TimeSpan.Zero || during < TimeSpan.Zero)
            throw new ArgumentException("A delay and its duration can't be negative: give 0 or more.");
        SlowOneWay(client, Server, by);

        // Delays add up, so the negative one makes the link fast again.
        Run.At(Run.Now.SinceStart + during, () => SlowOneWay(client, Server, -by));
        return this;
    }

    /// <summary>
    /// Makes pictures of this run start here, with a caption for each write and each duplicate.
    /// </summary>
    public RpcCluster DrawCallsFromNow() =>
        DrawFromNow([.. Clients, Server]).Explain(record => RpcDiagrams.ExplainCall(Run, record));

    /// <summary>The nodes, in one line.</summary>
    public override string ToString() => string.Join(", ", Run.Nodes);
}
