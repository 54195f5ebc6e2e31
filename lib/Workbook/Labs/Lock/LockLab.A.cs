using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

// Part A: the server, on a network that loses nothing. The scripts only ask, because the harness
// judges every answer.
public static partial class LockLab
{
    /// <summary>The server.</summary>
    public static LabPart<Func<Process>> A { get; } = new("Lock A", "LockLab.A", () => new VersionServer(),
        [new("MyServer", (make, standIn) => () => standIn.Inspect(make, make()))],
    [
        DefineServerTest("TestReliablePut",
            "a get returns the last value, and each put adds 1 to the version", TestReliablePut),
        DefineServerTest("TestWrongVersions",
            "a put with any other version is refused, and changes nothing", TestWrongVersions),
        DefineServerTest("TestMissingKey", "a missing key gives NoKey, and only version 0 creates it", TestMissingKey),
        DefineServerTest("TestTwoKeys", "each key has its own value and version", TestTwoKeys),
        DefineServerTest("TestSameValue", "an empty or unchanged value counts like any other", TestSameValue),
        DefineServerTest("TestPutConcurrentReliable",
            "five clients race for one key; each version has one winner",
            harness => RunRace(harness, clients: 5, rounds: 5)),
        DefineServerTest("TestMemPutManyClientsReliable",
            "the server does not grow with the number of clients", TestMemPutManyClientsReliable),
    ]);

    private static async Task TestReliablePut(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Put(client, Key, "old", version: 0);
        await harness.Get(client, Key);
        await harness.Put(client, Key, "new", version: 1);
        await harness.Get(client, Key);
    }

    private static async Task TestWrongVersions(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Put(client, Key, "old", version: 0);
        await harness.Put(client, Key, "new", version: 1);
        foreach (var (value, version) in new[] { ("late", 1), ("early", 3), ("again", 0) })
        {
            await harness.Put(client, Key, value, version);
            await harness.Get(client, Key);
        }
    }

    private static async Task TestMissingKey(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Get(client, Key);
        await harness.Put(client, Key, "early", version: 1);
        await harness.Get(client, Key);
        await harness.Put(client, Key, "new", version: 0);
        await harness.Get(client, Key);
    }

    private static async Task TestTwoKeys(VersionHarness harness)
    {
        var client = harness.NewClerk();
        foreach (var (key, value, version) in new[] { ("a", "one", 0), ("b", "two", 0), ("a", "three", 1) })
            await harness.Put(client, key, value, version);
        await harness.Get(client, "a");
        await harness.Get(client, "b");
    }

    private static async Task TestSameValue(VersionHarness harness)
    {
        var first = harness.NewClerk();
        var second = harness.NewClerk();
        await harness.Put(first, Key, "same", version: 0);
        await harness.Put(second, Key, "same", version: 0);
        await harness.Put(second, Key, "same", version: 1);
        await harness.Get(first, Key);
        await harness.Put(first, Key, "", version: 2);
        await harness.Get(first, Key);
    }

    private static async Task RunRace(VersionHarness harness, int clients, int rounds)
    {
        NodeId[] racers = [.. Enumerable.Range(0, clients).Select(_ => harness.NewClerk())];
        await harness.RunClientRounds(racers, rounds, (client, _) => harness.Update(client, Key));
        await harness.Get(racers[0], Key);
    }

    private static async Task TestMemPutManyClientsReliable(VersionHarness harness)
    {
        const int WarmUpClerks = 10;
        const int MeasuredClerks = 20;
        var bytesBefore = 0L;
        for (var version = 0; version < WarmUpClerks + MeasuredClerks; version++)
        {
            if (version == WarmUpClerks) bytesBefore = harness.ServerBytes;
            await harness.Put(harness.NewClerk(), Key, $"v{version:00}", version);
        }

        // Even one byte per clerk is too much.
        var addedBytes = harness.ServerBytes - bytesBefore;
        if (addedBytes >= MeasuredClerks) harness.ReportGrowth(addedBytes, MeasuredClerks);
    }

    private static LabScript<Func<Process>> DefineServerTest(
        string name, string requirement, Func<VersionHarness, Task> script) =>
        new(
            name, requirement,
            (options, make) => new VersionHarness(options, make, () => new LibraryVersionClerk(), script));
}
