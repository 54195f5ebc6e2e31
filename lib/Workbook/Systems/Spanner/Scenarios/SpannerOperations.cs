using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>The operations that Spanner's clients can be asked for.</summary>
internal static class SpannerOperations
{
    public static IEnumerable<ClientOperation> Of(NodeId client, ISet<string> retried) =>
    [
        new(client, "move 1 from x to y", process => Move((SpannerClient)process, "x", "y", retried)),
        new(client, "move 1 from y to x", process => Move((SpannerClient)process, "y", "x", retried)),
        new(client, "read x and y", process => Read((SpannerClient)process)) { IsRead = true },
    ];

    /// <summary>Further operations, which use any records, in any order.</summary>
    public static IEnumerable<ClientOperation> More(NodeId client, SpannerCluster bank)
    {
        var keys = bank.Keys;
        var written = 100;
        yield return Transact("move any amount", (transaction, dice) =>
            SpannerStories.Transfer(dice.Pick(keys), dice.Pick(keys), dice.Pick([0, 1, 10]))(transaction));
        yield return Transact("swap two records", async (transaction, dice) =>
        {
            var first = dice.Pick(keys);
            var second = dice.Pick(keys);
            transaction.Put(first, await transaction.Get(second));
            transaction.Put(second, await transaction.Get(first));
        });
        yield return Transact("read one record and touch another", async (transaction, dice) =>
        {
            var read = dice.Pick(keys);
            var touched = dice.Pick(keys);
            await transaction.Get(read);
            transaction.Put(touched, await transaction.Get(touched));
        });
        yield return Transact("read with locks", async (transaction, dice) =>
        {
            for (var left = dice.Next(3); left > 0; left--) await transaction.Get(dice.Pick(keys));
        });
        yield return Look("read some records", _ => null);
        yield return Look("read the past", dice => dice.Chance(0.5)
            ? dice.Next(TimeSpan.Zero, bank.Run.Now.SinceStart)
            : dice.Pick([TimeSpan.Zero, .. bank.Timestamps]) + TimeSpan.FromTicks(dice.Pick([-1, 0])));
        if (bank.KeepsMoney) yield break;
        yield return Transact("overwrite two records", (transaction, dice) =>
        {
            transaction.Put(dice.Pick(keys), ++written);
            var key = dice.Pick(keys);
            var number = dice.Pick([0, -1, ++written]);
            transaction.Put(key, number);
            if (!transaction.Writes.Contains(new(key, number)))
                bank.WrongAnswer ??= new(SpannerProperties.ExternalConsistency, $"{client} drops its put of {key}.");
            return Task.CompletedTask;
        });

        ClientOperation Transact(string name, Func<SpannerTransaction, Rng, Task> code) => Operation(
            name, async asked => $"committed: {await asked.Run(transaction => code(transaction, asked.ScriptRandom))}");

        ClientOperation Look(string name, Func<Rng, TimeSpan?> past) => Operation(name, async asked =>
        {
            var dice = asked.ScriptRandom;
            var some = dice.Chance(0.5) ? keys : [.. Enumerable.Range(0, dice.Next(4)).Select(_ => dice.Pick(keys))];
            int? replica = dice.Chance(0.2) ? 1 + dice.Next(bank.Members("A").Count) : null;
            return string.Join(' ', await bank.ReadAndCheck(asked, some, replica, past(dice)) ?? []);
        });

        ClientOperation Operation(string name, Func<SpannerClient, Task<string>> run) =>
            new(client, name, process => run((SpannerClient)process));
    }

    private static async Task<string> Move(SpannerClient client, string from, string to, ISet<string> retried)
    {
        var isEmpty = false;
        string? attempt = null;
        var outcome = await client.Run(async transaction =>
        {
            if (attempt is not null && !isEmpty) retried.Add(attempt);
            attempt = transaction.Ticket.Name;
            isEmpty = await transaction.Get(from) < 1;
            if (!isEmpty) await SpannerStories.Transfer(from, to, 1)(transaction);
        });
        if (outcome is null) return "nobody can say whether it was done";
        return !outcome.Value ? "aborted" : isEmpty ? $"refused: {from} is empty" : "done";
    }

    private static async Task<string> Read(SpannerClient client)
    {
        while (true)
        {
            if (await client.ReadSnapshot(["x", "y"]) is [var x, var y]) return $"x = {x}, y = {y}";
        }
    }
}
