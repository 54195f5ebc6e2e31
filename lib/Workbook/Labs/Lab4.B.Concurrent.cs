using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>The tests of part 4B in which ten clients go on all the time.</summary>
public static partial class Lab4
{
    private static Task Concurrent1(ShardBench bench) => While(bench, async (admin, groups) =>
    {
        await admin.Join(groups[1]);
        await admin.Join(groups[2]);
        await admin.Leave(groups[0]);
        bench.ShutDown(groups[0]);
        await bench.Sleep(100.Milliseconds());
        bench.ShutDown(groups[1]);
        bench.ShutDown(groups[2]);
        await admin.Leave(groups[2]);
        await bench.Sleep(100.Milliseconds());
        bench.StartUp([.. groups]);
        await bench.Sleep(100.Milliseconds());
        await admin.Join(groups[0]);
        await admin.Leave(groups[1]);
        await bench.Sleep(500.Milliseconds());
        await admin.Join(groups[1]);
        await bench.Sleep(1.Seconds());
    });

    private static Task Concurrent2(ShardBench bench) => While(bench, async (admin, groups) =>
    {
        await admin.Join(groups[1]);
        await admin.Join(groups[2]);
        await bench.Sleep(500.Milliseconds());
        await admin.Leave(groups[0]);
        await admin.Leave(groups[2]);
        await bench.Sleep(3.Seconds());
        await admin.Join(groups[0]);
        await admin.Join(groups[2]);
        await admin.Leave(groups[1]);
        await bench.Sleep(3.Seconds());
        await admin.Join(groups[1]);
        await admin.Leave(groups[0]);
        await admin.Leave(groups[2]);
        await bench.Sleep(3.Seconds());
        bench.ShutDown(groups[1], groups[2]);
        await bench.Sleep(1.Seconds());
        bench.StartUp(groups[1], groups[2]);
        await bench.Sleep(2.Seconds());
    });

    private static Task Concurrent3(ShardBench bench) => While(bench, async (admin, groups) =>
    {
        var end = bench.Run.Now + 12.Seconds();
        while (bench.Run.Now < end)
        {
            await admin.Join(groups[2]);
            await admin.Join(groups[1]);
            await bench.Sleep(bench.Random.Next(TimeSpan.Zero, 900.Milliseconds()));
            bench.ShutDown([.. groups]);
            bench.StartUp([.. groups]);
            await bench.Sleep(bench.Random.Next(TimeSpan.Zero, 900.Milliseconds()));
            await admin.Leave(groups[1]);
            await admin.Leave(groups[2]);
            await bench.Sleep(bench.Random.Next(TimeSpan.Zero, 900.Milliseconds()));
        }

        await bench.Sleep(2.Seconds());
    });

    private static Task Unreliable2(ShardBench bench) => Unreliable(bench, sharesKeys: false);

    private static Task Unreliable3(ShardBench bench) => Unreliable(bench, sharesKeys: true);

    private static Task Unreliable(ShardBench bench, bool sharesKeys)
    {
        bench.Use(Bench.Unreliable);
        return While(bench, async (admin, groups) =>
        {
            await bench.Sleep(150.Milliseconds());
            await admin.Join(groups[1]);
            await bench.Sleep(500.Milliseconds());
            await admin.Join(groups[2]);
            await bench.Sleep(500.Milliseconds());
            await admin.Leave(groups[0]);
            await bench.Sleep(500.Milliseconds());
            await admin.Leave(groups[1]);
            await bench.Sleep(500.Milliseconds());
            await admin.Join(groups[1]);
            await admin.Join(groups[0]);
            await bench.Sleep(2.Seconds());
        }, sharesKeys);
    }

    /// <summary>
    /// Ten clients work while the configuration changes. Then the faults end, and all clients get
    /// their answers. Each client's appends must be there, once and in order.
    /// </summary>
    private static async Task While(
        ShardBench bench, Func<LabAdministrator, IReadOnlyList<Group>, Task> changes, bool sharesKeys = false)
    {
        var admin = bench.NewAdministrator();
        await admin.Join(bench.Groups[0]);
        List<LoadClient> clients = [.. Enumerable.Range(0, 10)
            .Select(number => new LoadClient(bench, number, 10, sharesKeys, 100.Milliseconds()))];
        var isOver = false;
        List<Task> working =
            [.. clients.Select(client => client.Work(0, bench.Random.Fork(client.Number), () => isOver))];
        await changes(admin, bench.Groups);
        isOver = true;
        bench.Use(Bench.Reliable);
        await Task.WhenAll(working);
        foreach (var client in clients) await client.CheckAppends();
    }
}
