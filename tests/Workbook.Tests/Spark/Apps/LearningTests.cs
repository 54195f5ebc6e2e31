using Workbook.Spark;
using Workbook.Spark.Apps;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark.Apps;

/// <summary>
/// Logistic regression: what it finds, and what it costs not to keep the points.
/// </summary>
public sealed class LearningTests
{
    [Fact]
    public void Logistic_regression_separates_the_two_classes_as_far_as_they_can_be()
    {
        var points = Points.OfTwoClasses(SparkInputs.Context(), 2_000);
        var w = LogisticRegression.Run(points, 20).Result;
        var right = points.Filter(point => LogisticRegression.ComputeMargin(w, point.X) * point.Y > 0).Count();
        // The best plane of all, halfway between the centers, is wrong for about 27 of 2,000.
        Assert.InRange(right, 1_940, 2_000);
    }

    [Fact]
    public void Logistic_regression_is_the_papers_gradient()
    {
        var points = Points.OfTwoClasses(SparkInputs.Context(), 200, dimensions: 3);
        var before = LogisticRegression.Run(points, 1).Result;
        var expected = before.ToArray();
        foreach (var (x, y) in points.Collect())
        {
            var margin = x.Zip(before, (a, b) => a * b).Sum();
            for (var axis = 0; axis < 3; axis++)
                expected[axis] -= x[axis] * ((1 / (1 + Math.Exp(-y * margin))) - 1) * y;
        }

        Assert.All(
            LogisticRegression.Run(points, 2).Result.Zip(expected),
            pair => Assert.Equal(pair.Second, pair.First, tolerance: 1e-9));
    }

    [Fact]
    public void Given_start_values_only_one_job_runs_per_round()
    {
        var spark = SparkInputs.Context();
        var steps = LogisticRegression.Run(Points.OfTwoClasses(spark, 100, dimensions: 2), 3, start: [0, 0]);
        Assert.Equal([1, 1, 1], steps.Iterations.Select(iteration => iteration.Jobs.Count));
    }

    [Fact]
    public void Points_that_are_not_kept_are_read_in_every_round()
    {
        var kept = LogisticRegression.Run(Points.OfTwoClasses(SparkInputs.Context(), 500), 4);
        var unkept = LogisticRegression.Run(Points.OfTwoClasses(SparkInputs.Context(), 500), 4, cache: false);
        Assert.Equal(kept.Result, unkept.Result);
        Assert.All(kept.Iterations.Skip(1), iteration => Assert.Equal(0, iteration.SourceBytes));
        Assert.All(unkept.Iterations, iteration => Assert.Equal(500 * sizeof(long), iteration.Jobs[^1].SourceBytes));
    }

    [Fact]
    public void After_a_crash_only_the_lost_points_are_read_again()
    {
        var cluster = new SparkCluster(5, seed: 7, new ClusterOptions { Cores = 4, Scale = 25_000 })
            .CrashInJob("w2", job: 5, after: TimeSpan.FromMilliseconds(300));
        var points = Points.OfTwoClasses(new SparkContext(cluster), 2_000, partitions: 10);
        cluster.RunFor(TimeSpan.FromSeconds(1));
        var jobs = LogisticRegression.Run(points, 8, start: new double[10]).Iterations
            .Select(iteration => iteration.Jobs.Single()).ToList();
        Assert.Equal([10, 0, 0, 0, 0, 2, 0, 0], jobs.Select(job => job.CountComputedPartitions(points)));
        Assert.Equal(
            jobs[0].Tasks.Where(task => task.Machine == "w2").Select(task => task.Partition).Order(),
            jobs[5].Tasks.Where(task => task.Metrics?.SourceBytes > 0).Select(task => task.Partition).Order());
    }

    [Fact]
    public void A_point_of_another_dimension_is_reported()
    {
        var points = SparkInputs.Context().Parallelize<(double[], double)>([([1, 2], 1), ([3], -1)], 1);
        Assert.EndsWith(
            "a point has 1 coordinates, and the first one has 2.",
            Assert.Throws<SparkException>(() => LogisticRegression.Run(points)).Message,
            StringComparison.Ordinal);
    }
}
