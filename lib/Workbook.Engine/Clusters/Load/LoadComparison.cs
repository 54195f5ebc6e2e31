using System.Reflection;
using System.Runtime.Loader;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>Reports side by side: a table with a column for each, and a chart of their latencies.</summary>
[TypeFormatterSource]
public sealed class LoadComparison : IDisplay
{
    internal LoadComparison(IReadOnlyList<(string Name, LoadReport Report)> reports) => Reports = reports;

    /// <summary>The reports, with their names.</summary>
    public IReadOnlyList<(string Name, LoadReport Report)> Reports { get; }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var table = Tabulate();
        return DrawChart() is { } chart ? table with { Html = $"{table.Html}\n{chart.Html}" } : table;
    }

    /// <summary>The table as text.</summary>
    public override string ToString() => Tabulate().Plain;

    private static IEnumerable<(string Row, string Value)> ListFigures(LoadReport report)
    {
        if (report.Offer is { } offer) yield return ("requests offered per second", Words.Number(offer.Rate));
        yield return ("requests done per second", Words.Number(RoundRate(report.Rate)));

        // An open request has only a lower bound for its latency.
        var bound = report.StillOpen > 0 ? "at least " : "";
        foreach (var (kind, _, median, p99) in report.Kinds)
        {
            yield return ($"{kind}: median", bound + Words.RoundTime(median));
            yield return ($"{kind}: 99 % within", bound + Words.RoundTime(p99));
        }

        if (report.Count + report.StillOpen > 0)
            yield return ("slowest request", bound + Words.RoundTime(report.Slowest));
        yield return ("longest time without an answer", Words.RoundTime(report.LongestSilence));
        var costs = report.Costs;
        if (costs is not null)
        {
            yield return ("messages per request", Words.Number(Math.Round(costs.MessagesPerRequest, 1)));
            yield return ("retries", Words.Number(costs.Retries));
            yield return ("aborts", Words.Number(costs.Aborts));
        }

        if (report.Failures is { } failures) yield return ("requests not done", $"{failures} of {report.Offered}");
        if (report.Offer is not null)
        {
            yield return ("of those, still open", Words.Number(report.StillOpen));
            if (costs is not null) yield return ("longest queue for a client", Words.Number(costs.LongestQueue));
        }

        if (costs?.BusiestServer is not { } server) yield break;
        yield return ("busiest server", server.Name);
        yield return ("its share of the servers' messages", FormatShare(costs.BusiestShare));
        if (report.UtilizationOf(server) is > 0 and var share) yield return ("its busy time", FormatShare(share));

        static double RoundRate(double rate) => rate >= 100 ? Math.Round(rate) : rate;

        static string FormatShare(double share) => $"{Math.Round(100 * share)} %";
    }

    /// <summary>Null in a program that has only the engine. A page keeps both in a context of their own.</summary>
    private static Assembly? FindCourseLibrary()
    {
        try
        {
            // Without the version, Polyglot Notebooks takes the name for that of a second library.
            var engine = typeof(LoadComparison).Assembly;
            var library = new AssemblyName(CodePlace.CourseLibrary) { Version = engine.GetName().Version };
            return AssemblyLoadContext.GetLoadContext(engine)!.LoadFromAssemblyName(library);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>The engine has no package for charts, so the course's library draws this one.</summary>
    private MimeBundle? DrawChart()
    {
        var isTimeline = Reports is [{ Report.Offer: not null }];
        if (!isTimeline && Reports.All(named => named.Report.Count == 0)) return null;
        var chartName = isTimeline ? "LoadTimeline" : "LatencyChart";
        var draw = FindCourseLibrary()?.GetType($"Workbook.Notebooks.{chartName}")?.GetMethod("Draw");
        return draw?.CreateDelegate<Func<LoadComparison, MimeBundle>>()(this);
    }

    private MimeBundle Tabulate()
    {
        var figures = Reports.Select(named => ListFigures(named.Report).ToDictionary()).ToList();
        List<(string, Func<string, object?>)> columns = [("", row => row)];
        foreach (var ((name, _), valueByRow) in Reports.Zip(figures))
            columns.Add((name, row => valueByRow.GetValueOrDefault(row, "–")));
        var rows = figures.OrderByDescending(column => column.Count).SelectMany(column => column.Keys).Distinct();
        var table = Table.Of("Under load", rows, [.. columns]).ToMimeBundle();

        if (Reports.Any(named => named.Report.Costs?.DelayedCount * 2 > named.Report.Offered))
        {
            table = table.WithCaption("Most requests had to wait for a client that could send them. If the servers "
                + "were neither busy nor down, these figures measure the clients, so give the cluster more of them.");
        }

        // One retry in ten requests is more than a lost message or an election explains.
        var hasManyRetries = Reports.Any(named => named.Report.Retries * 10 > named.Report.Count);
        return hasManyRetries
            ? table.WithCaption("Many requests were sent again. If a client's timeout is shorter than the wait for an "
                + "answer, these figures measure that timeout. A store's client has the option RetryAfter.")
            : table;
    }
}
