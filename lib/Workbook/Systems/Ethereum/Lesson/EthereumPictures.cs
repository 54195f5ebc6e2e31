using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>The notebook's pictures: the steps of a call, and the effect of uncles.</summary>
public static class EthereumPictures
{
    /// <summary>
    /// Shows what a call would do, instruction by instruction: stack, memory, storage, gas. Nothing
    /// is sent.
    /// </summary>
    /// <inheritdoc cref="Wallet.Call"/>
    public static Replay Step(
        this EthereumCluster world,
        DeployedContract contract,
        string function,
        object? first = null,
        object? second = null,
        UInt256 pay = default,
        ulong gasLimit = Wallet.DefaultGas)
    {
        var steps = new StepRecorder(world);
        var call = world.Alice.Prepare(contract, function, first, second, pay: pay, gasLimit: gasLimit);
        world.Preview(call, steps.Add, null);
        return steps.ToReplay($"{contract.Contract.Name}.{function}");
    }

    /// <summary>Plots a big miner's advantage against the network's delay.</summary>
    /// <param name="delays">The delays, in seconds.</param>
    public static Figure MinerAdvantage(params IReadOnlyList<double> delays)
    {
        var runs = delays.Select(delay => UncleRewards.Run(delay, 20_000)).ToList();
        var figure = new Figure("Paying uncles shrinks a 30 % miner's advantage")
            .XAxis("network delay", "s")
            .YAxis("extra reward per hash", "%")
            .Line(delays, runs.Select(run => 100 * run.Advantage), "only the chain is paid")
            .Line(delays, runs.Select(run => 100 * run.AdvantageWithUncles), "uncles are paid, too");
        return delays.ToList().IndexOf(6) is >= 0 and var place
            ? figure.Note(6, 100 * runs[place].Advantage, "6 s, without uncles")
            : figure;
    }
}
