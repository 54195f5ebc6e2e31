using System.Runtime.CompilerServices;

namespace Workbook.Ethereum;

/// <summary>Multiplication, division and powers.</summary>
public readonly partial struct UInt256
{
    /// <summary>The multiplicative inverse of 3 modulo 2²⁵⁶.</summary>
    private static readonly UInt256 Third = new(
        0xaaaaaaaaaaaaaaab, 0xaaaaaaaaaaaaaaaa, 0xaaaaaaaaaaaaaaaa, 0xaaaaaaaaaaaaaaaa);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static UInt256 operator *(in UInt256 a, in UInt256 b)
    {
        if ((a.W1 | a.W2 | a.W3 | b.W1 | b.W2 | b.W3) == 0)
        {
            var high = Math.BigMul(a.W0, b.W0, out var low);
            return new(low, high);
        }

        return Product(a, b);
    }

    /// <summary>The product's lowest 256 bits.</summary>
    private static UInt256 Product(in UInt256 a, in UInt256 b)
    {
        ulong carry = 0;
        var w0 = Add(a.W0, b.W0, 0, ref carry);
        var w1 = Add(a.W0, b.W1, 0, ref carry);
        var w2 = Add(a.W0, b.W2, 0, ref carry);
        var w3 = (a.W0 * b.W3) + carry;
        carry = 0;
        w1 = Add(a.W1, b.W0, w1, ref carry);
        w2 = Add(a.W1, b.W1, w2, ref carry);
        w3 += (a.W1 * b.W2) + carry;
        carry = 0;
        w2 = Add(a.W2, b.W0, w2, ref carry);
        w3 += (a.W2 * b.W1) + carry + (a.W3 * b.W0);
        return new(w0, w1, w2, w3);
    }

    /// <summary>The quotient rounded down; 0 when <paramref name="b"/> is 0.</summary>
    public static UInt256 operator /(in UInt256 a, in UInt256 b) => DivRem(a, b).Quotient;

    /// <summary>The remainder; 0 when <paramref name="b"/> is 0.</summary>
    public static UInt256 operator %(in UInt256 a, in UInt256 b) => DivRem(a, b).Remainder;

    /// <summary>
    /// The quotient and the remainder; both are 0 when <paramref name="b"/> is 0.
    /// </summary>
    public static (UInt256 Quotient, UInt256 Remainder) DivRem(in UInt256 a, in UInt256 b)
    {
        if (a < b || b.IsZero) return (default, b.IsZero ? default : a);
        if ((a.W1 | a.W2 | a.W3) == 0) return (new(a.W0 / b.W0), new(a.W0 % b.W0));
        Span<ulong> all = [a.W0, a.W1, a.W2, a.W3, 0];
        Span<ulong> quotient = stackalloc ulong[4];
        quotient.Clear();
        var remainder = Divide(all, b, quotient);
        return (new(quotient[0], quotient[1], quotient[2], quotient[3]), remainder);
    }

    /// <summary>
    /// Signed division in two's complement, rounded towards 0; −2²⁵⁵ / −1 stays −2²⁵⁵.
    /// </summary>
    internal static UInt256 DivideSigned(in UInt256 a, in UInt256 b)
    {
        var quotient = Absolute(a) / Absolute(b);
        return a.IsNegative != b.IsNegative ? Negate(quotient) : quotient;
    }

    /// <summary>The remainder of signed division, with the sign of <paramref name="a"/>.</summary>
    internal static UInt256 RemainderSigned(in UInt256 a, in UInt256 b)
    {
        var remainder = Absolute(a) % Absolute(b);
        return a.IsNegative ? Negate(remainder) : remainder;
    }

    /// <summary>(a + b) modulo m, where the sum may have 257 bits; 0 when m is 0.</summary>
    public static UInt256 AddMod(in UInt256 a, in UInt256 b, in UInt256 m)
    {
        if (m.IsZero) return default;
        var sum = a + b;
        if (a < m && b < m) return sum < a || sum >= m ? sum - m : sum;
        return Divide([sum.W0, sum.W1, sum.W2, sum.W3, sum < a ? 1UL : 0, 0], m, stackalloc ulong[5]);
    }

    /// <summary>(a · b) modulo m, where the product may have 512 bits; 0 when m is 0.</summary>
    public static UInt256 MultiplyMod(in UInt256 a, in UInt256 b, in UInt256 m)
    {
        if (m.IsZero) return default;
        Span<ulong> product = stackalloc ulong[9];
        ulong carry = 0;
        product[0] = Add(a.W0, b.W0, 0, ref carry);
        product[1] = Add(a.W0, b.W1, 0, ref carry);
        product[2] = Add(a.W0, b.W2, 0, ref carry);
        product[3] = Add(a.W0, b.W3, 0, ref carry);
        product[4] = carry;
        Row(product[1..], a.W1, b);
        Row(product[2..], a.W2, b);
        Row(product[3..], a.W3, b);
        product[8] = 0;
        return Divide(product, m, stackalloc ulong[8]);
    }

    /// <summary>
    /// The power modulo 2²⁵⁶. An even number's is 0 from the exponent 256 on. An odd number's
    /// 2⁶⁴-th power is 1 + u with u a multiple of 2⁶⁶, so that u⁴ is 0, and (1 + u)ᵐ has four terms
    /// only: all bits of the exponent above 64 cost a few multiplications.
    /// </summary>
    public static UInt256 Pow(in UInt256 number, in UInt256 exponent)
    {
        if ((number.W0 & 1) == 0 && exponent.BitLength > 8) return default;
        var (result, square, bits) = (new UInt256(1), number, exponent.BitLength);
        for (var bit = 0; bit < Math.Min(bits, 64); bit++)
        {
            if (((exponent.W0 >> bit) & 1) != 0) result = Product(result, square);
            if (bit + 1 < bits) square = Product(square, square);
        }

        if (bits <= 64) return result;
        var (u, m) = (square - 1, new UInt256(exponent.W1, exponent.W2, exponent.W3));
        var second = Product(m, m - 1) >> 1;
        var third = Product(Product(second, m - 2), Third);
        return Product(result, Product(u, m + Product(u, second + Product(u, third))) + 1);
    }

    private static UInt256 Absolute(in UInt256 a) => a.IsNegative ? Negate(a) : a;

    /// <summary>
    /// a · b + c + carry, which fits into 128 bits: the lower half, and the upper one as the new
    /// carry.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Add(ulong a, ulong b, ulong c, ref ulong carry)
    {
        var high = Math.BigMul(a, b, out var low);
        low += c;
        high += low < c ? 1UL : 0;
        low += carry;
        carry = high + (low < carry ? 1UL : 0);
        return low;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Row(Span<ulong> sum, ulong a, in UInt256 b)
    {
        ulong carry = 0;
        sum[0] = Add(a, b.W0, sum[0], ref carry);
        sum[1] = Add(a, b.W1, sum[1], ref carry);
        sum[2] = Add(a, b.W2, sum[2], ref carry);
        sum[3] = Add(a, b.W3, sum[3], ref carry);
        sum[4] = carry;
    }
}
