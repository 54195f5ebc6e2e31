using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The labs' <c>GenericTest</c>: three rounds of five seconds in which clients append and get
/// during faults. After each round, the faults are repaired and all clients get their answers. Each
/// client's appends must then be there, once and in order. After the last round's crashes or
/// partitions, only a majority is repaired at first.
/// </summary>
internal sealed record StoreLoad
{
    private const int RoundCount = 3;

    /// <summary>The number of clients.</summary>
    public required int Clients { get; init; }

    /// <summary>The number of servers.</summary>
    public int Servers { get; init; } = 5;

    /// <summary>Whether the network loses one message in ten.</summary>
    public bool IsUnreliable { get; init; }

    /// <summary>Whether all servers crash and restart after each round.</summary>
    public bool CrashesServers { get; init; }

    /// <summary>Whether the servers are divided, another way each second.</summary>
    public bool IsPartitioned { get; init; }

    /// <summary>
    /// Whether all clients use all keys, and also put. Otherwise each client has its own key, and
    /// knows its expected value.
    /// </summary>
    public bool SharesKeys { get; init; }

    /// <summary>
    /// The size of Raft's log in bytes at which a server takes a snapshot; null in part 3A.
    /// </summary>
    public long? MaxRaftState { get; init; }

    /// <summary>
    /// A client's average pause between requests. The labs' clients never pause, and send thousands
    /// of requests. Hundreds are enough, because only the requests in flight during a fault matter.
    /// </summary>
    private TimeSpan ThinkTime => Clients * 40.Milliseconds();

    public async Task Play(StoreHarness harness)
    {
        if (IsUnreliable) harness.UseNetwork(Harness.UnreliableNetwork);
        List<LoadClient> clients = [.. Enumerable.Range(0, Clients)
            .Select(number => new LoadClient(harness, number, Clients, SharesKeys, ThinkTime))];
        foreach (var round in harness.Rounds(RoundCount))
        {
            var end = harness.Run.Now + 5.Seconds();
            List<Task> clientTasks = [];
            foreach (var client in clients)
            {
                var random = harness.Random.Fork(client.Number);
                clientTasks.Add(client.RunRound(round, random, isOver: () => harness.Run.Now >= end));
            }

            if (IsPartitioned) await PartitionRepeatedly(harness, end);
            else await harness.Sleep(end - harness.Run.Now);

            if (round == RoundCount - 1 && (IsPartitioned || CrashesServers))
            {
                await EndWithMajority(harness, clients, clientTasks);
                continue;
            }

            if (IsPartitioned) await HealPartition(harness);
            if (CrashesServers) await harness.RestartAll();
            await Task.WhenAll(clientTasks);
            foreach (var client in clients) await client.CheckAppends();
            CheckSizes(harness);
        }
    }

    private async Task EndWithMajority(StoreHarness harness, List<LoadClient> clients, List<Task> clientTasks)
    {
        if (CrashesServers)
        {
            if (IsPartitioned) await HealPartition(harness);
            await harness.CrashAll();
        }

        await harness.RunOnMajorities(async () =>
        {
            await Task.WhenAll(clientTasks);
            await clients[0].AppendOnceMore();
            await Task.WhenAll(clients.Select(client => client.CheckAppends()));
            CheckSizes(harness);
        });
        await clients[0].CheckAppends();
    }

    private static Task HealPartition(StoreHarness harness)
    {
        harness.ConnectAll();
        return harness.Sleep(Harness.ElectionTimeout);
    }

    /// <summary>Partitions the servers at random, again and again.</summary>
    private static async Task PartitionRepeatedly(StoreHarness harness, Instant end)
    {
        var random = harness.Random.Fork("partitions");
        await harness.Sleep(1.Seconds());
        while (harness.Run.Now < end)
        {
            harness.Partition([.. harness.Servers.Where(_ => random.Chance(0.5))]);
            await harness.Sleep(Harness.ElectionTimeout + random.Next(TimeSpan.Zero, 200.Milliseconds()));
        }
    }

    private static void CheckSizes(StoreHarness harness)
    {
        if (harness.MaxRaftState is not null)
        {
            Lab3.CheckLogSize(harness);
            return;
        }

        var bytes = harness.SnapshotBytes();
        if (bytes > 0)
            harness.Fail(
                "Needless snapshot", $"a server has a snapshot of {bytes:N0} bytes, and was told to take none.");
    }
}
