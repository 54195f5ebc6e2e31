using System.Buffers.Binary;
using System.Numerics;

namespace Workbook.Bitcoin;

/// <summary>
/// The number that a hash must not exceed, as eight 32-bit words, the most significant first.
/// </summary>
internal sealed class TargetWords
{
    private readonly uint[] _words = new uint[Sha256.DigestWords];

    private TargetWords()
    {
    }

    /// <summary>
    /// The highest word. A hash whose own highest word is above it need not be looked at any
    /// further.
    /// </summary>
    public uint HighestWord => _words[0];

    /// <summary>The probability that one hash meets the target.</summary>
    public double Chance { get; private init; }

    /// <summary>The target whose number is given.</summary>
    /// <exception cref="ArgumentException">The number is not above 0, or has more than 256
    /// bits.</exception>
    public static TargetWords Of(BigInteger target)
    {
        if (target.Sign <= 0)
            throw new ArgumentException(
                "No hash can be below a target of 0; give a target of at least 1.", nameof(target));
        if (target.GetBitLength() > 256)
            throw new ArgumentException(
                "A target has at most 256 bits; every hash is below a larger one.", nameof(target));
        Span<byte> bytes = stackalloc byte[32];
        var start = 32 - target.GetByteCount(isUnsigned: true);
        target.TryWriteBytes(bytes[start..], out _, isUnsigned: true, isBigEndian: true);

        // The chance is (target + 1) / 2^256.
        var logChance = BigInteger.Log(target + 1) - (256 * Math.Log(2));
        var result = new TargetWords { Chance = Math.Exp(logChance) };
        Sha256.ReadWords(bytes, result._words);
        return result;
    }

    /// <summary>
    /// The target of hashes that begin, as block explorers print them, with so many bits of zero.
    /// </summary>
    /// <exception cref="ArgumentException">There are not 0 to 255 bits.</exception>
    public static TargetWords ForLeadingZeroBits(int bits) => bits is >= 0 and <= 255
        ? Of((BigInteger.One << (256 - bits)) - 1)
        : throw new ArgumentException(
            $"A hash of 256 bits cannot be asked to begin with {bits} bits of zero; ask for 0 to 255.", nameof(bits));

    /// <summary>
    /// Whether a hash, eight words as SHA-256 gives them, is not above the target.
    /// </summary>
    public bool IsMetBy(ReadOnlySpan<uint> hash)
    {
        for (var index = 0; index < Sha256.DigestWords; index++)
        {
            // Bitcoin reads a hash as a little-endian number, so words and bytes are reversed.
            var word = BinaryPrimitives.ReverseEndianness(hash[7 - index]);
            if (word != _words[index]) return word < _words[index];
        }

        return true;
    }
}
