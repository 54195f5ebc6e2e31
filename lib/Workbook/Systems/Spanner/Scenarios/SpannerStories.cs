using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
public static class SpannerStories
{
    internal static readonly TimeSpan Moment = 1.Milliseconds();
    internal static readonly NetworkOptions Even = new() { Delay = Delay.Constant(0.5.Milliseconds()) };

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
    public static ScenarioRun Late(SpannerRules? rules = null) => ((ICluster)Late(4, 4, rules)).Verdict();

    /// <summary>c2 reads x and then y. In between, c1 moves 1 from x to y.</summary>
    public static ScenarioRun SlowAudit(SpannerRules? rules = null) =>
        new SpannerCluster(replicas: 1, rules: rules, network: Even).RunUntilLeaders().Play(bank =>
        {
            bank.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, SnapshotRead { Keys: ["y"] } read) =>
                    $"c2 goes on to y, and asks for it as of {Text(read.At)}.",
                (TraceKind.Sent, SnapshotReply([var value], { Keys: [var key], At: var at })) =>
                    $"{record.Node} answers {key} = {value.Number} as of {Text(at)}.",
                (TraceKind.Sent, Decided done) => $"Meanwhile c1's transfer commits at {Text(done.At)}.",
                _ => null,
            });
            bank.Run.View = bank.Run.View with { Mark = _ => null };
            bank.Run.Network.SetDelay("A1", "c2", Delay.Constant(30.Milliseconds()));
            bank.DrawFromNow("c1", "A1", "B1", "c2").Do("c2", client => client.ReadSnapshot(["x", "y"]))
                .RunFor(5.Milliseconds());
            bank.Transact(Transfer("x", "y", 1)).RunFor(25.Milliseconds());
        });

    /// <summary>Two transactions both read x, and then both want to write it.</summary>
    internal static ScenarioRun Rivals(SpannerRules? rules) =>
        new SpannerCluster(1, 1, rules: rules, network: Even).RunUntilLeaders().Play(bank =>
        {
            bank.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, Read) => $"{record.Peer} reads x, and takes a shared lock on it.",
                (TraceKind.Delivered, CommitRequest) => $"{record.Peer} wants to write x, and waits for its rival.",
                _ => null,
            });
            foreach (var name in bank.Clients) bank.Do(name, client => client.Run(Transfer("x", "y", 1)));
            bank.Quiesce();
        });

    /// <summary>c2 reads from a group in which nobody writes any more.</summary>
    internal static ScenarioRun IdleGroup(SpannerRules? rules) =>
        new SpannerCluster(1, 1, rules: rules, network: Even).RunUntilLeaders().Play(bank => bank
            .Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Sent, Decided done) => $"The group's last write commits at {Text(done.At)}.",
                (TraceKind.Sent, SnapshotRead read) => $"c2 asks for x as of {Text(read.At)}.",
                (TraceKind.Note, _) => $"{record.Node} {record.Text}, and only a new log entry can advance it.",
                _ => null,
            })
            .Transact(Transfer("x", "y", 1)).Do("c2", client => client.ReadSnapshot(["x"])).Quiesce());

    internal static SpannerCluster Late(double fast, double slow, SpannerRules? rules = null)
    {
        var bank = new SpannerCluster(rules: rules, network: Even).RunUntilLeaders();
        foreach (var node in bank.Members("A").Concat(bank.Clients)) bank.Clock(node).ErrorShare = 0;
        bank.Clock(bank.Leader("A")!.Value).ErrorShare = fast / 5;
        bank.Clock("c2").ErrorShare = -slow / 5;
        bank.Transact(transaction => transaction.Get("x")).RunFor(50.Milliseconds())
            .DrawFromNow("c1", bank.Leader("A")!.Value, "c2");
        var margin = rules?.ReadAtLatest == false ? "" : ", and it adds the 5 ms margin";
        bank.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, Decided done) =>
                $"{record.Node}'s clock is {fast} ms fast, and it adds the 5 ms margin. "
                + $"It stamps x = 1 with {Text(done.At)}, and says “done”.",
            (TraceKind.Sent, SnapshotRead read) =>
                $"c2 starts afterwards. Its clock is {slow} ms slow{margin}. It asks for x as of {Text(read.At)}.",
            (TraceKind.Delivered, SnapshotReply reply) => $"As of that time, x is {reply.Values[0].Number}.",
            _ => null,
        });
        var leader = bank.Members("A").ToList().IndexOf(bank.Leader("A")!.Value) + 1;
        return bank.Transact(Set("x", 1)).RunFor(Moment).DoAndWait("c2", client => client.ReadSnapshot(["x"], leader));
    }

    internal static string Text(TimeSpan time) => TrueTime.Text(time);

    internal static Func<SpannerTransaction, Task> Set(string key, long number) => transaction =>
    {
        transaction.Put(key, number);
        return Task.CompletedTask;
    };
}
