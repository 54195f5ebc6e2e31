using System.Collections.Immutable;
using Workbook.Draw;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>
/// The picture of <see cref="PageRankStage"/>: the web, the ranks by round, and the workers. Most
/// events change none of them, so each part is made again only when its facts have changed.
/// </summary>
internal sealed class RankPicture(RankProgram program, RankWatcher watcher, bool keepsAllRank)
{
    private const int MaxChartRounds = 30, MaxTiles = 7, MaxLinksOfAnOutsider = 2, MachineSize = 36;

    private static readonly StackView Gap = StackView.Row() with { Weight = 0 };

    private static readonly MachineView Driver = new(SparkMachines.Driver.Name) { Size = MachineSize, IsQuiet = true };

    internal static readonly (double X, double Y, string Icon, Hue Hue)[] Looks =
    [
        (0.45, 0.50, "book", 0), (0.85, 0.19, "paper", 4), (0.93, 0.67, "play", 2), (0.65, 0.92, "bag", 3),
        (0.32, 0.92, "house", Hue.Gold), (0.08, 0.60, "bowl", 1), (0.11, 0.13, "talk", Hue.Gray),
        (0.44, 0.06, "pin", 5),
    ];

    private readonly Dictionary<string, (object Facts, StageView View)> _parts = [];

    /// <param name="web">The reader's links, which the next round will use.</param>
    /// <param name="isIdle">Whether the driver has no more work.</param>
    /// <param name="isAboutWorkers">Whether the workers matter more than the chart now.</param>
    public StageView Draw(SmallWeb web, bool isIdle, bool isAboutWorkers)
    {
        var facts = (program.Round, web, watcher.LostPages, watcher.Wave, isIdle);
        var graph = Part("graph", facts, () => Graph(web, isIdle));
        var chart = Part("chart", program.Round, Chart);
        var workers = Part("workers", (watcher.Cached, program.FirstRound), Workers);
        return Part("all", (graph, chart, workers, isAboutWorkers), () =>
            StackView.Row(graph, new TabsView(isAboutWorkers ? 1 : 0, chart, workers)) with { TurnsOnPhone = true });
    }

    private TView Part<TView>(string name, object facts, Func<TView> make)
        where TView : StageView
    {
        if (!_parts.TryGetValue(name, out var part) || !part.Facts.Equals(facts)) _parts[name] = part = (facts, make());
        return (TView)part.View;
    }

    private GraphView Graph(SmallWeb web, bool isIdle)
    {
        var outsider = isIdle ? Outsider() : null;
        return new([.. SmallWeb.Pages.Select((page, place) => Node(page, place, outsider))], [.. Edges(web)])
        {
            Wave = watcher.Wave,
            PairMove = $"{SparkMachines.Driver} {PageRankStage.Toggle("{0}", "{1}")}",
            Weight = 1.3,
            Description = "The web. Each page is as large as its rank.",
        };
    }

    /// <summary>The largest page that has a high rank although few pages link to it.</summary>
    private string? Outsider() => program.Round < 4 ? null : SmallWeb.Pages
        .Where(page => program.Latest.Ranks[page] > 2)
        .Where(page => program.Latest.Web.Sources(page).Length <= MaxLinksOfAnOutsider)
        .MaxBy(page => program.Latest.Ranks[page]);

    private NodeView Node(string page, int place, string? outsider)
    {
        var ((x, y, icon, hue), web) = (Looks[place], program.Latest.Web);
        var (isLost, isDeadEnd) = (watcher.LostPages.Contains(page), web.Targets(page).IsEmpty);
        return new(page, program.Latest[page], x, y)
        {
            Icon = icon,
            Hue = hue,
            IsLost = isLost,
            IsRinged = isDeadEnd && !keepsAllRank,
            Note = isLost ? null
                : isDeadEnd ? keepsAllRank ? "shares with all" : "rank leaks here"
                : page == outsider ? $"only {Words.Count(web.Sources(page).Length, "link")} to it"
                : null,
        };
    }

    /// <summary>A new link is dashed, and a removed one faint, until a round has run.</summary>
    private IEnumerable<GraphEdge> Edges(SmallWeb web)
    {
        var (used, _, ranks) = program.Latest;
        double Share(SmallWeb links, string page) => Math.Round(ranks[page] / links.Targets(page).Length, 2);
        foreach (var (from, to) in web.Links)
            yield return new(from, to, Share(web, from), used.Has(from, to) ? Finality.Plain : Finality.Tentative);
        foreach (var (from, to) in used.Links.Except(web.Links)) yield return new(from, to, 0, Finality.Lost);
        if (!keepsAllRank) yield break;
        foreach (var from in used.DeadEnds.Intersect(web.DeadEnds))
        {
            foreach (var to in SmallWeb.Pages.Remove(from))
                yield return new(from, to, Math.Round(ranks[from] / SmallWeb.Pages.Length, 2), Finality.Lost);
        }
    }

    private PanelView Chart()
    {
        var first = Math.Max(0, program.Round - MaxChartRounds);
        var rounds = program.Rounds.Skip(first).ToList();
        var lines = SmallWeb.Pages.Select((page, place) => new ChartLine(
            page, Looks[place].Hue, [.. rounds.Select(round => round[page])], page == "Yours"));
        var changes = from step in Enumerable.Range(0, rounds.Count - 1)
                      let before = rounds[step].Web
                      let after = rounds[step + 1].Web
                      where before != after
                      select (first + step, (after.Links.Length - before.Links.Length) switch
                      {
                          1 => "link added",
                          -1 => "link removed",
                          _ => "links changed",
                      });
        return new("Rank by round", new LineChartView("round", first, [.. lines]) { Marks = [.. changes] })
        {
            Weight = 1,
        };
    }

    private PanelView Workers()
    {
        // A long lineage shows the rounds up to the one that was computed last.
        var last = Math.Max(watcher.Cached.LastOrDefault()?.Round ?? 0, program.FirstRound + MaxTiles - 1);
        var shown = watcher.Cached.RemoveAll(ranks => ranks.Round > last || ranks.Round <= last - MaxTiles);
        var workers = StackView.Column(PageRankStage.Workers.Select(worker => Worker(worker, shown)));
        var driver = StackView.Column(Gap, Driver, Gap) with { Weight = 0 };
        return new("Spark's workers", StackView.Row(Gap, driver, Gap, workers with { Wraps = true }, Gap))
        {
            Note = program.FirstRound > 0 ? $"round {program.FirstRound} is also on disk" : "ranks in memory, by round",
            IsZone = true,
        };
    }

    private PanelView Worker(string name, ImmutableArray<CachedRanks> shown)
    {
        var shelves = shown.Where(ranks => ranks.Worker.Name == name).GroupBy(ranks => ranks.Partition)
            .OrderBy(shelf => shelf.Key).SelectMany(Shelf);
        var machine = new MachineView(name, Side.Right) { Size = MachineSize, Weight = 1 };
        return new("", StackView.Row(machine, StackView.Column(shelves) with { Wraps = true, Weight = 1.9 }))
        {
            IsZone = true,
        };
    }

    private StageView[] Shelf(IGrouping<int, CachedRanks> shelf)
    {
        var fate = shelf.All(ranks => ranks.IsLost) ? ": **lost**"
            : shelf.Any(ranks => ranks.IsRebuilt) ? ": **rebuilt**"
            : "";
        var tiles = StackView.Row(shelf.OrderBy(ranks => ranks.Round).Select(Tile)) with { Wraps = true };
        return [new TextView(string.Join(", ", RankProgram.PagesOf(shelf.Key)) + fate), tiles];
    }

    private TileView Tile(CachedRanks ranks)
    {
        var isSaved = ranks.Round > 0 && ranks.Round == program.FirstRound;
        return new($"{ranks.Round}", ranks.IsLost ? Finality.Lost : isSaved ? Finality.Final : Finality.Plain)
        {
            IsSmall = true,
            Hue = ranks.IsLost ? Hue.Gray : ranks.IsRebuilt ? 1 : 0,
        };
    }
}
