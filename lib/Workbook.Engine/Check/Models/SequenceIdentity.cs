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
internal readonly record struct SequenceIdentity(int Length, ulong First, ulong Second)
{
    private const ulong Prime = (1UL << 61) - 1;
    private const ulong FirstPoint = 0x0B4E_21C7_93A5_D60F, SecondPoint = 0x13F8_6A2D_7E91_4C35;

    /// <summary>The powers of both points by exponent, for sequences of that length.</summary>
    internal readonly record struct Powers(ulong First, ulong Second)
    {
        public static readonly Powers Zeroth = new(1, 1);

        public Powers Next() => new(Times(First, FirstPoint), Times(Second, SecondPoint));
    }

    /// <summary>
    /// The identity of this sequence with one number more at its end. The number is not negative.
    /// </summary>
    public SequenceIdentity Then(uint number) =>
        new(Length + 1, Plus(Times(First, FirstPoint), number + 1UL), Plus(Times(Second, SecondPoint), number + 1UL));

    /// <summary>
    /// The identity without the first number; <paramref name="powers"/> are those of one less than
    /// the length.
    /// </summary>
    public SequenceIdentity Without(uint firstNumber, Powers powers) => new(
        Length - 1,
        Plus(First, Prime - Times(firstNumber + 1UL, powers.First)),
        Plus(Second, Prime - Times(firstNumber + 1UL, powers.Second)));

    private static ulong Plus(ulong left, ulong right) => Reduce(left + right);

    private static ulong Times(ulong left, ulong right)
    {
        var high = Math.BigMul(left, right, out var low);
        return Reduce((low & Prime) + ((low >> 61) | (high << 3)));
    }

    private static ulong Reduce(ulong number) => number >= Prime ? number - Prime : number;
}
