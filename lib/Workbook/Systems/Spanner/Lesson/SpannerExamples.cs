using Workbook.Raft;
using Workbook.Sim;
using static Workbook.Spanner.SpannerStories;

namespace Workbook.Spanner;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class SpannerExamples
{
    /// <summary>c1 moves 1 from x to y, which takes two-phase commit between two groups.</summary>
    public static SpannerCluster RunTwoGroupTransfer()
    {
        var bank = new SpannerCluster(network: SteadyNetwork).RunUntilLeaders();

        // The first transaction finds the leaders.
        bank.Transact(Transfer("x", "y", 0)).RunFor(20.Milliseconds());

        bank.SetTitle("A transfer between two groups");
        bank.DrawFromNow().Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Read) => "c1 reads x from A's leader and y from B's. Each leader locks its record.",
            (TraceKind.Sent, CommitRequest) => "c1 sends the new values, and picks group A as the coordinator.",
            (TraceKind.Sent, Prepared) => $"{record.Node} replicates its vote in group B, and then sends it.",
            (TraceKind.Sent, Decided) =>
                $"{record.Node} replicates the decision, and announces it. The pause is commit wait.",
            _ => null,
        });
        return bank.Transact(Transfer("x", "y", 1)).RunFor(ShortPause / 2);
    }

    /// <summary>c2 reads from a replica that has missed c1's write.</summary>
    public static SpannerCluster RunLocalRead(SpannerRules? rules = null)
    {
        var bank = new SpannerCluster(groups: 1, rules: rules, network: SteadyNetwork).RunUntilLeaders();
        var leader = bank.LeaderOf("A")!.Value;
        var (index, replica) = bank.MembersOf("A").Index().First(member => member.Item != leader);
        bank.Transact(Set("x", 0)).RunFor(10.Milliseconds()).DrawFromNow("c1", leader, replica, "c2");
        bank.SetTitle("A read at a replica that has missed a write");
        bank.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Dropped, AppendEntries { Entries.Count: > 0 }) => $"The write x = 1 does not reach {replica}.",
            (TraceKind.Delivered, SnapshotRead) => $"c2 asks for x as of a time that {replica}'s log has not reached.",
            (TraceKind.Delivered, AppendEntries { Entries.Count: > 1 }) when record.Node == replica =>
                $"{replica} catches up with its leader.",
            (TraceKind.Sent, SnapshotReply reply) => $"{replica} answers x = {reply.Values[0].Number}.",
            _ => null,
        });
        bank.CutOneWay(leader, replica);
        bank.Transact(Set("x", 1)).Heal();
        return bank.DoAndWait("c2", client => client.ReadSnapshot(["x"], replica: index + 1));
    }

    /// <summary>
    /// Measures how long y stays locked when a transfer's coordinator crashes after the other group
    /// has prepared.
    /// </summary>
    /// <param name="outage">The time for which the coordinator's machine is down.</param>
    /// <param name="replicas">The number of replicas per group.</param>
    public static TimeSpan MeasureBlocking(TimeSpan outage, int replicas)
    {
        var options = new SpannerOptions { ClientTimeout = 1.Hours() };
        var bank = new SpannerCluster(replicas: replicas, options: options).RunUntilLeaders();
        bank.Transact(Set("y", 10), "c2");
        bank.Do("c1", client => client.Run(Transfer("x", "y", 1)));
        bank.Run.RunUntil(() => bank.PreparedGroupCount > 0, 1.Seconds());

        var coordinator = bank.LeaderOf("A")!.Value;
        var start = bank.Run.Now;
        bank.Run.Plan([new RestartFault(start.SinceStart + outage, coordinator)]);
        bank.Crash(coordinator);
        bank.DoAndWait("c2", client => client.Run(reader => reader.Get("y")), outage + 20.Seconds());
        return bank.Run.Now - start;
    }

    /// <summary>Measures how long a write takes with this much clock uncertainty.</summary>
    /// <param name="error">The bound on the clocks' error, which is the paper's ε.</param>
    /// <param name="errorShare">
    /// The leader's actual clock error, as a share of that bound: -1 to 1.
    /// </param>
    public static TimeSpan MeasureWrite(TimeSpan error, double errorShare = 0)
    {
        // A retry during commit wait would distort the measurement.
        var options =
            new SpannerOptions { Clocks = TrueTimeOptions.Fixed(error), RetryAfter = 40.Milliseconds() + 2 * error };
        var bank = new SpannerCluster(groups: 1, options: options).RunUntilLeaders();
        bank.ClockOf(bank.LeaderOf("A")!.Value).ErrorShare = errorShare;

        // The first transaction finds the leader.
        bank.Transact(Set("x", 0)).RunFor(2 * error);
        var start = bank.Run.Now;
        bank.Transact(Set("x", 1));
        return bank.Run.Now - start;
    }
}
