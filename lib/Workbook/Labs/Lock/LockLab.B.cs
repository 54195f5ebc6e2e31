using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

// Part B: the clerk, on a network that loses messages but never copies one.
public static partial class LockLab
{
    /// <summary>The clerk.</summary>
    public static LabPart<Func<VersionClerk>> B { get; } =
        new("Lock B", "LockLab.B", () => new LibraryVersionClerk(),
        [new("MyClerk", (make, standIn) => () => standIn.Inspect(make, make()))],
    [
        DefineClerkTest("TestNoLoss", "without losses, the clerk returns the server's answer", TestNoLoss),
        DefineClerkTest("TestLostRequest", "a lost request is sent again, and its answer is sure", TestLostRequest),
        DefineClerkTest("TestLostReply",
            "a put whose reply is lost happens once, and is not reported as failed", TestLostReply),
        DefineClerkTest("TestOvertaken", "a retry that loses to another client is not reported as done", TestOvertaken),
        DefineClerkTest("TestOverwritten",
            "a put that another client has overwritten is not reported as failed", TestOverwritten),
        DefineClerkTest("TestLongOutage", "the clerk keeps trying through 10 s without a network", TestLongOutage),
        DefineClerkTest("TestUnreliableNet",
            "one client puts 30 times, and one message in ten is lost",
            harness => RunLossyRace(harness, clients: 1, rounds: 30)),
        DefineClerkTest("TestPutConcurrentUnreliable",
            "three clients race, and one message in ten is lost",
            harness => RunLossyRace(harness, clients: 3, rounds: 8)),
    ]);

    private static async Task TestNoLoss(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Put(client, Key, "old", version: 0);
        await harness.Get(client, Key);
        await harness.Put(client, Key, "late", version: 0);
        await harness.Put(client, "k2", "early", version: 1);
        await harness.Get(client, "k2");
    }

    private static async Task TestLostRequest(VersionHarness harness)
    {
        var client = harness.NewClerk();
        harness.LoseNextMessage("lose the put", IsPut);
        await harness.Put(client, Key, "new", version: 0);
        harness.LoseNextMessage("lose the get", packet => packet.Message is GetVersion);
        await harness.Get(client, Key);
        harness.LoseNextMessage("lose the put", IsPut);
        await harness.Put(client, "k2", "early", version: 1);

        // The retries of earlier calls say nothing about this one.
        await harness.Put(client, Key, "late", version: 0);
    }

    private static async Task TestLostReply(VersionHarness harness)
    {
        var client = harness.NewClerk();
        harness.LoseNextMessage("lose the reply", IsPutReply);
        await harness.Put(client, Key, "new", version: 0);
        await harness.Get(client, Key);
    }

    /// <summary>
    /// Both put the same value, so a look at the key cannot tell whose put it was.
    /// </summary>
    private static async Task TestOvertaken(VersionHarness harness)
    {
        var slowClerk = harness.NewClerk();
        var quickClerk = harness.NewClerk();
        harness.LoseMessages(
            $"lose {slowClerk}'s puts until {quickClerk} is done", packet => IsPut(packet) && packet.From == slowClerk);
        var putting = harness.Put(slowClerk, Key, "same", version: 0);
        await harness.Put(quickClerk, Key, "same", version: 0);
        harness.StopLosing();
        await putting;
        await harness.Get(quickClerk, Key);
    }

    /// <summary>The put has happened, but the key no longer shows it.</summary>
    private static async Task TestOverwritten(VersionHarness harness)
    {
        var slowClerk = harness.NewClerk();
        var quickClerk = harness.NewClerk();
        harness.LoseMessages(
            $"lose the replies to {slowClerk} until {quickClerk} is done", packet => packet.To == slowClerk);
        var putting = harness.Put(slowClerk, Key, "old", version: 0);
        await harness.Sleep(5.Milliseconds());
        await harness.Update(quickClerk, Key);
        harness.StopLosing();
        await putting;
        await harness.Get(quickClerk, Key);
    }

    private static async Task TestLongOutage(VersionHarness harness)
    {
        var writer = harness.NewClerk();
        var reader = harness.NewClerk();
        harness.LoseMessages("lose all messages for 10 s", _ => true);
        var bothCalls = Task.WhenAll(harness.Put(writer, Key, "new", version: 0), harness.Get(reader, Key));
        await harness.Sleep(10.Seconds());
        harness.StopLosing();
        await bothCalls;
        await harness.Get(reader, Key);
    }

    private static Task RunLossyRace(VersionHarness harness, int clients, int rounds)
    {
        harness.UseNetwork(Harness.UnreliableNetwork);
        return RunRace(harness, clients, rounds);
    }

    private static bool IsPut(Packet packet) => packet.Message is PutVersion;

    private static bool IsPutReply(Packet packet) => packet.Request?.Message is PutVersion;

    private static LabScript<Func<VersionClerk>> DefineClerkTest(
        string name, string requirement, Func<VersionHarness, Task> script) =>
        new(name, requirement, (options, make) => new VersionHarness(options, () => new VersionServer(), make, script));
}
