using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>The operations that the bank's clients can be asked for.</summary>
internal static class BankOperations
{
    public static IEnumerable<ClientOperation> Of(NodeId client, ISet<string> retriedTransfers) =>
    [
        new(client, "move 1 from x to y", process => MoveOne((TransactionClient)process, "x", "y", retriedTransfers)),
        new(client, "move 1 from y to x", process => MoveOne((TransactionClient)process, "y", "x", retriedTransfers)),
        new(client, "read x and y", process => ReadXAndY((TransactionClient)process)) { IsRead = true },
    ];

    /// <summary>
    /// Further operations, which are tried once each. They use any records, in any order.
    /// </summary>
    public static IEnumerable<ClientOperation> ForHardScenario(NodeId client, TransactionCluster bank)
    {
        var keys = bank.Accounts;
        yield return CreateOperation("move any amount", async (transaction, random) =>
        {
            var amount = random.Pick([0, 1, TransactionCluster.InitialValue]);
            await transaction.Add(random.Pick(keys), -amount);
            await transaction.Add(random.Pick(keys), amount);
        });
        yield return CreateOperation("swap two records", async (transaction, random) =>
        {
            var first = random.Pick(keys);
            var second = random.Pick(keys);
            var firstValue = await transaction.Get(first);
            var secondValue = await transaction.Get(second);
            await transaction.Put(first, secondValue);
            await transaction.Put(second, firstValue);
        });
        yield return CreateOperation("read one record and touch another", async (transaction, random) =>
        {
            await transaction.Get(random.Pick(keys));
            await transaction.Add(random.Pick(keys), 0);
        });

        // The last operation changes the bank's total, so it is left out if that total is checked.
        if (bank.KeepsMoney) yield break;
        yield return new(client, "put and add", process => PutAndAdd((TransactionClient)process, bank));

        ClientOperation CreateOperation(string name, Func<Transaction, Rng, Task> code) =>
            new(client, name, async process =>
            {
                var bankClient = (TransactionClient)process;
                var outcome = await bankClient.RunOnce(transaction => code(transaction, bankClient.ScriptRandom));
                return $"committed: {outcome}";
            });
    }

    /// <summary>The history can't show what a step returns, so that is checked here.</summary>
    private static async Task<string> PutAndAdd(TransactionClient client, TransactionCluster bank)
    {
        var random = client.ScriptRandom;
        var key = random.Pick(bank.Accounts);
        var number = random.Pick([-1, 0, TransactionCluster.InitialValue]);
        var amount = random.Pick([-1, 0, 1]);
        var sum = 0L;
        var outcome = await client.RunOnce(async transaction =>
        {
            await transaction.Put(key, number);
            sum = await (amount == 0 ? transaction.Get(key) : transaction.Add(key, amount));
        });
        if (outcome == true && sum != number + amount)
            bank.Run.ReportViolation(
                new(TransactionProperties.OwnWrites, $"{client.Self} gets {sum} for {number} + {amount}."));
        return $"committed: {outcome}";
    }

    private static async Task<string> MoveOne(
        TransactionClient client, string from, string to, ISet<string> retriedTransfers)
    {
        var isEmpty = false;
        string? previousAttempt = null;
        var outcome = await client.Run(async transaction =>
        {
            // At this point isEmpty is still the previous attempt's. If that attempt moved money,
            // it is recorded, so that a final check can see that it did not commit as well.
            if (previousAttempt is not null && !isEmpty) retriedTransfers.Add(previousAttempt);
            previousAttempt = transaction.Name;
            isEmpty = await transaction.Get(from) < 1;
            if (isEmpty) return;
            await transaction.Add(from, -1);
            await transaction.Add(to, 1);
        });
        if (outcome is null) return "nobody can say whether it was done";
        if (outcome == false) return "aborted";
        return isEmpty ? $"refused: {from} is empty" : "done";
    }

    private static async Task<string> ReadXAndY(TransactionClient client)
    {
        var x = 0L;
        var y = 0L;

        // A read changes nothing, so it is always safe to retry.
        bool? outcome = null;
        while (outcome != true) outcome = await client.Run(ReadBoth);
        return $"x = {x}, y = {y}";

        async Task ReadBoth(Transaction transaction)
        {
            x = await transaction.Get("x");
            y = await transaction.Get("y");
        }
    }
}
