namespace Workbook.Bitcoin;

/// <summary>
/// A miner's settings: its range of nonces, its threads and its progress reports.
/// </summary>
public sealed record MiningOptions
{
    /// <summary>The nonces to try; all 2^32 by default.</summary>
    public NonceRange Range { get; init; } = NonceRange.All;

    /// <summary>
    /// The number of cores to use, 1 or more. The default is all. The result does not depend on it.
    /// </summary>
    public int? Threads { get; init; }

    /// <summary>The vector width for hashing. The result does not depend on it.</summary>
    public MiningPath Path { get; init; } = MiningPath.Widest;

    /// <summary>
    /// Receives progress reports, from one thread at a time, and a last report at the end.
    /// Optional.
    /// </summary>
    public IProgress<MiningProgress>? Progress { get; init; }

    /// <summary>
    /// The minimum time between two reports. With 0, there is one per 65,536 nonces.
    /// </summary>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromSeconds(0.25);

    internal MiningOptions Checked() => Threads is < 1
        ? throw new ArgumentException(
            $"A miner cannot work on {Threads} cores; give 1 or more, or nothing for all of them.")
        : this with { Path = MiningPaths.Resolve(Path) };
}

/// <summary>The progress of a search for a nonce.</summary>
/// <param name="Hashes">Headers hashed so far, by all cores together.</param>
/// <param name="Total">Nonces to try if none is found.</param>
/// <param name="Elapsed">Real time since the search began.</param>
/// <param name="Chance">The probability that one hash meets the target.</param>
public sealed record MiningProgress(long Hashes, long Total, TimeSpan Elapsed, double Chance)
{
    /// <summary>Headers hashed in a second.</summary>
    public double Rate => Elapsed > TimeSpan.Zero ? Hashes / Elapsed.TotalSeconds : 0;

    /// <summary>The time until all nonces are tried, at this rate.</summary>
    public TimeSpan TimeLeft => Seconds(Total - Hashes);

    /// <summary>
    /// The expected time until a nonce is found, at this rate. It does not shrink, because failed
    /// attempts say nothing about the next ones.
    /// </summary>
    public TimeSpan MeanTimeToFind => Seconds(1 / Chance);

    private TimeSpan Seconds(double hashes) =>
        hashes <= 0 ? TimeSpan.Zero
        : hashes / Rate is var seconds && seconds < TimeSpan.MaxValue.TotalSeconds / 2 ? TimeSpan.FromSeconds(seconds)
        : TimeSpan.MaxValue;
}
