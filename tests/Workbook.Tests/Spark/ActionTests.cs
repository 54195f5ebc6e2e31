using Workbook.Spark;

namespace Workbook.Tests.Spark;

/// <summary>Each action against LINQ.</summary>
public sealed class ActionTests
{
    private static readonly Dictionary<
        string,
        (Func<Rdd<(int Key, int Value)>, object> Spark, Func<(int Key, int Value)[], object> Linq)> Cases = new()
        {
            ["collect"] = (rdd => rdd.Collect(), all => all),
            ["count"] = (rdd => rdd.Count(), all => (long)all.Length),
            ["aggregate"] = (rdd => rdd.Aggregate(() => "", (text, pair) => text + pair.Key % 10, (a, b) => a + b),
                all => string.Concat(all.Select(pair => pair.Key % 10))),
            ["take"] = (rdd => rdd.Take(5), all => all.Take(5)),
            ["take none"] = (rdd => rdd.Take(0), all => all.Take(0)),
            ["take many"] = (rdd => rdd.Take(2_000), all => all.Take(2_000)),
            ["collectAsMap"] = (
                rdd => rdd.CollectAsMap().OrderBy(pair => pair.Key).Select(pair => (pair.Key, pair.Value)),
                all => all.GroupBy(pair => pair.Key).Select(group => (group.Key, group.Last().Value)).Order()),
            ["lookup"] = (rdd => rdd.Lookup(0), all => all.Where(pair => pair.Key == 0).Select(pair => pair.Value)),
            ["lookup where keys have places"] = (rdd => rdd.PartitionBy(new HashPartitioner(5)).Lookup(0),
                all => all.Where(pair => pair.Key == 0).Select(pair => pair.Value)),
            ["sum"] = (rdd => rdd.Values().Sum(), all => all.Sum(pair => pair.Value)),
        };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory, Slow]
    [MemberData(nameof(Names))]
    public void An_action_matches_linq(string name)
    {
        foreach (var (records, partitions, seed) in SparkInputs.Pairs())
            Assert.Equal(
                Cases[name].Linq(records), Cases[name].Spark(SparkInputs.Context().Ragged(records, partitions, seed)));
    }

    [Fact]
    public void An_action_that_needs_a_record_refuses_an_empty_dataset()
    {
        foreach (var (records, partitions, seed) in SparkInputs.Pairs())
        {
            var numbers = SparkInputs.Context().Ragged(records, partitions, seed).Values();
            var linq = records.Select(pair => pair.Value).ToList();
            Assert.Equal(linq.Count == 0 ? null : linq.Max(), Or(() => numbers.Reduce(Math.Max)));
            Assert.Equal(linq.Count == 0 ? null : linq[0], Or(() => numbers.First()));
        }
    }

    [Fact]
    public void Take_computes_no_more_partitions_than_it_must()
    {
        var spark = SparkInputs.Context();
        var numbers = spark.Range(0, 900, 9);
        Assert.Equal(50, numbers.Take(50).Length);
        Assert.Equal(1, spark.Jobs.Sum(job => job.CountComputedPartitions(numbers)));
        Assert.Equal(150, numbers.Take(150).Length);
        Assert.Equal(1 + 1 + 4, spark.Jobs.Sum(job => job.CountComputedPartitions(numbers)));
    }

    [Fact]
    public void Lookup_computes_one_partition_where_keys_have_places()
    {
        var spark = SparkInputs.Context();
        var pairs = spark.Range(0, 100)
            .Map(number => (Key: number, Value: number * number))
            .PartitionBy(new HashPartitioner(5))
            .Cache();
        _ = pairs.Count();
        Assert.Equal([49L], pairs.Lookup(7));
        Assert.Single(spark.LastJob.Tasks);
        Assert.Equal([49L], pairs.Map(pair => pair).Lookup(7));
        Assert.Equal(5, spark.LastJob.Tasks.Count);
    }

    [Fact]
    public void Each_partition_aggregates_into_a_start_value_of_its_own()
    {
        var numbers = SparkInputs.Context().Range(0, 100, 4);

        Assert.Equal([50, 50], numbers.Aggregate(() => new int[2], Count, (a, b) => [a[0] + b[0], a[1] + b[1]]));

        static int[] Count(int[] counts, long number)
        {
            counts[number % 2]++;
            return counts;
        }
    }

    private static T? Or<T>(Func<T> action)
        where T : struct
    {
        try
        {
            return action();
        }
        catch (SparkException e)
        {
            Assert.Contains("no records", e.Message, StringComparison.Ordinal);
            return null;
        }
    }
}
