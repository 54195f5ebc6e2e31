namespace Workbook.Ethereum;

/// <summary>Numbers that can be multiplied.</summary>
internal interface IFactor<T> where T : struct, IFactor<T>
{
    static abstract T One { get; }

    static abstract T operator *(in T a, in T b);
}

/// <summary>
/// Numbers that can be added, multiplied and divided: coordinates of a curve's points.
/// </summary>
internal interface IField<T> : IFactor<T> where T : struct, IField<T>
{
    bool IsZero { get; }

    static abstract T operator +(in T a, in T b);

    static abstract T operator -(in T a, in T b);

    T Inverse();
}

/// <summary>
/// Numbers modulo the prime of alt_bn128, kept as a · 2²⁵⁶ modulo p, so that a product needs no
/// division (Montgomery 1985).
/// </summary>
internal readonly struct Fp : IField<Fp>
{
    public static readonly UInt256 Prime = new(
        0x3c208c16d87cfd47, 0x97816a916871ca8d, 0xb85045b68181585d, 0x30644e72e131a029);

    /// <summary>−1/p modulo 2⁶⁴.</summary>
    private const ulong Factor = 0x87d20782e4866389;

    private static readonly UInt256 Square = UInt256.MultiplyMod(
        UInt256.MaxValue % Prime + 1, UInt256.MaxValue % Prime + 1, Prime);

    private readonly UInt256 _value;

    private Fp(in UInt256 value) => _value = value;

    public static Fp One { get; } = Of(1);

    public bool IsZero => _value.IsZero;

    /// <summary>A number below p.</summary>
    public static Fp Of(in UInt256 number) => new(UInt256.MultiplyReduced(number, Square, Prime, Factor));

    public UInt256 ToNumber() => UInt256.MultiplyReduced(_value, 1, Prime, Factor);

    public static Fp operator +(in Fp a, in Fp b)
    {
        var sum = a._value + b._value;
        return new(sum >= Prime ? sum - Prime : sum);
    }

    public static Fp operator -(in Fp a, in Fp b) =>
        new(a._value < b._value ? a._value + Prime - b._value : a._value - b._value);

    public static Fp operator *(in Fp a, in Fp b) => new(UInt256.MultiplyReduced(a._value, b._value, Prime, Factor));

    /// <summary>By Fermat: the power p − 2.</summary>
    public Fp Inverse() => Powers.Of(this, Prime - 2);
}

/// <summary>Numbers a + b·i with i² = −1.</summary>
internal readonly record struct Fp2(Fp A, Fp B) : IField<Fp2>
{
    /// <summary>
    /// 9 + i, which has no square root or cube root in this field. The larger fields are built with
    /// its sixth root.
    /// </summary>
    public static readonly Fp2 Xi = new(Fp.Of(9), Fp.One);

    public static Fp2 One { get; } = new(Fp.One, default);

    public bool IsZero => A.IsZero && B.IsZero;

    public Fp2 Conjugate => new(A, default(Fp) - B);

    public static Fp2 operator +(in Fp2 a, in Fp2 b) => new(a.A + b.A, a.B + b.B);

    public static Fp2 operator -(in Fp2 a, in Fp2 b) => new(a.A - b.A, a.B - b.B);

    public static Fp2 operator *(in Fp2 a, in Fp2 b)
    {
        var (first, second) = (a.A * b.A, a.B * b.B);
        return new(first - second, ((a.A + a.B) * (b.A + b.B)) - first - second);
    }

    public static Fp2 operator *(in Fp2 a, in Fp b) => new(a.A * b, a.B * b);

    public Fp2 Inverse() => Conjugate * ((A * A) + (B * B)).Inverse();
}

/// <summary>
/// Polynomials of degree 5 in w over <see cref="Fp2"/>, with w⁶ = 9 + i. The pairing's values lie
/// in this field.
/// </summary>
internal readonly struct Fp12(params Fp2[] parts) : IFactor<Fp12>
{
    private static readonly Fp2 Turn = Powers.Of(Fp2.Xi, (Fp.Prime - 1) / 6);

    public static Fp12 One { get; } = new(Fp2.One, default, default, default, default, default);

    private readonly Fp2[] _parts = parts;

    public bool IsOne => (_parts[0] - Fp2.One).IsZero && _parts[1..].All(part => part.IsZero);

    /// <summary>The power p⁶, which turns w into −w.</summary>
    public Fp12 Conjugate => new([.. _parts.Select((part, at) => at % 2 == 0 ? part : default(Fp2) - part)]);

    public static Fp12 operator *(in Fp12 a, in Fp12 b)
    {
        Span<Fp2> sum = stackalloc Fp2[11];
        for (var i = 0; i < 6; i++)
        {
            if (b._parts[i].IsZero) continue;
            for (var j = 0; j < 6; j++) sum[i + j] += a._parts[j] * b._parts[i];
        }

        var product = sum[..6].ToArray();
        for (var at = 6; at < 11; at++) product[at - 6] += sum[at] * Fp2.Xi;
        return new(product);
    }

    /// <summary>The power p.</summary>
    public Fp12 Frobenius()
    {
        var (parts, turn) = (new Fp2[6], Fp2.One);
        for (var at = 0; at < 6; at++, turn *= Turn) parts[at] = _parts[at].Conjugate * turn;
        return new(parts);
    }

    /// <summary>
    /// The product of its other conjugates, divided by the norm (the product of all conjugates).
    /// </summary>
    public Fp12 Inverse()
    {
        // w² ↦ w²·(a cube root of 1), and w ↦ −w: the product with all six lies in Fp2.
        var other = Conjugate;
        var even = this * other;
        var (second, third) = (even.Frobenius().Frobenius(), even.Frobenius().Frobenius().Frobenius().Frobenius());
        var rest = other * second * third;
        var norm = (this * rest)._parts[0].Inverse();
        return new([.. rest._parts.Select(part => part * norm)]);
    }

    public Fp12 Power(in UInt256 exponent) => Powers.Of(this, exponent);
}

internal static class Powers
{
    public static T Of<T>(in T number, in UInt256 exponent) where T : struct, IFactor<T>
    {
        var result = T.One;
        for (var bit = exponent.BitLength - 1; bit >= 0; bit--)
        {
            result *= result;
            if (((exponent >> bit).W0 & 1) != 0) result *= number;
        }

        return result;
    }
}
