using Workbook.Draw;
using Workbook.Spark.Apps.Edges;

namespace Workbook.Spark.Apps;

/// <summary>
/// PageRank (§3.2.2). In every round, each page divides its rank equally among the pages it links
/// to. A rank starts at 1, and then becomes 0.15 + 0.85 × the contributions that the page receives.
/// </summary>
/// <remarks>
/// If the links have weights, each gets a share in proportion to its weight. The ranks are those
/// of networkx, times the number of pages.
/// Switch <see cref="PageRankRules.KeepAllMass"/> off for the short program of the lecture's notes.
/// </remarks>
public static class PageRank
{
    internal const double Damping = 0.85;

    /// <summary>The ranks have settled when a round changes none by this fraction.</summary>
    private const double Tolerance = 1e-8;

    /// <summary>The error shrinks by 15% per round, so no graph needs this many.</summary>
    private const int MaxRounds = 1_000;

    private const int ShortProgramRounds = 10;

    /// <summary>Ranks the pages of a file: <c>PageRank.Run(EdgeList.Read(path))</c>.</summary>
    /// <remarks>
    /// The ranks stay in an array that all tasks read, which is much faster than the paper's join.
    /// If you pass rules or a simulated cluster, the join runs instead, because they exist to show
    /// its costs. After a given number of rounds, the ranks are the same, apart from rounding. Without
    /// one, the array may settle in fewer rounds.
    /// </remarks>
    /// <inheritdoc cref="Run{TPage}"/>
    public static Ranking<string> Run(
        EdgeList links, int? iterations = null, PageRankRules? rules = null, SparkContext? spark = null)
    {
        ArgumentNullException.ThrowIfNull(links);
        CheckIterations(iterations);
        spark ??= new SparkContext();
        if (rules is null && spark.IsLocal)
            return spark.RunOwnProgram(() => RunBroadcastProgram(links, iterations, spark));

        rules ??= PageRankRules.Default;
        var ranking = links.ComputeFractions() is { } fractions
            ? spark.RunOwnProgram(
                () => RunJoins(LinkTable.OfFractions(links, fractions, spark, rules), iterations, rules))
            : Run(spark.Parallelize(links.NumberedLinks), iterations, rules);
        var ranksByName = ranking.Result.Map(page => (links.Pages[page.Key], page.Value));
        return new(ranksByName, ranking.Iterations, $"{ranking.Description} {links.Description}");
    }

    /// <summary>Reads the lines as an <see cref="EdgeList"/>, and ranks its pages.</summary>
    /// <inheritdoc cref="Run{TPage}"/>
    public static Ranking<string> Run(Rdd<string> lines, int? iterations = null, PageRankRules? rules = null)
    {
        ArgumentNullException.ThrowIfNull(lines);
        var links = lines is Real.TextFileRdd text
            ? EdgeReader.Read(text.Files, new EdgeOptions())
            : EdgeList.Parse(lines.Collect());
        return Run(links, iterations, rules, lines.Context);
    }

    /// <summary>Computes the rank of each page.</summary>
    /// <param name="links">The links. Duplicates count once, and a page may link to itself.</param>
    /// <param name="iterations">
    /// The number of rounds, 0 or more. By default, rounds follow until the ranks have settled to
    /// about seven digits. Without KeepAllMass, changes are not measured, and the default is ten.
    /// </param>
    /// <param name="rules">The rules that are switched on. The default is all of them.</param>
    /// <param name="eachIteration">
    /// Matters only without KeepAllMass. If true, each round runs a job, as it does with that rule.
    /// If false, nothing is computed until an action needs the final ranks.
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
        CheckIterations(iterations);
        return links.Context.RunOwnProgram(
            () => RunJoins(LinkTable.OfLinks(links, rules), iterations, rules, eachIteration));
    }

    /// <summary>A surfer follows a link 85% of the time, and else jumps to a random page.</summary>
    internal static double ComputeRank(double receivedRank) => 0.15 + (Damping * receivedRank);

    private static void CheckIterations(int? iterations)
    {
        if (iterations < 0) throw new SparkException($"PageRank cannot run {iterations} rounds: ask for 0 or more.");
    }

    /// <summary>Runs the paper's loop, which joins the links with the ranks.</summary>
    private static Ranking<TPage> RunJoins<TPage, TLink>(
        LinkTable<TPage, TLink> links, int? iterations, PageRankRules rules, bool eachIteration = false)
    {
        if (rules.CheckpointEvery < 0)
            throw new SparkException(
                $"CheckpointEvery cannot be {rules.CheckpointEvery}: 0 never writes a checkpoint.");

        return rules.KeepAllMass
            ? RunFullProgram(links, iterations, rules)
            : RunShortProgram(links, iterations ?? ShortProgramRounds, rules, eachIteration);
    }

    private static Ranking<TPage> RunShortProgram<TPage, TLink>(
        LinkTable<TPage, TLink> links, int iterations, PageRankRules rules, bool eachIteration)
    {
        var costs = new IterationLog(links.Rows.Context);
        using var progress = LongWork.ShowProgress(costs.DescribeProgress);
        var ranks = links.Rows.MapValues(_ => 1.0);
        for (var round = 1; round <= iterations; round++)
        {
            ranks = links.SumContributions(ranks).MapValues(ComputeRank).Named($"ranks {round}");
            if (rules.IsCheckpointDue(round, iterations)) ranks.Checkpoint();
            if (!eachIteration) continue;
            _ = ranks.Cache().Count();
            costs.EndRound(round);
        }

        var description = $"These are the ranks after {Words.Count(iterations, "round")} without "
            + "KeepAllMass: rank leaks away at pages without links, and pages that receive nothing drop out.";
        return new(ranks, costs.Iterations, description);
    }

    /// <summary>
    /// Keeps a rank for every page. A page without links is called dangling, and its rank is spread
    /// over all pages. Each round's job adds up the dangling ranks, and finds the largest change.
    /// </summary>
    private static Ranking<TPage> RunFullProgram<TPage, TLink>(
        LinkTable<TPage, TLink> links, int? iterations, PageRankRules rules)
    {
        var costs = new IterationLog(links.Rows.Context);
        using var progress = LongWork.ShowProgress(costs.DescribeProgress);
        var pages = links.Rows.MapValues(targets => (Rank: 1.0, Change: 1.0, IsDangling: targets.IsEmpty));
        var totals = ComputeTotals();
        var lastRound = iterations ?? MaxRounds;
        for (var round = 1; round <= lastRound; round++)
        {
            var isMoving = totals.MaxChange >= Tolerance;
            if (iterations is null && !isMoving) break;

            var oldPages = pages;
            var danglingShare = totals.DanglingRank / totals.PageCount;
            var contributions = links.SumContributions(oldPages.MapValues(page => page.Rank));

            // The outer join keeps the pages that receive nothing.
            pages = oldPages.LeftOuterJoin(contributions).MapValues(joinedValues =>
            {
                var (page, receivedRank, _) = joinedValues;
                var rank = ComputeRank(receivedRank + danglingShare);
                var change = Math.Abs(rank - page.Rank) / rank;
                return (rank, change, page.IsDangling);
            }).Named($"ranks {round}").Cache();
            if (rules.IsCheckpointDue(round, lastRound)) pages.Checkpoint();
            totals = ComputeTotals();
            oldPages.Unpersist();
            costs.EndRound(round);
        }

        var description = DescribeRanks(costs.Iterations.Count, totals.MaxChange);
        return new(pages.MapValues(page => page.Rank), costs.Iterations, description);

        (long PageCount, double DanglingRank, double MaxChange) ComputeTotals() => pages.Values().Aggregate(
            zero: () => (PageCount: 0L, DanglingRank: 0.0, MaxChange: 0.0),
            add: (sum, page) => (
                sum.PageCount + 1,
                sum.DanglingRank + (page.IsDangling ? page.Rank : 0),
                Math.Max(sum.MaxChange, page.Change)),
            merge: (left, right) => (
                left.PageCount + right.PageCount,
                left.DanglingRank + right.DanglingRank,
                Math.Max(left.MaxChange, right.MaxChange)));
    }

    /// <summary>Computes the ranks of the full program without its joins.</summary>
    private static Ranking<string> RunBroadcastProgram(EdgeList links, int? iterations, SparkContext spark)
    {
        var costs = new IterationLog(spark);
        using var progress = LongWork.ShowProgress(costs.DescribeProgress);
        var program = new BroadcastRanks(links, spark);
        var maxChange = 1.0;
        var lastRound = iterations ?? MaxRounds;
        for (var round = 1; round <= lastRound; round++)
        {
            maxChange = program.RunRound();
            costs.EndRound(round);
            if (iterations is not null) continue;
            if (maxChange < Tolerance) break;
            if (round % BroadcastRanks.RoundsPerLeap == 0) program.Leap(maxChange);
        }

        var ranks = spark.Parallelize(links.Pages.Zip(program.Ranks)).Named("ranks");
        return new(ranks, costs.Iterations, $"{DescribeRanks(costs.Iterations.Count, maxChange)} {links.Description}");
    }

    private static string DescribeRanks(int roundCount, double maxChange)
    {
        var rounds = Words.Count(roundCount, "round");
        return maxChange < Tolerance
            ? $"The ranks have settled after {rounds}, and their average is 1."
            : $"The ranks are still moving after {rounds}: leave out the number of iterations to let them settle.";
    }
}
