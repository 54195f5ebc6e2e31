using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class GfsExamples
{
    /// <summary>Two clients append to <c>/log</c> at the same instant.</summary>
    /// <param name="seed">Decides the message delays, and so which client comes first.</param>
    public static GfsCluster RunTwoAppends(ulong seed = 1)
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: seed);
        foreach (var client in gfs.Clients) gfs.Append("/log", $"hello from {client}", client);
        return gfs.Do("c1", client => client.Append("/log", "a"))
            .Do("c2", client => client.Append("/log", "b"))
            .RunFor(1.Seconds());
    }

    /// <summary>
    /// Two clients each write nine letters to the same offset in <c>/data</c>, using three
    /// operations each. All the operations succeed.
    /// </summary>
    /// <param name="seed">Decides how long messages take, and so in which order the operations
    /// come.</param>
    public static GfsCluster RunTwoLongWrites(ulong seed = 5)
    {
        var gfs = new GfsCluster(chunkservers: 3, seed: seed, options: new GfsOptions { MaxWriteSize = 3 });
        gfs.Write("/file", 0, "---------", "c1").Write("/file", 0, "---------", "c2");
        gfs.Do("c1", client => client.Write("/file", 0, "AAAAAAAAA"u8.ToArray()));
        gfs.Do("c2", client => client.Write("/file", 0, "BBBBBBBBB"u8.ToArray()));
        return gfs.RunFor(1.Seconds());
    }

    /// <summary>
    /// Counts the runs that lose a record when a primary loses contact with the master. It tries
    /// with and without each of the two fences: the lease, and version numbers in the primary's
    /// orders.
    /// </summary>
    /// <param name="runs">The number of seeds to try.</param>
    public static Table CompareFences(int runs)
    {
        (string Name, GfsRules Rules)[] fences =
        [
            ("both", GfsRules.All),
            ("version numbers only", GfsRules.All with { OutwaitOldLease = false }),
            ("the lease only", GfsRules.All with { OrdersCarryVersion = false }),
            ("neither", GfsRules.All with { OutwaitOldLease = false, OrdersCarryVersion = false }),
        ];
        return Table.Of(
            $"How many of {runs} runs lose a record?",
            fences,
            ("fences", fence => fence.Name),
            ("runs", fence => CountFailedRuns(fence.Rules)));

        int CountFailedRuns(GfsRules rules) =>
            Explore.Seeds(runs, seed => GfsScenarios.WithoutMaster(seed, rules)).Violations.Count;
    }
}
