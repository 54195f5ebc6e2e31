namespace Workbook.Draw;

/// <summary>
/// The smallest and the largest finite number of a series; empty when there is none.
/// </summary>
internal readonly record struct Extent(double Min, double Max)
{
    public static readonly Extent Empty = new(double.PositiveInfinity, double.NegativeInfinity);

    public bool IsEmpty => Min > Max;

    public static Extent Of(IEnumerable<double> values)
    {
        var min = double.PositiveInfinity;
        var max = double.NegativeInfinity;
        foreach (var value in values)
        {
            if (!double.IsFinite(value)) continue;
            min = Math.Min(min, value);
            max = Math.Max(max, value);
        }

        return new(min, max);
    }

    public static Extent UnionOf(IEnumerable<Extent> parts) =>
        parts.Aggregate(Empty, (union, part) => union.With(part));

    public Extent With(Extent other) => new(Math.Min(Min, other.Min), Math.Max(Max, other.Max));

    public Extent With(double value) => With(new Extent(value, value));
}
