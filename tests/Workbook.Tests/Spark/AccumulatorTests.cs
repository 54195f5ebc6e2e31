using Workbook.Spark;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark;

/// <summary>Sums that tasks add to, and that the program reads.</summary>
public sealed class AccumulatorTests
{
    /// <summary>With 100 partitions, only the sum across them overflows.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(100, false)]
    [InlineData(1, true)]
    [InlineData(100, true)]
    public void No_sum_wraps_around(int partitions, bool isSimulated)
    {
        var spark = isSimulated ? new SparkContext(new SparkCluster(workers: 3)) : SparkInputs.Context();
        var numbers = spark.Range(0, 100, partitions).Map(_ => int.MaxValue / 10);
        var total = spark.Accumulator(0);
        var adding = numbers.Map(number =>
        {
            total.Add(number);
            return number;
        });

        Assert.Contains("too large", Assert.Throws<SparkException>(() => numbers.Sum()).Message);
        Assert.Contains("too large", Assert.Throws<SparkException>(() => (adding.Count(), total.Value)).Message);
        Assert.Equal(100, numbers.Count());
    }

    [Fact]
    public void An_accumulator_counts_a_partition_once_however_often_it_is_computed()
    {
        var spark = SparkInputs.Context();
        var seen = spark.Accumulator(0L);
        var numbers = spark.Range(0, 100, 7).Map(number =>
        {
            seen.Add(1);
            return number;
        });
        Assert.Equal(0, seen.Value);
        _ = numbers.Count();
        Assert.Equal(100, seen.Value);
        _ = numbers.Union(numbers).Collect();
        _ = numbers.Map(number => (number, number)).GroupByKey().Count();
        _ = numbers.Cartesian(numbers).Count();
        Assert.Equal(100, seen.Value);
    }

    [Fact]
    public void A_partition_that_was_read_in_part_counts_in_part_until_all_of_it_is_read()
    {
        var spark = SparkInputs.Context();
        var seen = spark.Accumulator(0L);
        var numbers = spark.Range(0, 30_000, 3).Map(number =>
        {
            seen.Add(1);
            return number;
        });
        _ = numbers.Take(10);
        Assert.Equal(10, seen.Value);
        _ = numbers.Take(10);
        Assert.Equal(10, seen.Value);
        _ = (numbers.Take(50), numbers.First());
        Assert.Equal(50, seen.Value);
        _ = numbers.Count();
        Assert.Equal(30_000, seen.Value);
        _ = numbers.Take(10);
        Assert.Equal(30_000, seen.Value);
    }

    [Fact]
    public void A_lazy_sequence_counts_for_its_own_dataset_and_not_for_the_next()
    {
        var spark = SparkInputs.Context();
        var seen = spark.Accumulator(0);
        var numbers = spark.Generate(2, _ => Three()).FlatMap(_ => Three());
        _ = numbers.Count();
        _ = numbers.Map(number => number).Count();
        Assert.Equal(6 + 18, seen.Value);

        IEnumerable<int> Three()
        {
            for (var number = 0; number < 3; number++)
            {
                seen.Add(1);
                yield return number;
            }
        }
    }

    [Fact]
    public void The_cleanup_of_a_sequence_that_was_read_in_part_counts_for_its_own_dataset()
    {
        var spark = SparkInputs.Context();
        var closed = spark.Accumulator(0);
        var numbers = spark.Generate(1, One).FlatMap(One);
        _ = (numbers.First(), numbers.First(), numbers.Count());
        Assert.Equal(2, closed.Value);

        IEnumerable<int> One(int number)
        {
            try
            {
                yield return number;
            }
            finally
            {
                closed.Add(1);
            }
        }
    }

    [Fact]
    public void An_evicted_and_recomputed_partition_counts_once()
    {
        var spark = SparkInputs.Context(memory: 2_000);
        var seen = spark.Accumulator(0L);
        var numbers = spark.Range(0, 1_000, 10).Map(number =>
        {
            seen.Add(1);
            return number;
        }).Cache();
        for (var again = 0; again < 3; again++) Assert.Equal(1_000, numbers.Count());
        Assert.True(spark.LastJob.CountComputedPartitions(numbers) > 0);
        Assert.Equal(1_000, seen.Value);
    }

    /// <summary>
    /// Functions that belong to no dataset's own transformation must not be taken for each other's.
    /// </summary>
    [Fact]
    public void Functions_of_a_shuffle_and_of_actions_count_too()
    {
        var spark = SparkInputs.Context();
        var calls = spark.Accumulator(0);
        var pairs = spark.Parallelize(Enumerable.Range(0, 40).Select(number => (Key: number % 2, Value: 1)), 4);
        var sums = pairs.ReduceByKey((a, b) =>
        {
            calls.Add(1);
            return a + b;
        });
        _ = sums.Count();
        Assert.Equal(38, calls.Value);
        _ = sums.Count();
        Assert.Equal(38, calls.Value);

        var inActions = spark.Accumulator(0);
        for (var action = 1; action <= 3; action++)
        {
            _ = pairs.Values().Reduce((a, b) =>
            {
                inActions.Add(1);
                return a + b;
            });
            Assert.Equal(39 * action, inActions.Value);
        }
    }

    [Fact]
    public void An_accumulator_has_the_same_bits_with_any_number_of_threads()
    {
        var sums = new[] { 1, 2, 7 }.Select(threads =>
        {
            var spark = SparkInputs.Context(threads);
            var sum = spark.Accumulator(0.0);
            AddAll(spark.Range(1, 5_000, 23).Map(number => 1.0 / number), sum);
            return BitConverter.DoubleToInt64Bits(sum.Value);
        });
        Assert.Single(sums.Distinct());
    }

    [Fact]
    public void The_program_may_add_and_read_and_a_function_may_not_read()
    {
        var spark = SparkInputs.Context();
        var longest = spark.Accumulator(() => "", (a, b) => b.Length > a.Length ? b : a);
        longest.Add("ab");
        Assert.Equal("ab", longest.Value);
        AddAll(spark.Parallelize(["a", "abc", ""], 3), longest);
        Assert.Equal("abc", longest.Value);
        var refused = Assert.Throws<SparkException>(() => spark.Range(0, 1).Map(_ => longest.Value).Collect());
        Assert.Equal(
            "An accumulator cannot be read inside a transformation, where others add to it: read it in the program, after an action.",
            refused.Message);
    }

    [Fact]
    public void An_addition_may_change_its_sum()
    {
        var spark = SparkInputs.Context();
        int[] one = [1];
        var count = spark.Accumulator(() => new int[1], (sum, amount) =>
        {
            sum[0] += amount[0];
            return sum;
        });

        AddAll(spark.Range(0, 10, 3).Map(_ => one), count);

        Assert.Equal((10, 10, 1), (count.Value[0], count.Value[0], one[0]));
    }

    private static void AddAll<T>(Rdd<T> records, Accumulator<T> sum) => records.Map(record =>
    {
        sum.Add(record);
        return record;
    }).Count();
}
