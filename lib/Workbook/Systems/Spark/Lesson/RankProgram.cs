using System.Collections.Immutable;
using Workbook.Sim;
using Workbook.Spark.Apps;

namespace Workbook.Spark;

/// <summary>One finished round of a <see cref="RankProgram"/>.</summary>
/// <param name="Web">The links along which the rank has flowed.</param>
/// <param name="Dataset">The ranks on the workers.</param>
/// <param name="Ranks">The ranks by page, as the driver first got them.</param>
internal sealed record RankRound(
    SmallWeb Web, Rdd<(string Key, double Value)> Dataset, IReadOnlyDictionary<string, double> Ranks)
{
    /// <summary>The sum of all ranks, to the two places that a reader sees.</summary>
    public double Total { get; } = Math.Round(Ranks.Values.Sum(), 2);

    /// <summary>A page's rank, rounded to two decimal places.</summary>
    public double this[string page] => Math.Round(Ranks[page], 2, MidpointRounding.AwayFromZero);

    /// <summary>The page with the highest rank.</summary>
    public string Leader => SmallWeb.Pages.MaxBy(page => Ranks[page])!;
}

/// <summary>
/// The program in the driver of <see cref="PageRankStage"/>: PageRank with one job per round, on a
/// web whose links may change between the rounds.
/// </summary>
internal sealed class RankProgram
{
    public const int Partitions = 3;

    /// <summary>The time that a simulated worker needs for a page's new rank.</summary>
    public static readonly TimeSpan TimePerPage = 50.Milliseconds();

    private static readonly Partitioner ByPage = Partitioner.By<string>(Partitions, PartitionOf);

    private readonly SparkContext _spark;
    private readonly PageRankRules _rules;
    private readonly List<RankRound> _rounds = [];

    /// <summary>The round that is running, or that has failed and must run again.</summary>
    private (SmallWeb Web, Rdd<(string Key, double Value)> Ranks)? _pendingRound;
    private SmallWeb _web;
    private Rdd<(string Key, ImmutableArray<string> Value)> _links;

    public RankProgram(SparkContext spark, SmallWeb web, PageRankRules rules)
    {
        _spark = spark;
        _web = web;
        _rules = rules;
        _links = BuildLinkTable(web);

        var initialRanks = _links.MapValues(_ => 1.0).Cache();
        _rounds.Add(new(web, initialRanks, SmallWeb.Pages.ToDictionary(page => page, _ => 1.0)));
    }

    /// <summary>The rounds so far. In round 0, every page has rank 1.</summary>
    public IReadOnlyList<RankRound> Rounds => _rounds;

    public RankRound Latest => _rounds[^1];

    /// <summary>The number of the latest round.</summary>
    public int Round => _rounds.Count - 1;

    /// <summary>The round at which the lineage begins: 0, or that of the last checkpoint.</summary>
    public int LineageStartRound { get; private set; }

    public static int PartitionOf(string page) => SmallWeb.Pages.IndexOf(page) % Partitions;

    public static IEnumerable<string> PagesOf(int partition) =>
        SmallWeb.Pages.Where(page => PartitionOf(page) == partition);

    /// <summary>The round whose ranks are in a dataset; null if the lineage has none.</summary>
    public int? RoundOf(Rdd dataset)
    {
        if (dataset == _pendingRound?.Ranks) return Round + 1;

        var number = _rounds.FindLastIndex(round => round.Dataset == dataset);
        return number >= LineageStartRound ? number : null;
    }

    /// <summary>Runs one more round on a web, or repeats a round that has failed.</summary>
    public async Task RunRound(SmallWeb web)
    {
        _pendingRound ??= (web, DefineNextRanks(web));
        var round = _pendingRound.Value;
        var ranks = await _spark.CollectInSimulation(round.Ranks);
        _rounds.Add(new(round.Web, round.Ranks, ranks.ToDictionary()));
        _pendingRound = null;

        // After a checkpoint, nothing needs the earlier rounds.
        if (!Latest.Dataset.IsCheckpointed) return;
        for (var number = LineageStartRound; number < Round; number++) _rounds[number].Dataset.Unpersist();
        LineageStartRound = Round;
    }

    /// <summary>Asks the workers for the latest ranks. Spark rebuilds lost ones.</summary>
    public Task ReadRanks() => _spark.CollectInSimulation(Latest.Dataset);

    private Rdd<(string Key, double Value)> DefineNextRanks(SmallWeb web)
    {
        if (web != _web)
        {
            _links = BuildLinkTable(web);
            _web = web;
        }

        // The outer join gives a rank to a page that receives nothing. It also makes each task read
        // cached links. The driver prefers the worker that has those, so a partition stays on one
        // worker from round to round.
        var contributions = LinkTable.OfRows(_links).SumContributions(Latest.Dataset, ByPage);
        var ranks = _links.LeftOuterJoin(contributions)
            .MapValues(page => PageRank.ComputeRank(receivedRank: page.Right))
            .WithCostPerRecord(TimePerPage)
            .Cache();
        return _rules.IsCheckpointDue(Round + 1, iterations: int.MaxValue) ? ranks.Checkpoint() : ranks;
    }

    /// <summary>
    /// Each page with the pages that get its rank. With <see cref="PageRankRules.KeepAllMass"/>, a
    /// page without links counts as linking to all pages.
    /// </summary>
    private Rdd<(string Key, ImmutableArray<string> Value)> BuildLinkTable(SmallWeb web)
    {
        var rows = from page in SmallWeb.Pages
                   let targets = web.TargetsOf(page)
                   let linksToAll = targets.IsEmpty && _rules.KeepAllMass
                   select (page, linksToAll ? SmallWeb.Pages : targets);
        return _spark.Parallelize(rows, partitions: 1).PartitionBy(ByPage).Cache();
    }
}
