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
    private const ulong Prime = (1UL << 61) - 1;
    private const ulong FirstPoint = 0x0B4E_21C7_93A5_D60F, SecondPoint = 0x13F8_6A2D_7E91_4C35;

    /// <summary>The powers of both points by exponent, for sequences of that length.</summary>
    internal readonly record struct Powers(ulong First, ulong Second)
    {
        public static readonly Powers Zeroth = new(1, 1);

        public Powers IncrementExponent() => new(Multiply(First, FirstPoint), Multiply(Second, SecondPoint));
    }

    /// <summary>
    /// The identity of this sequence with one number more at its end. The number is not negative.
    /// </summary>
    public SequenceFingerprint Append(uint number) =>
        new(Length + 1, Add(Multiply(First, FirstPoint), number + 1UL), Add(Multiply(Second, SecondPoint), number + 1UL));

    /// <summary>
    /// The identity without the first number; <paramref name="powers"/> are those of one less than
    /// the length.
    /// </summary>
    public SequenceFingerprint RemoveFirst(uint firstNumber, Powers powers) => new(
        Length - 1,
        Add(First, Prime - Multiply(firstNumber + 1UL, powers.First)),
        Add(Second, Prime - Multiply(firstNumber + 1UL, powers.Second)));

    private static ulong Add(ulong left, ulong right) => Reduce(left + right);

    private static ulong Multiply(ulong left, ulong right)
    {
        var high = Math.BigMul(left, right, out var low);
        return Reduce((low & Prime) + ((low >> 61) | (high << 3)));
    }

    private static ulong Reduce(ulong number) => number >= Prime ? number - Prime : number;
}
