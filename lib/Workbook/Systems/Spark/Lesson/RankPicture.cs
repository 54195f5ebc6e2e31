using System.Collections.Immutable;
using Workbook.Draw;
using Workbook.Spark.Cluster;

namespace Workbook.Spark;

/// <summary>
/// The picture of <see cref="PageRankStage"/>: the web, the ranks by round, and the workers. Most
/// events change none of them, so each part is made again only when its inputs have changed.
/// </summary>
internal sealed class RankPicture(RankProgram program, RankWatcher watcher, bool keepsAllRank)
{
    private const int MaxChartRounds = 30;
    private const int MaxTiles = 7;
    private const int MachineSize = 36;

    // An outlier is a page that has a high rank although few pages link to it.
    private const int MaxLinksToOutlier = 2;
    private const int HighRank = 2;
    private const int FirstRoundWithOutlier = 4;

    private static readonly Hue CachedHue = 0;
    private static readonly Hue RebuiltHue = 1;

    private static readonly StackView Gap = StackView.Row() with { Weight = 0 };

    private static readonly MachineView Driver = new(SparkMachines.Driver.Name) { Size = MachineSize, IsQuiet = true };

    /// <summary>The style of each page, in the order of <see cref="SmallWeb.Pages"/>.</summary>
    internal static readonly PageStyle[] PageStyles =
    [
        new(X: 0.45, Y: 0.50, "book", Hue: 0),
        new(X: 0.85, Y: 0.19, "paper", Hue: 4),
        new(X: 0.93, Y: 0.67, "play", Hue: 2),
        new(X: 0.65, Y: 0.92, "bag", Hue: 3),
        new(X: 0.32, Y: 0.92, "house", Hue.Gold),
        new(X: 0.08, Y: 0.60, "bowl", Hue: 1),
        new(X: 0.11, Y: 0.13, "talk", Hue.Gray),
        new(X: 0.44, Y: 0.06, "pin", Hue: 5),
    ];

    private readonly Dictionary<string, (object Inputs, StageView View)> _partsByName = [];

    /// <param name="web">The reader's links, which the next round will use.</param>
    /// <param name="isIdle">Whether the driver has no more work.</param>
    /// <param name="showsWorkers">Whether the workers matter more than the chart now.</param>
    public StageView Draw(SmallWeb web, bool isIdle, bool showsWorkers)
    {
        var inputs = (program.Round, web, watcher.LostPages, watcher.Wave, isIdle);
        var graph = GetOrDrawPart("graph", inputs, () => DrawGraph(web, isIdle));
        var chart = GetOrDrawPart("chart", program.Round, DrawChart);
        var workers = GetOrDrawPart("workers", (watcher.CachedPartitions, program.LineageStartRound), DrawWorkers);
        return GetOrDrawPart("all", (graph, chart, workers, showsWorkers), () =>
        {
            var selectedTab = showsWorkers ? 1 : 0;
            return StackView.Row(graph, new TabsView(selectedTab, chart, workers)) with { TurnsOnPhone = true };
        });
    }

    private TView GetOrDrawPart<TView>(string name, object inputs, Func<TView> draw)
        where TView : StageView
    {
        if (_partsByName.TryGetValue(name, out var part) && part.Inputs.Equals(inputs)) return (TView)part.View;

        var view = draw();
        _partsByName[name] = (inputs, view);
        return view;
    }

    private GraphView DrawGraph(SmallWeb web, bool isIdle)
    {
        var outlier = isIdle ? FindOutlier() : null;
        var nodes = SmallWeb.Pages.Select((page, index) => DrawPage(page, index, outlier));
        return new([.. nodes], [.. DrawLinks(web)])
        {
            Wave = watcher.Wave,
            // The move for pressing two pages, whose names replace {0} and {1}.
            PairMove = $"{SparkMachines.Driver} {PageRankStage.NameToggleMove("{0}", "{1}")}",
            Weight = 1.3,
            Description = "The web. Each page is as large as its rank.",
        };
    }

    /// <summary>The largest page that has a high rank although few pages link to it.</summary>
    private string? FindOutlier()
    {
        if (program.Round < FirstRoundWithOutlier) return null;
        return SmallWeb.Pages
            .Where(page => program.Latest.Ranks[page] > HighRank)
            .Where(page => program.Latest.Web.SourcesOf(page).Length <= MaxLinksToOutlier)
            .MaxBy(page => program.Latest.Ranks[page]);
    }

    private NodeView DrawPage(string page, int index, string? outlier)
    {
        var (x, y, icon, hue) = PageStyles[index];
        var web = program.Latest.Web;
        var isLost = watcher.LostPages.Contains(page);
        var isDeadEnd = web.TargetsOf(page).IsEmpty;
        return new(page, program.Latest[page], x, y)
        {
            Icon = icon,
            Hue = hue,
            IsLost = isLost,
            IsRinged = isDeadEnd && !keepsAllRank,
            Note = ChooseNote(),
        };

        string? ChooseNote()
        {
            if (isLost) return null;
            if (isDeadEnd) return keepsAllRank ? "shares with all" : "rank leaks here";
            return page == outlier ? $"only {Words.Count(web.SourcesOf(page).Length, "link")} to it" : null;
        }
    }

    /// <summary>A new link is dashed, and a removed one faint, until a round has run.</summary>
    private IEnumerable<GraphEdge> DrawLinks(SmallWeb web)
    {
        var (lastRoundWeb, _, ranks) = program.Latest;
        foreach (var (from, to) in web.Links)
        {
            var share = Math.Round(ranks[from] / web.TargetsOf(from).Length, 2);
            yield return new(from, to, share, lastRoundWeb.HasLink(from, to) ? Finality.Plain : Finality.Tentative);
        }

        const double noShare = 0;
        var removedLinks = lastRoundWeb.Links.Except(web.Links);
        foreach (var (from, to) in removedLinks) yield return new(from, to, noShare, Finality.Lost);
        if (!keepsAllRank) yield break;

        // A page without links shares its rank with all pages. Finality.Lost draws that faintly.
        foreach (var from in lastRoundWeb.DeadEnds.Intersect(web.DeadEnds))
        {
            var share = Math.Round(ranks[from] / SmallWeb.Pages.Length, 2);
            foreach (var to in SmallWeb.Pages.Remove(from)) yield return new(from, to, share, Finality.Lost);
        }
    }

    private PanelView DrawChart()
    {
        var firstRound = Math.Max(0, program.Round - MaxChartRounds);
        var rounds = program.Rounds.Skip(firstRound).ToList();
        var lines = SmallWeb.Pages.Select((page, index) => new ChartLine(
            page, PageStyles[index].Hue, [.. rounds.Select(round => round[page])], IsBold: page == "Yours"));
        var chart = new LineChartView("round", firstRound, [.. lines]) { Marks = [.. FindLinkChanges(firstRound)] };
        return new("Rank by round", chart) { Weight = 1 };
    }

    /// <summary>The rounds after which the reader has changed the links.</summary>
    private IEnumerable<(int Round, string Label)> FindLinkChanges(int firstRound)
    {
        for (var round = firstRound; round < program.Round; round++)
        {
            var oldWeb = program.Rounds[round].Web;
            var newWeb = program.Rounds[round + 1].Web;
            if (oldWeb == newWeb) continue;

            var label = (newWeb.Links.Length - oldWeb.Links.Length) switch
            {
                1 => "link added",
                -1 => "link removed",
                _ => "links changed",
            };
            yield return (round, label);
        }
    }

    private PanelView DrawWorkers()
    {
        // If not all rounds fit, show those that lead up to the round that was computed last.
        var lastComputedRound = watcher.CachedPartitions.LastOrDefault()?.Round ?? 0;
        var lastRound = Math.Max(lastComputedRound, program.LineageStartRound + MaxTiles - 1);
        var firstRound = lastRound - MaxTiles + 1;
        var visibleRanks =
            watcher.CachedPartitions.RemoveAll(ranks => ranks.Round < firstRound || ranks.Round > lastRound);

        var workers = StackView.Column(PageRankStage.Workers.Select(worker => DrawWorker(worker, visibleRanks)));
        var driver = StackView.Column(Gap, Driver, Gap) with { Weight = 0 };
        return new("Spark's workers", StackView.Row(Gap, driver, Gap, workers with { Wraps = true }, Gap))
        {
            Note = program.LineageStartRound > 0
                ? $"round {program.LineageStartRound} is also on disk"
                : "ranks in memory, by round",
            IsZone = true,
        };
    }

    private PanelView DrawWorker(string name, ImmutableArray<CachedRanks> visibleRanks)
    {
        var partitions = visibleRanks
            .Where(ranks => ranks.Worker.Name == name)
            .GroupBy(ranks => ranks.Partition)
            .OrderBy(partition => partition.Key)
            .SelectMany(DrawPartition);
        var memory = StackView.Column(partitions) with { Wraps = true, Weight = 1.9 };
        var machine = new MachineView(name, Side.Right) { Size = MachineSize, Weight = 1 };
        return new("", StackView.Row(machine, memory)) { IsZone = true };
    }

    private StageView[] DrawPartition(IGrouping<int, CachedRanks> partition)
    {
        var label = string.Join(", ", RankProgram.PagesOf(partition.Key));
        if (partition.All(ranks => ranks.IsLost)) label += ": **lost**";
        else if (partition.Any(ranks => ranks.IsRebuilt)) label += ": **rebuilt**";

        var tiles = StackView.Row(partition.OrderBy(ranks => ranks.Round).Select(DrawRound)) with { Wraps = true };
        return [new TextView(label), tiles];
    }

    private TileView DrawRound(CachedRanks ranks)
    {
        if (ranks.IsLost) return new($"{ranks.Round}", Finality.Lost) { IsSmall = true, Hue = Hue.Gray };

        var isCheckpoint = ranks.Round > 0 && ranks.Round == program.LineageStartRound;
        return new($"{ranks.Round}", isCheckpoint ? Finality.Final : Finality.Plain)
        {
            IsSmall = true,
            Hue = ranks.IsRebuilt ? RebuiltHue : CachedHue,
        };
    }

    /// <summary>The place of a page in the graph, from 0 to 1, and its icon and color.</summary>
    internal sealed record PageStyle(double X, double Y, string Icon, Hue Hue);
}
