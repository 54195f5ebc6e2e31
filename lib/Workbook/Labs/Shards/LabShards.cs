using Workbook.Raft;
using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The four parts of lab 4's store: the controller's server, the groups' server, the clerk, and the
/// Raft layer under the servers. Each defaults to the library's own, so you can write one at a
/// time.
/// </summary>
/// <example><code>
/// Lab4.A.Run(new() { Controller = () => new MyController() })
/// Lab4.B.Run(new()
/// {
///     Server = (group, controller, limit) => new MyServer(group, controller, limit),
/// })
/// </code></example>
public sealed record LabShards
{
    /// <summary>All four parts are the library's.</summary>
    public static readonly LabShards Library = With(ShardedKeyValueRules.All);

    internal static readonly StudentClass<LabShards> ControllerClass = new("MyController", (shards, standIn) =>
        shards with { Controller = () => standIn.Inspect(shards.Controller, shards.Controller()) });

    internal static readonly StudentClass<LabShards> ServerClass = new("MyServer", (shards, standIn) => shards with
    {
        Server = (group, controller, limit) =>
            standIn.Inspect(shards.Server, shards.Server(group, controller, limit), group, controller, limit),
    });

    /// <summary>Creates the service for one of the controller's servers.</summary>
    public Func<ReplicatedService> Controller { get; init; } = () => new ShardController();

    /// <summary>
    /// Creates the service for one server in a group. It receives the group's number, the names of
    /// the controller's servers, and how many bytes of log Raft may hold before the service should
    /// take a snapshot (null for no snapshots).
    /// </summary>
    public Func<GroupId, IReadOnlyList<NodeId>, long?, ReplicatedService> Server { get; init; } =
        (group, controller, maxRaftState) => new ShardServer(
            group, controller, ShardedKeyValueOptions.Lab with { MaxRaftState = maxRaftState });

    /// <summary>Makes one clerk, given the names of the controller's servers.</summary>
    public Func<IReadOnlyList<NodeId>, Clerk> Clerk { get; init; } =
        controller => new LibraryClerk(new ShardClient(controller, ShardedKeyValueOptions.Lab));

    /// <summary>Makes the Raft peer of one server, given the names of its group.</summary>
    public Func<IReadOnlyList<NodeId>, RaftPeer> Raft { get; init; } =
        servers => new RaftServer(servers, RaftOptions.Lab);

    /// <summary>The library's own parts, with the given rules.</summary>
    public static LabShards With(ShardedKeyValueRules rules) => new()
    {
        Controller = () => new ShardController(rules),
        Server = (group, controller, maxRaftState) => new ShardServer(
            group, controller, ShardedKeyValueOptions.Lab with { MaxRaftState = maxRaftState, Rules = rules }),
    };
}
