using Workbook.Sim;

namespace Workbook.Labs;

// Part C: the lock, on the library's clerk and server.
public static partial class LockLab
{
    /// <summary>The lock. Its factory gets the client's clerk and the lock's name.</summary>
    public static LabPart<Func<VersionClerk, string, LabLock>> C { get; } =
        new("Lock C", "LockLab.C", (clerk, name) => new LibraryLock(clerk, name),
    [
        OfLock("TestReliableBasic", "a second client waits until the first has released the lock", ReliableBasic),
        OfLock("TestReliableNested", "locks with different names do not block each other", ReliableNested),
        OfLock("TestLongHold", "a client waits for as long as it takes", LongHold),
        OfLock("TestMaybeMine", "a put returns Maybe, and has taken the lock", MaybeMine),
        OfLock("TestMaybeTheirs", "a put returns Maybe, but another client has taken the lock", MaybeTheirs),
        OfLock("TestMaybeReleased",
            "a release returns Maybe, and the next client already holds the lock", MaybeReleased),
        OfLock("TestOneClientReliable", "one client takes the lock again and again", Turns(1, Harness.Reliable)),
        OfLock("TestManyClientsReliable", "four clients take turns", Turns(4, Harness.Reliable)),
        OfLock("TestOneClientUnreliable",
            "one client, and one message in ten is lost", Turns(1, Harness.Unreliable)),
        OfLock("TestManyClientsUnreliable",
            "four clients, and one message in ten is lost", Turns(4, Harness.Unreliable)),
    ]);

    private static TimeSpan Briefly => 5.Milliseconds();

    private static async Task ReliableBasic(LockHarness harness)
    {
        var (first, second) = (harness.NewClient(), harness.NewClient());
        await Contend(harness, first, second, 30.Milliseconds());
        await Contend(harness, second, first, 30.Milliseconds());
    }

    private static async Task ReliableNested(LockHarness harness)
    {
        var (first, second) = (harness.NewClient(), harness.NewClient());
        await harness.Acquire(first);
        await harness.TakeTurn(second, Briefly, "gate");
        await harness.TakeTurn(first, Briefly, "gate");
        var waiting = harness.TakeTurn(second, Briefly);
        await harness.Sleep(30.Milliseconds());
        await harness.Release(first);
        await waiting;
    }

    private static async Task MaybeMine(LockHarness harness)
    {
        var (client, other) = await AfterOneTurn(harness);
        harness.LoseOne($"lose the reply to {client}'s put", AnswersPut);
        await harness.TakeTurn(client, Briefly);
        await harness.TakeTurn(other, Briefly);
    }

    private static async Task MaybeTheirs(LockHarness harness)
    {
        var (slow, quick) = await AfterOneTurn(harness);
        harness.Lose($"lose {slow}'s puts until {quick} has the lock", packet => IsPut(packet) && packet.From == slow);
        var waiting = harness.TakeTurn(slow, Briefly);
        await harness.Sleep(10.Milliseconds());
        await harness.Acquire(quick);
        harness.StopLosing();
        await harness.Sleep(500.Milliseconds());
        await harness.Release(quick);
        await waiting;
    }

    private static async Task MaybeReleased(LockHarness harness)
    {
        var (first, second, third) = (harness.NewClient(), harness.NewClient(), harness.NewClient());
        await harness.Acquire(first);
        harness.LoseOne($"lose the reply to {first}'s put", AnswersPut);
        var releasing = harness.Release(first);
        await harness.Sleep(10.Milliseconds());
        await harness.Acquire(second);
        await harness.Within(releasing, 1.Seconds());
        var waiting = harness.TakeTurn(third, Briefly);
        await harness.Sleep(100.Milliseconds());
        await harness.Release(second);
        await Task.WhenAll(releasing, waiting);
    }

    /// <summary>Two clients, of which the first has used the lock. So its key exists.</summary>
    private static async Task<(NodeId First, NodeId Second)> AfterOneTurn(LockHarness harness)
    {
        var clients = (First: harness.NewClient(), Second: harness.NewClient());
        await harness.TakeTurn(clients.First, Briefly);
        return clients;
    }

    /// <summary>
    /// One client holds the lock for that long, while another waits for its turn.
    /// </summary>
    private static async Task Contend(LockHarness harness, NodeId holder, NodeId waiter, TimeSpan hold)
    {
        await harness.Acquire(holder);
        var waiting = harness.TakeTurn(waiter, Briefly);
        await harness.Sleep(hold);
        await harness.Release(holder);
        await waiting;
    }

    private static Task LongHold(LockHarness harness) =>
        Contend(harness, harness.NewClient(), harness.NewClient(), 10.Seconds());

    private static Func<LockHarness, Task> Turns(int clients, NetworkOptions network) => harness =>
    {
        harness.Use(network);
        return harness.InRounds(
            [.. Enumerable.Range(0, clients).Select(_ => harness.NewClient())],
            clients == 1 ? 15 : 4,
            (client, random) => harness.TakeTurn(client, random.Next(Briefly, 10 * Briefly)));
    };

    private static LabScript<Func<VersionClerk, string, LabLock>> OfLock(
        string name, string asks, Func<LockHarness, Task> script) =>
        new(name, asks, (setting, make) => new LockHarness(setting, make, script));
}
