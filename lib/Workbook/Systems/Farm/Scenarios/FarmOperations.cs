using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>The operations that FaRM's machines can be asked for.</summary>
internal static class FarmOperations
{
    /// <summary>The operations that a reader can start on a client.</summary>
    public static IEnumerable<ClientOperation> Of(NodeId client, IReadOnlyList<string> objects)
    {
        var x = objects[0];
        var y = objects[objects.Count > 1 ? 1 : 0];
        yield return new(client, $"add 1 to {x}", process => RunOnce(process, async transaction =>
        {
            await transaction.Write(x, await transaction.Read(x) + 1);
            return $"done, {x} = {await transaction.Read(x)}";
        }));
        yield return new(client, $"move 1 from {x} to {y}", process => RunOnce(process, async transaction =>
        {
            await transaction.Write(x, await transaction.Read(x) - 1);
            await transaction.Write(y, await transaction.Read(y) + 1);
            return $"done, {x} = {await transaction.Read(x)} and {y} = {await transaction.Read(y)}";
        }));
        var read = new ClientOperation(client, $"read {x} and {y}", process => RunOnce(process, async transaction =>
        {
            var xValue = await transaction.Read(x);
            var yValue = await transaction.Read(y);
            return $"{x} = {xValue}, {y} = {yValue}";
        }));
        yield return read with { IsRead = true };
    }

    /// <summary>
    /// Further operations for the hard scenario. One of them runs several transactions in a row,
    /// because a single commit takes only microseconds, and faults would rarely hit it.
    /// </summary>
    public static IEnumerable<ClientOperation> ForHardScenario(NodeId machine, Simulation run)
    {
        yield return new(machine, "run several transactions", async process =>
        {
            var random = ((FarmMachine)process).ScriptRandom;
            for (var remaining = random.Next(2, 8); remaining > 0; remaining--)
                await RunOnce(process, transaction => ReadAndWriteAtRandom(transaction, random));
            return "done";
        });
        yield return new(machine, "be busy", process =>
        {
            var farmMachine = (FarmMachine)process;
            farmMachine.OccupyCpu(farmMachine.ScriptRandom.NextLogUniform(10, 30_000).Microseconds());
            return Task.FromResult("done");
        });

        async Task<string> ReadAndWriteAtRandom(FarmTransaction transaction, Rng random)
        {
            // The history does not judge an aborted transaction, so this checks its later reads, too.
            var expectedByKey = new Dictionary<string, long>();
            for (var remaining = random.Next(1, 4); remaining > 0; remaining--)
            {
                var key = random.Pick(FarmCluster.DefaultKeys);
                var value = random.Chance(0.8) ? await ReadAndCheck(key) : 0;
                var skipsWrite = random.Chance(0.4);
                if (skipsWrite) continue;
                expectedByKey[key] = random.Chance(0.1) ? value : value + random.Pick([1, 1, -1]);
                await transaction.Write(key, expectedByKey[key]);
            }

            foreach (var key in expectedByKey.Keys) await ReadAndCheck(key);
            return "";

            async Task<long> ReadAndCheck(string key)
            {
                var value = await transaction.Read(key);
                expectedByKey.TryAdd(key, value);
                var expected = expectedByKey[key];
                if (value != expected)
                    run.ReportViolation(
                        new(FarmScenarios.WritesTakeEffect, $"{machine} reads {key} = {value} instead of {expected}."));
                return value;
            }
        }
    }

    private static async Task<string> RunOnce(Process process, Func<FarmTransaction, Task<string>> code)
    {
        var answer = "";
        var isCommitted = await ((FarmMachine)process).Run(async transaction => answer = await code(transaction));
        return isCommitted ? answer : "not done: something changed meanwhile";
    }
}
