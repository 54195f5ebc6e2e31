using Workbook.Draw;

namespace Workbook.Memcache;

/// <summary>Figures that show how a cache shields the database, and when it fails to.</summary>
public static class MemcacheFigures
{
    /// <summary>
    /// Plots how many database queries one write causes, as the key gets more popular.
    /// </summary>
    public static Figure PlotThunderingHerd()
    {
        double[] rates = [100, 500, 1000, 2500, 5000];
        var unlimitedTokens = MemcacheRules.All with { LimitTokens = false };
        double[] withoutLeases =
            [.. rates.Select(rate => MemcacheCosts.MeasureQueriesPerDelete(rate, unlimitedTokens))];
        var withLeases = rates.Select(rate => MemcacheCosts.MeasureQueriesPerDelete(rate));
        var middle = rates.Length / 2;

        return new Figure("With leases, a write causes only one query")
            .XAxis("reads of the key per second")
            .YAxis("queries to the database")
            .Layout("yaxis.rangemode", "tozero")
            .Line(rates, withoutLeases, "without leases")
            .Line(rates, withLeases, "with leases")
            .Note(rates[middle], withoutLeases[middle], $"{withoutLeases[middle]:0} queries");
    }

    /// <summary>
    /// The factor by which the database's load grows when a second, empty cluster takes half of all
    /// reads.
    /// </summary>
    /// <param name="missRate">The first cluster's miss rate, above 0 and at most 1.</param>
    public static double ComputeColdClusterLoad(double missRate)
    {
        const double ColdMissRate = 1;
        var meanMissRate = (missRate + ColdMissRate) / 2;
        return meanMissRate / missRate;
    }

    /// <summary>Compares the lecture's two numbers with ours.</summary>
    public static Comparison CompareColdClusterLoads() =>
        new Comparison("Lecture 16", "a new cluster", "factor by which the database load grows")
            .Row("1 % misses", published: 50, ComputeColdClusterLoad(0.01))
            .Row("1.76 % misses, as in the paper's Table 2", published: 30, ComputeColdClusterLoad(0.0176))
            .Because("The lecture says 50 in one place and 30 in another. The second fits the paper's miss rate.");
}
