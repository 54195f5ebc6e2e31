using System.Collections.Immutable;
using System.Dynamic;
using System.Xml.Linq;
using Workbook.Spark;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark;

/// <summary>A function that changes its records never changes what a later action sees.</summary>
public sealed class ChangedRecordTests
{
    [Theory]
    [InlineData("parallelize", false)]
    [InlineData("generate", false)]
    [InlineData("cache", false)]
    [InlineData("cache", true)]
    [InlineData("checkpoint", false)]
    [InlineData("checkpoint", true)]
    public void A_reduction_in_place_gives_the_same_result_each_time(string source, bool isSimulated)
    {
        var spark = isSimulated ? new SparkContext(new SparkCluster(workers: 2, seed: 1)) : new SparkContext();
        (string Key, List<int> Value)[] pairs = [("a", [1]), ("a", [2])];
        var made = spark.Range(1, 3, partitions: 1).Map(number => (Key: "a", Value: new List<int> { (int)number }));
        var lists = source switch
        {
            "parallelize" => spark.Parallelize(pairs, partitions: 1),
            "generate" => spark.Generate(1, _ => pairs),
            "cache" => made.Cache(),
            _ => made.Cache().Checkpoint(),
        };
        var merged = lists.ReduceByKey(Append);

        for (var action = 0; action < 3; action++) Assert.Equal([1, 2], merged.First().Value);
    }

    [Fact]
    public void Two_readers_of_one_shuffle_get_their_own_records()
    {
        var lists = new SparkContext().Range(1, 3, partitions: 2).Map(number => ("a", new List<int> { (int)number }));
        var merged = lists.ReduceByKey(Append);

        Assert.Equal([[1, 2], [1, 2]], merged.Union(merged).Values().Collect());
    }

    [Fact]
    public void The_program_may_change_what_it_has_collected()
    {
        var groups = new SparkContext().Parallelize([("a", new[] { 1 })]).GroupByKey().Cache();

        groups.First().Value[0][0] = 2;

        Assert.Equal(1, groups.First().Value[0][0]);
    }

    [Fact]
    public void A_cached_query_keeps_its_type_and_its_items()
    {
        var sorted = new SparkContext().Parallelize([new[] { 3, 1, 2 }]).Map(numbers => numbers.Order()).Cache();

        for (var action = 0; action < 2; action++) Assert.Equal([1, 2, 3], sorted.First().ThenBy(number => number));
    }

    [Fact]
    public void XML_and_dynamic_rows_are_copied()
    {
        IDictionary<string, object?> row = new ExpandoObject();
        row["n"] = 1;
        var changed = new SparkContext().Parallelize([(Element: XElement.Parse("<a n='1'/>"), Row: row)]).Map(record =>
        {
            record.Element.Attribute("n")!.Value += "0";
            record.Row["n"] = (int)record.Row["n"]! + 1;
            return $"{record.Element.Attribute("n")!.Value} {record.Row["n"]}";
        });

        for (var action = 0; action < 2; action++) Assert.Equal("10 2", changed.First());
    }

    [Fact]
    public void A_part_that_a_partitions_records_share_is_copied_once()
    {
        int[] table = [1];

        var records = new SparkContext().Parallelize([(Id: 1, Table: table), (Id: 2, Table: table)], 1).Collect();

        Assert.NotSame(table, records[0].Table);
        Assert.Same(records[0].Table, records[1].Table);
    }

    [Fact]
    public void Immutable_records_are_shared()
    {
        var page = Tuple.Create("a", ImmutableArray.Create(1, 2));

        Assert.Same(page, new SparkContext().Parallelize([page]).Cache().First());
    }

    private static List<int> Append(List<int> list, List<int> more)
    {
        list.AddRange(more);
        return list;
    }
}
