using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>What one store did on the small side of a partition.</summary>
/// <param name="Store">The store's name.</param>
/// <param name="Read">The value that c2 read during the partition; null if it had to wait.</param>
/// <param name="CouldWrite">Whether c2's write was done during the partition.</param>
/// <param name="IsLinearizable">The checker's verdict on the whole history.</param>
internal sealed record PartitionOutcome(string Store, string? Read, bool CouldWrite, bool IsLinearizable)
{
    public bool IsAvailable => Read is not null && CouldWrite;
}

/// <summary>What one store costs when its servers are far apart, and nothing fails.</summary>
/// <param name="Store">The store's name.</param>
/// <param name="Read">The time of a read by a client beside the first server.</param>
/// <param name="Write">The time of a write by that client.</param>
/// <param name="FarRead">
/// The value that a distant client reads as soon as the write is done.
/// </param>
internal sealed record DistanceOutcome(string Store, TimeSpan Read, TimeSpan Write, string FarRead);

/// <summary>Measures the choices of CAP and PACELC on the course's own stores.</summary>
public static class TradeOffs
{
    private static readonly TimeSpan PartitionLength = 2.Seconds();
    private static readonly TimeSpan Nearby = 0.25.Milliseconds();

    /// <summary>
    /// Plays the proof of CAP on three stores. One of three servers is cut off with c2 for two
    /// seconds. c1 writes x on the other side. Then c2 reads x, and writes y.
    /// </summary>
    /// <param name="seed">Decides the runs.</param>
    public static Table InPartition(ulong seed = 1) => Table.Of(
        "c2 is cut off with one of three servers",
        PartitionOutcomes(seed),
        ("store", outcome => outcome.Store),
        ("c2’s read", outcome => outcome.Read is { } value ? $"“{value}”" : "waits"),
        ("c2’s write", outcome => outcome.CouldWrite ? "done" : "waits"),
        ("gives up", outcome => (outcome.IsLinearizable, outcome.IsAvailable) switch
        {
            (true, true) => "nothing",
            (true, false) => "availability",
            (false, true) => "consistency",
            _ => "both",
        }));

    /// <summary>
    /// Measures stores whose three servers are far apart. c1 is beside the first server, which
    /// leads, and c2 is beside the last.
    /// </summary>
    /// <param name="milliseconds">
    /// The time from one server to another, one way, from 1 to 45.
    /// </param>
    /// <exception cref="ArgumentException">The time is out of range.</exception>
    public static Table AtDistance(int milliseconds = 40) => Table.Of(
        $"Three servers, {milliseconds} ms apart",
        DistanceOutcomes(milliseconds),
        ("store", outcome => outcome.Store),
        ("c1’s read (ms)", outcome => outcome.Read.TotalMilliseconds),
        ("c1’s write (ms)", outcome => outcome.Write.TotalMilliseconds),
        ("c2 then reads", outcome => $"“{outcome.FarRead}”"));

    internal static PartitionOutcome[] PartitionOutcomes(ulong seed) =>
    [
        Partition(TestedStore.Raft("Raft store", seed)),
        Partition(TestedStore.ZooKeeper("ZooKeeper", seed)),
        Partition(TestedStore.Dynamo("Dynamo, R=W=1", seed, quorum: 1)),
    ];

    internal static DistanceOutcome[] DistanceOutcomes(int milliseconds)
    {
        if (milliseconds is < 1 or > 45)
            throw new ArgumentException($"The stores' timeouts don't suit {milliseconds} ms; give 1 to 45.");
        TestedStore[] stores =
        [
            TestedStore.Raft("Raft store", 1),
            TestedStore.Raft("Raft store with a lease", 1, ReadMode.Lease),
            TestedStore.Dynamo("Dynamo, R=W=2", 1, quorum: 2),
            TestedStore.Dynamo("Dynamo, R=W=1", 1, quorum: 1),
        ];
        return [.. stores.Select(store => Distance(store, milliseconds.Milliseconds()))];
    }

    private static PartitionOutcome Partition(TestedStore store)
    {
        store.Split();
        store.Await(store.Put("c1", "x", TestedStore.New));
        store.Run.RunFor(1.Milliseconds());
        TestedRequest[] requests = [store.Get("c2", "x"), store.Put("c2", "y", TestedStore.New)];
        store.Run.RunFor(PartitionLength);
        var read = requests[0].Answer;
        var couldWrite = requests[1].Answer is not null;
        store.Run.Heal();
        foreach (var request in requests) store.Await(request);
        return new(store.Name, read, couldWrite, store.IsLinearizable);
    }

    private static DistanceOutcome Distance(TestedStore store, TimeSpan oneWay)
    {
        var network = store.Run.Network;
        network.Options = network.Options with { Delay = Delay.Constant(oneWay) };
        foreach (var (client, server) in new (NodeId, NodeId)[] { ("c1", store.Servers[0]), ("c2", store.Servers[^1]) })
        {
            network.SetDelay(client, server, Delay.Constant(Nearby));
            network.SetDelay(server, client, Delay.Constant(Nearby));
        }

        store.Run.RunFor(1.Seconds());
        var read = store.Await(store.Get("c1", "x"));
        var write = store.Await(store.Put("c1", "x", TestedStore.New));
        return new(store.Name, read.Took, write.Took, store.Await(store.Get("c2", "x")).Answer!);
    }
}
