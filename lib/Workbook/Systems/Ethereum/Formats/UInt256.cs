using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Workbook.Ethereum;

/// <summary>
/// The EVM's word: a number from 0 to 2²⁵⁶ − 1, stored in four parts of 64 bits. Arithmetic wraps
/// around on overflow, and division by 0 gives 0.
/// </summary>
public readonly struct UInt256 : IEquatable<UInt256>, IComparable<UInt256>
{
    // The four parts, from the lowest to the highest.
    internal readonly ulong W0;
    internal readonly ulong W1;
    internal readonly ulong W2;
    internal readonly ulong W3;

    /// <summary>The multiplicative inverse of 3 modulo 2²⁵⁶.</summary>
    private static readonly UInt256 InverseOfThree = new(
        0xaaaaaaaaaaaaaaab, 0xaaaaaaaaaaaaaaaa, 0xaaaaaaaaaaaaaaaa, 0xaaaaaaaaaaaaaaaa);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal UInt256(ulong w0, ulong w1 = 0, ulong w2 = 0, ulong w3 = 0)
    {
        W0 = w0;
        W1 = w1;
        W2 = w2;
        W3 = w3;
    }

    /// <summary>0.</summary>
    public static UInt256 Zero => default;

    /// <summary>2²⁵⁶ − 1.</summary>
    public static UInt256 MaxValue => ~Zero;

    /// <summary>Whether it is 0.</summary>
    public bool IsZero => (W0 | W1 | W2 | W3) == 0;

    /// <summary>Whether it is below 0 when it is read as two's complement.</summary>
    internal bool IsNegative => (long)W3 < 0;

    /// <summary>The number of bits without leading zeros.</summary>
    internal int BitLength
    {
        get
        {
            if (W3 != 0) return 256 - BitOperations.LeadingZeroCount(W3);
            if (W2 != 0) return 192 - BitOperations.LeadingZeroCount(W2);
            if (W1 != 0) return 128 - BitOperations.LeadingZeroCount(W1);
            return 64 - BitOperations.LeadingZeroCount(W0);
        }
    }

    /// <summary>The number of bytes without leading zeros.</summary>
    internal int ByteLength => (BitLength + 7) / 8;

    public static implicit operator UInt256(ulong value) => new(value);

    public static implicit operator UInt256(int value) =>
        value >= 0
            ? new((ulong)value)
            : throw new ArgumentOutOfRangeException(nameof(value), value, "Give a number from 0 on.");

    /// <exception cref="OverflowException">It is below 0 or not below 2²⁵⁶.</exception>
    public static explicit operator UInt256(BigInteger value) => value.Sign < 0 || value.GetBitLength() > 256
        ? throw new OverflowException("The number must be from 0 to 2²⁵⁶ − 1.")
        : Read(value.ToByteArray(isUnsigned: true, isBigEndian: true));

    public static implicit operator BigInteger(in UInt256 value) =>
        new(value.ToBytes(), isUnsigned: true, isBigEndian: true);

    /// <summary>The lowest 64 bits.</summary>
    public static explicit operator ulong(in UInt256 value) => value.W0;

    /// <summary>Reads up to 32 bytes, the highest first.</summary>
    /// <exception cref="ArgumentException">There are more than 32 bytes.</exception>
    public static UInt256 Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > 32)
            throw new ArgumentException($"A word has at most 32 bytes, and these are {bytes.Length}.", nameof(bytes));
        Span<byte> word = stackalloc byte[32];
        word.Clear();
        bytes.CopyTo(word[(32 - bytes.Length)..]);
        return ReadWord(word);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static UInt256 ReadWord(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadUInt64BigEndian(bytes[24..]), BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]),
        BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]), BinaryPrimitives.ReadUInt64BigEndian(bytes));

    /// <summary>Writes all 32 bytes, the highest first.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64BigEndian(bytes[24..], W0);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[16..], W1);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], W2);
        BinaryPrimitives.WriteUInt64BigEndian(bytes, W3);
    }

    /// <summary>All 32 bytes, the highest first.</summary>
    public byte[] ToBytes()
    {
        var bytes = new byte[32];
        Write(bytes);
        return bytes;
    }

    /// <summary>The bytes without leading zeros; none for 0.</summary>
    internal byte[] ToShortBytes() => ToBytes()[(32 - ByteLength)..];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static UInt256 operator +(in UInt256 a, in UInt256 b)
    {
        // A sum has overflowed if it is smaller than one of its terms.
        var w0 = a.W0 + b.W0;
        var carry0 = w0 < b.W0 ? 1UL : 0;

        var w1 = a.W1 + b.W1;
        var carry1 = w1 < b.W1 ? 1UL : 0;
        w1 += carry0;
        carry1 |= w1 < carry0 ? 1UL : 0;

        var w2 = a.W2 + b.W2;
        var carry2 = w2 < b.W2 ? 1UL : 0;
        w2 += carry1;
        carry2 |= w2 < carry1 ? 1UL : 0;

        return new(w0, w1, w2, a.W3 + b.W3 + carry2);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static UInt256 operator -(in UInt256 a, in UInt256 b)
    {
        var borrow0 = a.W0 < b.W0 ? 1UL : 0;
        var w1 = a.W1 - b.W1;
        var borrow1 = a.W1 < b.W1 || w1 < borrow0 ? 1UL : 0;
        var w2 = a.W2 - b.W2;
        var borrow2 = a.W2 < b.W2 || w2 < borrow1 ? 1UL : 0;
        return new(a.W0 - b.W0, w1 - borrow0, w2 - borrow1, a.W3 - b.W3 - borrow2);
    }

    /// <summary>The two's complement.</summary>
    internal static UInt256 Negate(in UInt256 a) => Zero - a;

    public static UInt256 operator &(in UInt256 a, in UInt256 b) =>
        new(a.W0 & b.W0, a.W1 & b.W1, a.W2 & b.W2, a.W3 & b.W3);

    public static UInt256 operator |(in UInt256 a, in UInt256 b) =>
        new(a.W0 | b.W0, a.W1 | b.W1, a.W2 | b.W2, a.W3 | b.W3);

    public static UInt256 operator ^(in UInt256 a, in UInt256 b) =>
        new(a.W0 ^ b.W0, a.W1 ^ b.W1, a.W2 ^ b.W2, a.W3 ^ b.W3);

    public static UInt256 operator ~(in UInt256 a) => new(~a.W0, ~a.W1, ~a.W2, ~a.W3);

    /// <summary>Shifted to the left; 0 from 256 bits on.</summary>
    public static UInt256 operator <<(in UInt256 a, int bits)
    {
        if (bits >= 256) return default;
        var shifted = (bits >> 6) switch
        {
            0 => a,
            1 => new(0, a.W0, a.W1, a.W2),
            2 => new(0, 0, a.W0, a.W1),
            _ => new(0, 0, 0, a.W0),
        };

        // Whole parts have moved, so fewer than 64 bits remain.
        bits &= 63;
        if (bits == 0) return shifted;
        return new(
            shifted.W0 << bits,
            (shifted.W1 << bits) | (shifted.W0 >> (64 - bits)),
            (shifted.W2 << bits) | (shifted.W1 >> (64 - bits)),
            (shifted.W3 << bits) | (shifted.W2 >> (64 - bits)));
    }

    /// <summary>Shifted to the right; 0 from 256 bits on.</summary>
    public static UInt256 operator >>(in UInt256 a, int bits)
    {
        if (bits >= 256) return default;
        var shifted = (bits >> 6) switch
        {
            0 => a,
            1 => new(a.W1, a.W2, a.W3),
            2 => new(a.W2, a.W3),
            _ => new(a.W3),
        };

        // Whole parts have moved, so fewer than 64 bits remain.
        bits &= 63;
        if (bits == 0) return shifted;
        return new(
            (shifted.W0 >> bits) | (shifted.W1 << (64 - bits)),
            (shifted.W1 >> bits) | (shifted.W2 << (64 - bits)),
            (shifted.W2 >> bits) | (shifted.W3 << (64 - bits)),
            shifted.W3 >> bits);
    }

    /// <summary>Shifts to the right, and fills with the sign bit (SAR).</summary>
    internal static UInt256 ShiftSigned(in UInt256 a, int bits) => a.IsNegative ? ~(~a >> bits) : a >> bits;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool operator <(in UInt256 a, in UInt256 b)
    {
        if (a.W3 != b.W3) return a.W3 < b.W3;
        if (a.W2 != b.W2) return a.W2 < b.W2;
        if (a.W1 != b.W1) return a.W1 < b.W1;
        return a.W0 < b.W0;
    }

    public static bool operator >(in UInt256 a, in UInt256 b) => b < a;

    public static bool operator <=(in UInt256 a, in UInt256 b) => !(b < a);

    public static bool operator >=(in UInt256 a, in UInt256 b) => !(a < b);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool operator ==(in UInt256 a, in UInt256 b) =>
        ((a.W0 ^ b.W0) | (a.W1 ^ b.W1) | (a.W2 ^ b.W2) | (a.W3 ^ b.W3)) == 0;

    public static bool operator !=(in UInt256 a, in UInt256 b) => !(a == b);

    /// <summary>Whether it is less when both are read as two's complement.</summary>
    internal static bool IsLessSigned(in UInt256 a, in UInt256 b) =>
        a.IsNegative != b.IsNegative ? a.IsNegative : a < b;

    public bool Equals(UInt256 other) => this == other;

    public override bool Equals(object? obj) => obj is UInt256 other && this == other;

    /// <summary>
    /// A hash that is the same in every process. It mixes well, because contracts choose their own
    /// keys.
    /// </summary>
    public override int GetHashCode() => MixBits(W0 ^ MixBits(W1 ^ MixBits(W2 ^ MixBits(W3)))).GetHashCode();

    public int CompareTo(UInt256 other)
    {
        if (this < other) return -1;
        return this == other ? 0 : 1;
    }

    /// <summary>In decimal.</summary>
    public override string ToString() => ((BigInteger)this).ToString(CultureInfo.InvariantCulture);

    internal static ulong MixBits(ulong value)
    {
        value = (value ^ 0x9E3779B97F4A7C15) * 0xBF58476D1CE4E5B9;
        return value ^ (value >> 32);
    }

    // Multiplication, division and powers.

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static UInt256 operator *(in UInt256 a, in UInt256 b)
    {
        if ((a.W1 | a.W2 | a.W3 | b.W1 | b.W2 | b.W3) == 0)
        {
            var high = Math.BigMul(a.W0, b.W0, out var low);
            return new(low, high);
        }

        return MultiplyWrapping(a, b);
    }

    /// <summary>The product's lowest 256 bits.</summary>
    private static UInt256 MultiplyWrapping(in UInt256 a, in UInt256 b)
    {
        ulong carry = 0;
        var w0 = MultiplyAdd(a.W0, b.W0, 0, ref carry);
        var w1 = MultiplyAdd(a.W0, b.W1, 0, ref carry);
        var w2 = MultiplyAdd(a.W0, b.W2, 0, ref carry);
        var w3 = (a.W0 * b.W3) + carry;

        carry = 0;
        w1 = MultiplyAdd(a.W1, b.W0, w1, ref carry);
        w2 = MultiplyAdd(a.W1, b.W1, w2, ref carry);
        w3 += (a.W1 * b.W2) + carry;

        carry = 0;
        w2 = MultiplyAdd(a.W2, b.W0, w2, ref carry);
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
        if (b.IsZero) return (Zero, Zero);
        if (a < b) return (Zero, a);
        if ((a.W1 | a.W2 | a.W3) == 0) return (new(a.W0 / b.W0), new(a.W0 % b.W0));

        Span<ulong> dividend = [a.W0, a.W1, a.W2, a.W3, 0];
        Span<ulong> quotient = stackalloc ulong[4];
        quotient.Clear();
        var remainder = Divide(dividend, b, quotient);
        return (new(quotient[0], quotient[1], quotient[2], quotient[3]), remainder);
    }

    /// <summary>
    /// Signed division in two's complement, rounded towards 0; −2²⁵⁵ / −1 stays −2²⁵⁵.
    /// </summary>
    internal static UInt256 DivideSigned(in UInt256 a, in UInt256 b)
    {
        var quotient = Abs(a) / Abs(b);
        return a.IsNegative != b.IsNegative ? Negate(quotient) : quotient;
    }

    /// <summary>The remainder of signed division, with the sign of <paramref name="a"/>.</summary>
    internal static UInt256 RemainderSigned(in UInt256 a, in UInt256 b)
    {
        var remainder = Abs(a) % Abs(b);
        return a.IsNegative ? Negate(remainder) : remainder;
    }

    /// <summary>(a + b) modulo m, where the sum may have 257 bits; 0 when m is 0.</summary>
    public static UInt256 AddMod(in UInt256 a, in UInt256 b, in UInt256 m)
    {
        if (m.IsZero) return default;
        var sum = a + b;
        var hasOverflowed = sum < a;
        if (a < m && b < m) return hasOverflowed || sum >= m ? sum - m : sum;

        var carry = hasOverflowed ? 1UL : 0;
        return Divide([sum.W0, sum.W1, sum.W2, sum.W3, carry, 0], m, quotient: stackalloc ulong[5]);
    }

    /// <summary>(a · b) modulo m, where the product may have 512 bits; 0 when m is 0.</summary>
    public static UInt256 MultiplyMod(in UInt256 a, in UInt256 b, in UInt256 m)
    {
        if (m.IsZero) return default;
        Span<ulong> product = stackalloc ulong[9];
        ulong carry = 0;
        product[0] = MultiplyAdd(a.W0, b.W0, 0, ref carry);
        product[1] = MultiplyAdd(a.W0, b.W1, 0, ref carry);
        product[2] = MultiplyAdd(a.W0, b.W2, 0, ref carry);
        product[3] = MultiplyAdd(a.W0, b.W3, 0, ref carry);
        product[4] = carry;

        AddPartialProduct(product[1..], a.W1, b);
        AddPartialProduct(product[2..], a.W2, b);
        AddPartialProduct(product[3..], a.W3, b);
        product[8] = 0;
        return Divide(product, m, stackalloc ulong[8]);
    }

    /// <summary>
    /// The power modulo 2²⁵⁶.
    /// </summary>
    /// <remarks>
    /// Split the exponent into low + 2⁶⁴·m. Repeated squaring gives the power for low, and also the
    /// number's 2⁶⁴-th power. For an odd number, that is 1 + u, where u is a multiple of 2⁶⁶. The
    /// missing factor is then (1 + u)ᵐ. Its binomial expansion has only four terms, because u⁴ is
    /// 0 modulo 2²⁵⁶.
    /// </remarks>
    public static UInt256 Pow(in UInt256 number, in UInt256 exponent)
    {
        // From the exponent 256 on, an even number's power is a multiple of 2²⁵⁶.
        var isEven = (number.W0 & 1) == 0;
        if (isEven && exponent.BitLength > 8) return default;

        var result = new UInt256(1);
        var square = number;
        var bits = exponent.BitLength;
        for (var bit = 0; bit < Math.Min(bits, 64); bit++)
        {
            if (((exponent.W0 >> bit) & 1) != 0) result = MultiplyWrapping(result, square);
            if (bit + 1 < bits) square = MultiplyWrapping(square, square);
        }

        if (bits <= 64) return result;

        var u = square - 1;
        var m = new UInt256(exponent.W1, exponent.W2, exponent.W3);
        var mChoose2 = MultiplyWrapping(m, m - 1) >> 1;
        var mChoose3 = MultiplyWrapping(MultiplyWrapping(mChoose2, m - 2), InverseOfThree);

        // Horner's rule computes 1 + m·u + mChoose2·u² + mChoose3·u³.
        var expansion = mChoose2 + MultiplyWrapping(u, mChoose3);
        expansion = m + MultiplyWrapping(u, expansion);
        expansion = MultiplyWrapping(u, expansion) + 1;
        return MultiplyWrapping(result, expansion);
    }

    private static UInt256 Abs(in UInt256 a) => a.IsNegative ? Negate(a) : a;

    /// <summary>
    /// a · b + c + carry, which fits into 128 bits: the lower half, and the upper one as the new
    /// carry.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong MultiplyAdd(ulong a, ulong b, ulong c, ref ulong carry)
    {
        var high = Math.BigMul(a, b, out var low);
        low += c;
        high += low < c ? 1UL : 0;
        low += carry;
        carry = high + (low < carry ? 1UL : 0);
        return low;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AddPartialProduct(Span<ulong> sum, ulong a, in UInt256 b)
    {
        ulong carry = 0;
        sum[0] = MultiplyAdd(a, b.W0, sum[0], ref carry);
        sum[1] = MultiplyAdd(a, b.W1, sum[1], ref carry);
        sum[2] = MultiplyAdd(a, b.W2, sum[2], ref carry);
        sum[3] = MultiplyAdd(a, b.W3, sum[3], ref carry);
        sum[4] = carry;
    }

    // Long division.

    /// <summary>
    /// Knuth's algorithm D (TAOCP 4.3.1), with digits of 64 bits. It shifts both numbers until the
    /// divisor's highest bit is set. Then it estimates each digit of the quotient from the leading
    /// digits, subtracts that multiple of the divisor, and corrects an estimate that was too high.
    /// </summary>
    /// <param name="dividend">
    /// The dividend, lowest digit first, followed by a 0. It is overwritten.
    /// </param>
    /// <param name="b">The divisor, not 0.</param>
    /// <param name="quotient">
    /// Receives the quotient. It has one digit less than <paramref name="dividend"/>.
    /// </param>
    /// <returns>The remainder.</returns>
    private static UInt256 Divide(Span<ulong> dividend, in UInt256 b, Span<ulong> quotient)
    {
        var bitLength = b.BitLength;
        var size = (bitLength + 63) / 64;
        var shift = (64 * size) - bitLength;
        var shifted = b << shift;
        ReadOnlySpan<ulong> divisor = [shifted.W0, shifted.W1, shifted.W2, shifted.W3];
        divisor = divisor[..size];
        if (shift > 0)
        {
            for (var index = dividend.Length - 1; index > 0; index--)
                dividend[index] = (dividend[index] << shift) | (dividend[index - 1] >> (64 - shift));
            dividend[0] <<= shift;
        }

        var topDigit = divisor[^1];
        var reciprocal = ComputeReciprocal(topDigit);
        for (var index = dividend.Length - 1 - size; index >= 0; index--)
        {
            var window = dividend.Slice(index, size + 1);
            if (window[size] == 0 && window[size - 1] < topDigit) continue;
            var digit = EstimateDigit(window, divisor, reciprocal);
            var isNegative = SubtractMultiple(window, divisor, digit);
            if (isNegative)
            {
                digit--;
                AddBack(window, divisor);
            }

            quotient[index] = digit;
        }

        var shiftedRemainder = new UInt256(
            dividend[0],
            size > 1 ? dividend[1] : 0,
            size > 2 ? dividend[2] : 0,
            size > 3 ? dividend[3] : 0);
        return shiftedRemainder >> shift;
    }

    /// <summary>The next digit of the quotient, or one more than that.</summary>
    private static ulong EstimateDigit(ReadOnlySpan<ulong> window, ReadOnlySpan<ulong> divisor, ulong reciprocal)
    {
        var size = divisor.Length;
        var topDigit = divisor[^1];
        if (window[size] >= topDigit) return ulong.MaxValue;
        var digit = Divide(window[size], window[size - 1], topDigit, reciprocal, out var remainder);
        if (size == 1) return digit;
        while (true)
        {
            // Knuth's step D3: lower the estimate while the divisor's second digit proves it too
            // high.
            var high = Math.BigMul(digit, divisor[size - 2], out var low);
            if (high < remainder || (high == remainder && low <= window[size - 2])) return digit;
            digit--;
            remainder += topDigit;
            // If the remainder has overflowed, it exceeds any product in the test above.
            if (remainder < topDigit) return digit;
        }
    }

    /// <summary>Subtracts digit × divisor, and returns true if the result is negative.</summary>
    private static bool SubtractMultiple(Span<ulong> window, ReadOnlySpan<ulong> divisor, ulong digit)
    {
        ulong carry = 0;
        for (var index = 0; index < divisor.Length; index++)
        {
            var product = MultiplyAdd(digit, divisor[index], 0, ref carry);
            carry += window[index] < product ? 1UL : 0;
            window[index] -= product;
        }

        var isNegative = window[divisor.Length] < carry;
        window[divisor.Length] -= carry;
        return isNegative;
    }

    private static void AddBack(Span<ulong> window, ReadOnlySpan<ulong> divisor)
    {
        ulong carry = 0;
        for (var index = 0; index < divisor.Length; index++)
            window[index] = MultiplyAdd(divisor[index], 1, window[index], ref carry);
        window[divisor.Length] += carry;
    }

    /// <summary>
    /// ⌊(2¹²⁸ − 1) / d⌋ − 2⁶⁴ for a d with its highest bit set, by Newton's steps (Möller and
    /// Granlund 2011, algorithm 3). The variables have the paper's names.
    /// </summary>
    private static ulong ComputeReciprocal(ulong d)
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
    private static ulong Divide(ulong high, ulong low, ulong d, ulong reciprocal, out ulong remainder)
    {
        var quotient = Math.BigMul(reciprocal, high, out var fraction);
        fraction += low;
        quotient += high + (fraction < low ? 1UL : 0) + 1;
        remainder = low - (quotient * d);
        if (remainder > fraction)
        {
            quotient--;
            remainder += d;
        }

        if (remainder >= d)
        {
            quotient++;
            remainder -= d;
        }

        return quotient;
    }
}
