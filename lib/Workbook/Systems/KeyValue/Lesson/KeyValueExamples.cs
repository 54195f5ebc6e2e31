using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.KeyValue.KeyValueStories;

namespace Workbook.KeyValue;

/// <summary>The notebook's example run, which goes the same way every time.</summary>
public static class KeyValueExamples
{
    /// <summary>
    /// A client reads from a deposed leader. The leader, one follower and c1 are cut off. The other
    /// three servers elect a new leader, and c2 changes x from <c>old</c> to <c>new</c>. Then c1
    /// reads x.
    /// </summary>
    /// <param name="reads">The way in which the leader answers gets.</param>
    /// <param name="confirmGets">
    /// If false, a server answers from its own table because it believes that it leads.
    /// </param>
    public static ScenarioRun DeposedLeader(ReadMode reads = ReadMode.Log, bool confirmGets = true)
    {
        var rules = KeyValueRules.All with { ConfirmGets = confirmGets };
        var options = KeyValueOptions.Paper with { Reads = reads, RequestTimeout = 1.Seconds() };
        var store = new KeyValueCluster(servers: 5, clients: 2, seed: 1, options, rules);
        var oldLeader = ElectLeaderAndPutOld(store);
        store.Partition(oldLeader, store.Servers.First(server => server != oldLeader), "c1");
        store.Put("x", "new", "c2");
        KeyValueReply? answer = null;
        store.Do("c1", async client => answer = await client.Get("x")).RunFor(1.2.Seconds());
        var outcome = answer!.Err == Err.Maybe
            ? $"no answer: {oldLeader} cannot find out whether it still leads"
            : $"{oldLeader} answered “{answer.Value}”";

        // The story is over, so an empty script only runs the final checks. The result lists the
        // outcome as a situation that this run has reached.
        return store.Play(_ => { }) with { SometimesReached = [outcome] };
    }
}
