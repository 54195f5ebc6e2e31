using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Transactions.TransactionStories;

namespace Workbook.Transactions;

/// <summary>The notebook's example runs, which go the same way every time.</summary>
public static class TransactionExamples
{
    private const string NewBalances = "11 and 9";
    private const string OldBalances = "10 and 10";

    /// <summary>Counts the pairs of balances that an audit reads during a transfer.</summary>
    /// <param name="runs">
    /// The number of runs. In each, the audit begins at a different moment.
    /// </param>
    public static Figure PlotAudits(int runs, TransactionRules? rules = null)
    {
        var countsByLabel = new SortedDictionary<string, int>(StringComparer.Ordinal)
        {
            [NewBalances] = 0,
            [OldBalances] = 0,
        };
        for (var seed = 1UL; seed <= (ulong)runs; seed++)
        {
            var balances = RunAudit(seed, rules);
            var label = balances is NewBalances or OldBalances ? balances : $"{balances}: wrong total";
            countsByLabel[label] = countsByLabel.GetValueOrDefault(label) + 1;
        }

        var wrongCount = runs - countsByLabel[NewBalances] - countsByLabel[OldBalances];
        return new Figure($"{wrongCount} of {runs} audits see a wrong total")
            .XAxis("x and y")
            .YAxis("runs")
            .Bars(countsByLabel);
    }

    /// <summary>
    /// Crashes each machine at 40 moments of a transfer, restarts it 20 ms later, and counts the
    /// outcomes.
    /// </summary>
    public static Table TryEveryCrash(TransactionRules? rules = null)
    {
        string[] machines = [TransactionCluster.Coordinator, "A", "B"];
        TimeSpan[] crashTimes = [.. Enumerable.Range(0, 40).Select(step => (step * 0.5).Milliseconds())];
        return Table.Of(
            "A crash at any moment",
            machines,
            ("machine", machine => machine),
            ("crashes", _ => crashTimes.Length),
            ("both commit", machine => CountRuns(machine, balances => balances == NewBalances)),
            ("both abort", machine => CountRuns(machine, balances => balances == OldBalances)),
            ("half done", machine => CountRuns(machine, balances => balances is not (NewBalances or OldBalances))));

        int CountRuns(string machine, Func<string, bool> isMatch) =>
            crashTimes.Select(time => RunWithCrash(machine, time, rules)).Count(isMatch);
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
    public static TimeSpan MeasureBlocking(TimeSpan outage, int replicas = 1, string record = "x")
    {
        var options = new TransactionOptions { LockTimeout = 1.Hours(), RequestTimeout = 1.Hours() };
        var bank = new TransactionCluster(servers: 3, clients: 2, replicas: replicas, options: options);
        var hasBegun = false;
        var hasRead = false;
        var crash = new TaskCompletionSource();
        bank.Transact("first", transaction => transaction.Get("x"));
        bank.Do("c2", client => client.Run(async transaction =>
        {
            hasBegun = true;
            await crash.Task;
            await transaction.Get(record);
            hasRead = true;
        }));
        bank.Run.RunUntil(() => hasBegun, 1.Seconds());
        bank.Do("c1", client => client.Run(Transfer));
        const int ParticipantCount = 2;
        bank.Run.RunUntil(() => bank.PromiseCount == ParticipantCount, 1.Seconds());

        var coordinator = bank.Machines.First(machine => bank.IsLeaderOf(machine, TransactionCluster.Coordinator));
        var start = bank.Run.Now;
        bank.Run.Plan([new RestartFault(start.SinceStart + outage, coordinator)]);
        bank.Crash(coordinator);
        crash.SetResult();
        bank.Run.RunUntil(() => hasRead, outage + 20.Seconds());
        return bank.Run.Now - start;
    }

    private static string RunAudit(ulong seed, TransactionRules? rules)
    {
        var bank = new TransactionCluster(seed: seed, rules: rules).RunFor(10.Milliseconds());
        var random = new Rng(seed);
        bank.Do("c1", async client =>
        {
            await client.Sleep(random.Next(TimeSpan.Zero, 4.Milliseconds()));
            await client.Run(Transfer);
        });
        bank.RunFor(random.Next(TimeSpan.Zero, 10.Milliseconds()));

        var balances = "";
        bank.Transact("audit", ReadBalances, "c2");
        return balances;

        async Task ReadBalances(Transaction transaction)
        {
            var x = await transaction.Get("x");
            var y = await transaction.Get("y");
            balances = $"{x} and {y}";
        }
    }

    private static string RunWithCrash(string machine, TimeSpan delay, TransactionRules? rules)
    {
        var bank = new TransactionCluster(rules: rules).RunFor(10.Milliseconds());
        var crashTime = bank.Run.Now.SinceStart + delay;
        var restartTime = crashTime + 20.Milliseconds();
        bank.Run.Plan([new CrashFault(crashTime, machine), new RestartFault(restartTime, machine)]);
        bank.Do("c1", async client => await client.RunOnce(Transfer)).RunFor(500.Milliseconds());
        return $"{bank.StoredBalanceOf("x")} and {bank.StoredBalanceOf("y")}";
    }
}
