using System.Collections.Immutable;

namespace Workbook.Spark.Apps;

/// <summary>Divides a page's rank among its links, and emits each target with its share.</summary>
internal delegate void RankDivider<TPage, TLink>(
    ImmutableArray<TLink> links, double rank, Action<(TPage Key, double Value)> emit);

/// <summary>The table that every round of PageRank joins with: each page with its links.</summary>
internal sealed record LinkTable<TPage, TLink>(
    Rdd<(TPage Key, ImmutableArray<TLink> Value)> Rows, RankDivider<TPage, TLink> DivideRank)
{
    /// <summary>The sum of the shares that each page receives.</summary>
    public Rdd<(TPage Key, double Value)> SumContributions(
        Rdd<(TPage Key, double Value)> ranks, Partitioner? partitioner = null)
    {
        var contributions = Rows.Join(ranks).Values()
            .FlatMap<(TPage Key, double Value)>((page, emit) => DivideRank(page.Left, page.Right, emit));
        return partitioner is null
            ? contributions.ReduceByKey((a, b) => a + b)
            : contributions.ReduceByKey((a, b) => a + b, partitioner);
    }
}

/// <summary>Builds the tables of links, with and without weights.</summary>
internal static class LinkTable
{
    /// <summary>A table in which all links of a page get the same share.</summary>
    public static LinkTable<TPage, TPage> OfRows<TPage>(Rdd<(TPage Key, ImmutableArray<TPage> Value)> rows) =>
        new(rows, (targets, rank, emit) =>
        {
            var share = rank / targets.Length;
            foreach (var target in targets) emit((target, share));
        });

    public static LinkTable<TPage, TPage> OfLinks<TPage>(Rdd<(TPage From, TPage To)> links, PageRankRules rules)
    {
        var rows = rules.KeepAllMass ? GroupLinksOfAllPages(links) : links.Distinct().GroupByKey();
        return OfRows(ApplyRules(rows, rules));
    }

    /// <summary>A table in which each link carries a fraction of its page's rank.</summary>
    public static LinkTable<int, (int To, double Fraction)> OfFractions(
        EdgeList links, double[] fractions, SparkContext spark, PageRankRules rules)
    {
        var linksByPage = links.NumberedLinks.Zip(fractions, (link, fraction) => (link.From, link.To, fraction))
            .Where(link => link.fraction > 0)
            .ToLookup(link => link.From, link => (link.To, Fraction: link.fraction));
        var pages = Enumerable.Range(0, links.Pages.Count)
            .Where(page => rules.KeepAllMass || linksByPage.Contains(page));
        var rows = spark.Parallelize(pages.Select(page => (page, linksByPage[page].ToImmutableArray())))
            .PartitionBy(new HashPartitioner(spark.Options.Partitions));
        return new(ApplyRules(rows, rules), (targets, rank, emit) =>
        {
            foreach (var (target, fraction) in targets) emit((target, fraction * rank));
        });
    }

    private static Rdd<TRow> ApplyRules<TRow>(Rdd<TRow> rows, PageRankRules rules)
    {
        // This Map changes nothing, but Spark must assume that it changes the keys. So Spark
        // forgets how the table is partitioned, and has to shuffle it for each join.
        if (!rules.CoPartition) rows = rows.Map(page => page);
        _ = rows.Named("links");
        return rules.PersistLinks ? rows.Cache() : rows;
    }

    /// <summary>Groups the links by page. A page that is only linked to gets a row, too.</summary>
    private static Rdd<(TPage Key, ImmutableArray<TPage> Value)> GroupLinksOfAllPages<TPage>(
        Rdd<(TPage From, TPage To)> links)
    {
        var distinctTargets = links.Map(link => (Key: link.To, IsTarget: true)).ReduceByKey((first, _) => first);
        return links.CoGroup(distinctTargets).MapValues(page => page.Left.Distinct().ToImmutableArray());
    }
}
