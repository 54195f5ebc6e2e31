namespace Workbook.Spark.Apps;

/// <summary>
/// The ranks of numbered pages, in an array. Only the links are a dataset. Every task reads the
/// same array of shares, as it would read a broadcast variable in Apache Spark. So a round is one
/// job without a join or a shuffle, and the lineage does not grow.
/// </summary>
internal sealed class BroadcastRanks
{
    /// <summary>Spark spends more on a record than on one page's sum, so pages share one.</summary>
    private const int PagesPerRecord = 1024;

    private readonly double[] _ranks;
    private readonly int[] _outDegrees;

    /// <summary>The rank that each page gives to each of its links in this round.</summary>
    private readonly double[] _shares;

    /// <summary>For each page in turn, the pages that link to it.</summary>
    private readonly Rdd<int[][]> _sources;

    /// <summary>Gives every page the rank 1.</summary>
    public BroadcastRanks(EdgeList links, SparkContext spark)
    {
        _ranks = [.. Enumerable.Repeat(1.0, links.Pages.Count)];
        _shares = new double[_ranks.Length];
        _outDegrees = new int[_ranks.Length];

        var sourcesByPage = GroupSources(links);
        foreach (var sources in sourcesByPage)
        {
            foreach (var source in sources) _outDegrees[source]++;
        }

        _sources = spark.Parallelize(sourcesByPage.Chunk(PagesPerRecord)).Named("links").Cache();
    }

    /// <summary>The ranks, by page number.</summary>
    public IReadOnlyList<double> Ranks => _ranks;

    /// <summary>Updates all ranks, and returns the largest relative change.</summary>
    public double RunRound()
    {
        var danglingRank = 0.0;
        for (var source = 0; source < _ranks.Length; source++)
        {
            if (_outDegrees[source] == 0) danglingRank += _ranks[source];
            else _shares[source] = _ranks[source] / _outDegrees[source];
        }

        var records = _sources.Map(pages => Array.ConvertAll(pages, SumShares)).Collect();

        var danglingShare = danglingRank / _ranks.Length;
        var maxChange = 0.0;
        for (var page = 0; page < _ranks.Length; page++)
        {
            var receivedRank = records[page / PagesPerRecord][page % PagesPerRecord];
            var rank = PageRank.ComputeRank(receivedRank + danglingShare);
            maxChange = Math.Max(maxChange, Math.Abs(rank - _ranks[page]) / rank);
            _ranks[page] = rank;
        }

        return maxChange;
    }

    private double SumShares(int[] sources)
    {
        var sum = 0.0;
        foreach (var source in sources) sum += _shares[source];
        return sum;
    }

    /// <summary>
    /// Lists the distinct pages that link to each page. The lists are sorted, so that two pages
    /// with the same sources get the same rank, down to the last bit.
    /// </summary>
    private static int[][] GroupSources(EdgeList links)
    {
        var freeSlots = new int[links.Pages.Count];
        foreach (var (_, to) in links.NumberedLinks) freeSlots[to]++;

        var sourcesByPage = Array.ConvertAll(freeSlots, count => new int[count]);
        foreach (var (from, to) in links.NumberedLinks)
        {
            freeSlots[to]--;
            sourcesByPage[to][freeSlots[to]] = from;
        }

        for (var page = 0; page < sourcesByPage.Length; page++)
        {
            LongWork.ThrowIfInterrupted();
            sourcesByPage[page] = [.. sourcesByPage[page].Distinct()];
            Array.Sort(sourcesByPage[page]);
        }

        return sourcesByPage;
    }
}
