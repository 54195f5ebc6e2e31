using Workbook.Spark;

namespace Workbook.Tests.Spark;

/// <summary>
/// Threads, lost partitions and where things are kept change when something is computed, never
/// what.
/// </summary>
public sealed class DeterminismTests
{
    private static readonly (int Threads, long Memory, bool Skips)[] Ways =
    [
        (1, 1 << 30, true),
        (2, 1 << 30, true),
        (7, 1 << 30, true),
        (1, 3_000, true),
        (2, 3_000, true),
        (7, 20_000, true),
        (7, 0, true),
        (3, 3_000, false),
    ];

    [Fact]
    public void Results_are_the_same_bit_for_bit_with_any_number_of_threads_and_any_memory()
    {
        var results = Ways.Select(way => string.Join('\n', Program(way.Threads, way.Memory, way.Skips))).ToList();
        Assert.Single(results.Distinct());
        Assert.Contains("E", results[0], StringComparison.Ordinal);
    }

    /// <summary>
    /// With one thread partition 2 is the first to fail; with more, partition 5 may be the first in
    /// time.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    public void A_job_reports_the_same_failure_every_time(int threads)
    {
        for (var again = 0; again < 20; again++)
        {
            var spark = SparkInputs.Context(threads);
            var failure = Assert.Throws<SparkException>(
                () => spark.Range(0, 9, 9).Map(number => number is 2 or 5 or 8 ? Fail(number) : number).Count());
            Assert.Equal(2, failure.Partition);
            Assert.Empty(spark.Jobs);
        }
    }

    private static IEnumerable<string> Program(int threads, long memory, bool skips)
    {
        var spark = SparkInputs.Context(threads, memory, SparkRules.All with { SkipNeedlessShuffles = skips });
        var parts = spark.Range(1, 3_000, 11).Map(number => (Key: number % 17, Value: 1.0 / number)).Cache();
        var sums = parts.ReduceByKey((a, b) => a + b, 5).Cache();
        for (var round = 0; round < 3; round++)
        {
            sums = sums.Join(parts, 5)
                .MapValues(both => both.Left * both.Right)
                .Sample(0.7, (ulong)round)
                .ReduceByKey((a, b) => a + b)
                .Persist(
                    round == 1 ? StorageLevel.MemoryAndDisk : StorageLevel.MemoryOnly);
            yield return $"{sums.Values().Sum():E17} {parts.Values().Sum():E17}";
        }

        foreach (var (key, value) in sums.Collect()) yield return $"{key} {value:E17}";
        foreach (var (key, value) in sums.SortByKey().Collect()) yield return $"{key} {value:E17}";
        foreach (var record in sums.CoGroup(parts).PartitionBy(new HashPartitioner(3)).Collect())
            yield return $"{record.Key} {record.Value.Left.Length} {record.Value.Right.Sum():E17}";
    }

    private static long Fail(long number) => throw new InvalidOperationException($"{number}");
}
