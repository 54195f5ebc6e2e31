using System.Numerics;

namespace Workbook.Sweeps;

/// <summary>Medians and quantiles of numbers and times, to go with LINQ's <c>Average</c>.</summary>
public static class Statistics
{
    /// <summary>The middle value, or the mean of the two in the middle.</summary>
    /// <inheritdoc cref="Quantile{T}(IEnumerable{T}, double)" path="/exception"/>
    public static double Median<T>(this IEnumerable<T> values) where T : INumber<T> => values.Quantile(0.5);

    /// <inheritdoc cref="Median{T}(IEnumerable{T})"/>
    public static TimeSpan Median(this IEnumerable<TimeSpan> times) => times.Quantile(0.5);

    /// <summary>
    /// The value below which a share of the values lie: 0.99 gives the 99th percentile. Between two
    /// values it interpolates, as NumPy and R do by default.
    /// </summary>
    /// <exception cref="ArgumentException">There is no value, one is NaN, or the share is not 0 to 1.</exception>
    public static double Quantile<T>(this IEnumerable<T> values, double share) where T : INumber<T>
    {
        if (share is not (>= 0 and <= 1)) throw new ArgumentException("Give a share from 0 to 1: 0.99 for 99 %.");
        double[] sorted = [.. values.Select(double.CreateChecked).Order()];
        if (sorted is [] or [double.NaN, ..])
            throw new ArgumentException("A median or a quantile needs at least one value, and no NaN.");

        var position = share * (sorted.Length - 1);
        var below = sorted[(int)Math.Floor(position)];
        var above = sorted[(int)Math.Ceiling(position)];
        return below == above ? below : double.Lerp(below, above, position - Math.Floor(position));
    }

    /// <inheritdoc cref="Quantile{T}(IEnumerable{T}, double)"/>
    public static TimeSpan Quantile(this IEnumerable<TimeSpan> times, double share) =>
        new((long)Math.Round(times.Select(time => time.Ticks).Quantile(share)));
}
