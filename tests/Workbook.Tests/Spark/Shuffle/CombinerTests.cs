using Workbook.Sim;
using Workbook.Spark.Shuffle;

namespace Workbook.Tests.Spark.Shuffle;

public sealed class CombinerTests
{
    /// <summary>Results depend on this order, which .NET keeps but does not promise.</summary>
    [Fact]
    public void Keys_come_out_in_the_order_in_which_they_first_arrived()
    {
        Compare(number => number);
        Compare(number => $"{number}");
        Compare(number => (number % 13, $"{number / 13}"));
        Compare(number => number / 3.0);
    }

    private static void Compare<TKey>(Func<int, TKey> keyOf)
    {
        var random = new Rng(1);
        var records = Enumerable.Range(0, 5_000).Select(at => (Key: keyOf(random.Next(2_000)), Value: at)).ToList();
        var sums = new Combiner<TKey, int>();

        foreach (var (key, value) in records) sums.Add(key, value, (sum, next) => sum + next);

        Assert.Equal(
            records.GroupBy(record => record.Key, (key, group) => (key, group.Sum(record => record.Value))),
            sums.ToArray());
    }
}
