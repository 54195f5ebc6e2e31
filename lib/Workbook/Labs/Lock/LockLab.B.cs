using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

// Part B: the clerk, on a network that loses messages but never copies one.
public static partial class LockLab
{
    /// <summary>The clerk.</summary>
    public static LabPart<Func<VersionClerk>> B { get; } =
        new("Lock B", "LockLab.B", () => new LibraryVersionClerk(),
    [
        OfClerk("TestNoLoss", "without losses, the clerk returns the server's answer", NoLoss),
        OfClerk("TestLostRequest", "a lost request is sent again, and its answer is sure", LostRequest),
        OfClerk("TestLostReply",
            "a put whose reply is lost happens once, and is not reported as failed", LostReply),
        OfClerk("TestOvertaken", "a retry that loses to another client is not reported as done", Overtaken),
        OfClerk("TestOverwritten",
            "a put that another client has overwritten is not reported as failed", Overwritten),
        OfClerk("TestLongOutage", "the clerk keeps trying through 10 s without a network", LongOutage),
        OfClerk("TestUnreliableNet",
            "one client puts 30 times, and one message in ten is lost", harness => LossyRace(harness, 1, 30)),
        OfClerk("TestPutConcurrentUnreliable",
            "three clients race, and one message in ten is lost", harness => LossyRace(harness, 3, 8)),
    ]);

    private static async Task NoLoss(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Put(client, Key, "old", 0);
        await harness.Get(client, Key);
        await harness.Put(client, Key, "late", 0);
        await harness.Put(client, "k2", "early", 1);
        await harness.Get(client, "k2");
    }

    private static async Task LostRequest(VersionHarness harness)
    {
        var client = harness.NewClerk();
        harness.LoseOne("lose the put", IsPut);
        await harness.Put(client, Key, "new", 0);
        harness.LoseOne("lose the get", packet => packet.Message is GetVersion);
        await harness.Get(client, Key);
        harness.LoseOne("lose the put", IsPut);
        await harness.Put(client, "k2", "early", 1);

        // The retries of earlier calls say nothing about this one.
        await harness.Put(client, Key, "late", 0);
    }

    private static async Task LostReply(VersionHarness harness)
    {
        var client = harness.NewClerk();
        harness.LoseOne("lose the reply", AnswersPut);
        await harness.Put(client, Key, "new", 0);
        await harness.Get(client, Key);
    }

    /// <summary>
    /// Both put the same value, so a look at the key cannot tell whose put it was.
    /// </summary>
    private static async Task Overtaken(VersionHarness harness)
    {
        var (slow, quick) = (harness.NewClerk(), harness.NewClerk());
        harness.Lose($"lose {slow}'s puts until {quick} is done", packet => IsPut(packet) && packet.From == slow);
        var putting = harness.Put(slow, Key, "same", 0);
        await harness.Put(quick, Key, "same", 0);
        harness.StopLosing();
        await putting;
        await harness.Get(quick, Key);
    }

    /// <summary>The put has happened, but the key no longer shows it.</summary>
    private static async Task Overwritten(VersionHarness harness)
    {
        var (slow, quick) = (harness.NewClerk(), harness.NewClerk());
        harness.Lose($"lose the replies to {slow} until {quick} is done", packet => packet.To == slow);
        var putting = harness.Put(slow, Key, "old", 0);
        await harness.Sleep(5.Milliseconds());
        await harness.Update(quick, Key);
        harness.StopLosing();
        await putting;
        await harness.Get(quick, Key);
    }

    private static async Task LongOutage(VersionHarness harness)
    {
        var (writer, reader) = (harness.NewClerk(), harness.NewClerk());
        harness.Lose("lose all messages for 10 s", _ => true);
        var both = Task.WhenAll(harness.Put(writer, Key, "new", 0), harness.Get(reader, Key));
        await harness.Sleep(10.Seconds());
        harness.StopLosing();
        await both;
        await harness.Get(reader, Key);
    }

    private static Task LossyRace(VersionHarness harness, int clients, int rounds)
    {
        harness.Use(Harness.Unreliable);
        return Race(harness, clients, rounds);
    }

    private static bool IsPut(Packet packet) => packet.Message is PutVersion;

    private static bool AnswersPut(Packet packet) => packet.Request?.Message is PutVersion;

    private static LabScript<Func<VersionClerk>> OfClerk(string name, string asks, Func<VersionHarness, Task> script) =>
        new(name, asks, (setting, make) => new VersionHarness(setting, () => new VersionServer(), make, script));
}
