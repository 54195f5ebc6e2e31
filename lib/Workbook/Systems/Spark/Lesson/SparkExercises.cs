using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Spark;

/// <summary>
/// Checks the exercises of lecture 15. Each check says what is wrong, not just that something is.
/// </summary>
public static class SparkExercises
{
    private const int RecordCount = 20_000;
    private const int Partitions = 4;
    private const double Tolerance = 1e-9;

    private static readonly string[] Cities = ["Boston", "Cambridge", "Somerville", "Medford", "Quincy"];

    /// <summary>
    /// Compute the mean of each key's values, shuffling at most one record per key from
    /// each partition.
    /// </summary>
    /// <param name="means">Makes the means of a dataset of cities and temperatures.</param>
    public static ExerciseResult CheckMeans(Func<Rdd<(string Key, int Value)>, Rdd<(string Key, double Value)>> means)
    {
        ArgumentNullException.ThrowIfNull(means);
        var random = new Rng(seed: 15);
        var records = Enumerable.Range(0, RecordCount)
            .Select(_ => (Key: random.Pick<string>(Cities), Value: random.Next(-10, 35)))
            .ToArray();
        var spark = new SparkContext(new SparkOptions { Partitions = Partitions });
        var results = means(spark.Parallelize(records, Partitions)).Collect();

        foreach (var group in records.GroupBy(record => record.Key))
        {
            var answers = results.Where(mean => mean.Key == group.Key).ToList();
            if (answers.Count != 1)
                return ExerciseResult.NotYet(
                    $"{group.Key} should be there once; it is there {DescribeCount(answers.Count)}.");

            var expectedMean = group.Average(record => record.Value);
            if (Math.Abs(answers[0].Value - expectedMean) <= Tolerance) continue;
            return ExerciseResult.NotYet(
                $"The mean of {group.Key} is {expectedMean:0.####}; yours is {answers[0].Value:0.####}. "
                + "The mean of two means is not the mean. Which two numbers can you safely add up?");
        }

        if (results.Length > Cities.Length)
            return ExerciseResult.NotYet($"There are {Cities.Length} cities; you have {results.Length}.");

        var shuffledCount = spark.Jobs.Sum(job => job.ShuffledRecords);
        var neededCount = Cities.Length * Partitions;
        if (shuffledCount <= neededCount)
            return ExerciseResult.Right(
                $"All means are right, and only {shuffledCount} of {RecordCount:N0} records went through the shuffle.");
        return ExerciseResult.NotYet(
            $"The means are right, but {shuffledCount:N0} records went through the shuffle. {Cities.Length} cities in "
            + $"{Partitions} partitions need {neededCount}: add up within each partition first.");
    }

    /// <summary>Exercise 1: how many shuffles does a dataset need when nothing is cached?</summary>
    /// <param name="rdd">Any dataset.</param>
    /// <param name="answer">The reader's answer.</param>
    public static ExerciseResult CheckShuffles(Rdd rdd, int answer)
    {
        ArgumentNullException.ThrowIfNull(rdd);
        var operationByShuffle = new SortedDictionary<int, string>();
        foreach (var dataset in SparkContext.WalkLineage(rdd))
        {
            foreach (var dependency in dataset.Dependencies.OfType<WideDependency>())
                operationByShuffle.TryAdd(dependency.Shuffle, dataset.Operation);
        }

        if (answer > operationByShuffle.Count)
            return ExerciseResult.NotYet(
                "Fewer. Records that are already partitioned by the right key need no shuffle.");
        if (answer < operationByShuffle.Count)
            return ExerciseResult.NotYet(
                "More. Which operations need records of every partition of their parent, to make one of theirs?");

        var operations = operationByShuffle.Count == 0 ? "none" : string.Join(", ", operationByShuffle.Values);
        return ExerciseResult.Right(
            $"Shuffles of this lineage: {operations}. Everything else is computed partition by partition.");
    }

    private static string DescribeCount(int count) => count == 0 ? "not at all" : $"{count} times";
}
