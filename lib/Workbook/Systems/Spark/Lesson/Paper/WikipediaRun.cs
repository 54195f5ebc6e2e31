using System.Collections.Immutable;
using Workbook.Sim;
using Workbook.Spark.Apps;
using Workbook.Spark.Cluster;

namespace Workbook.Spark.Paper;

/// <summary>
/// PageRank over the links of 4 million articles (§6.2). It really runs, on 4,800 articles that
/// each represent 833 (<see cref="ClusterOptions.Scale"/>), because shuffles and caches do grow
/// with this input. The paper does not give the number of links. Our articles have 33 each, with
/// some duplicates, and titles of 20 letters.
/// </summary>
/// <param name="Machines">The number of machines. Each core has one partition.</param>
/// <param name="Seed">Decides the links and the delays of messages.</param>
internal sealed record WikipediaRun(int Machines, ulong Seed)
{
    private const int Articles = 4_800;
    private const int Links = 33;
    private const double Scale = 4e6 / Articles;
    private const double DumpBytes = 54e9;

    /// <summary>The cache's share of each machine's 15 GB (§6).</summary>
    private const long Memory = 10_000_000_000;

    private int Parts => Machines * PaperMachines.Spark.Cores;

    /// <summary>Seconds of an iteration after the first, which reads the dump.</summary>
    /// <param name="partitionsAlike">Whether links and ranks are partitioned alike
    /// (§3.2.2).</param>
    public double OnSpark(bool partitionsAlike)
    {
        var spark = Context(PaperMachines.Spark);
        var titles = Titles();
        var links = spark.Generate(
            Parts, partition => LinksOf(titles, partition), bytes: (long)(DumpBytes / Parts / Scale));
        var rules = new PageRankRules { CoPartition = partitionsAlike, CheckpointEvery = 0 };
        return PageRank.Run(links, iterations: 2, rules, eachIteration: true).Iterations
            .Skip(1)
            .Average(each => each.Elapsed.TotalSeconds);
    }

    /// <summary>
    /// The seconds of an iteration that is a separate job. It reads each article's links and rank
    /// from a file, shuffles the links along with the contributions, and writes three copies of the
    /// next job's file. All iterations are alike, so we run one.
    /// </summary>
    public double OnHadoop()
    {
        var spark = Context(PaperMachines.Hadoop);
        var titles = Titles();
        var all = Enumerable.Range(0, Parts).SelectMany(partition => LinksOf(titles, partition)).Distinct();
        var pages = all.GroupBy(link => link.From, link => link.To)
            .Select(page => (page.Key, Value: (Links: page.ToImmutableArray(), Rank: 1.0)));
        var sent = spark.Parallelize(pages, Parts)
            .FlatMap<(string Key, (ImmutableArray<string> Links, double Sum) Value)>((page, give) =>
            {
                give((page.Key, (page.Value.Links, 0)));
                var share = page.Value.Rank / page.Value.Links.Length;
                foreach (var to in page.Value.Links) give((to, ([], share)));
            });
        _ = sent.ReduceByKey((a, b) => (a.Links.Length > 0 ? a.Links : b.Links, a.Sum + b.Sum))
            .MapValues(page => (page.Links, Rank: 0.15 + (0.85 * page.Sum)))
            .Costing(PaperMachines.Replicated(Links * titles[0].Length)).Checkpoint().Count();
        return spark.LastJob.Elapsed.TotalSeconds;
    }

    private SparkContext Context(ClusterOptions machines) =>
        new(
            PaperMachines.Cluster(Machines, Seed, machines with { Scale = Scale }),
            new SparkOptions { Partitions = Parts, Memory = Memory });

    /// <summary>
    /// Picks titles that hash evenly to the partitions, as millions of titles would. A few thousand
    /// random titles would be skewed, and an iteration lasts as long as its longest task.
    /// </summary>
    private string[] Titles()
    {
        var (place, left) = (new HashPartitioner(Parts), new int[Parts]);
        Array.Fill(left, Articles / Parts);
        var titles = Enumerable.Range(0, int.MaxValue)
            .Select(number => $"article {number:D12}")
            .Where(title => left[place.PartitionOf(title)]-- > 0);
        return [.. titles.Take(Articles)];
    }

    /// <summary>
    /// The links of one partition's articles. As on the web, a few articles get very many links.
    /// </summary>
    private IEnumerable<(string From, string To)> LinksOf(string[] titles, int partition)
    {
        for (var from = partition; from < Articles; from += Parts)
        {
            var random = new Rng(Seed).Fork("links").Fork(from);
            for (var link = 0; link < Links; link++)
            {
                var place = random.NextDouble();
                yield return (titles[from], titles[(int)(Articles * place * place)]);
            }
        }
    }
}
