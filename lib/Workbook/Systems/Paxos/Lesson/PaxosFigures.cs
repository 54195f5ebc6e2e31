using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.KeyValue;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>Our own measurements. The paper has none.</summary>
public static class PaxosFigures
{
    private const int Seeds = 21, Puts = 20;

    private static readonly TimeSpan Longest = 500.Milliseconds();
    private static readonly NetworkOptions Steady = new() { Delay = Delay.Constant(1.Milliseconds()) };

    /// <summary>
    /// The time until five rivals all know the chosen value, against the range of their random
    /// waits. The range does not double here. An Accept takes about 5 ms, and other messages 1 ms.
    /// </summary>
    public static Figure BackOff()
    {
        int[] ranges = [2, 5, 10, 20, 50, 100, 200];
        return new Figure("Five proposers do best with a moderate wait")
            .Line(ranges, ranges.Select(range => TimeToDecide(range.Milliseconds())), $"median of {Seeds} runs")
            .XAxis("longest random wait", "ms", log: true)
            .YAxis("median time until all know the value", "ms");
    }

    /// <summary>
    /// The store on Multi-Paxos beside the store on Raft. Both have three servers, the same
    /// timeouts, and links of 1 ms.
    /// </summary>
    public static Table BesideRaft()
    {
        var (paxos, raft) = (CostOfPaxos(), CostOfRaft());
        (string Name, Func<StoreCost, string> Value)[] rows =
        [
            ("Time for a put, as its client sees it", cost => Words.Number(cost.PutMilliseconds, "ms")),
            ("Messages per put", cost => Words.Number(Math.Round(cost.MessagesPerPut))),
            ($"Runs in which the next leader must fetch {Puts} puts", cost => $"{cost.LaggardLeads} of {Seeds}"),
            ("Median time from the crash to the next leader", cost => Words.Number(Math.Round(cost.Outage), "ms")),
        ];
        return Table.Of(
            "Three servers, links of 1 ms, the same timeouts",
            rows,
            ("Measured", row => row.Name),
            ("Multi-Paxos", row => row.Value(paxos)),
            ("Raft", row => row.Value(raft)));
    }

    /// <summary>The median in milliseconds. A run is given up after 500 ms.</summary>
    internal static double TimeToDecide(TimeSpan range) => Median(Explore.Measure(Seeds, seed =>
    {
        var options = new PaxosOptions { BackOff = range, MaxBackoff = range };
        var paxos = new PaxosCluster(3, 5, Untraced(seed), options: options);
        PaxosScenarios.SlowDownAccepts(paxos.Run);
        foreach (var proposer in paxos.Proposers) paxos.Propose(proposer);
        paxos.Run.RunUntil(() => paxos.Run.Requests.All(request => !request.IsOpen), Longest);
        return paxos.Run.Now.SinceStart.TotalMilliseconds;
    }));

    internal static StoreCost CostOfPaxos() =>
        Measure(seed => new MultiPaxosCluster(3, 1, seed, network: Steady), store => store.Leader?.Self);

    internal static StoreCost CostOfRaft() =>
        Measure(seed => new KeyValueCluster(3, 1, seed, network: Steady), store => store.Leader?.Self);

    private static StoreCost Measure<TStore>(Func<Schedule, TStore> boot, Func<TStore, NodeId?> leaderOf)
        where TStore : StoreCluster<TStore>
    {
        var runs = Explore.Measure(Seeds, seed =>
        {
            var store = boot(Untraced(seed)).Put("x", "0");
            var (run, leader) = (store.Run, leaderOf(store)!.Value);
            var (began, messages) = (run.Now, 0);
            run.Network.Sending += delivery => messages += delivery.From == delivery.To ? 0 : 1;
            PutMany(store);
            var (time, sent) = ((run.Now - began).TotalMilliseconds / Puts, (double)messages / Puts);

            // One follower misses some puts, and comes back just as the leader crashes.
            var laggard = store.Servers.First(server => server != leader);
            PutMany(store.Crash(laggard));
            var crashed = store.Restart(laggard).Crash(leader).Run.Now;
            run.RunUntil(() => leaderOf(store) is not null, 10.Seconds());
            return new StoreCost(time, sent, (run.Now - crashed).TotalMilliseconds, leaderOf(store) == laggard ? 1 : 0);
        });
        return new(
            Median(runs.Select(run => run.PutMilliseconds)),
            Median(runs.Select(run => run.MessagesPerPut)),
            Median(runs.Select(run => run.Outage)),
            runs.Sum(run => run.LaggardLeads));

        static void PutMany(TStore store)
        {
            for (var put = 1; put <= Puts; put++) store.Put("x", $"{put}");
        }
    }

    private static Schedule Untraced(int seed) => Schedule.FromSeed((ulong)seed) with { Trace = TraceLimit.Off };

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(Seeds / 2);

    /// <param name="PutMilliseconds">The time for one put.</param>
    /// <param name="MessagesPerPut">The messages between machines, including the client's.</param>
    /// <param name="Outage">
    /// The milliseconds from the leader's crash until another server leads.
    /// </param>
    /// <param name="LaggardLeads">The runs in which the new leader had missed many puts.</param>
    internal sealed record StoreCost(double PutMilliseconds, double MessagesPerPut, double Outage, int LaggardLeads);
}
