namespace Workbook.Check;

/// <summary>
/// A fingerprint of a sequence of numbers (Karp and Rabin 1987). The numbers are the coefficients
/// of a polynomial, evaluated at two fixed points modulo the prime 2⁶¹ − 1. Two different sequences
/// of a million numbers collide with a chance of about 2⁻⁸². Appending a number and removing the
/// first take constant time.
/// </summary>
/// <param name="Length">The length of the sequence.</param>
/// <param name="First">The polynomial at the first point.</param>
/// <param name="Second">The polynomial at the second point.</param>
internal readonly record struct SequenceFingerprint(int Length, ulong First, ulong Second)
{
    private const int PrimeBits = 61;
    private const ulong Prime = (1UL << PrimeBits) - 1;
    private const ulong FirstPoint = 0x0B4E_21C7_93A5_D60F;
    private const ulong SecondPoint = 0x13F8_6A2D_7E91_4C35;

    /// <summary>Both points, raised to the same exponent.</summary>
    internal readonly record struct Powers(ulong First, ulong Second)
    {
        public static readonly Powers Zeroth = new(1, 1);

        public Powers IncrementExponent() => new(Multiply(First, FirstPoint), Multiply(Second, SecondPoint));
    }

    /// <summary>The fingerprint of this sequence with one more number at its end.</summary>
    public SequenceFingerprint Append(uint number)
    {
        var coefficient = number + 1UL;
        var first = Add(Multiply(First, FirstPoint), coefficient);
        var second = Add(Multiply(Second, SecondPoint), coefficient);
        return new(Length + 1, first, second);
    }

    /// <summary>
    /// The fingerprint without the first number. The exponent of <paramref name="powers"/> must be
    /// the length minus one.
    /// </summary>
    public SequenceFingerprint RemoveFirst(uint firstNumber, Powers powers)
    {
        var coefficient = firstNumber + 1UL;
        var first = Subtract(First, Multiply(coefficient, powers.First));
        var second = Subtract(Second, Multiply(coefficient, powers.Second));
        return new(Length - 1, first, second);
    }

    private static ulong Subtract(ulong left, ulong right) => Add(left, Prime - right);

    private static ulong Add(ulong left, ulong right) => Reduce(left + right);

    private static ulong Multiply(ulong left, ulong right)
    {
        var high = Math.BigMul(left, right, out var low);

        // 2⁶¹ equals 1 modulo the prime, so the bits above the lowest 61 can be added to those.
        var lowerBits = low & Prime;
        var upperBits = (low >> PrimeBits) | (high << (64 - PrimeBits));
        return Reduce(lowerBits + upperBits);
    }

    private static ulong Reduce(ulong number) => number >= Prime ? number - Prime : number;
}
