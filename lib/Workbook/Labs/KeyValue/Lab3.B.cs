namespace Workbook.Labs;

/// <summary>Part 3B: a store with snapshots.</summary>
public static partial class Lab3
{
    /// <summary>
    /// The labs' <c>maxraftstate</c>, in bytes: the servers take a snapshot when the log is that
    /// long.
    /// </summary>
    private const long MaxLogBytes = 1000;

    private const long MaxSnapshotBytes = 500;

    private static LabScript<LabStore>[] PartB =>
    [
        DefineTest(
            "TestSnapshotRPC",
            "a server that was cut off gets a snapshot, and logs stay short",
            servers: 3,
            TestSnapshotRPC,
            MaxLogBytes),
        DefineTest(
            "TestSnapshotSize", "snapshots are no larger than what the store holds", servers: 3, TestSnapshotSize,
            MaxLogBytes),
        DefineTest(
            "TestSpeed3B", "1,000 appends with snapshots, three per heartbeat interval", servers: 3, TestSpeed,
            MaxLogBytes),
        DefineTest(
            "TestSnapshotRecover",
            "all servers crash and come back from snapshots",
            new StoreLoad { Clients = 1, CrashesServers = true, MaxRaftState = MaxLogBytes }),
        DefineTest(
            "TestSnapshotRecoverManyClients",
            "20 clients, while all servers crash and come back from snapshots",
            new StoreLoad { Clients = 20, CrashesServers = true, MaxRaftState = MaxLogBytes }),
        DefineTest("TestSnapshotUnreliable", "five clients, and a network that loses one message in ten",
            new StoreLoad { Clients = 5, IsUnreliable = true, MaxRaftState = MaxLogBytes }),
        DefineTest(
            "TestSnapshotUnreliableRecover",
            "five clients, with snapshots, crashes and losses",
            new StoreLoad { Clients = 5, IsUnreliable = true, CrashesServers = true, MaxRaftState = MaxLogBytes }),
        DefineTest("TestSnapshotUnreliableRecoverConcurrentPartition", "snapshots, crashes, partitions and losses",
            new StoreLoad
            {
                Clients = 5,
                IsUnreliable = true,
                CrashesServers = true,
                IsPartitioned = true,
                MaxRaftState = MaxLogBytes,
            }),
        DefineTest(
            "TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable",
            "7 servers and 15 clients who share their keys, with snapshots, crashes, partitions and losses",
            new StoreLoad
            {
                Clients = 15,
                Servers = 7,
                IsUnreliable = true,
                CrashesServers = true,
                IsPartitioned = true,
                SharesKeys = true,
                MaxRaftState = MaxLogBytes,
            }),
        DefineTest(
            "TestSnapshotLateRetry",
            "a retry arrives after all servers have restarted from snapshots",
            servers: 3,
            TestSnapshotLateRetry,
            MaxLogBytes),
    ];

    // The scripts of the tests that are more than a StoreLoad.

    private static async Task TestSnapshotRPC(StoreHarness harness)
    {
        var servers = harness.Servers;
        var clerk = harness.NewClerk();
        await clerk.Put("a", "A");
        await clerk.CheckValue("a", "A");

        // A majority goes on without the third.
        harness.Partition(servers[0], servers[1]);
        var first = harness.NewClerk(servers[0], servers[1]);
        for (var number = 0; number < 50; number++) await first.Put($"{number}", $"{number}");
        await harness.Sleep(Harness.ElectionTimeout);
        await first.Put("b", "B");
        CheckLogSize(harness);

        // Now the majority needs the third server, and the entries that it missed are only in
        // snapshots.
        harness.Partition(servers[0], servers[2]);
        var second = harness.NewClerk(servers[0], servers[2]);
        await second.Put("c", "C");
        await second.Put("d", "D");
        foreach (var (key, value) in new[] { ("a", "A"), ("b", "B"), ("1", "1"), ("49", "49") })
            await second.CheckValue(key, value);

        harness.ConnectAll();
        await clerk.Put("e", "E");
        foreach (var (key, value) in new[] { ("c", "C"), ("e", "E"), ("1", "1") }) await clerk.CheckValue(key, value);
    }

    private static async Task TestSnapshotSize(StoreHarness harness)
    {
        var clerk = harness.NewClerk();
        foreach (var _ in harness.Rounds(200))
        {
            await clerk.Put("x", "0");
            await clerk.CheckValue("x", "0");
            await clerk.Put("x", "1");
            await clerk.CheckValue("x", "1");
        }

        CheckLogSize(harness);
        var bytes = harness.SnapshotBytes();
        if (bytes > MaxSnapshotBytes)
            harness.Fail("Snapshot too large",
                $"a snapshot has {bytes:N0} bytes, {MaxSnapshotBytes} at the most are asked for: "
                    + "the store holds one key, and one client's last request.");
    }

    /// <summary>
    /// No log is longer than eight times what it should be. A server that is cut off can't shorten
    /// its log, so it is not checked.
    /// </summary>
    internal static void CheckLogSize(StoreHarness harness)
    {
        var bytes = harness.ConnectedServers.Select(harness.MeasureLogBytes).DefaultIfEmpty().Max();
        var maxBytes = 8 * harness.MaxRaftState;
        if (bytes > maxBytes)
            harness.Fail("Log too large",
                $"a log has {bytes:N0} bytes; with a snapshot at {harness.MaxRaftState:N0} it stays under "
                    + $"{maxBytes:N0}.");
    }
}
