using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The three parts of lab 3's store: the server, the clerk that calls it, and the Raft layer under
/// the server. Each defaults to the library's own, so you can write one at a time.
/// </summary>
/// <example><code>
/// var mine = new LabStore
/// {
///     Server = limit => new MyServer(limit),
///     Clerk = servers => new MyClerk(servers),
/// };
/// Lab3.A.Run(mine)
/// Lab3.B.Run(mine with { Raft = servers => new MyRaft(servers) })      // on the Raft of lab 2
/// </code></example>
public sealed record LabStore
{
    /// <summary>All three parts are the library's.</summary>
    public static readonly LabStore Library = new();

    internal static readonly StudentClass<LabStore> ServerClass = new("MyServer",
        (store, standIn) => store with { Server = limit => standIn.Inspect(store.Server, store.Server(limit), limit) });

    /// <summary>
    /// Creates the service for one server. It receives how many bytes of log Raft may hold before
    /// the service should take a snapshot (the labs' <c>maxraftstate</c>). This is null in part 3A,
    /// which has no snapshots.
    /// </summary>
    public Func<long?, ReplicatedService> Server { get; init; } =
        maxRaftState => new KeyValueServer(KeyValueOptions.Lab with { MaxRaftState = maxRaftState });

    /// <summary>Creates one clerk, given the names of the servers.</summary>
    public Func<IReadOnlyList<NodeId>, Clerk> Clerk { get; init; } =
        servers => new LibraryClerk(new KeyValueClient(servers, KeyValueOptions.Lab));

    /// <summary>Makes the Raft peer of one server, given the names of the group.</summary>
    public Func<IReadOnlyList<NodeId>, RaftPeer> Raft { get; init; } =
        servers => new RaftServer(servers, RaftOptions.Lab);

    /// <summary>The library's three parts, with the given rules and timing.</summary>
    public static LabStore With(KeyValueOptions options) => new()
    {
        Server = maxRaftState => new KeyValueServer(options with { MaxRaftState = maxRaftState }),
        Clerk = servers => new LibraryClerk(new KeyValueClient(servers, options)),
        Raft = servers => new RaftServer(servers, options.Raft),
    };
}
