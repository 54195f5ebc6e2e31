using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
public static class SpannerStories
{
    internal static readonly TimeSpan ShortPause = 1.Milliseconds();
    internal static readonly NetworkOptions SteadyNetwork = new() { Delay = Delay.Constant(0.5.Milliseconds()) };

    /// <summary>Moves money from one record to another one.</summary>
    public static Func<SpannerTransaction, Task> Transfer(string from, string to, int amount) => async transaction =>
    {
        // A get does not see this transaction's puts, so the second put would create money.
        if (from == to) return;
        transaction.Put(from, await transaction.Get(from) - amount);
        transaction.Put(to, await transaction.Get(to) + amount);
    };

    /// <summary>
    /// c1 writes x = 1, and c2 reads x a millisecond after the write is done. The leader's clock is
    /// 4 ms fast, and c2's is 4 ms slow. Both admit an error of 5 ms.
    /// </summary>
    public static ScenarioRun Late(SpannerRules? rules = null)
    {
        ICluster bank = RunReadAfterWrite(leaderAheadMs: 4, readerBehindMs: 4, rules);
        return bank.Verdict();
    }

    /// <summary>c2 reads x and then y. In between, c1 moves 1 from x to y.</summary>
    internal static ScenarioRun SlowAudit(SpannerRules? rules = null) =>
        new SpannerCluster(replicas: 1, rules: rules, network: SteadyNetwork).RunUntilLeaders().Play(bank =>
        {
            bank.DrawReadsFromNow("c1", "A1", "B1", "c2");
            bank.Run.Network.SetDelay("A1", "c2", Delay.Constant(30.Milliseconds()));
            bank.Do("c2", client => client.ReadSnapshot(["x", "y"])).RunFor(5.Milliseconds());
            bank.Transact(Transfer("x", "y", 1)).RunFor(25.Milliseconds());
        });

    /// <summary>Two transactions both read x, and then both want to write it.</summary>
    internal static ScenarioRun PlayLockConflict(SpannerRules? rules) =>
        new SpannerCluster(groups: 1, replicas: 1, rules: rules, network: SteadyNetwork).RunUntilLeaders().Play(bank =>
        {
            bank.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, Read) => $"{record.Peer} reads x, and takes a shared lock on it.",
                (TraceKind.Delivered, CommitRequest) => $"{record.Peer} wants to write x, and waits for its rival.",
                _ => null,
            });
            foreach (var name in bank.Clients) bank.Do(name, client => client.Run(Transfer("x", "y", 1)));
            bank.KeepsMoney = true;
            bank.Quiesce();
        });

    /// <summary>c2 reads from a group in which nobody writes any more.</summary>
    internal static ScenarioRun PlayIdleGroup(SpannerRules? rules) =>
        new SpannerCluster(groups: 1, replicas: 1, rules: rules, network: SteadyNetwork).RunUntilLeaders().Play(bank =>
        {
            bank.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Sent, Decided decision) => $"The group's last write commits at {FormatTime(decision.At)}.",
                (TraceKind.Sent, SnapshotRead read) => $"c2 asks for x as of {FormatTime(read.At)}.",
                (TraceKind.Note, _) => $"{record.Node} {record.Text}, and only a new log entry can advance it.",
                _ => null,
            });
            bank.Transact(Transfer("x", "y", 1));
            bank.KeepsMoney = true;
            bank.Do("c2", client => client.ReadSnapshot(["x"])).Quiesce();
        });

    internal static SpannerCluster RunReadAfterWrite(
        double leaderAheadMs, double readerBehindMs, SpannerRules? rules = null)
    {
        const int ErrorBoundMs = 5;
        var bank = new SpannerCluster(rules: rules, network: SteadyNetwork).RunUntilLeaders();
        foreach (var node in bank.MembersOf("A").Concat(bank.Clients)) bank.ClockOf(node).ErrorShare = 0;
        bank.ClockOf(bank.LeaderOf("A")!.Value).ErrorShare = leaderAheadMs / ErrorBoundMs;
        bank.ClockOf("c2").ErrorShare = -readerBehindMs / ErrorBoundMs;

        // The first transaction finds the leader.
        bank.Transact(transaction => transaction.Get("x")).RunFor(50.Milliseconds());

        bank.DrawFromNow("c1", bank.LeaderOf("A")!.Value, "c2");
        var marginClause = rules?.ReadAtLatest == false ? "" : ", and it adds the 5 ms margin";
        bank.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, Decided decision) =>
                $"{record.Node}'s clock is {leaderAheadMs} ms fast, and it adds the 5 ms margin. "
                + $"It stamps x = 1 with {FormatTime(decision.At)}, and says “done”.",
            (TraceKind.Sent, SnapshotRead read) =>
                $"c2 starts afterwards. Its clock is {readerBehindMs} ms slow{marginClause}. "
                + $"It asks for x as of {FormatTime(read.At)}.",
            (TraceKind.Delivered, SnapshotReply reply) => $"As of that time, x is {reply.Values[0].Number}.",
            _ => null,
        });

        var leaderNumber = bank.MembersOf("A").ToList().IndexOf(bank.LeaderOf("A")!.Value) + 1;
        bank.Transact(Set("x", 1)).RunFor(ShortPause);
        return bank.DoAndWait("c2", client => client.ReadSnapshot(["x"], leaderNumber));
    }

    internal static string FormatTime(TimeSpan time) => TrueTime.Format(time);

    internal static Func<SpannerTransaction, Task> Set(string key, long number) => transaction =>
    {
        transaction.Put(key, number);
        return Task.CompletedTask;
    };
}
