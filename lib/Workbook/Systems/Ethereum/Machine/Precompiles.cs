using System.Numerics;
using System.Security.Cryptography;
using Workbook.Crypto;

namespace Workbook.Ethereum;

/// <summary>
/// A contract that is built into every node, because it would be too slow as an EVM program.
/// </summary>
/// <param name="ComputeGas">Computes the gas for an input.</param>
/// <param name="Run">Computes the output, or null if the call halts.</param>
internal sealed record Precompile(Func<byte[], long> ComputeGas, Func<byte[], byte[]?> Run);

/// <summary>
/// The contracts at addresses 1 to 9. The tenth, about blobs, is left out: it halts.
/// </summary>
internal static class Precompiles
{
    /// <summary>
    /// In the order of their addresses. Most have a fixed price in gas, plus a price per word of
    /// input, or per 192-byte pair of points.
    /// </summary>
    private static readonly Precompile[] All =
    [
        new(_ => 3000, RecoverSigner),
        new(input => 60 + (12 * CountWords(input)), SHA256.HashData),
        new(input => 600 + (120 * CountWords(input)), HashWithRipemd160),
        // The identity function.
        new(input => 15 + (3 * CountWords(input)), input => [.. input]),
        new(ModularPower.ComputeGas, ModularPower.Run),
        new(_ => 150, AltBn128.Add),
        new(_ => 6000, AltBn128.Multiply),
        new(input => 45_000 + (34_000L * (input.Length / 192)), AltBn128.CheckPairing),
        new(Blake2.ComputeGas, Blake2.Run),
        // The check of a blob's proof, which always halts here.
        new(_ => 50_000, _ => null),
    ];

    /// <summary>The number of precompiles.</summary>
    public static int Count => All.Length;

    public static Precompile? Find(Address address)
    {
        var number = address.Word;
        if (number.IsZero || number > All.Length) return null;
        return All[(int)number.W0 - 1];
    }

    /// <summary>Copies bytes, and cuts them off or adds zeros to reach a length.</summary>
    public static byte[] PadRight(byte[] input, int length)
    {
        var padded = new byte[length];
        input.AsSpan(0, Math.Min(length, input.Length)).CopyTo(padded);
        return padded;
    }

    private static long CountWords(byte[] input) => (input.Length + 31L) / 32;

    /// <summary>Leading zeros extend the hash's 20 bytes to a word.</summary>
    private static byte[] HashWithRipemd160(byte[] input) => [.. new byte[12], .. Ripemd160.HashData(input)];

    /// <summary>
    /// Recovers the address that made a signature. The input is hash, v (27 or 28), r and s, 32
    /// bytes each.
    /// </summary>
    private static byte[] RecoverSigner(byte[] input)
    {
        var words = PadRight(input, 128);
        var v = UInt256.ReadWord(words.AsSpan(32));
        if (v != 27 && v != 28) return [];
        try
        {
            var hash = words.AsSpan(0, 32);
            var signature = EcdsaSignature.ParseCompact(words.AsSpan(64, 64));
            var recoveryId = (int)v.W0 - 27;
            var key = PublicKey.Recover(hash, signature, recoveryId);
            return Address.Of(key).Word.ToBytes();
        }
        catch (KeyException)
        {
            return [];
        }
    }
}

/// <summary>bᵉ modulo m, of any size (EIP-198), at the price of EIP-2565.</summary>
internal static class ModularPower
{
    /// <summary>Larger numbers cost more than a block's gas.</summary>
    private const int MaxNumberSize = 1 << 26;

    /// <summary>The input begins with the sizes of b, e and m. The numbers follow.</summary>
    private const int HeaderSize = 3 * 32;
    private const int MinGas = 200;

    public static long ComputeGas(byte[] input)
    {
        var (baseSize, exponentSize, modulusSize) = ReadSizes(input);
        var operandSize = BigInteger.Max(baseSize, modulusSize);
        if (operandSize > MaxNumberSize) return long.MaxValue;
        if (!modulusSize.IsZero && exponentSize > MaxNumberSize) return long.MaxValue;

        // Each bit of the exponent needs a round. Only its first word is read for the estimate.
        var headSize = (int)BigInteger.Min(exponentSize, 32);
        var exponentHead = baseSize > input.Length
            ? UInt256.Zero
            : UInt256.Read(ReadBytes(input, HeaderSize + (long)baseSize, headSize));
        var headBits = Math.Max(0, exponentHead.BitLength - 1);
        var tailBits = 8 * (exponentSize - headSize);
        var rounds = BigInteger.Max(1, headBits + tailBits);

        // EIP-2565 prices a round as a schoolbook multiplication of 8-byte words, divided by 3.
        var words = (operandSize + 7) / 8;
        return (long)BigInteger.Clamp(words * words * rounds / 3, MinGas, long.MaxValue);
    }

    public static byte[] Run(byte[] input)
    {
        var (baseSize, exponentSize, modulusSize) = ReadSizes(input);
        if (modulusSize.IsZero) return [];

        // The casts are safe, because ComputeGas makes sizes above MaxNumberSize unaffordable.
        var exponentOffset = HeaderSize + (long)baseSize;
        var size = (int)modulusSize;
        var modulus = ReadNumber(input, exponentOffset + (long)exponentSize, size);
        if (modulus.IsZero) return new byte[size];

        var baseNumber = ReadNumber(input, HeaderSize, (int)baseSize);
        var exponent = ReadNumber(input, exponentOffset, (int)exponentSize);
        var result = BigInteger.ModPow(baseNumber, exponent, modulus);
        var bytes = result.ToByteArray(isUnsigned: true, isBigEndian: true);
        return result.IsZero ? new byte[size] : [.. new byte[size - bytes.Length], .. bytes];
    }

    private static (BigInteger Base, BigInteger Exponent, BigInteger Modulus) ReadSizes(byte[] input)
    {
        var sizes = Precompiles.PadRight(input, HeaderSize);
        return (UInt256.ReadWord(sizes), UInt256.ReadWord(sizes.AsSpan(32)), UInt256.ReadWord(sizes.AsSpan(64)));
    }

    private static BigInteger ReadNumber(byte[] input, long offset, int size) =>
        new(ReadBytes(input, offset, size), isUnsigned: true, isBigEndian: true);

    /// <summary>Bytes of the input, with zeros beyond its end.</summary>
    private static byte[] ReadBytes(byte[] input, long offset, int size) =>
        Precompiles.PadRight(offset < input.Length ? input[(int)offset..] : [], size);
}

/// <summary>
/// The inner function of the hash BLAKE2b (RFC 7693, §3.2), with as many rounds as are paid for
/// (EIP-152).
/// </summary>
internal static class Blake2
{
    private const int InputSize = 213;

    private static readonly byte[][] MessageSchedule =
    [
        [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15], [14, 10, 4, 8, 9, 15, 13, 6, 1, 12, 0, 2, 11, 7, 5, 3],
        [11, 8, 12, 0, 5, 2, 15, 13, 10, 14, 3, 6, 7, 1, 9, 4], [7, 9, 3, 1, 13, 12, 11, 14, 2, 6, 5, 10, 4, 0, 15, 8],
        [9, 0, 5, 7, 2, 4, 10, 15, 14, 1, 11, 12, 6, 8, 3, 13], [2, 12, 6, 10, 0, 11, 8, 3, 4, 13, 7, 5, 15, 14, 1, 9],
        [12, 5, 1, 15, 14, 13, 4, 10, 0, 7, 6, 3, 9, 2, 8, 11], [13, 11, 7, 14, 12, 1, 3, 9, 5, 0, 15, 4, 8, 6, 2, 10],
        [6, 15, 14, 9, 11, 3, 0, 8, 12, 2, 13, 7, 1, 4, 10, 5], [10, 2, 8, 4, 7, 6, 1, 5, 15, 11, 9, 14, 3, 12, 13, 0],
    ];

    private static readonly ulong[] InitializationVector =
    [
        0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
        0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
    ];

    /// <summary>Each round costs one gas.</summary>
    public static long ComputeGas(byte[] input) => ReadRounds(input);

    private static long ReadRounds(byte[] input) =>
        input.Length == InputSize ? System.Buffers.Binary.BinaryPrimitives.ReadUInt32BigEndian(input) : 0;

    /// <summary>
    /// The input has the rounds (4 bytes), the state (8 words), a block (16 words), two counters,
    /// and a flag for the last block. Each round mixes the block into v, a matrix of 4 × 4 words:
    /// first along its columns, and then along its diagonals.
    /// </summary>
    public static byte[]? Run(byte[] input)
    {
        if (input.Length != InputSize || input[^1] > 1) return null;
        var words = new ulong[26];
        Buffer.BlockCopy(input, 4, words, 0, 8 * words.Length);
        var state = words[..8];
        var block = words[8..24];

        ulong[] v = [.. state, .. InitializationVector];
        v[12] ^= words[24];
        v[13] ^= words[25];
        if (input[^1] == 1) v[14] = ~v[14];

        var rounds = ReadRounds(input);
        for (long round = 0; round < rounds; round++)
        {
            var order = MessageSchedule[round % 10];
            Mix(v, 0, 4, 8, 12, block[order[0]], block[order[1]]);
            Mix(v, 1, 5, 9, 13, block[order[2]], block[order[3]]);
            Mix(v, 2, 6, 10, 14, block[order[4]], block[order[5]]);
            Mix(v, 3, 7, 11, 15, block[order[6]], block[order[7]]);

            Mix(v, 0, 5, 10, 15, block[order[8]], block[order[9]]);
            Mix(v, 1, 6, 11, 12, block[order[10]], block[order[11]]);
            Mix(v, 2, 7, 8, 13, block[order[12]], block[order[13]]);
            Mix(v, 3, 4, 9, 14, block[order[14]], block[order[15]]);
        }

        for (var index = 0; index < 8; index++) state[index] ^= v[index] ^ v[index + 8];
        var output = new byte[64];
        Buffer.BlockCopy(state, 0, output, 0, output.Length);
        return output;
    }

    /// <summary>The function G of RFC 7693, §3.1, with the RFC's names.</summary>
    private static void Mix(ulong[] v, int a, int b, int c, int d, ulong x, ulong y)
    {
        v[a] += v[b] + x;
        v[d] = BitOperations.RotateRight(v[d] ^ v[a], 32);
        v[c] += v[d];
        v[b] = BitOperations.RotateRight(v[b] ^ v[c], 24);
        v[a] += v[b] + y;
        v[d] = BitOperations.RotateRight(v[d] ^ v[a], 16);
        v[c] += v[d];
        v[b] = BitOperations.RotateRight(v[b] ^ v[c], 63);
    }
}
