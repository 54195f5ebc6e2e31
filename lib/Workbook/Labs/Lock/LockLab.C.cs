using Workbook.Sim;

namespace Workbook.Labs;

// Part C: the lock, on the library's clerk and server.
public static partial class LockLab
{
    /// <summary>The lock. Its factory gets the client's clerk and the lock's name.</summary>
    public static LabPart<Func<VersionClerk, string, LabLock>> C { get; } =
        new("Lock C", "LockLab.C", (clerk, name) => new LibraryLock(clerk, name),
        [new("MyLock", (make, standIn) => (clerk, name) => standIn.Inspect(make, make(clerk, name), clerk, name))],
    [
        DefineLockTest(
            "TestReliableBasic", "a second client waits until the first has released the lock", TestReliableBasic),
        DefineLockTest("TestReliableNested", "locks with different names do not block each other", TestReliableNested),
        DefineLockTest("TestLongHold", "a client waits for as long as it takes", TestLongHold),
        DefineLockTest("TestMaybeMine", "a put returns Maybe, and has taken the lock", TestMaybeMine),
        DefineLockTest(
            "TestMaybeTheirs", "a put returns Maybe, but another client has taken the lock", TestMaybeTheirs),
        DefineLockTest("TestMaybeReleased",
            "a release returns Maybe, and the next client already holds the lock", TestMaybeReleased),
        DefineLockTest("TestOneClientReliable",
            "one client takes the lock again and again",
            harness => TakeTurns(harness, clients: 1, Harness.ReliableNetwork)),
        DefineLockTest("TestManyClientsReliable",
            "four clients take turns", harness => TakeTurns(harness, clients: 4, Harness.ReliableNetwork)),
        DefineLockTest("TestOneClientUnreliable",
            "one client, and one message in ten is lost",
            harness => TakeTurns(harness, clients: 1, Harness.UnreliableNetwork)),
        DefineLockTest("TestManyClientsUnreliable",
            "four clients, and one message in ten is lost",
            harness => TakeTurns(harness, clients: 4, Harness.UnreliableNetwork)),
    ]);

    private static TimeSpan ShortHold => 5.Milliseconds();

    private static async Task TestReliableBasic(LockHarness harness)
    {
        var first = harness.NewClient();
        var second = harness.NewClient();
        await ContendForLock(harness, first, second, 30.Milliseconds());
        await ContendForLock(harness, second, first, 30.Milliseconds());
    }

    private static async Task TestReliableNested(LockHarness harness)
    {
        var first = harness.NewClient();
        var second = harness.NewClient();
        await harness.Acquire(first);
        await harness.TakeTurn(second, ShortHold, "gate");
        await harness.TakeTurn(first, ShortHold, "gate");
        var pendingTurn = harness.TakeTurn(second, ShortHold);
        await harness.Sleep(30.Milliseconds());
        await harness.Release(first);
        await pendingTurn;
    }

    private static async Task TestMaybeMine(LockHarness harness)
    {
        var (client, other) = await CreateClientsAndKey(harness);
        harness.LoseNextMessage($"lose the reply to {client}'s put", IsPutReply);
        await harness.TakeTurn(client, ShortHold);
        await harness.TakeTurn(other, ShortHold);
    }

    private static async Task TestMaybeTheirs(LockHarness harness)
    {
        var (slowClient, quickClient) = await CreateClientsAndKey(harness);
        harness.LoseMessages(
            $"lose {slowClient}'s puts until {quickClient} has the lock",
            packet => IsPut(packet) && packet.From == slowClient);
        var pendingTurn = harness.TakeTurn(slowClient, ShortHold);
        await harness.Sleep(10.Milliseconds());
        await harness.Acquire(quickClient);
        harness.StopLosing();
        await harness.Sleep(500.Milliseconds());
        await harness.Release(quickClient);
        await pendingTurn;
    }

    private static async Task TestMaybeReleased(LockHarness harness)
    {
        var first = harness.NewClient();
        var second = harness.NewClient();
        var third = harness.NewClient();
        await harness.Acquire(first);
        harness.LoseNextMessage($"lose the reply to {first}'s put", IsPutReply);
        var releasing = harness.Release(first);
        await harness.Sleep(10.Milliseconds());
        await harness.Acquire(second);
        await releasing;
        var pendingTurn = harness.TakeTurn(third, ShortHold);
        await harness.Sleep(100.Milliseconds());
        await harness.Release(second);
        await pendingTurn;
    }

    /// <summary>Two clients, of which the first has used the lock. So its key exists.</summary>
    private static async Task<(NodeId First, NodeId Second)> CreateClientsAndKey(LockHarness harness)
    {
        var first = harness.NewClient();
        var second = harness.NewClient();
        await harness.TakeTurn(first, ShortHold);
        return (first, second);
    }

    /// <summary>
    /// One client holds the lock for that long, while another waits for its turn.
    /// </summary>
    private static async Task ContendForLock(LockHarness harness, NodeId holder, NodeId waiter, TimeSpan holdTime)
    {
        await harness.Acquire(holder);
        var pendingTurn = harness.TakeTurn(waiter, ShortHold);
        await harness.Sleep(holdTime);
        await harness.Release(holder);
        await pendingTurn;
    }

    private static Task TestLongHold(LockHarness harness) =>
        ContendForLock(harness, harness.NewClient(), harness.NewClient(), 10.Seconds());

    private static Task TakeTurns(LockHarness harness, int clients, NetworkOptions network)
    {
        harness.UseNetwork(network);
        var clientIds = Enumerable.Range(0, clients).Select(_ => harness.NewClient()).ToList();
        var rounds = clients == 1 ? 15 : 4;
        return harness.RunClientRounds(
            clientIds, rounds, (client, random) => harness.TakeTurn(client, random.Next(ShortHold, 10 * ShortHold)));
    }

    private static LabScript<Func<VersionClerk, string, LabLock>> DefineLockTest(
        string name, string requirement, Func<LockHarness, Task> script) =>
        new(name, requirement, (options, make) => new LockHarness(options, make, script));
}
