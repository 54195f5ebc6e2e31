using System.Numerics;
using System.Runtime.CompilerServices;

namespace Workbook.Ethereum;

/// <summary>Long division.</summary>
public readonly partial struct UInt256
{
    /// <summary>Knuth's algorithm D (TAOCP 4.3.1), with digits of 64 bits.</summary>
    /// <param name="a">
    /// The dividend, lowest digit first, followed by a 0. It is overwritten.
    /// </param>
    /// <param name="b">The divisor, not 0.</param>
    /// <param name="quotient">
    /// Receives the quotient. It has one digit less than <paramref name="a"/>.
    /// </param>
    /// <returns>The remainder.</returns>
    private static UInt256 Divide(Span<ulong> a, in UInt256 b, Span<ulong> quotient)
    {
        var shift = BitOperations.LeadingZeroCount(b.W3 != 0 ? b.W3 : b.W2 != 0 ? b.W2 : b.W1 != 0 ? b.W1 : b.W0);
        var size = b.W3 != 0 ? 4 : b.W2 != 0 ? 3 : b.W1 != 0 ? 2 : 1;
        var shifted = b << shift;
        ReadOnlySpan<ulong> divisor = [shifted.W0, shifted.W1, shifted.W2, shifted.W3];
        divisor = divisor[..size];
        if (shift > 0)
        {
            for (var at = a.Length - 1; at > 0; at--) a[at] = (a[at] << shift) | (a[at - 1] >> (64 - shift));
            a[0] <<= shift;
        }

        var top = divisor[^1];
        var reciprocal = Reciprocal(top);
        for (var at = a.Length - 1 - size; at >= 0; at--)
        {
            var part = a.Slice(at, size + 1);
            if (part[size] == 0 && part[size - 1] < top) continue;
            var digit = Digit(part, divisor, reciprocal);
            if (Subtract(part, divisor, digit))
            {
                digit--;
                AddBack(part, divisor);
            }

            quotient[at] = digit;
        }

        return new UInt256(a[0], size > 1 ? a[1] : 0, size > 2 ? a[2] : 0, size > 3 ? a[3] : 0) >> shift;
    }

    /// <summary>The next digit of the quotient, or one more than that.</summary>
    private static ulong Digit(ReadOnlySpan<ulong> part, ReadOnlySpan<ulong> divisor, ulong reciprocal)
    {
        var (size, top) = (divisor.Length, divisor[^1]);
        if (part[size] >= top) return ulong.MaxValue;
        var digit = Divide(part[size], part[size - 1], top, reciprocal, out var rest);
        if (size == 1) return digit;
        while (true)
        {
            var high = Math.BigMul(digit, divisor[size - 2], out var low);
            if (high < rest || (high == rest && low <= part[size - 2])) return digit;
            digit--;
            rest += top;
            if (rest < top) return digit;
        }
    }

    /// <summary>Subtracts digit × divisor, and returns true if the result is negative.</summary>
    private static bool Subtract(Span<ulong> part, ReadOnlySpan<ulong> divisor, ulong digit)
    {
        ulong carry = 0;
        for (var at = 0; at < divisor.Length; at++)
        {
            var product = Add(digit, divisor[at], 0, ref carry);
            carry += part[at] < product ? 1UL : 0;
            part[at] -= product;
        }

        var isTooMuch = part[divisor.Length] < carry;
        part[divisor.Length] -= carry;
        return isTooMuch;
    }

    private static void AddBack(Span<ulong> part, ReadOnlySpan<ulong> divisor)
    {
        ulong carry = 0;
        for (var at = 0; at < divisor.Length; at++) part[at] = Add(divisor[at], 1, part[at], ref carry);
        part[divisor.Length] += carry;
    }

    /// <summary>
    /// ⌊(2¹²⁸ − 1) / d⌋ − 2⁶⁴ for a d with its highest bit set, by Newton's steps (Möller and
    /// Granlund 2011, algorithm 3).
    /// </summary>
    private static ulong Reciprocal(ulong d)
    {
        var d40 = (d >> 24) + 1;
        var v0 = ((1UL << 19) - (3UL << 8)) / (d >> 55);
        var v1 = (v0 << 11) - ((v0 * v0 * d40) >> 40) - 1;
        var v2 = (v1 << 13) + ((v1 * ((1UL << 60) - (v1 * d40))) >> 47);
        var e = ((v2 >> 1) & (0 - (d & 1))) - (v2 * ((d >> 1) + (d & 1)));
        var v3 = (v2 << 31) + (Math.BigMul(v2, e, out _) >> 1);
        var high = Math.BigMul(v3, d, out var low);
        return v3 - (high + d + (low + d < low ? 1UL : 0));
    }

    /// <summary>
    /// Divides 128 bits by 64 without a division instruction (Möller and Granlund, algorithm 4).
    /// The upper half must be below the divisor.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Divide(ulong high, ulong low, ulong d, ulong reciprocal, out ulong rest)
    {
        var quotient = Math.BigMul(reciprocal, high, out var fraction);
        fraction += low;
        quotient += high + (fraction < low ? 1UL : 0) + 1;
        rest = low - (quotient * d);
        if (rest > fraction)
        {
            quotient--;
            rest += d;
        }

        if (rest >= d)
        {
            quotient++;
            rest -= d;
        }

        return quotient;
    }
}
