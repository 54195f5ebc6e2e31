using System.Numerics;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// The number that a block's hash must not exceed, packed into four bytes of the header ("nBits").
/// It is a base-256 floating-point number: the first byte is the target's length in bytes, and the
/// other three are its leading digits.
/// </summary>
/// <remarks>
/// We don't use NBitcoin's <c>Target</c>, because it accepts invalid values: <c>0x1d80ffff</c> is
/// negative, and <c>0xff123456</c> is too large.
/// </remarks>
/// <param name="Bits">The four bytes as a number: <c>0x1d00ffff</c> in the first block.</param>
[TypeFormatterSource]
public readonly record struct CompactTarget(uint Bits) : IDisplay
{
    private const int MantissaBytes = 3;
    private const uint MantissaMask = 0x7fffff;
    private const uint SignBit = 0x800000;

    /// <summary>About 2^255 hashes.</summary>
    private const double MaxWork = 5.8e76;

    private static readonly BigInteger PossibleHashCount = BigInteger.One << 256;

    /// <summary>
    /// The easiest target of the main network, that of the first block: its difficulty is 1.
    /// </summary>
    public static CompactTarget DifficultyOne { get; } = new(0x1d00ffff);

    /// <summary>The target of the regression test network: every second hash meets it.</summary>
    public static CompactTarget Easiest { get; } = new(0x207fffff);

    /// <summary>Whether this is a target at all: above zero and within 256 bits.</summary>
    public bool IsValid => Fault is null;

    /// <summary>The largest hash that is good enough.</summary>
    /// <exception cref="BitcoinException">The four bytes stand for zero, for a negative number or
    /// for one beyond 256 bits.</exception>
    public BigInteger Target
    {
        get
        {
            if (Fault is { } fault)
                throw new BitcoinException(BitcoinError.BadTarget, $"{this} is not a target: it encodes {fault}.");
            if (Exponent <= MantissaBytes) return Mantissa;
            return (BigInteger)Mantissa << (8 * (Exponent - MantissaBytes));
        }
    }

    /// <summary>The expected number of hashes to meet the target: 2^256 / (target + 1).</summary>
    /// <exception cref="BitcoinException">The target is not valid.</exception>
    public BigInteger Work => PossibleHashCount / (Target + 1);

    /// <summary>How many times harder this target is than that of Bitcoin's first block.</summary>
    /// <exception cref="BitcoinException">The target is not valid.</exception>
    public double Difficulty => (double)DifficultyOne.Target / (double)Target;

    private int Exponent => (int)(Bits >> 24);

    /// <summary>The leading digits. A target of fewer than three bytes loses the others.</summary>
    private uint Mantissa
    {
        get
        {
            var droppedBytes = Math.Max(0, MantissaBytes - Exponent);
            return (Bits & MantissaMask) >> (8 * droppedBytes);
        }
    }

    /// <summary>The invalid value that the bits stand for, in words; null for a target.</summary>
    private string? Fault
    {
        get
        {
            if (Mantissa == 0) return "zero";
            if ((Bits & SignBit) != 0) return "a negative number";

            var leadingZeroBytes = Mantissa switch
            {
                <= 0xff => 2,
                <= 0xffff => 1,
                _ => 0,
            };
            return Exponent - leadingZeroBytes > Hash256.Size ? "a number beyond 256 bits" : null;
        }
    }

    /// <summary>
    /// The four bytes of a target. Only its three highest bytes fit, so what is read back may be a
    /// little less.
    /// </summary>
    /// <exception cref="BitcoinException">The target is not above zero and below 2^256.</exception>
    public static CompactTarget Of(BigInteger target)
    {
        if (target.Sign <= 0 || target >= PossibleHashCount)
            throw new BitcoinException(BitcoinError.BadTarget, "A target is above zero and below 2^256.");
        var exponent = target.GetByteCount(isUnsigned: true);
        var mantissa = exponent <= MantissaBytes
            ? (uint)target << (8 * (MantissaBytes - exponent))
            : (uint)(target >> (8 * (exponent - MantissaBytes)));

        // The highest bit would be read as a minus sign, so put a zero byte in front of it.
        if ((mantissa & SignBit) != 0)
        {
            mantissa >>= 8;
            exponent++;
        }

        return new CompactTarget(((uint)exponent << 24) | mantissa);
    }

    /// <summary>The target that takes this many hashes on average.</summary>
    /// <param name="hashes">Hashes for one block, 1 to 2^255.</param>
    public static CompactTarget ForWork(double hashes)
    {
        if (hashes is not (>= 1 and <= MaxWork))
            throw new ArgumentException(
                $"A block cannot need {hashes} hashes; give a number from 1 to 2^255.", nameof(hashes));

        var winningHashes = (BigInteger)((double)PossibleHashCount / hashes);
        return Of(BigInteger.Clamp(winningHashes - 1, min: 1, max: PossibleHashCount - 1));
    }

    /// <summary>
    /// Whether a block with this hash has its proof of work; never when this is no target.
    /// </summary>
    public bool IsMetBy(Hash256 hash) => IsValid && hash.ToNumber() <= Target;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The four bytes in hexadecimal: <c>1d00ffff</c>.</summary>
    public override string ToString() => $"{Bits:x8}";
}
