using Workbook.Sim;

namespace Workbook.Spark.Apps;

/// <summary>Training points for logistic regression.</summary>
public static class Points
{
    /// <summary>
    /// Draws points that alternate between class +1, around (0.7, 0.7, …), and class −1, around
    /// (−0.7, −0.7, …). The standard deviation is 1.
    /// </summary>
    public static Rdd<(double[] X, double Y)> OfTwoClasses(
        SparkContext spark, int count, int dimensions = 10, ulong seed = 1, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(spark);
        if (count < 0) throw new SparkException($"There cannot be {count} points.");
        if (dimensions < 1) throw new SparkException($"A point needs at least 1 dimension; it was given {dimensions}.");
        return spark.Range(0, count, partitions).Map(index =>
        {
            var random = new Rng(seed).Fork(index);
            var y = index % 2 == 0 ? 1.0 : -1.0;
            var x = Enumerable.Range(0, dimensions).Select(_ => random.NextNormal(0.7 * y, 1));
            return (x.ToArray(), y);
        });
    }

    internal static double[] Sum(double[] a, double[] b)
    {
        CheckSameDimension(a, b);
        var sum = new double[a.Length];
        for (var index = 0; index < sum.Length; index++) sum[index] = a[index] + b[index];
        return sum;
    }

    internal static void CheckSameDimension(double[] a, double[] b)
    {
        if (a.Length != b.Length)
            throw new FormatException($"a point has {b.Length} coordinates, and the first one has {a.Length}");
    }
}
