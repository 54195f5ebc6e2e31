namespace Workbook.Ethereum;

/// <summary>
/// The curve alt_bn128 (EIP-196, EIP-197): y² = x³ + 3. Its pairing e(P, Q) turns sums into
/// products, which lets a program check a proof about numbers that it does not see.
/// </summary>
internal static class AltBn128
{
    /// <summary>
    /// The number from which the curve is made; the prime and the order are polynomials in it.
    /// </summary>
    private const ulong Seed = 4965661367192848881;

    private static readonly UInt256 Order = new(
        0x43e1f593f0000001, 0x2833e84879b97091, 0xb85045b68181585d, 0x30644e72e131a029);
    private static readonly UInt256 Rounds = ((UInt256)Seed * 6) + 2;
    private static readonly Fp Three = Fp.Of(3);
    private static readonly Fp2 ThreeOverXi = Fp2.Xi.Inverse() * Three;
    private static readonly Fp2 TurnX = Powers.Of(Fp2.Xi, (Fp.Prime - 1) / 3), TurnY = Powers.Of(
        Fp2.Xi, (Fp.Prime - 1) / 2);

    /// <summary>
    /// Adds two points of 64 bytes each. Returns null if either is not on the curve.
    /// </summary>
    public static byte[]? Add(byte[] input) =>
        ReadPoint(input) is { } first && ReadPoint(input.AsSpan(64)) is { } second ? Write(first + second) : null;

    /// <summary>Multiplies a point by a number.</summary>
    public static byte[]? Multiply(byte[] input) =>
        ReadPoint(input) is { } point ? Write(point * UInt256.ReadWord(input.AsSpan(64))) : null;

    /// <summary>
    /// Whether the product of the pairings is 1. Each pair has 192 bytes: a point of the curve, and
    /// a point over the larger field.
    /// </summary>
    public static byte[]? Pair(byte[] input)
    {
        if (input.Length % 192 != 0) return null;
        var product = Fp12.One;
        for (var at = 0; at < input.Length; at += 192)
        {
            if (ReadPoint(input.AsSpan(at)) is not { } p || ReadTwisted(input.AsSpan(at + 64)) is not { } q)
                return null;
            if (!p.IsInfinity && !q.IsInfinity) product *= Miller(p, q);
        }

        return new UInt256(LastPower(product).IsOne ? 1UL : 0).ToBytes();
    }

    /// <summary>
    /// The Miller loop: computes (6x + 2)·q, and multiplies the lines of all steps, evaluated at p
    /// (Vercauteren 2010).
    /// </summary>
    private static Fp12 Miller(in CurvePoint<Fp> p, in CurvePoint<Fp2> q)
    {
        var (product, x, y) = (Fp12.One, q.X, q.Y);
        for (var bit = Rounds.BitLength - 2; bit >= 0; bit--)
        {
            product *= product;
            product *= Step(ref x, ref y, x, y, p);
            if (((Rounds >> bit).W0 & 1) != 0) product *= Step(ref x, ref y, q.X, q.Y, p);
        }

        var (x1, y1) = (q.X.Conjugate * TurnX, q.Y.Conjugate * TurnY);
        product *= Step(ref x, ref y, x1, y1, p);
        return product * Step(ref x, ref y, x1.Conjugate * TurnX, default(Fp2) - (y1.Conjugate * TurnY), p);
    }

    /// <summary>
    /// Adds a point, and returns the line through both points, or the tangent, evaluated at p.
    /// </summary>
    private static Fp12 Step(ref Fp2 x, ref Fp2 y, Fp2 otherX, Fp2 otherY, in CurvePoint<Fp> p)
    {
        var isTangent = (x - otherX).IsZero;
        var square = x * x;
        var slope = isTangent ? (square + square + square) * (y + y).Inverse() : (otherY - y) * (otherX - x).Inverse();
        var line = new Fp12(
            new Fp2(p.Y, default), default(Fp2) - (slope * p.X), default, (slope * x) - y, default, default);
        var sum = (slope * slope) - x - otherX;
        (x, y) = (sum, (slope * (x - sum)) - y);
        return line;
    }

    /// <summary>
    /// The final exponentiation by (p¹² − 1) / r: first by p⁶ − 1 and p² + 1, then by the rest as a
    /// polynomial in the seed (Devegili and others 2007).
    /// </summary>
    private static Fp12 LastPower(in Fp12 value)
    {
        var f = value.Conjugate * value.Inverse();
        f = f.Frobenius().Frobenius() * f;
        var x1 = f.Power(Seed);
        var x2 = x1.Power(Seed);
        var x3 = x2.Power(Seed);
        var shared = x3.Power(36) * x2.Power(18) * x1.Power(12);
        var first = (shared * x2.Power(12) * x1.Power(6) * f * f).Conjugate;
        return first * (shared.Conjugate * f)
            .Frobenius() * (x2.Power(6) * f).Frobenius().Frobenius() * f.Frobenius().Frobenius().Frobenius();
    }

    private static CurvePoint<Fp>? ReadPoint(ReadOnlySpan<byte> bytes)
    {
        var (x, y) = (UInt256.ReadWord(bytes), UInt256.ReadWord(bytes[32..]));
        return x >= Fp.Prime || y >= Fp.Prime ? null : CurvePoint<Fp>.At(Fp.Of(x), Fp.Of(y), Three);
    }

    private static CurvePoint<Fp2>? ReadTwisted(ReadOnlySpan<byte> bytes)
    {
        Span<Fp> parts = stackalloc Fp[4];
        for (var at = 0; at < 4; at++)
        {
            var number = UInt256.ReadWord(bytes[(32 * at)..]);
            if (number >= Fp.Prime) return null;
            parts[at] = Fp.Of(number);
        }

        // Over the larger field there are points outside the group, for which the pairing says
        // nothing.
        return CurvePoint<Fp2>.At(new(parts[1], parts[0]), new(parts[3], parts[2]), ThreeOverXi) is { } point
            && (point * Order).IsInfinity ? point : null;
    }

    private static byte[] Write(in CurvePoint<Fp> point)
    {
        var (x, y) = point.ToAffine();
        return [.. x.ToNumber().ToBytes(), .. y.ToNumber().ToBytes()];
    }
}

/// <summary>A point of y² = x³ + b as (X/Z², Y/Z³), so that sums need no division.</summary>
internal readonly record struct CurvePoint<T>(T X, T Y, T Z) where T : struct, IField<T>
{
    public bool IsInfinity => Z.IsZero;

    /// <summary>
    /// Returns the point, or null if it is not on the curve. (0, 0) means infinity.
    /// </summary>
    public static CurvePoint<T>? At(in T x, in T y, in T b) => x.IsZero && y.IsZero ? default(CurvePoint<T>)
        : ((y * y) - (x * x * x) - b).IsZero ? new CurvePoint<T>(x, y, T.One) : null;

    public static CurvePoint<T> operator +(in CurvePoint<T> a, in CurvePoint<T> b)
    {
        if (a.IsInfinity || b.IsInfinity) return a.IsInfinity ? b : a;
        var (za, zb) = (a.Z * a.Z, b.Z * b.Z);
        var (x, y) = (a.X * zb, a.Y * zb * b.Z);
        var (dx, dy) = ((b.X * za) - x, (b.Y * za * a.Z) - y);
        if (dx.IsZero) return dy.IsZero ? a.Double() : default;
        var square = dx * dx;
        var (cube, part) = (square * dx, x * square);
        var sum = (dy * dy) - cube - part - part;
        return new(sum, (dy * (part - sum)) - (y * cube), a.Z * b.Z * dx);
    }

    public static CurvePoint<T> operator *(in CurvePoint<T> point, in UInt256 times)
    {
        CurvePoint<T> sum = default;
        for (var bit = times.BitLength - 1; bit >= 0; bit--)
        {
            sum = sum.Double();
            if (((times >> bit).W0 & 1) != 0) sum += point;
        }

        return sum;
    }

    public (T X, T Y) ToAffine()
    {
        if (IsInfinity) return default;
        var inverse = Z.Inverse();
        var square = inverse * inverse;
        return (X * square, Y * square * inverse);
    }

    private CurvePoint<T> Double()
    {
        var (xx, yy) = (X * X, Y * Y);
        var slope = xx + xx + xx;
        var part = X * yy;
        part = part + part + part + part;
        var (sum, fourth) = ((slope * slope) - part - part, yy * yy);
        fourth = fourth + fourth + fourth + fourth;
        return new(sum, (slope * (part - sum)) - fourth - fourth, (Y + Y) * Z);
    }
}
