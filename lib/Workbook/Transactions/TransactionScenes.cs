using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// Runs that show what each precaution is for: a bank whose clients move money and count it, for a
/// third of a second.
/// </summary>
public static class TransactionScenes
{
    private static readonly TimeSpan Until = 300.Milliseconds();
    private static readonly NetworkOptions Unreliable = new() { Loss = 0.02, Duplication = 0.05 };

    /// <summary>Nothing fails.</summary>
    /// <param name="schedule">Decides the run; a seed is one.</param>
    /// <param name="rules">The precautions.</param>
    public static SceneRun Quiet(Schedule schedule, TransactionRules? rules = null) =>
        Bank(schedule, rules, new NetworkOptions(), []);

    /// <summary>
    /// Servers and coordinator crash and are cut off from each other; messages are lost, and come
    /// twice.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static SceneRun Crashes(Schedule schedule, TransactionRules? rules = null) =>
        Bank(schedule, rules, Unreliable, Faults(schedule.Seed, ["A", "B", "C", TransactionCluster.Coordinator]));

    /// <summary>The same bank, each server and the coordinator a Raft group of three.</summary>
    /// <inheritdoc cref="Quiet"/>
    public static SceneRun OnRaft(Schedule schedule, TransactionRules? rules = null) =>
        Bank(
            schedule,
            rules,
            Unreliable,
            Faults(schedule.Seed, ["A1", "B1", "C1", "tc1", "A2", "B2", "tc2"]),
            replicas: 3);

    /// <summary>
    /// If x is 10, T1 puts 0 into y; if y is 10, T2 puts 0 into x. One after the other, one of them
    /// finds that it must not.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static SceneRun Skew(Schedule schedule, TransactionRules? rules = null) =>
        new TransactionCluster(2, 2, schedule, rules).Play(bank =>
        {
            bank.RunFor(10.Milliseconds());
            bank.Do("c1", one => one.Run("T1", t => Clear(t, "x", "y")))
                .Do("c2", one => one.Run("T2", t => Clear(t, "y", "x")))
                .RunFor(400.Milliseconds());
        });

    internal static async Task Clear(Transaction transaction, string ifFull, string other)
    {
        if (await transaction.Get(ifFull) > 0) await transaction.Put(other, 0);
    }

    private static IEnumerable<PlannedFault> Faults(ulong seed, IReadOnlyList<NodeId> machines) => new FaultProfile
    {
        Until = Until,
        CrashEvery = 80.Milliseconds(),
        RestartAfter = 30.Milliseconds(),
        CutEvery = 60.Milliseconds(),
        CutFor = 60.Milliseconds(),
    }.Draw(seed, machines);

    private static SceneRun Bank(
        Schedule schedule,
        TransactionRules? rules,
        NetworkOptions network,
        IEnumerable<PlannedFault> faults,
        int replicas = 1)
    {
        var bank = new TransactionCluster(3, 4, schedule, rules, replicas, network: network);
        bank.Run.Plan(faults);
        return bank.Play(_ =>
        {
            foreach (var client in bank.Clients) bank.Do(client, one => Work(one, bank));
            bank.RunFor(Until).EndInPeace();
        });
    }

    private static async Task Work(TransactionClient client, TransactionCluster bank)
    {
        var accounts = bank.Accounts;
        while (bank.Run.Now.SinceStart < Until)
        {
            await client.Pause(client.Dice.Next(1.Milliseconds(), 20.Milliseconds()));
            if (client.Dice.Chance(0.3))
            {
                await Audit(client, accounts);
            }
            else
            {
                var (from, to, amount) =
                    (client.Dice.Next(accounts.Count), client.Dice.Next(1, accounts.Count), client.Dice.Next(1, 5));
                await client.Run("transfer", async t =>
                {
                    await t.Add(accounts[from], -amount);
                    await t.Add(accounts[(from + to) % accounts.Count], amount);
                });
            }
        }
    }

    private static async Task Audit(TransactionClient client, IReadOnlyList<string> accounts)
    {
        var sum = 0L;
        var isDone = await client.Run("audit", async t =>
        {
            sum = 0;
            foreach (var key in accounts) sum += await t.Get(key);
        });
        var total = TransactionCluster.Initially * accounts.Count;
        if (isDone == true && sum != total)
            client.Wrong = new(TransactionGuarantees.Money, $"{client.Self} counts {sum} dollars instead of {total}.");
    }
}
