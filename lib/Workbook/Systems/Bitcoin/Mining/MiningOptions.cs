namespace Workbook.Bitcoin;

/// <summary>
/// A miner's settings: its range of nonces, its threads and its vector width.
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

    internal MiningOptions ValidateAndResolve()
    {
        if (Threads is < 1)
            throw new ArgumentException(
                $"A miner cannot work on {Threads} cores; give 1 or more, or nothing for all of them.");
        return this with { Path = MiningPaths.Resolve(Path) };
    }
}
