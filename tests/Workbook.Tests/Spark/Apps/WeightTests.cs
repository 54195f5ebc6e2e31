using System.Globalization;
using Workbook.Spark;
using Workbook.Spark.Apps;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark.Apps;

/// <summary>A link's weight decides its share, and no weight is dropped without a word.</summary>
public sealed class WeightTests
{
    [Theory]
    [InlineData("Source,Target,Type,Id,Label,Weight\na,b,Directed,0,,1\nb,a,Directed,1,,2.5", "a>b:1 b>a:2.5")]
    [InlineData("WEIGHT,target,source,count\n3,a,b,7", "b>a:3")]
    [InlineData("hunter prey weight\nfox hen 1e-3\nhen worm 0", "fox>hen:0.001 hen>worm:0")]
    [InlineData("from;to;weight\na;b;1,250\nb;a;0,5", "a>b:1.25 b>a:0.5")]
    [InlineData("from,to,weight\na,b,1.250", "a>b:1.25")]
    [InlineData("a b {}\nb c {'km': 5, 'weight': np.float64(2.0)}\nc a {}", "a>b:1 b>c:2 c>a:1")]
    [InlineData(",from,to,Id,edge_id,day\n0,a,b,1,7,2026-01-02", "a>b")]
    public void A_column_named_weight_needs_no_option(string text, string links) =>
        Assert.Equal(links, Show(EdgeList.Parse(text.Split('\n'))));

    [Theory]
    [InlineData("source,target,value\na,b,1\nb,a,100", "weights: 3")]
    [InlineData("source,target,label,paid\na,b,x,\nb,a,y,0.5", "weights: 4")]
    [InlineData("source;target;w\na;b;0,5", "weights: 3")]
    [InlineData("a b {'count': 2}\nb a {}", "weights: \"count\"")]
    [InlineData("1 2 9\n2 1 8", "weights: 3")]
    [InlineData(",u,v,count\n0,a,b,9\n1,a,c,1\n2,b,a,4\n3,c,a,4", "weights: 4")]
    [InlineData("from;to;km\na;b;1.900,50", "weights: 3")]
    [InlineData("from,to,amount,share\na,b,$900,90%", "weights: 4")]
    [InlineData("from,to,edge_weight\na,b,NA", "weights: 3")]
    [InlineData("i,j,kind,n\n1,2,x,7\n2,1,y,8", "weights: 4")]
    [InlineData("i,j,kind,weight\n1,2,x,7\n2,1,y,8", "columns: (1, 2), weights: 4")]
    [InlineData("from,to,weight\na,NA,1\nb,a,2", "columns: (1, 2), weights: 3")]
    [InlineData("from,to,weight\na,b,1\nb,a,-1", "line 3")]
    [InlineData("from,to,weight\na,b,1\nb,a,", "line 3")]
    [InlineData("from,to,weight\na,b,1\nb,a", "line 3")]
    [InlineData("from,to,weight\na,b,NaN", "line 2")]
    [InlineData("from,to,weight\na,b,Infinity", "line 2")]
    [InlineData("from,to,weight\na,b,7\nb,a,\"1,250\"", "line 3")]
    [InlineData("from;to;weight\na;b;7\nb;a;1.250", "line 3")]
    [InlineData("from\tto\tweight\na\tb\t0,5\nb\ta\t1.250", "line 3")]
    public void A_doubt_about_weights_is_refused_with_its_way_out(string text, string words) =>
        Assert.Contains(words, Assert.Throws<SparkException>(() => EdgeList.Parse(text.Split('\n'))).Message);

    [Fact]
    public void The_option_names_the_weights_or_says_that_there_are_none()
    {
        string[] table = ["from,to,Count,weight", "a,b,2,3"];

        Assert.Equal("a>b:2", Show(EdgeList.Parse(table, weights: "count")));
        Assert.Equal("a>b", Show(EdgeList.Parse(table, weights: false)));
        Assert.Equal("b>a", Show(EdgeList.Parse(table, columns: (2, 1))));
        Assert.Equal("b>a:3", Show(EdgeList.Parse(table, columns: (2, 1), weights: true)));
        Assert.Equal("1>2:9 2>1:8", Show(EdgeList.Parse(["1 2 9", "2 1 8"], weights: 3)));
        Assert.All(
            new WeightColumn[] { "km", 0, 2, 5 },
            weights => Assert.Throws<SparkException>(() => EdgeList.Parse(table, weights: weights)));
    }

    [Fact]
    public void A_comma_in_a_weight_is_not_taken_for_one_more_column() => Assert.Throws<SparkException>(
        () => EdgeList.Parse(["a,b,900", "a,c,1,250", "b,a,3"], columns: (1, 2), weights: 3));

    [Fact]
    public void An_undirected_link_has_its_weight_both_ways_and_a_loop_has_it_once() => Assert.Equal(
        "a>a:5 a>b:2 b>a:2", Show(EdgeList.Parse(["from,to,weight", "a,a,5", "a,b,2"], undirected: true)));

    /// <summary>Repeated links add up, and a page whose weights are all 0 has no links.</summary>
    [Theory]
    [InlineData("array")]
    [InlineData("join")]
    [InlineData("cluster")]
    public void The_ranks_are_those_of_networkx(string program)
    {
        var links = EdgeList.Parse(
            ["from,to,weight", "a,b,1", "a,c,60", "b,a,0.5", "a,c,40", "b,b,2", "c,a,3", "c,e,0", "d,a,0", "c,d,1"]);
        var spark = program == "cluster" ? new SparkContext(new SparkCluster(workers: 2, seed: 1)) : null;

        var ranking = PageRank.Run(links, rules: program == "join" ? PageRankRules.Default : null, spark: spark);

        var ranks = ranking.Ranks.OrderBy(page => page.Page, StringComparer.Ordinal).Select(page => page.Rank);
        Assert.Equal([1.4757701, 1.0149025, 1.5543337, 0.6426448, 0.3123489], ranks, (a, b) => Math.Abs(a - b) < 1e-6);
    }

    private static string Show(EdgeList list) => string.Join(' ', list.Links.Select((link, index) =>
        $"{link.From}>{link.To}{list.Weights?[index].ToString("':'0.###", CultureInfo.InvariantCulture)}"));
}
