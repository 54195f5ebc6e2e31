using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

// Part A: the server, on a network that loses nothing. The scripts only ask, because the harness
// judges every answer.
public static partial class LockLab
{
    /// <summary>The server.</summary>
    public static LabPart<Func<Process>> A { get; } = new("Lock A", "LockLab.A", () => new VersionServer(),
    [
        OfServer("TestReliablePut",
            "a get returns the last value, and each put adds 1 to the version", ReliablePut),
        OfServer("TestWrongVersions",
            "a put with any other version is refused, and changes nothing", WrongVersions),
        OfServer("TestMissingKey", "a missing key gives NoKey, and only version 0 creates it", MissingKey),
        OfServer("TestTwoKeys", "each key has its own value and version", TwoKeys),
        OfServer("TestSameValue", "an empty or unchanged value counts like any other", SameValue),
        OfServer("TestPutConcurrentReliable",
            "five clients race for one key; each version has one winner", harness => Race(harness, 5, 5)),
        OfServer("TestMemPutManyClientsReliable",
            "the server does not grow with the number of clients", ManyClerks),
    ]);

    private static async Task ReliablePut(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Put(client, Key, "old", 0);
        await harness.Get(client, Key);
        await harness.Put(client, Key, "new", 1);
        await harness.Get(client, Key);
    }

    private static async Task WrongVersions(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Put(client, Key, "old", 0);
        await harness.Put(client, Key, "new", 1);
        foreach (var (value, version) in new[] { ("late", 1), ("early", 3), ("again", 0) })
        {
            await harness.Put(client, Key, value, version);
            await harness.Get(client, Key);
        }
    }

    private static async Task MissingKey(VersionHarness harness)
    {
        var client = harness.NewClerk();
        await harness.Get(client, Key);
        await harness.Put(client, Key, "early", 1);
        await harness.Get(client, Key);
        await harness.Put(client, Key, "new", 0);
        await harness.Get(client, Key);
    }

    private static async Task TwoKeys(VersionHarness harness)
    {
        var client = harness.NewClerk();
        foreach (var (key, value, version) in new[] { ("a", "one", 0), ("b", "two", 0), ("a", "three", 1) })
            await harness.Put(client, key, value, version);
        await harness.Get(client, "a");
        await harness.Get(client, "b");
    }

    private static async Task SameValue(VersionHarness harness)
    {
        var (first, second) = (harness.NewClerk(), harness.NewClerk());
        await harness.Put(first, Key, "same", 0);
        await harness.Put(second, Key, "same", 0);
        await harness.Put(second, Key, "same", 1);
        await harness.Get(first, Key);
        await harness.Put(first, Key, "", 2);
        await harness.Get(first, Key);
    }

    private static async Task Race(VersionHarness harness, int clients, int rounds)
    {
        NodeId[] racers = [.. Enumerable.Range(0, clients).Select(_ => harness.NewClerk())];
        await harness.InRounds(racers, rounds, (client, _) => harness.Update(client, Key));
        await harness.Get(racers[0], Key);
    }

    private static async Task ManyClerks(VersionHarness harness)
    {
        const int Few = 10, More = 20;
        var before = 0L;
        for (var version = 0; version < Few + More; version++)
        {
            if (version == Few) before = harness.ServerBytes;
            await harness.Put(harness.NewClerk(), Key, $"v{version:00}", version);
        }

        if (harness.ServerBytes - before >= More) harness.Grew(harness.ServerBytes - before, More);
    }

    private static LabScript<Func<Process>> OfServer(string name, string asks, Func<VersionHarness, Task> script) =>
        new(name, asks, (setting, make) => new VersionHarness(setting, make, () => new LibraryVersionClerk(), script));
}
