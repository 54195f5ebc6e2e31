using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>The tests that the course does not have: chance hardly ever finds their runs.</summary>
public static partial class Lab4
{
    /// <summary>The messages of a move arrive again, after clients have written more.</summary>
    /// <inheritdoc cref="TestJoinLeave" path="/param"/>
    public static LabRun TestLateShards(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>Administrators still wait when their deposed leader is elected again.</summary>
    /// <inheritdoc cref="TestJoinLeave" path="/param"/>
    public static LabRun TestOldAdministrators(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(A, seed, shards, expression);

    /// <summary>Clients still wait when their deposed leader is elected again.</summary>
    /// <inheritdoc cref="TestJoinLeave" path="/param"/>
    public static LabRun TestOldWaiters(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>A retry arrives after a group has restarted from its snapshots.</summary>
    /// <inheritdoc cref="TestJoinLeave" path="/param"/>
    public static LabRun TestSnapshotLateRetry(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>Two groups restart from their snapshots while shards are on their way.</summary>
    /// <inheritdoc cref="TestJoinLeave" path="/param"/>
    public static LabRun TestSnapshotMidMove(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    private static async Task OldAdministrators(ShardBench bench)
    {
        var writer = bench.NewAdministrator();
        List<int> joined = [];
        foreach (var _ in bench.Rounds(2))
        {
            var waiters = Enumerable.Range(0, 4).Select(_ => bench.NewAdministrator()).ToList();
            await OldWaiters.Play(
                bench,
                bench.Controller,
                [.. waiters.Select(waiter => waiter.Name)],
                () => Task.WhenAll(waiters.Select(JoinNext)),
                () => JoinNext(writer));
            await Check(bench, writer, [.. joined]);
        }

        Task JoinNext(LabAdministrator admin)
        {
            joined.Add(joined.Count + 1);
            return admin.Join(Named(joined.Count));
        }
    }

    private static async Task OldClerks(ShardBench bench)
    {
        await bench.NewAdministrator().Join(bench.Groups[0]);
        await OldWaiters.OnKeys(bench, bench.Groups[0].Servers);
    }

    private static async Task SnapshotLateRetry(ShardBench bench)
    {
        var (group, network) = (bench.Groups[0], bench.Run.Network);
        await bench.NewAdministrator().Join(group);
        var (waiter, writer) = (bench.NewClerk(), bench.NewClerk());
        await waiter.Put("k", "");
        foreach (var server in group.Servers) network.Cut(server, waiter.Name);
        var append = waiter.Append("k", "x");
        await bench.Sleep(Bench.ElectionTimeout);
        network.Isolate(waiter.Name);

        // The append is done, but its answer was lost. Now a snapshot replaces its entry.
        for (var count = 0; count < 10; count++) await writer.Put("other", $"{count}");
        bench.StartUp(group);
        network.HealAll();
        await append;
        await waiter.Check("k", "x");
    }

    private static async Task SnapshotMidMove(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, 10);
        foreach (var (giver, taker) in groups[0].Servers.SelectMany(_ => groups[1].Servers, ValueTuple.Create))
        {
            bench.Run.Network.Cut(giver, taker);
            bench.Run.Network.Cut(taker, giver);
        }

        await admin.Join(groups[1]);

        // Both groups learn of the move, but no shard gets across.
        await bench.Sleep(2.Seconds());
        bench.StartUp(groups[0], groups[1]);
        bench.Run.Network.HealAll();
        await keys.CheckAndAppend();
    }

    private static async Task LateShards(ShardBench bench)
    {
        var (admin, groups) = (bench.NewAdministrator(), bench.Groups);
        await admin.Join(groups[0]);
        var keys = await ShardKeys.Put(bench, 10);
        var sent = await bench.Overhear(async () =>
        {
            await admin.Join(groups[1]);
            await bench.Sleep(1.Seconds());
            await keys.CheckAndAppend();
        });
        foreach (var message in sent.Where(message => Goes(message, 0, 1) || Goes(message, 1, 0)))
            bench.Run.Network.Repeat(message);
        await bench.Sleep(1.Seconds());
        await keys.Check();

        bool Goes(HeldMessage message, int from, int to) =>
            groups[from].Servers.Contains(message.From) && groups[to].Servers.Contains(message.To);
    }
}
