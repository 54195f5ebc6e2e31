using System.Buffers.Binary;
using System.Numerics;

namespace Workbook.Bitcoin;

/// <summary>
/// SHA-256 (FIPS 180-4) word by word, so that a miner can keep what does not change from one nonce
/// to the next. The short names are the standard's: <c>a</c> to <c>h</c> are the working
/// variables, <c>t</c> is the round, and <c>t1</c> and <c>t2</c> are its temporary words.
/// </summary>
internal static class Sha256
{
    /// <summary>Rounds of one compression, and words of the message schedule.</summary>
    public const int Rounds = 64;

    public const int BlockWords = 16;
    public const int DigestWords = 8;
    public const uint DigestBits = 256;

    /// <summary>The padding is a 1 bit, zeros, and the message's length in bits.</summary>
    public const uint PaddingStart = 0x80000000;

    /// <summary>FIPS 180-4 §5.3.3: the initial hash value.</summary>
    public static ReadOnlySpan<uint> InitialState =>
    [
        0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19,
    ];

    /// <summary>FIPS 180-4 §4.2.2: the constant of each round.</summary>
    public static ReadOnlySpan<uint> K =>
    [
        0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
        0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
        0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
        0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
        0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
        0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
        0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
        0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
    ];

    /// <summary>Takes a block of 16 words into the state (FIPS 180-4 §6.2.2).</summary>
    public static void Compress(Span<uint> state, ReadOnlySpan<uint> block)
    {
        Span<uint> words = stackalloc uint[Rounds];
        block[..BlockWords].CopyTo(words);
        for (var t = BlockWords; t < Rounds; t++)
            words[t] = SmallSigma1(words[t - 2]) + words[t - 7] + SmallSigma0(words[t - 15]) + words[t - 16];

        var a = state[0];
        var b = state[1];
        var c = state[2];
        var d = state[3];
        var e = state[4];
        var f = state[5];
        var g = state[6];
        var h = state[7];
        for (var t = 0; t < Rounds; t++)
        {
            var t1 = h + BigSigma1(e) + Choose(e, f, g) + K[t] + words[t];
            var t2 = BigSigma0(a) + Majority(a, b, c);
            h = g;
            g = f;
            f = e;
            e = d + t1;
            d = c;
            c = b;
            b = a;
            a = t1 + t2;
        }

        ReadOnlySpan<uint> workingVariables = [a, b, c, d, e, f, g, h];
        for (var index = 0; index < DigestWords; index++) state[index] += workingVariables[index];
    }

    /// <summary>
    /// One round: the working variables <c>a</c> to <c>h</c> move on by one place.
    /// </summary>
    /// <param name="state">The working variables.</param>
    /// <param name="word">The round's constant and word, added.</param>
    public static void RunRound(Span<uint> state, uint word)
    {
        var a = state[0];
        var b = state[1];
        var c = state[2];
        var d = state[3];
        var e = state[4];
        var f = state[5];
        var g = state[6];
        var h = state[7];

        var t1 = h + BigSigma1(e) + Choose(e, f, g) + word;
        var t2 = BigSigma0(a) + Majority(a, b, c);
        ReadOnlySpan<uint> nextState = [t1 + t2, a, b, c, d + t1, e, f, g];
        nextState.CopyTo(state);
    }

    /// <summary>Words as SHA-256 reads them from bytes: the first byte is the highest.</summary>
    public static void ReadWords(ReadOnlySpan<byte> bytes, Span<uint> words)
    {
        for (var index = 0; index < bytes.Length / 4; index++)
            words[index] = BinaryPrimitives.ReadUInt32BigEndian(bytes[(4 * index)..]);
    }

    public static uint SmallSigma0(uint x) =>
        BitOperations.RotateRight(x, 7) ^ BitOperations.RotateRight(x, 18) ^ (x >> 3);

    public static uint SmallSigma1(uint x) =>
        BitOperations.RotateRight(x, 17) ^ BitOperations.RotateRight(x, 19) ^ (x >> 10);

    /// <summary>Ch: each bit of x chooses y's bit if it is 1, and otherwise z's.</summary>
    private static uint Choose(uint x, uint y, uint z) => z ^ (x & (y ^ z));

    /// <summary>Maj: the bit that at least two of the three have.</summary>
    private static uint Majority(uint x, uint y, uint z) => (x & y) | (z & (x | y));

    private static uint BigSigma0(uint x) =>
        BitOperations.RotateRight(x, 2) ^ BitOperations.RotateRight(x, 13) ^ BitOperations.RotateRight(x, 22);

    private static uint BigSigma1(uint x) =>
        BitOperations.RotateRight(x, 6) ^ BitOperations.RotateRight(x, 11) ^ BitOperations.RotateRight(x, 25);
}
