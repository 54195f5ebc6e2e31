namespace Workbook.Spark.Apps;

/// <summary>
/// Finds a plane that separates two classes of points, by gradient descent (§3.2.1). Each round
/// reads all points, so caching them pays.
/// </summary>
public static class LogisticRegression
{
    /// <summary>
    /// Finds the plane's coefficients. A point's margin is above 0 for class +1,
    /// and below 0 for class −1.
    /// </summary>
    /// <param name="points">Coordinates, and the class of each: +1 or −1.</param>
    /// <param name="iterations">The number of rounds, 1 or more.</param>
    /// <param name="cache">
    /// Whether the points are cached. If not, each round reads them again.
    /// </param>
    /// <param name="seed">Draws the initial coefficients, each from −1 to 1.</param>
    /// <param name="start">
    /// The initial coefficients. If there are none, an extra job reads one point to learn the
    /// dimension.
    /// </param>
    /// <exception cref="SparkException">
    /// There are no points, or the points differ in dimension.
    /// </exception>
    public static IterativeRun<double[]> Run(
        Rdd<(double[] X, double Y)> points,
        int iterations = 10,
        bool cache = true,
        ulong seed = 1,
        double[]? start = null)
    {
        ArgumentNullException.ThrowIfNull(points);
        if (iterations < 1)
            throw new SparkException($"Logistic regression cannot run {iterations} rounds: ask for 1 or more.");

        var costs = new IterationLog(points.Context);
        using var progress = LongWork.ShowProgress(costs.DescribeProgress);
        if (cache && points.StorageLevel == StorageLevel.None) points = points.Cache();
        var weights = start ?? DrawWeights(points.First().X.Length, seed);
        for (var round = 1; round <= iterations; round++)
        {
            // The function must keep this round's weights, in case Spark runs it again.
            var oldWeights = weights;
            var gradient = points.MapWithoutCopying(point =>
            {
                var likelihood = 1 / (1 + Math.Exp(-point.Y * ComputeMargin(oldWeights, point.X)));
                var scale = (likelihood - 1) * point.Y;
                return Array.ConvertAll(point.X, x => scale * x);
            }).Reduce(Points.Sum);
            weights = [.. oldWeights.Zip(gradient, (weight, step) => weight - step)];
            costs.EndRound(round);
        }

        return new(weights, costs.Iterations);
    }

    /// <summary>
    /// The dot product of coefficients and coordinates. Its sign tells the point's side of the
    /// plane.
    /// </summary>
    public static double ComputeMargin(double[] w, double[] x)
    {
        Points.CheckSameDimension(w, x);
        var sum = 0.0;
        for (var index = 0; index < w.Length; index++) sum += w[index] * x[index];
        return sum;
    }

    private static double[] DrawWeights(int count, ulong seed)
    {
        var random = new Sim.Rng(seed).Fork("coefficients");
        return [.. Enumerable.Range(0, count).Select(_ => (2 * random.NextDouble()) - 1)];
    }
}
