namespace Workbook.Bitcoin;

/// <summary>SHA-256's operations on several words at once, one per lane of a vector.</summary>
/// <typeparam name="TVector">A vector of 32-bit words.</typeparam>
internal interface ILanes<TVector> where TVector : unmanaged
{
    /// <summary>The number of words in a vector.</summary>
    static abstract int Count { get; }

    /// <summary>The same word in all lanes.</summary>
    static abstract TVector Broadcast(uint word);

    /// <summary>The lanes hold word, word + 1, word + 2, and so on.</summary>
    static abstract TVector CreateSequence(uint word);

    static abstract TVector Add(TVector x, TVector y);

    /// <summary>FIPS 180-4 §4.1.2: Σ0, of the rounds.</summary>
    static abstract TVector BigSigma0(TVector x);

    /// <summary>Σ1, of the rounds.</summary>
    static abstract TVector BigSigma1(TVector x);

    /// <summary>σ0, of the message schedule.</summary>
    static abstract TVector SmallSigma0(TVector x);

    /// <summary>σ1, of the message schedule.</summary>
    static abstract TVector SmallSigma1(TVector x);

    /// <summary>
    /// Ch: where <paramref name="x"/> has a 1 the bit of <paramref name="y"/>, elsewhere that of
    /// <paramref name="z"/>.
    /// </summary>
    static abstract TVector Choose(TVector x, TVector y, TVector z);

    /// <summary>Maj: the bit that at least two of the three have.</summary>
    static abstract TVector Majority(TVector x, TVector y, TVector z);

    /// <summary>Each word with its bytes in the other order.</summary>
    static abstract TVector ReverseBytes(TVector x);

    /// <summary>A mask whose bit i is set if the word in lane i is at most the limit.</summary>
    static abstract uint FindLanesAtMost(TVector x, uint limit);
}

/// <summary>
/// Functions of three bits x, y and z, for AVX-512's ternary logic instruction. Bit number 4x + 2y
/// + z of each constant is the function's result.
/// </summary>
internal static class TruthTables
{
    public const byte Choose = 0xCA;
    public const byte Majority = 0xE8;
    public const byte Xor = 0x96;
}
