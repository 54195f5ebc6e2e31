using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The tests that the course does not have. Each stages a run that chance hardly ever finds.
/// </summary>
public static partial class Lab3
{
    /// <summary>A client waits at a deposed leader, whose entries are then overwritten.</summary>
    /// <inheritdoc cref="TestOnePartition" path="/param"/>
    public static LabRun TestOverwrittenEntry(
        ulong seed, LabStore? store = null, [CallerArgumentExpression(nameof(store))] string expression = "") =>
        Play(A, seed, store, expression);

    /// <summary>The same, and the deposed leader is elected again.</summary>
    /// <inheritdoc cref="TestOnePartition" path="/param"/>
    public static LabRun TestOldWaiters(
        ulong seed, LabStore? store = null, [CallerArgumentExpression(nameof(store))] string expression = "") =>
        Play(A, seed, store, expression);

    /// <summary>A retry arrives after all servers have restarted from their snapshots.</summary>
    /// <inheritdoc cref="TestOnePartition" path="/param"/>
    public static LabRun TestSnapshotLateRetry(
        ulong seed, LabStore? store = null, [CallerArgumentExpression(nameof(store))] string expression = "") =>
        Play(B, seed, store, expression);

    private static async Task OverwrittenEntry(StoreBench bench)
    {
        var (waiter, writer) = (bench.NewClerk(), bench.NewClerk());
        List<string> appended = [];
        foreach (var round in bench.Rounds(3))
        {
            await waiter.Get("k");
            var (majority, minority) = bench.MakePartition();
            bench.Partition(majority);
            bench.Reach(waiter, minority);
            bench.Reach(writer, majority);
            appended.Add($"x 0 {round} y");
            var append = waiter.Append("k", appended[^1]);

            // These take the indices at which the old leader has put the append and its retries.
            for (var count = 0; count < 20; count++) await writer.Put("other", $"{count}");

            // The partition ends right after a retry, so that the clerk still waits for the answer.
            for (var end = bench.Run.Now + 2.Seconds(); bench.Run.Now < end;)
            {
                var sent = await bench.Overhear(() => bench.Sleep(10.Milliseconds()));
                if (sent.Exists(message => message.From == waiter.Name && minority.Contains(message.To))) break;
            }

            bench.ConnectAll();
            await bench.Sleep(Bench.ElectionTimeout);
            bench.Reach(waiter, bench.Servers);
            await append;
            CheckAppends(bench, waiter, "k", await waiter.Get("k"), appended, areAll: true);
        }
    }

    private static async Task SnapshotLateRetry(StoreBench bench)
    {
        var (waiter, writer) = (bench.NewClerk(), bench.NewClerk());
        await waiter.Put("k", "");
        foreach (var server in bench.Servers) bench.Run.Network.Cut(server, waiter.Name);
        var append = waiter.Append("k", "x 0 0 y");
        await bench.Sleep(Bench.ElectionTimeout);
        bench.Reach(waiter, []);

        // The append is done, but its answer was lost. Now a snapshot replaces its entry.
        for (var count = 0; count < 50; count++) await writer.Put("other", $"{count}");
        await bench.RestartAll();
        bench.Reach(waiter, bench.Servers);
        await append;
        CheckAppends(bench, waiter, "k", await waiter.Get("k"), ["x 0 0 y"], areAll: true);
    }
}
