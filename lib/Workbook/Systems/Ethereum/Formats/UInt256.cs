using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Workbook.Ethereum;

/// <summary>
/// The EVM's word: a number from 0 to 2²⁵⁶ − 1, stored in four parts of 64 bits. Arithmetic wraps
/// around on overflow, and division by 0 gives 0.
/// </summary>
public readonly partial struct UInt256 : IEquatable<UInt256>, IComparable<UInt256>
{
    internal readonly ulong W0, W1, W2, W3;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal UInt256(ulong w0, ulong w1 = 0, ulong w2 = 0, ulong w3 = 0) => (W0, W1, W2, W3) = (w0, w1, w2, w3);

    /// <summary>0.</summary>
    public static UInt256 Zero => default;

    /// <summary>2²⁵⁶ − 1.</summary>
    public static UInt256 MaxValue => ~Zero;

    /// <summary>Whether it is 0.</summary>
    public bool IsZero => (W0 | W1 | W2 | W3) == 0;

    /// <summary>Whether it is below 0 when it is read as two's complement.</summary>
    internal bool IsNegative => (long)W3 < 0;

    /// <summary>The number of bits without leading zeros.</summary>
    internal int BitLength =>
        W3 != 0 ? 256 - BitOperations.LeadingZeroCount(W3) : W2 != 0 ? 192 - BitOperations.LeadingZeroCount(W2)
            : W1 != 0 ? 128 - BitOperations.LeadingZeroCount(W1) : 64 - BitOperations.LeadingZeroCount(W0);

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
        Span<byte> all = stackalloc byte[32];
        all.Clear();
        bytes.CopyTo(all[(32 - bytes.Length)..]);
        return ReadWord(all);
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
        var w0 = a.W0 + b.W0;
        var carry = w0 < b.W0 ? 1UL : 0;
        var w1 = a.W1 + b.W1;
        var next = w1 < b.W1 ? 1UL : 0;
        w1 += carry;
        next |= w1 < carry ? 1UL : 0;
        var w2 = a.W2 + b.W2;
        var last = w2 < b.W2 ? 1UL : 0;
        w2 += next;
        last |= w2 < next ? 1UL : 0;
        return new(w0, w1, w2, a.W3 + b.W3 + last);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static UInt256 operator -(in UInt256 a, in UInt256 b)
    {
        var borrow = a.W0 < b.W0 ? 1UL : 0;
        var w1 = a.W1 - b.W1;
        var next = a.W1 < b.W1 || w1 < borrow ? 1UL : 0;
        var w2 = a.W2 - b.W2;
        var last = a.W2 < b.W2 || w2 < next ? 1UL : 0;
        return new(a.W0 - b.W0, w1 - borrow, w2 - next, a.W3 - b.W3 - last);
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
        return (bits &= 63) == 0 ? shifted : new(
            shifted.W0 << bits,
            (shifted.W1 << bits) | (shifted.W0 >> (64 - bits)),
            (shifted.W2 << bits) | (shifted.W1 >> (64 - bits)),
            (shifted.W3 << bits) | (shifted.W2 >> (64 - bits)));
    }

    /// <summary>Shifted to the right; 0 from 256 bits on.</summary>
    public static UInt256 operator >>(in UInt256 a, int bits)
    {
        if (bits >= 256) return default;
        var shifted = (bits >> 6) switch { 0 => a, 1 => new(a.W1, a.W2, a.W3), 2 => new(a.W2, a.W3), _ => new(a.W3) };
        return (bits &= 63) == 0 ? shifted : new(
            (shifted.W0 >> bits) | (shifted.W1 << (64 - bits)), (shifted.W1 >> bits) | (shifted.W2 << (64 - bits)),
            (shifted.W2 >> bits) | (shifted.W3 << (64 - bits)), shifted.W3 >> bits);
    }

    /// <summary>Shifts to the right, and fills with the sign bit (SAR).</summary>
    internal static UInt256 ShiftSigned(in UInt256 a, int bits) => a.IsNegative ? ~(~a >> bits) : a >> bits;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool operator <(in UInt256 a, in UInt256 b) =>
        a.W3 != b.W3 ? a.W3 < b.W3 : a.W2 != b.W2 ? a.W2 < b.W2 : a.W1 != b.W1 ? a.W1 < b.W1 : a.W0 < b.W0;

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
    public override int GetHashCode() => Mix(W0 ^ Mix(W1 ^ Mix(W2 ^ Mix(W3)))).GetHashCode();

    public int CompareTo(UInt256 other) => this < other ? -1 : this == other ? 0 : 1;

    /// <summary>In decimal.</summary>
    public override string ToString() => ((BigInteger)this).ToString(CultureInfo.InvariantCulture);

    internal static ulong Mix(ulong value)
    {
        value = (value ^ 0x9E3779B97F4A7C15) * 0xBF58476D1CE4E5B9;
        return value ^ (value >> 32);
    }
}
