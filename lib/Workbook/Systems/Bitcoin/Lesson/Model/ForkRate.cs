using System.Globalization;
using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>The measured and expected amount of work lost at a given block interval.</summary>
/// <param name="Interval">The mean time per block.</param>
/// <param name="Lateness">
/// The mean time until miners hear of a block (<see cref="MiningHistory.Lateness"/>).
/// </param>
/// <param name="Blocks">The number of published blocks.</param>
/// <param name="Stale">The number of those blocks that are not in the chain.</param>
public sealed record ForkRate(TimeSpan Interval, TimeSpan Lateness, int Blocks, int Stale)
{
    /// <summary>The share of blocks whose work is lost, 0 to 1.</summary>
    public double StaleShare => Stale / (double)Blocks;

    /// <summary>The number of stale blocks per block in the chain.</summary>
    public double StalePerBlock => Stale / (double)(Blocks - Stale);

    /// <summary>
    /// The predicted number of stale blocks per block: 1 - exp(-lateness / interval).
    /// </summary>
    public double Approximation => Approximate(Lateness, Interval);

    /// <summary>
    /// The chance that another block is found while one is spreading: 1 - exp(-delay / interval)
    /// (Decker and Wattenhofer 2013). It ignores that a miner may already be working at the same
    /// height, and that forks may continue.
    /// </summary>
    /// <param name="delay">The mean time until miners hear of a block.</param>
    /// <param name="interval">The mean time per block.</param>
    /// <exception cref="ArgumentOutOfRangeException">The interval is not above 0, or the delay
    /// below it.</exception>
    public static double Approximate(TimeSpan delay, TimeSpan interval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(interval, TimeSpan.Zero);
        return 1 - Math.Exp(-delay / interval);
    }

    /// <summary>Runs a network once for each block interval.</summary>
    /// <param name="network">The network; its own interval does not count.</param>
    /// <param name="intervals">The block intervals to try.</param>
    /// <param name="blocks">The length of each chain.</param>
    /// <param name="seed">The seed of the runs.</param>
    public static IReadOnlyList<ForkRate> Against(
        MiningNetwork network, IReadOnlyList<TimeSpan> intervals, int blocks = 5_000, ulong seed = 1)
    {
        ArgumentNullException.ThrowIfNull(network);
        ArgumentNullException.ThrowIfNull(intervals);
        return Explore.Measure(
            intervals.Count, number => Of((network with { Interval = intervals[number] }).Run(blocks, seed)));
    }

    /// <summary>The fork rate of a run.</summary>
    public static ForkRate Of(MiningHistory history)
    {
        ArgumentNullException.ThrowIfNull(history);
        return new ForkRate(
            history.MeanInterval, history.Lateness, history.Blocks.Count, history.Blocks.Count - history.Chain.Count);
    }

    /// <summary>A table of the measured and expected fork rates.</summary>
    public static Table ToTable(IEnumerable<ForkRate> rates) => Table.Of(
        "Stale blocks against the interval",
        rates,
        ("interval", rate => Seconds(rate.Interval)),
        ("delay", rate => Seconds(rate.Lateness)),
        ("stale, of all blocks", rate => Percent(rate.StaleShare)),
        ("stale, per block that stays", rate => Percent(rate.StalePerBlock)),
        ("in theory", rate => Percent(rate.Approximation)));

    private static string Seconds(TimeSpan length) =>
        string.Create(CultureInfo.InvariantCulture, $"{length.TotalSeconds:N2} s");

    private static string Percent(double share) => share.ToString("P2", CultureInfo.InvariantCulture);
}
