using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>The operations that Spanner's clients can be asked for.</summary>
internal static class SpannerOperations
{
    public static IEnumerable<ClientOperation> Of(NodeId client, ISet<string> retriedTransfers) =>
    [
        new(client, "move 1 from x to y", process => MoveOne((SpannerClient)process, "x", "y", retriedTransfers)),
        new(client, "move 1 from y to x", process => MoveOne((SpannerClient)process, "y", "x", retriedTransfers)),
        new(client, "read x and y", process => ReadXAndY((SpannerClient)process)) { IsRead = true },
    ];

    /// <summary>Further operations, which use any records, in any order.</summary>
    public static IEnumerable<ClientOperation> ForHardScenario(NodeId client, SpannerCluster bank)
    {
        var keys = bank.Keys;
        var lastValue = 100;
        yield return CreateTransaction("move any amount", (transaction, random) =>
        {
            var transfer = SpannerStories.Transfer(random.Pick(keys), random.Pick(keys), random.Pick([0, 1, 10]));
            return transfer(transaction);
        });
        yield return CreateTransaction("swap two records", async (transaction, random) =>
        {
            var first = random.Pick(keys);
            var second = random.Pick(keys);
            transaction.Put(first, await transaction.Get(second));
            transaction.Put(second, await transaction.Get(first));
        });
        yield return CreateTransaction("read one record and touch another", async (transaction, random) =>
        {
            var readKey = random.Pick(keys);
            var touchedKey = random.Pick(keys);
            await transaction.Get(readKey);
            transaction.Put(touchedKey, await transaction.Get(touchedKey));
        });
        yield return CreateTransaction("read with locks", async (transaction, random) =>
        {
            for (var remaining = random.Next(3); remaining > 0; remaining--) await transaction.Get(random.Pick(keys));
        });
        yield return CreateRead("read some records", _ => null);
        yield return CreateRead("read the past", PickPastTime);

        // The last operation changes the bank's total, so it is left out if that total is checked.
        if (bank.KeepsMoney) yield break;
        yield return CreateTransaction("overwrite two records", (transaction, random) =>
        {
            transaction.Put(random.Pick(keys), TakeUnusedValue());
            var key = random.Pick(keys);
            var number = random.Pick([0, -1, TakeUnusedValue()]);
            transaction.Put(key, number);
            if (!transaction.Writes.Contains(new(key, number)))
                bank.WrongAnswer ??= new(SpannerProperties.ExternalConsistency, $"{client} drops its put of {key}.");
            return Task.CompletedTask;
        });

        int TakeUnusedValue() => ++lastValue;

        TimeSpan? PickPastTime(Rng random)
        {
            if (random.Chance(0.5)) return random.Next(TimeSpan.Zero, bank.Run.Now.SinceStart);

            // Mistakes show at a version's timestamp, or just before it.
            var timestamp = random.Pick([TimeSpan.Zero, .. bank.Timestamps]);
            return timestamp + TimeSpan.FromTicks(random.Pick([-1, 0]));
        }

        IReadOnlyList<string> PickKeys(Rng random)
        {
            if (random.Chance(0.5)) return keys;
            return [.. Enumerable.Range(0, random.Next(4)).Select(_ => random.Pick(keys))];
        }

        ClientOperation CreateTransaction(string name, Func<SpannerTransaction, Rng, Task> code) =>
            CreateOperation(name, async spanner =>
            {
                var outcome = await spanner.Run(transaction => code(transaction, spanner.ScriptRandom));
                return $"committed: {outcome}";
            });

        ClientOperation CreateRead(string name, Func<Rng, TimeSpan?> pickTime) => CreateOperation(name, async spanner =>
        {
            var random = spanner.ScriptRandom;
            var readKeys = PickKeys(random);
            int? replica = random.Chance(0.2) ? 1 + random.Next(bank.MembersOf("A").Count) : null;
            var values = await bank.ReadAndCheck(spanner, readKeys, replica, pickTime(random));
            return string.Join(' ', values ?? []);
        });

        ClientOperation CreateOperation(string name, Func<SpannerClient, Task<string>> run) =>
            new(client, name, process => run((SpannerClient)process));
    }

    private static async Task<string> MoveOne(
        SpannerClient client, string from, string to, ISet<string> retriedTransfers)
    {
        var isEmpty = false;
        string? previousAttempt = null;
        var outcome = await client.Run(async transaction =>
        {
            // At this point isEmpty is still the previous attempt's. If that attempt moved money,
            // it is recorded, so that a final check can see that it did not commit as well.
            if (previousAttempt is not null && !isEmpty) retriedTransfers.Add(previousAttempt);
            previousAttempt = transaction.Ticket.Name;
            isEmpty = await transaction.Get(from) < 1;
            if (!isEmpty) await SpannerStories.Transfer(from, to, 1)(transaction);
        });
        if (outcome is null) return "nobody can say whether it was done";
        if (outcome == false) return "aborted";
        return isEmpty ? $"refused: {from} is empty" : "done";
    }

    private static async Task<string> ReadXAndY(SpannerClient client)
    {
        while (true)
        {
            if (await client.ReadSnapshot(["x", "y"]) is [var x, var y]) return $"x = {x}, y = {y}";
        }
    }
}
