using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Transactions.TransactionStories;

namespace Workbook.Transactions;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class TransactionExamples
{
    private const string Moved = "11 and 9", Before = "10 and 10";

    /// <summary>Counts the pairs of balances that an audit reads during a transfer.</summary>
    /// <param name="runs">
    /// The number of runs. In each, the audit begins at a different moment.
    /// </param>
    public static Figure Audits(int runs, TransactionRules? rules = null)
    {
        var found = new SortedDictionary<string, int>(StringComparer.Ordinal) { [Moved] = 0, [Before] = 0 };
        for (var seed = 1UL; seed <= (ulong)runs; seed++)
        {
            var pair = Audit(seed, rules);
            var bar = pair is Moved or Before ? pair : $"{pair}: wrong total";
            found[bar] = found.GetValueOrDefault(bar) + 1;
        }

        var wrong = runs - found[Moved] - found[Before];
        return new Figure($"{wrong} of {runs} audits see a wrong total").XAxis("x and y").YAxis("runs").Bars(found);
    }

    /// <summary>
    /// Crashes each machine at 40 moments of a transfer, restarts it 20 ms later, and counts the
    /// outcomes.
    /// </summary>
    public static Table EveryCrash(TransactionRules? rules = null)
    {
        string[] machines = [TransactionCluster.Coordinator, "A", "B"];
        return Table.Of(
            "A crash at any moment",
            machines,
            ("machine", machine => machine),
            ("crashes", _ => Moments().Count()),
            ("both commit", machine => Ends(machine).Count(end => end == Moved)),
            ("both abort", machine => Ends(machine).Count(end => end == Before)),
            ("half done", machine => Ends(machine).Count(end => end is not (Moved or Before))));

        IEnumerable<string> Ends(string machine) => Moments().Select(at => AfterCrash(machine, at, rules));

        static IEnumerable<TimeSpan> Moments() => Enumerable.Range(0, 40).Select(half => (half * 0.5).Milliseconds());
    }

    /// <summary>
    /// Measures how long a reader waits for a record when a transfer's coordinator crashes after
    /// both servers have voted. The reader's transaction began before the crash.
    /// </summary>
    /// <param name="outage">The time for which the coordinator's machine is down.</param>
    /// <param name="replicas">The number of machines per server and for the coordinator.</param>
    /// <param name="record">
    /// The record that the reader wants. x is locked, and u, on the same server, is not.
    /// </param>
    public static TimeSpan Blocked(TimeSpan outage, int replicas = 1, string record = "x")
    {
        var options = new TransactionOptions { LockTimeout = 1.Hours(), RequestTimeout = 1.Hours() };
        var bank = new TransactionCluster(3, 2, replicas: replicas, options: options);
        var hasBegun = false;
        var hasRead = false;
        var crash = new TaskCompletionSource();
        bank.Transact("first", transaction => transaction.Get("x"));
        bank.Do("c2", client => client.Run("reader", async transaction =>
        {
            hasBegun = true;
            await crash.Task;
            await transaction.Get(record);
            hasRead = true;
        }));
        bank.Run.RunUntil(() => hasBegun, 1.Seconds());
        bank.Do("c1", client => client.Run("transfer", Transfer)).Run.RunUntil(() => bank.Promises == 2, 1.Seconds());
        var coordinator = bank.Machines.First(machine => bank.Serves(machine, TransactionCluster.Coordinator));
        var began = bank.Run.Now;
        bank.Run.Plan([new RestartFault(began.SinceStart + outage, coordinator)]);
        bank.Crash(coordinator);
        crash.SetResult();
        bank.Run.RunUntil(() => hasRead, outage + 20.Seconds());
        return bank.Run.Now - began;
    }

    private static string Audit(ulong seed, TransactionRules? rules)
    {
        var bank = new TransactionCluster(seed: seed, rules: rules).RunFor(10.Milliseconds());
        var found = "";
        var random = new Rng(seed);
        bank.Do("c1", async client =>
        {
            await client.Sleep(random.Next(TimeSpan.Zero, 4.Milliseconds()));
            await client.Run("transfer", Transfer);
        })
            .RunFor(random.Next(TimeSpan.Zero, 10.Milliseconds()))
            .Transact(
                "audit",
                async transaction => found = $"{await transaction.Get("x")} and {await transaction.Get("y")}",
                "c2");
        return found;
    }

    private static string AfterCrash(string machine, TimeSpan at, TransactionRules? rules)
    {
        var bank = new TransactionCluster(rules: rules).RunFor(10.Milliseconds());
        var now = bank.Run.Now.SinceStart;
        bank.Run.Plan([new CrashFault(now + at, machine), new RestartFault(now + at + 20.Milliseconds(), machine)]);
        bank.Do("c1", async client => await client.Try("transfer", Transfer)).RunFor(500.Milliseconds());
        return $"{bank.Balance("x")} and {bank.Balance("y")}";
    }
}
