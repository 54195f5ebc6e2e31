using System.Globalization;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The cost of a read, depending on how the leader answers it, and the speed of writes.
/// </summary>
/// <param name="Mode">The way in which the leader confirms that it still leads.</param>
/// <param name="Times">The time from a client's request to its answer, one per read.</param>
/// <param name="Messages">
/// The messages per read, including the client's, but without the heartbeats that would have been
/// sent anyway.
/// </param>
/// <param name="LogBytes">The bytes that one read adds to the leader's log on disk.</param>
[TypeFormatterSource]
public sealed record ReadCost(ReadMode Mode, IReadOnlyList<TimeSpan> Times, double Messages, double LogBytes) : IDisplay
{
    /// <summary>The mean time per read.</summary>
    public TimeSpan Mean => new((long)Times.Average(time => time.Ticks));

    /// <summary>The read mode in words.</summary>
    public string Name => Mode switch
    {
        ReadMode.Log => "through the log",
        ReadMode.ReadIndex => "by ReadIndex",
        _ => "by lease",
    };

    /// <summary>
    /// Measures one client that reads one key repeatedly from five servers. A message takes 0.5 to
    /// 1.5 ms.
    /// </summary>
    /// <param name="mode">The way in which the leader confirms that it still leads.</param>
    /// <param name="reads">The number of reads, 1 or more.</param>
    /// <param name="seed">Decides the run.</param>
    public static ReadCost Measure(ReadMode mode, int reads = 500, ulong seed = 1)
    {
        if (reads < 1) throw new ArgumentOutOfRangeException(nameof(reads), reads, "Measure at least one read.");
        var options = new KeyValueOptions { Reads = mode };
        var store = new KeyValueCluster(servers: 5, clients: 1, seed, options, trace: TraceLimit.Off);
        store.Put("x", "1").RunFor(1.Seconds());
        var network = store.Run.Network;
        var sentBefore = network.Sent;
        var bytesBefore = store.Leader!.LogBytes;
        var startTime = store.Run.Now;
        var times = new List<TimeSpan>();
        for (var read = 0; read < reads; read++)
        {
            var askedAt = store.Run.Now;
            store.Get("x");
            times.Add(store.Run.Now - askedAt);
        }

        var busyMessages = network.Sent - sentBefore;
        var busyTime = store.Run.Now - startTime;
        var addedBytes = store.Leader.LogBytes - bytesBefore;

        // An idle period shows how many of those messages would have been sent anyway.
        var idleTime = 10.Seconds();
        store.RunFor(idleTime);
        var idleMessages = network.Sent - sentBefore - busyMessages;
        var idleMessagesPerTick = idleMessages / (double)idleTime.Ticks;
        var readMessages = busyMessages - idleMessagesPerTick * busyTime.Ticks;
        return new ReadCost(mode, times, readMessages / reads, addedBytes / (double)reads);
    }

    /// <summary>
    /// Measures how many requests one client completes per heartbeat interval, one at a time, with
    /// the labs' timing. TestSpeed requires at least 3.
    /// </summary>
    /// <param name="requests">The number of appends, 1 or more.</param>
    /// <param name="seed">Decides the run.</param>
    public static double MeasureRequestsPerHeartbeat(int requests = 1000, ulong seed = 1)
    {
        if (requests < 1)
            throw new ArgumentOutOfRangeException(nameof(requests), requests, "Measure at least one request.");
        var store = new KeyValueCluster(servers: 3, clients: 1, seed, KeyValueOptions.Lab, trace: TraceLimit.Off);
        store.Put("x", "");
        var startTime = store.Run.Now;
        for (var request = 0; request < requests; request++) store.Append("x", "y");
        var heartbeats = (store.Run.Now - startTime) / KeyValueOptions.Lab.Raft.HeartbeatInterval;
        return requests / heartbeats;
    }

    /// <summary>Compares the store's speed with the speed that lab 3 requires.</summary>
    public static Comparison TestSpeed() =>
        new Comparison("Lab 3 (6.824)", "TestSpeed", "one client that waits for each answer")
            .Row("requests between two heartbeats", 3, MeasureRequestsPerHeartbeat(), bound: Bound.MoreThan)
            .Because(
                "The leader sends a command on as soon as it has it, and does not wait for the next heartbeat; writing to disk takes no virtual time here.");

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary><c>by lease: 2.0 ms, 2.0 messages, 0 bytes of log</c></summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture,
            $"{Name}: {Mean.TotalMilliseconds:0.0} ms, {Messages:0.0} messages, {LogBytes:0} bytes of log");
}
