using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>The operations that FaRM's machines can be asked for.</summary>
internal static class FarmOperations
{
    /// <summary>The operations that a reader can start on a client.</summary>
    public static IEnumerable<ClientOperation> Of(NodeId client, IReadOnlyList<string> objects)
    {
        var (x, y) = (objects[0], objects[objects.Count > 1 ? 1 : 0]);
        yield return new(client, $"add 1 to {x}", process => Run(process, async transaction =>
        {
            await transaction.Write(x, await transaction.Read(x) + 1);
            return $"done, {x} = {await transaction.Read(x)}";
        }));
        yield return new(client, $"move 1 from {x} to {y}", process => Run(process, async transaction =>
        {
            await transaction.Write(x, await transaction.Read(x) - 1);
            await transaction.Write(y, await transaction.Read(y) + 1);
            return $"done, {x} = {await transaction.Read(x)} and {y} = {await transaction.Read(y)}";
        }));
        var read = new ClientOperation(client, $"read {x} and {y}", process =>
            Run(process, async transaction => $"{x} = {await transaction.Read(x)}, {y} = {await transaction.Read(y)}"));
        yield return read with { IsRead = true };
    }

    /// <summary>
    /// Further operations. A commit takes microseconds, so faults would rarely hit a single one.
    /// </summary>
    public static IEnumerable<ClientOperation> More(NodeId machine, Simulation run)
    {
        yield return new(machine, "run several transactions", async process =>
        {
            var dice = ((FarmMachine)process).ScriptRandom;
            for (var left = dice.Next(2, 8); left > 0; left--)
                await Run(process, transaction => Any(transaction, dice));
            return "done";
        });
        yield return new(machine, "be busy", process =>
        {
            var busy = (FarmMachine)process;
            busy.OccupyCpu(busy.ScriptRandom.NextLogUniform(10, 30_000).Microseconds());
            return Task.FromResult("done");
        });

        async Task<string> Any(FarmTransaction transaction, Rng dice)
        {
            // The history has only a transaction's first read and last write of each object.
            var known = new Dictionary<string, long>();
            for (var left = dice.Next(1, 4); left > 0; left--)
            {
                var key = dice.Pick(FarmCluster.Keys);
                var value = dice.Chance(0.8) ? await ReadAndCheck(key) : 0;
                if (dice.Chance(0.4)) continue;
                known[key] = dice.Chance(0.1) ? value : value + dice.Pick([1, 1, -1]);
                await transaction.Write(key, known[key]);
            }

            foreach (var key in known.Keys) await ReadAndCheck(key);
            return "";

            async Task<long> ReadAndCheck(string key)
            {
                var value = await transaction.Read(key);
                if (!known.TryAdd(key, value) && known[key] != value)
                    run.Break(new(FarmScenarios.Effects, $"{machine} reads {key} = {value} instead of {known[key]}."));
                return value;
            }
        }
    }

    private static async Task<string> Run(Process process, Func<FarmTransaction, Task<string>> code)
    {
        var answer = "";
        var isDone = await ((FarmMachine)process).Run(async transaction => answer = await code(transaction));
        return isDone ? answer : "not done: something changed meanwhile";
    }
}
