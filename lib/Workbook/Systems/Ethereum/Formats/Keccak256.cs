using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Workbook.Ethereum;

/// <summary>
/// Ethereum's hash function. Ethereum chose it before SHA-3 was final, so it differs from .NET's
/// <c>SHA3_256</c>: the padding begins with 01, not 06.
/// </summary>
public static class Keccak256
{
    private const int Rate = 136;

    private static readonly ulong[] RoundConstants =
    [
        0x1, 0x8082, 0x800000000000808a, 0x8000000080008000, 0x808b, 0x80000001, 0x8000000080008081, 0x8000000000008009,
        0x8a, 0x88, 0x80008009, 0x8000000a, 0x8000808b, 0x800000000000008b, 0x8000000000008089, 0x8000000000008003,
        0x8000000000008002, 0x8000000000000080, 0x800a, 0x800000008000000a, 0x8000000080008081, 0x8000000000008080,
        0x80000001, 0x8000000080008008,
    ];

    // The steps π and ρ: the next position of each word, and the number of bits by which it
    // rotates.
    private static ReadOnlySpan<byte> Places =>
        [10, 7, 11, 17, 18, 3, 5, 16, 8, 21, 24, 4, 15, 23, 19, 13, 12, 2, 20, 14, 22, 9, 6, 1];

    private static ReadOnlySpan<byte> Turns =>
        [1, 3, 6, 10, 15, 21, 28, 36, 45, 55, 2, 14, 27, 41, 56, 8, 25, 43, 62, 18, 39, 61, 20, 44];

    /// <summary>
    /// The hash of zero bytes, which is the code hash of an account without code.
    /// </summary>
    public static UInt256 Empty { get; } = Hash([]);

    /// <summary>The hash of some bytes, as a number.</summary>
    public static UInt256 Hash(ReadOnlySpan<byte> bytes)
    {
        Span<ulong> state = stackalloc ulong[25];
        state.Clear();
        for (; bytes.Length >= Rate; bytes = bytes[Rate..]) Absorb(state, bytes);
        Span<byte> last = stackalloc byte[Rate];
        last.Clear();
        bytes.CopyTo(last);
        last[bytes.Length] = 1;
        last[^1] |= 0x80;
        Absorb(state, last);
        return UInt256.ReadWord(MemoryMarshal.AsBytes(state));
    }

    /// <summary>The hash of a text's UTF-8 bytes.</summary>
    public static UInt256 Hash(string text) => Hash(Encoding.UTF8.GetBytes(text));

    private static void Absorb(Span<ulong> state, ReadOnlySpan<byte> block)
    {
        for (var at = 0; at < Rate / 8; at++)
            state[at] ^= System.Buffers.Binary.BinaryPrimitives.ReadUInt64LittleEndian(block[(8 * at)..]);
        foreach (var constant in RoundConstants)
        {
            Round(state);
            state[0] ^= constant;
        }
    }

    // A trie calls this millions of times, often before the runtime has noticed that it is hot.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Round(Span<ulong> a)
    {
        var (c0, c1, c2) = (a[0] ^ a[5] ^ a[10] ^ a[15] ^ a[20], a[1] ^ a[6] ^ a[11] ^ a[16] ^ a[21],
            a[2] ^ a[7] ^ a[12] ^ a[17] ^ a[22]);
        var (c3, c4) = (a[3] ^ a[8] ^ a[13] ^ a[18] ^ a[23], a[4] ^ a[9] ^ a[14] ^ a[19] ^ a[24]);
        var (d0, d1, d2) = (c4 ^ BitOperations.RotateLeft(c1, 1), c0 ^ BitOperations.RotateLeft(c2, 1),
            c1 ^ BitOperations.RotateLeft(c3, 1));
        var (d3, d4) = (c2 ^ BitOperations.RotateLeft(c4, 1), c3 ^ BitOperations.RotateLeft(c0, 1));
        for (var row = 0; row < 25; row += 5)
        {
            a[row] ^= d0;
            a[row + 1] ^= d1;
            a[row + 2] ^= d2;
            a[row + 3] ^= d3;
            a[row + 4] ^= d4;
        }

        var moved = a[1];
        for (var step = 0; step < 24; step++)
        {
            var place = Places[step];
            (a[place], moved) = (BitOperations.RotateLeft(moved, Turns[step]), a[place]);
        }

        for (var row = 0; row < 25; row += 5)
        {
            var (r0, r1, r2, r3, r4) = (a[row], a[row + 1], a[row + 2], a[row + 3], a[row + 4]);
            a[row] = r0 ^ (~r1 & r2);
            a[row + 1] = r1 ^ (~r2 & r3);
            a[row + 2] = r2 ^ (~r3 & r4);
            a[row + 3] = r3 ^ (~r4 & r0);
            a[row + 4] = r4 ^ (~r0 & r1);
        }
    }
}
