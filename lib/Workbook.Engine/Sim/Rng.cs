using System.Numerics;

namespace Workbook.Sim;

/// <summary>
/// A stream of random numbers that is a function of its seed alone, on every machine and every
/// .NET: xoshiro256** (Blackman and Vigna, 2018), filled from the seed by SplitMix64.
/// </summary>
/// <remarks>
/// Each part of a run has its own stream, forked by name, so that a new draw in one part does not
/// change the numbers of the others.
/// </remarks>
public sealed class Rng
{
    /// <summary>The increment of SplitMix64: 2^64 divided by the golden ratio.</summary>
    private const ulong GoldenGamma = 0x9E3779B97F4A7C15;
    private const ulong FnvPrime = 0x100000001B3;

    private readonly ulong _seed;

    // The 256 bits of state: s[0] to s[3] in the reference code.
    private ulong _s0;
    private ulong _s1;
    private ulong _s2;
    private ulong _s3;

    public Rng(ulong seed)
    {
        _seed = seed;
        _s0 = SplitMix(ref seed);
        _s1 = SplitMix(ref seed);
        _s2 = SplitMix(ref seed);
        _s3 = SplitMix(ref seed);
    }

    /// <summary>The seed that this stream was made from.</summary>
    public ulong Seed
    {
        get
        {
            OnUsed?.Invoke();
            return _seed;
        }
    }

    /// <summary>Is called at each draw from this stream, or from one of its forks.</summary>
    internal Action? OnUsed { get; init; }

    /// <summary>
    /// A separate stream for the given name. It does not depend on earlier draws from this stream.
    /// </summary>
    public Rng Fork(string name)
    {
        var state = _seed;
        var hash = SplitMix(ref state);
        foreach (var letter in name) hash = (hash ^ letter) * FnvPrime;
        return new Rng(SplitMix(ref hash)) { OnUsed = OnUsed };
    }

    /// <summary>
    /// A separate stream for the given number. It does not depend on earlier draws from this
    /// stream.
    /// </summary>
    public Rng Fork(long number)
    {
        var mixed = _seed + GoldenGamma * (ulong)(number + 1);
        return new Rng(SplitMix(ref mixed)) { OnUsed = OnUsed };
    }

    /// <summary>64 random bits.</summary>
    public ulong NextUInt64()
    {
        OnUsed?.Invoke();
        var result = BitOperations.RotateLeft(_s1 * 5, 7) * 9;
        var shifted = _s1 << 17;
        _s2 ^= _s0;
        _s3 ^= _s1;
        _s1 ^= _s2;
        _s0 ^= _s3;
        _s2 ^= shifted;
        _s3 = BitOperations.RotateLeft(_s3, 45);
        return result;
    }

    /// <summary>A whole number from 0 to <c>maxExclusive - 1</c>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The bound is 0 or less.</exception>
    public int Next(int maxExclusive)
    {
        if (maxExclusive <= 0)
            throw new ArgumentOutOfRangeException(
                nameof(maxExclusive), maxExclusive, "Ask for at least one number to choose from.");

        // 32 random bits, read as a fraction of 2^32, scale the bound without a division.
        var fraction = NextUInt64() >> 32;
        return (int)((fraction * (ulong)maxExclusive) >> 32);
    }

    /// <summary>
    /// A whole number from <paramref name="minInclusive"/> up to, not including,
    /// <paramref name="maxExclusive"/>.
    /// </summary>
    public int Next(int minInclusive, int maxExclusive) => minInclusive + Next(maxExclusive - minInclusive);

    /// <summary>A number from 0 up to, not including, 1.</summary>
    public double NextDouble()
    {
        const int SignificandBits = 53;
        const double Step = 1.0 / (1UL << SignificandBits);
        return (NextUInt64() >> (64 - SignificandBits)) * Step;
    }

    /// <summary>True with the probability given (0 to 1).</summary>
    public bool Chance(double probability) => probability > 0 && NextDouble() < probability;

    /// <summary>A draw from the exponential distribution with the mean given.</summary>
    public double NextExponential(double mean) => -mean * Math.Log(1 - NextDouble());

    /// <summary>
    /// A number between two bounds above 0, with every order of magnitude equally likely.
    /// </summary>
    public double NextLogUniform(double min, double max) => min * Math.Pow(max / min, NextDouble());

    /// <summary>A draw from the normal distribution (Box and Muller's method).</summary>
    public double NextNormal(double mean, double deviation)
    {
        var radius = Math.Sqrt(-2 * Math.Log(1 - NextDouble()));
        var angle = 2 * Math.PI * NextDouble();
        return mean + deviation * radius * Math.Cos(angle);
    }

    /// <summary>
    /// A length of time from <paramref name="min"/> up to, not including, <paramref name="max"/>.
    /// </summary>
    public TimeSpan Next(TimeSpan min, TimeSpan max)
    {
        var share = DrawsShortTimes ? NextDouble() / 50 : NextDouble();
        return new(min.Ticks + (long)(share * (max - min).Ticks));
    }

    /// <summary>Whether lengths of time come only from the first fiftieth of their range.</summary>
    internal bool DrawsShortTimes { get; set; }

    /// <summary>Picks an item uniformly at random. The list must not be empty.</summary>
    public T Pick<T>(IReadOnlyList<T> items) => items[Next(items.Count)];

    /// <summary>Puts the items into a random order (Fisher and Yates).</summary>
    public void Shuffle<T>(Span<T> items)
    {
        for (var last = items.Length - 1; last > 0; last--)
        {
            var other = Next(last + 1);
            (items[last], items[other]) = (items[other], items[last]);
        }
    }

    private static ulong SplitMix(ref ulong state)
    {
        state += GoldenGamma;
        var mixed = state;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
