using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>The operations that the bank's clients can be asked for.</summary>
internal static class BankOperations
{
    public static IEnumerable<ClientOperation> Of(NodeId client, ISet<string> retried) =>
    [
        new(client, "move 1 from x to y", process => Move((TransactionClient)process, "x", "y", retried)),
        new(client, "move 1 from y to x", process => Move((TransactionClient)process, "y", "x", retried)),
        new(client, "read x and y", process => Read((TransactionClient)process)) { IsRead = true },
    ];

    /// <summary>
    /// Further operations, which are tried once each. They use any records, in any order.
    /// </summary>
    public static IEnumerable<ClientOperation> More(NodeId client, TransactionCluster bank)
    {
        var keys = bank.Accounts;
        yield return Once("move any amount", async (transaction, dice) =>
        {
            var amount = dice.Pick([0, 1, TransactionCluster.Initially]);
            await transaction.Add(dice.Pick(keys), -amount);
            await transaction.Add(dice.Pick(keys), amount);
        });
        yield return Once("swap two records", async (transaction, dice) =>
        {
            var first = dice.Pick(keys);
            var second = dice.Pick(keys);
            var numbers = (First: await transaction.Get(first), Second: await transaction.Get(second));
            await transaction.Put(first, numbers.Second);
            await transaction.Put(second, numbers.First);
        });
        yield return Once("read one record and touch another", async (transaction, dice) =>
        {
            await transaction.Get(dice.Pick(keys));
            await transaction.Add(dice.Pick(keys), 0);
        });
        if (bank.KeepsMoney) yield break;
        yield return new(client, "put and add", process => PutAndAdd((TransactionClient)process, bank));

        ClientOperation Once(string name, Func<Transaction, Rng, Task> code) => new(client, name, async process =>
        {
            var asked = (TransactionClient)process;
            return $"committed: {await asked.Try(name, transaction => code(transaction, asked.ScriptRandom))}";
        });
    }

    /// <summary>The history can't show what a step returns, so that is checked here.</summary>
    private static async Task<string> PutAndAdd(TransactionClient client, TransactionCluster bank)
    {
        var dice = client.ScriptRandom;
        var key = dice.Pick(bank.Accounts);
        var number = dice.Pick([-1, 0, TransactionCluster.Initially]);
        var amount = dice.Pick([-1, 0, 1]);
        var sum = 0L;
        var outcome = await client.Try("put and add", async transaction =>
        {
            await transaction.Put(key, number);
            sum = await (amount == 0 ? transaction.Get(key) : transaction.Add(key, amount));
        });
        if (outcome == true && sum != number + amount)
            bank.Run.Break(new(TransactionProperties.OwnWrites, $"{client.Self} gets {sum} for {number} + {amount}."));
        return $"committed: {outcome}";
    }

    private static async Task<string> Move(TransactionClient client, string from, string to, ISet<string> retried)
    {
        var isEmpty = false;
        string? attempt = null;
        var outcome = await client.Run("move", async transaction =>
        {
            if (attempt is not null && !isEmpty) retried.Add(attempt);
            attempt = transaction.Name;
            isEmpty = await transaction.Get(from) < 1;
            if (isEmpty) return;
            await transaction.Add(from, -1);
            await transaction.Add(to, 1);
        });
        if (outcome is null) return "nobody can say whether it was done";
        return !outcome.Value ? "aborted" : isEmpty ? $"refused: {from} is empty" : "done";
    }

    private static async Task<string> Read(TransactionClient client)
    {
        var x = 0L;
        var y = 0L;
        while (await client.Run("read", ReadBoth) != true)
        {
            // A read changes nothing, so it is always safe to retry.
        }

        return $"x = {x}, y = {y}";

        async Task ReadBoth(Transaction transaction) =>
            (x, y) = (await transaction.Get("x"), await transaction.Get("y"));
    }
}
