using System.Collections.Immutable;
using Workbook.Draw;
using Workbook.Spark.Lineage;

namespace Workbook.Spark.Apps;

/// <summary>
/// PageRank (§3.2.2). In every round, each page divides its rank equally among the pages it links
/// to. A rank starts at 1, and then becomes 0.15 + 0.85 × the contributions that the page receives.
/// </summary>
/// <remarks>
/// The ranks are those of networkx for a <c>DiGraph</c> without weights, times the number of pages.
/// Switch <see cref="PageRankRules.KeepAllMass"/> off for the short program of the lecture's notes.
/// </remarks>
public static class PageRank
{
    /// <summary>The ranks have settled when a round changes none by this fraction.</summary>
    private const double Tolerance = 1e-8;

    /// <summary>The error shrinks by 15% per round, so no graph needs this many.</summary>
    private const int MaxRounds = 1_000;

    private const int RoundsInTheNotes = 10;

    /// <summary>Ranks the pages of a file: <c>PageRank.Run(EdgeList.Read(path))</c>.</summary>
    /// <inheritdoc cref="Run{TPage}"/>
    public static Ranking<string> Run(
        EdgeList links, int? iterations = null, PageRankRules? rules = null, SparkContext? spark = null)
    {
        ArgumentNullException.ThrowIfNull(links);
        spark ??= new SparkContext();
        var numbered = new CollectionRdd<(int From, int To)>(spark, links.NumberedLinks, spark.Options.Partitions);
        var run = Run(numbered, iterations, rules);
        var named = run.Result.Map(page => (links.Pages[page.Key], page.Value));
        return new(named, run.Iterations, $"{run.Description} {links.Description}");
    }

    /// <summary>Reads the lines as an <see cref="EdgeList"/>, and ranks its pages.</summary>
    /// <inheritdoc cref="Run{TPage}"/>
    public static Ranking<string> Run(Rdd<string> lines, int? iterations = null, PageRankRules? rules = null)
    {
        ArgumentNullException.ThrowIfNull(lines);
        var links = lines is Real.TextFileRdd text
            ? EdgeReader.Read([.. text.Files], new())
            : EdgeList.Parse(lines.Collect());
        return Run(links, iterations, rules, lines.Context);
    }

    /// <summary>Computes the rank of each page.</summary>
    /// <param name="links">The links. Duplicates count once, and a page may link to itself.</param>
    /// <param name="iterations">
    /// The number of rounds, 0 or more. By default, rounds follow until the ranks have settled to
    /// about seven digits. The notes' program can't tell that, and runs ten.
    /// </param>
    /// <param name="rules">The rules that are switched on. The default is all of them.</param>
    /// <param name="eachIteration">
    /// If true, the notes' program runs a job per round, as the full program always does. If false,
    /// it computes nothing until an action needs the final ranks.
    /// </param>
    /// <exception cref="SparkException">A number is negative.</exception>
    public static Ranking<TPage> Run<TPage>(
        Rdd<(TPage From, TPage To)> links,
        int? iterations = null,
        PageRankRules? rules = null,
        bool eachIteration = false)
    {
        ArgumentNullException.ThrowIfNull(links);
        rules ??= PageRankRules.Default;
        if (iterations < 0) throw new SparkException($"PageRank cannot run {iterations} rounds: ask for 0 or more.");
        if (rules.CheckpointEvery < 0)
            throw new SparkException(
                $"CheckpointEvery cannot be {rules.CheckpointEvery}: 0 never writes a checkpoint.");
        var table = Table(links, rules);
        return rules.KeepAllMass
            ? AllMass(table, iterations, rules)
            : AsInTheNotes(table, iterations ?? RoundsInTheNotes, rules, eachIteration);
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

    private static Ranking<TPage> AsInTheNotes<TPage>(
        Rdd<(TPage Key, ImmutableArray<TPage> Value)> links, int iterations, PageRankRules rules, bool eachIteration)
    {
        var costs = new IterationLog(links.Context);
        var ranks = links.MapValues(_ => 1.0);
        for (var i = 1; i <= iterations; i++)
        {
            ranks = Received(links, ranks).MapValues(NewRank).Named($"ranks {i}");
            if (rules.ChecksAt(i, iterations)) ranks.Checkpoint();
            if (!eachIteration) continue;
            _ = ranks.Cache().Count();
            costs.End(i);
        }

        return new(ranks, costs.Iterations, $"These are the ranks after {Words.Count(iterations, "round")} without "
            + "KeepAllMass: rank leaks away at pages without links, and pages that receive nothing drop out.");
    }

    /// <summary>
    /// Keeps a rank for every page. A page without links is called dangling, and all pages share
    /// its rank. Each round's job sums up that rank, and finds the largest change.
    /// </summary>
    private static Ranking<TPage> AllMass<TPage>(
        Rdd<(TPage Key, ImmutableArray<TPage> Value)> links, int? iterations, PageRankRules rules)
    {
        var costs = new IterationLog(links.Context);
        var pages = links.MapValues(targets => (Rank: 1.0, Change: 1.0, IsDangling: targets.IsEmpty));
        var total = Total();
        var last = iterations ?? MaxRounds;
        for (var round = 1; round <= last && (iterations is not null || total.Change >= Tolerance); round++)
        {
            var (before, shared) = (pages, total.Dangling / total.Pages);

            // The outer join keeps the pages that receive nothing.
            pages = before.LeftOuterJoin(Received(links, before.MapValues(page => page.Rank))).MapValues(page =>
            {
                var rank = NewRank(page.Right + shared);
                return (rank, Math.Abs(rank - page.Left.Rank) / rank, page.Left.IsDangling);
            }).Named($"ranks {round}").Cache();
            if (rules.ChecksAt(round, last)) pages.Checkpoint();
            total = Total();
            before.Unpersist();
            costs.End(round);
        }

        var rounds = Words.Count(costs.Iterations.Count, "round");
        return new(pages.MapValues(page => page.Rank), costs.Iterations, total.Change < Tolerance
            ? $"The ranks have settled after {rounds}, and their average is 1."
            : $"The ranks are still moving after {rounds}: leave out the number of iterations to let them settle.");

        (long Pages, double Dangling, double Change) Total() => pages.Values().Aggregate(
            () => (Pages: 0L, Dangling: 0.0, Change: 0.0),
            (sum, page) =>
                (sum.Pages + 1, sum.Dangling + (page.IsDangling ? page.Rank : 0), Math.Max(sum.Change, page.Change)),
            (a, b) => (a.Pages + b.Pages, a.Dangling + b.Dangling, Math.Max(a.Change, b.Change)));
    }

    /// <summary>
    /// Builds the table that every round joins with: each page with the pages it links to.
    /// </summary>
    private static Rdd<(TPage Key, ImmutableArray<TPage> Value)> Table<TPage>(
        Rdd<(TPage From, TPage To)> links, PageRankRules rules)
    {
        // The full program also needs a row for each page that is only linked to.
        var grouped = rules.KeepAllMass
            ? links.CoGroup(links.Map(link => (link.To, true)).ReduceByKey((first, _) => first))
                .MapValues(page => page.Left.Distinct().ToImmutableArray())
            : links.Distinct().GroupByKey();

        // Map could change the keys, so its result has no partitioner.
        if (!rules.CoPartition) grouped = grouped.Map(page => page);
        _ = grouped.Named("links");
        return rules.PersistLinks ? grouped.Cache() : grouped;
    }
}
