using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>
/// Runs that show what each rule is for: a bank whose clients move money and count it, for a
/// third of a second.
/// </summary>
public static class TransactionScenarios
{
    private static readonly TimeSpan WorkDuration = 300.Milliseconds();
    private static readonly NetworkOptions UnreliableNetwork = new() { Loss = 0.02, Duplication = 0.05 };

    /// <summary>Nothing fails.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Quiet(Schedule schedule, TransactionRules? rules = null) =>
        PlayWorkload(schedule, rules, new NetworkOptions(), faults: []);

    /// <summary>
    /// The servers and the coordinator crash and are cut off from each other. Messages are lost and
    /// duplicated.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Crashes(Schedule schedule, TransactionRules? rules = null)
    {
        var faults = PlanFaults(schedule.Seed, ["A", "B", "C", TransactionCluster.Coordinator]);
        return PlayWorkload(schedule, rules, UnreliableNetwork, faults);
    }

    /// <summary>
    /// The same bank, with a Raft group of three for each server and the coordinator.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun OnRaft(Schedule schedule, TransactionRules? rules = null) =>
        PlayWorkload(
            schedule,
            rules,
            UnreliableNetwork,
            PlanFaults(schedule.Seed, ["A1", "B1", "C1", "tc1", "A2", "B2", "tc2"]),
            replicas: 3);

    /// <summary>
    /// If x is 10, T1 sets y to 0. If y is 10, T2 sets x to 0. In any serial order, only the first
    /// one writes.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Skew(Schedule schedule, TransactionRules? rules = null) =>
        new TransactionCluster(servers: 2, clients: 2, schedule, rules).Play(bank =>
        {
            bank.RunFor(10.Milliseconds());
            bank.Do("c1", client => client.Run(transaction => ClearIfPositive(transaction, "x", "y")))
                .Do("c2", client => client.Run(transaction => ClearIfPositive(transaction, "y", "x")))
                .RunFor(400.Milliseconds());
        });

    /// <summary>
    /// A prepared server reboots while the coordinator is down. Then a late copy of the
    /// transaction's first operation arrives. The locks must stay until the decision.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun LateOperation(Schedule schedule, TransactionRules? rules = null) =>
        new TransactionCluster(servers: 2, clients: 1, schedule, rules).Play(bank =>
        {
            var run = bank.Run;
            var firstOperation = new Execute("T1", Number: 1, new Step(Verb.Add, "x", 1));
            bank.Crash(TransactionCluster.Coordinator);
            var session = (run.Call("c1", "A", firstOperation) as Executed)?.Session;
            var vote = run.Call("c1", "A", new Prepare("T1", new Share("A", session, Operations: 1)));
            run.Require(vote is Vote { IsYes: true }, "A does not vote for T1.");

            bank.Crash("A").Restart("A").RunFor(10.Milliseconds());
            run.Call("c1", "A", firstOperation, 10.Milliseconds());
            bank.RunFor(500.Milliseconds());

            var isLocked = bank.HeldLocks.Contains(("x", "T1"));
            run.Judge(TransactionProperties.Atomicity, isLocked ? null : "A has promised T1, but has unlocked x.");
            bank.KeepsMoney = true;
            bank.Quiesce();
        });

    /// <summary>The <see cref="HardScenario"/>, on one to three servers with a disk each.</summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Hard(Schedule schedule, TransactionRules? rules = null) =>
        PlayHard(schedule, rules, replicas: 1);

    /// <summary>
    /// The <see cref="HardScenario"/> on Raft groups. Their elections are quick, so that leaders
    /// change in the middle of transactions.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun HardOnRaft(Schedule schedule, TransactionRules? rules = null) =>
        PlayHard(schedule, rules, replicas: 3);

    internal static async Task ClearIfPositive(Transaction transaction, string testedKey, string clearedKey)
    {
        if (await transaction.Get(testedKey) > 0) await transaction.Put(clearedKey, 0);
    }

    private static ScenarioRun PlayHard(Schedule schedule, TransactionRules? rules, int replicas)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = new TransactionOptions
        {
            RetryAfter = random.Pick([5, 10, 40]).Milliseconds(),
            IdleTimeout = random.Pick([40, 100]).Milliseconds(),
            Raft = Groups.ScaleTimeouts(new(), random.Pick([0.1, 0.2, 0.4])),
        };
        var servers = random.Next(1, 4);
        var clients = random.Next(2, 5);
        var bank = new TransactionCluster(servers, clients, schedule, rules, replicas, options)
        {
            KeepsMoney = random.Chance(0.5),
        };
        var run = bank.Run;
        run.Operations =
            [.. run.Operations, .. bank.Clients.SelectMany(client => BankOperations.ForHardScenario(client, bank))];
        foreach (var outcome in Enum.GetValues<TransactionOutcome>())
        {
            run.SometimesInTheEnd(
                $"a transaction ends as {outcome}",
                () => bank.History.Transactions.Any(transaction => transaction.Outcome == outcome));
        }

        var swarm = new Swarm(Request: 10.Milliseconds(), Timeout: 100.Milliseconds()) { ClockDrift = 0.2 };
        return HardScenario.Play(bank, swarm);
    }

    private static IEnumerable<PlannedFault> PlanFaults(ulong seed, IReadOnlyList<NodeId> machines) => new FaultProfile
    {
        Until = WorkDuration,
        CrashEvery = 80.Milliseconds(),
        RestartAfter = 30.Milliseconds(),
        CutEvery = 60.Milliseconds(),
        CutFor = 60.Milliseconds(),
    }.Draw(seed, machines);

    private static ScenarioRun PlayWorkload(
        Schedule schedule,
        TransactionRules? rules,
        NetworkOptions network,
        IEnumerable<PlannedFault> faults,
        int replicas = 1)
    {
        var bank = new TransactionCluster(servers: 3, clients: 4, schedule, rules, replicas, network: network);
        bank.Run.Plan(faults);
        return bank.Play(_ =>
        {
            foreach (var client in bank.Clients) bank.Do(client, process => RunRandomTransactions(process, bank));
            bank.KeepsMoney = true;
            bank.RunFor(WorkDuration).Quiesce();
        });
    }

    private static async Task RunRandomTransactions(TransactionClient client, TransactionCluster bank)
    {
        var accounts = bank.Accounts;
        while (bank.Run.Now.SinceStart < WorkDuration)
        {
            await client.Sleep(client.ScriptRandom.Next(1.Milliseconds(), 20.Milliseconds()));
            if (client.ScriptRandom.Chance(0.3))
            {
                await RunAudit(client, bank);
            }
            else
            {
                var from = client.ScriptRandom.Next(accounts.Count);
                var offset = client.ScriptRandom.Next(1, accounts.Count);
                var to = (from + offset) % accounts.Count;
                var amount = client.ScriptRandom.Next(1, 5);
                await client.Run(async transaction =>
                {
                    await transaction.Add(accounts[from], -amount);
                    await transaction.Add(accounts[to], amount);
                });
            }
        }
    }

    private static async Task RunAudit(TransactionClient client, TransactionCluster bank)
    {
        var sum = 0L;
        var isCommitted = await client.Run(async transaction =>
        {
            sum = 0;
            foreach (var key in bank.Accounts) sum += await transaction.Get(key);
        });
        var total = TransactionCluster.InitialValue * bank.Accounts.Count;
        if (isCommitted != true || sum == total) return;
        bank.WrongAudit = new(BankProperties.Money, $"{client.Self} counts {sum} dollars instead of {total}.");
    }
}
