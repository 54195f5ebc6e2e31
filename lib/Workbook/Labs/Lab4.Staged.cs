using System.Runtime.CompilerServices;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>The test that the course does not have: chance hardly ever finds its run.</summary>
public static partial class Lab4
{
    /// <summary>The messages of a move arrive again, after clients have written more.</summary>
    /// <inheritdoc cref="TestJoinLeave" path="/param"/>
    public static LabRun TestLateShards(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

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
