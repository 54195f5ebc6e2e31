using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// A model of forks and difficulty, for statistics over months (§4, §5). It has many small miners,
/// and a block reaches all of them after one fixed delay. So the first block at each height wins.
/// <see cref="BitcoinCluster"/> has complete peers with real blocks, and deeper forks.
/// </summary>
public sealed record MiningNetwork
{
    private const int RetargetInterval = 2016;

    // These limits stop a run that would take too long.
    private const int MaxIntervalsPerBlock = 100_000;
    private const int MaxStaleBlocksPerHeight = 100_000;

    /// <summary>The time until the other miners have a new block.</summary>
    public TimeSpan Delay { get; init; } = TimeSpan.FromSeconds(1.25);

    /// <summary>The intended mean time per block of the chain.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The miners' total power at each time. At the initial difficulty, a power of 1 extends the
    /// chain once per <see cref="Interval"/>.
    /// </summary>
    public Func<TimeSpan, double> Power { get; init; } = _ => 1;

    /// <summary>Mines until the chain has this many blocks.</summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The number is not above 0, the delay is negative or not below the interval, or the power is
    /// negative or far from what the difficulty suits.
    /// </exception>
    public MiningHistory Run(int blocks, ulong seed = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(blocks);
        ArgumentOutOfRangeException.ThrowIfLessThan(Delay, TimeSpan.Zero);
        if (Delay >= Interval)
            throw CreateRangeError(
                nameof(Interval), "A chain can't grow faster than blocks travel: raise the Interval.");

        var random = new Rng(seed);
        List<TimeSpan> blockTimes = [TimeSpan.Zero];
        var now = TimeSpan.Zero;
        var staleCount = 0;

        // The difficulty is the mean number of seconds in which a power of 1 finds a block. The
        // work during the delay after each block is wasted, so only the rest of an interval counts.
        var difficulty = (Interval - Delay).TotalSeconds;
        while (blockTimes.Count <= blocks)
        {
            var workDuringDelay = Power(now) * Delay.TotalSeconds;
            if (workDuringDelay > MaxStaleBlocksPerHeight * difficulty)
                throw CreateRangeError(nameof(Power), "Nearly all blocks are stale: let the Power grow more slowly.");

            var work = difficulty * random.NextExponential(1);
            now = ComputeFinishTime(work, now);
            if (now < blockTimes[^1] + Delay)
            {
                // This miner has not heard of the newest block, and has built on its parent.
                staleCount++;
                continue;
            }

            blockTimes.Add(now);
            var height = blockTimes.Count - 1;
            if (height % RetargetInterval != 0) continue;

            var intendedTime = Interval * RetargetInterval;
            var actualTime = now - blockTimes[height - RetargetInterval];

            // As in Bitcoin, the difficulty changes by at most a factor of 4 at once.
            difficulty *= Math.Clamp(intendedTime / actualTime, min: 0.25, max: 4);
        }

        return new MiningHistory(this, blockTimes, staleCount);
    }

    /// <summary>
    /// The time at which the miners have done this much work, in seconds at power 1. The power may
    /// change meanwhile, so it is read again after each interval.
    /// </summary>
    private TimeSpan ComputeFinishTime(double work, TimeSpan now)
    {
        for (var step = 0; step < MaxIntervalsPerBlock; step++)
        {
            var power = Power(now);
            ArgumentOutOfRangeException.ThrowIfNegative(power);
            if (work < power * Interval.TotalSeconds) return now + TimeSpan.FromSeconds(work / power);
            work -= power * Interval.TotalSeconds;
            now += Interval;
        }

        throw CreateRangeError(
            nameof(Power), $"No block is found in {MaxIntervalsPerBlock:N0} intervals: give the miners more Power.");
    }

    private static ArgumentOutOfRangeException CreateRangeError(string setting, string sentence) =>
        new(setting, sentence);
}
