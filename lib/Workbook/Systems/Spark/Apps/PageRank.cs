using System.Collections.Immutable;

namespace Workbook.Spark.Apps;

/// <summary>
/// PageRank as written in the paper (§3.2.2) and the notes of lecture 15. In every round, each page
/// divides its rank equally among the pages it links to.
/// </summary>
/// <remarks>
/// A rank starts at 1, and then becomes 0.15 + 0.85 × the contributions that the page receives. As
/// in the notes, a page without incoming links has no rank after the first round, and the rank of a
/// page without outgoing links is lost. With <see cref="PageRankRules.KeepAllMass"/> nothing is
/// lost.
/// </remarks>
public static class PageRank
{
    /// <summary>
    /// Computes page ranks from links given as lines of text, such as <c>u1 u3</c>.
    /// </summary>
    /// <inheritdoc cref="Run{TPage}(Rdd{ValueTuple{TPage, TPage}}, int, PageRankRules?, bool)"/>
    public static IterativeRun<Rdd<(string Key, double Value)>> Run(
        Rdd<string> lines, int iterations = 10, PageRankRules? rules = null, bool eachIteration = false) =>
        Run(EdgeLines.Parse(lines), iterations, rules, eachIteration);

    /// <summary>Computes the rank of each page.</summary>
    /// <param name="links">The links. Duplicates count once.</param>
    /// <param name="iterations">The number of rounds, 0 or more.</param>
    /// <param name="rules">The optimizations that the program uses.</param>
    /// <param name="eachIteration">
    /// If true, a job after each round caches and counts the ranks, which shows the cost per round.
    /// If false, nothing is computed until an action needs the final ranks.
    /// </param>
    /// <returns>The ranks, and the cost of each round that ran a job.</returns>
    /// <exception cref="SparkException">A number is negative.</exception>
    public static IterativeRun<Rdd<(TPage Key, double Value)>> Run<TPage>(
        Rdd<(TPage From, TPage To)> links, int iterations = 10, PageRankRules? rules = null, bool eachIteration = false)
    {
        ArgumentNullException.ThrowIfNull(links);
        rules ??= PageRankRules.Default;
        if (iterations < 0) throw new SparkException($"PageRank cannot run {iterations} rounds: ask for 0 or more.");
        if (rules.CheckpointEvery < 0)
            throw new SparkException(
                $"CheckpointEvery cannot be {rules.CheckpointEvery}: 0 never writes a checkpoint.");
        var costs = new IterationLog(links.Context);
        var table = Table(links, rules);
        var ranks = rules.KeepAllMass
            ? AllMass(table, iterations, rules, costs)
            : AsInTheNotes(table, iterations, rules, eachIteration, costs);
        return new(ranks, costs.Iterations);
    }

    /// <summary>
    /// Each page divides its rank among its links. The result has the sum that each page receives.
    /// </summary>
    internal static Rdd<(TPage Key, double Value)> Received<TPage>(
        Rdd<(TPage Key, ImmutableArray<TPage> Value)> links,
        Rdd<(TPage Key, double Value)> ranks,
        Partitioner? partitioner = null)
    {
        var contribs = links.Join(ranks).Values().FlatMap<(TPage Key, double Value)>((page, give) =>
        {
            var share = page.Right / page.Left.Length;
            foreach (var to in page.Left) give((to, share));
        });
        return partitioner is null
            ? contribs.ReduceByKey((a, b) => a + b)
            : contribs.ReduceByKey((a, b) => a + b, partitioner);
    }

    /// <summary>A surfer follows a link 85% of the time, and else jumps to a random page.</summary>
    internal static double NewRank(double received) => 0.15 + (0.85 * received);

    private static Rdd<(TPage Key, double Value)> AsInTheNotes<TPage>(
        Rdd<(TPage Key, ImmutableArray<TPage> Value)> links,
        int iterations,
        PageRankRules rules,
        bool eachIteration,
        IterationLog costs)
    {
        var ranks = links.MapValues(_ => 1.0);
        for (var i = 1; i <= iterations; i++)
        {
            ranks = Received(links, ranks).MapValues(NewRank).Named($"ranks {i}");
            if (rules.ChecksAt(i, iterations)) ranks.Checkpoint();
            if (!eachIteration) continue;
            _ = ranks.Cache().Count();
            costs.End(i);
        }

        return ranks;
    }

    /// <summary>
    /// Keeps a rank for every page. An extra job sums the ranks of pages without outgoing links,
    /// and all pages share that sum equally.
    /// </summary>
    private static Rdd<(TPage Key, double Value)> AllMass<TPage>(
        Rdd<(TPage Key, ImmutableArray<TPage> Value)> links, int iterations, PageRankRules rules, IterationLog costs)
    {
        var pages = links.Count();
        var ranks = links.MapValues(_ => 1.0);
        for (var i = 1; i <= iterations; i++)
        {
            var joined = links.Join(ranks);
            var toAll = joined.Filter(page => page.Value.Left.Length == 0).Map(page => page.Value.Right).Sum() / pages;
            var contribs = joined.FlatMap<(TPage Key, double Value)>((page, give) =>
            {
                // A contribution of 0 keeps a page without incoming links in the result.
                give((page.Key, 0));
                var share = page.Value.Right / page.Value.Left.Length;
                foreach (var to in page.Value.Left) give((to, share));
            });
            ranks = contribs.ReduceByKey((a, b) => a + b)
                .MapValues(sum => NewRank(sum + toAll))
                .Named($"ranks {i}")
                .Cache();
            if (rules.ChecksAt(i, iterations)) ranks.Checkpoint();
            _ = ranks.Count();
            costs.End(i);
        }

        return ranks;
    }

    /// <summary>
    /// Builds the table that every round joins with: each page with the pages it links to.
    /// </summary>
    private static Rdd<(TPage Key, ImmutableArray<TPage> Value)> Table<TPage>(
        Rdd<(TPage From, TPage To)> links, PageRankRules rules)
    {
        var grouped = links.Distinct().GroupByKey();
        if (rules.KeepAllMass)
        {
            var ends = links.FlatMap<(TPage Key, bool Value)>((link, give) =>
            {
                give((link.From, false));
                give((link.To, false));
            });
            grouped = ends.ReduceByKey((first, _) => first)
                .LeftOuterJoin(grouped)
                .MapValues(page => page.Found ? page.Right : []);
        }

        // Map could change the keys, so its result has no partitioner.
        if (!rules.CoPartition) grouped = grouped.Map(page => page);
        _ = grouped.Named("links");
        return rules.PersistLinks ? grouped.Cache() : grouped;
    }
}
