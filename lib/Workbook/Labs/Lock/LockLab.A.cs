using System.Runtime.CompilerServices;
using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

// Part A: the server, on a network that loses nothing. The scripts only ask, because the harness
// judges every answer.
public static partial class LockLab
{
    /// <summary>The server.</summary>
    public static LabPart<Func<Process>> A { get; } = new("Lock A", nameof(LockLab), () => new VersionServer(),
    [
        OfServer(nameof(TestReliablePut),
            "a get returns the last value, and each put adds 1 to the version", ReliablePut),
        OfServer(nameof(TestWrongVersions),
            "a put with any other version is refused, and changes nothing", WrongVersions),
        OfServer(nameof(TestMissingKey), "a missing key gives NoKey, and only version 0 creates it", MissingKey),
        OfServer(nameof(TestTwoKeys), "each key has its own value and version", TwoKeys),
        OfServer(nameof(TestSameValue), "an empty or unchanged value counts like any other", SameValue),
        OfServer(nameof(TestPutConcurrentReliable),
            "five clients race for one key; each version has one winner", harness => Race(harness, 5, 5)),
        OfServer(nameof(TestMemPutManyClientsReliable),
            "the server does not grow with the number of clients", ManyClerks),
    ]);

    /// <summary>A get returns the last value, and each put adds 1 to the version.</summary>
    /// <param name="seed">Decides the run.</param>
    /// <param name="server">Makes the server; the library's own when left out.</param>
    /// <param name="expression">That argument, as it was written; the compiler fills it in.</param>
    public static LabRun TestReliablePut(
        ulong seed, Func<Process>? server = null, [CallerArgumentExpression(nameof(server))] string expression = "") =>
        Play(A, seed, server, expression);

    /// <summary>A put with any other version is refused, and changes nothing.</summary>
    /// <inheritdoc cref="TestReliablePut" path="/param"/>
    public static LabRun TestWrongVersions(
        ulong seed, Func<Process>? server = null, [CallerArgumentExpression(nameof(server))] string expression = "") =>
        Play(A, seed, server, expression);

    /// <summary>A missing key gives NoKey, and only version 0 creates it.</summary>
    /// <inheritdoc cref="TestReliablePut" path="/param"/>
    public static LabRun TestMissingKey(
        ulong seed, Func<Process>? server = null, [CallerArgumentExpression(nameof(server))] string expression = "") =>
        Play(A, seed, server, expression);

    /// <summary>Each key has its own value and version.</summary>
    /// <inheritdoc cref="TestReliablePut" path="/param"/>
    public static LabRun TestTwoKeys(
        ulong seed, Func<Process>? server = null, [CallerArgumentExpression(nameof(server))] string expression = "") =>
        Play(A, seed, server, expression);

    /// <summary>An empty or unchanged value counts like any other.</summary>
    /// <inheritdoc cref="TestReliablePut" path="/param"/>
    public static LabRun TestSameValue(
        ulong seed, Func<Process>? server = null, [CallerArgumentExpression(nameof(server))] string expression = "") =>
        Play(A, seed, server, expression);

    /// <summary>Five clients race for one key; each version has one winner.</summary>
    /// <inheritdoc cref="TestReliablePut" path="/param"/>
    public static LabRun TestPutConcurrentReliable(
        ulong seed, Func<Process>? server = null, [CallerArgumentExpression(nameof(server))] string expression = "") =>
        Play(A, seed, server, expression);

    /// <summary>The server does not grow with the number of clients.</summary>
    /// <inheritdoc cref="TestReliablePut" path="/param"/>
    public static LabRun TestMemPutManyClientsReliable(
        ulong seed, Func<Process>? server = null, [CallerArgumentExpression(nameof(server))] string expression = "") =>
        Play(A, seed, server, expression);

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
