using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using AngleSharp.Html.Parser;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Workbook.Cli.Commands;

/// <summary>A chart for a terminal: bars as bars, and lines as a table of some points.</summary>
internal sealed class TerminalChart(JsonNode? layout)
{
    private const int MaxBars = 40;
    private const int IdealRowCount = 10;
    private const int MaxLinesPerTable = 5;
    private const int MaxEventRows = 40;

    /// <summary>Draws plotly.js's JSON; null for a chart that only words can describe.</summary>
    internal static IRenderable? Draw(string json)
    {
        try
        {
            var chart = JsonNode.Parse(json);
            var traces = (chart?["data"]?.AsArray() ?? []).Where(HasPoints).ToList();
            var series = traces.OfType<JsonNode>().Select(ChartSeries.Read).OfType<ChartSeries>().ToList();
            if (series.Count == 0 || series.Count < traces.Count) return null;
            return new Rows([.. new TerminalChart(chart!["layout"]).DrawParts(series)]);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A cell can show any text under a chart's MIME type.
            return null;
        }

        static bool HasPoints(JsonNode? trace) => trace?["x"] is not JsonArray { Count: 0 };
    }

    private IEnumerable<IRenderable> DrawParts(List<ChartSeries> series)
    {
        yield return new Text(ReadTitle(layout), Style.Parse("bold"));

        // Bars join the table of a line with the same keys, so that the reader can compare them.
        var groups = series.ToLookup(one => (one.ValueAxis, string.Join('\n', one.Points.Select(point => point.Key))));
        var bars = groups.Where(group => group.All(CanDrawBars)).SelectMany(group => group).ToList();
        foreach (var one in bars)
        {
            yield return new Text(WriteCaption(one, ReadTitle(layout?[one.KeyAxis]), one.Name));
            yield return DrawBars(one, bars.SelectMany(other => other.Points).Max(point => point.Value) ?? 0);
        }

        var tables = groups.Where(group => !group.All(CanDrawBars)).SelectMany(group => group.Chunk(MaxLinesPerTable));
        foreach (var lines in tables)
        {
            var rows = ChooseRows(lines);
            var count = lines[0].Points.Count;
            var selection = rows.Count < count ? $"{rows.Count} of {count} points" : "";
            yield return new Text(WriteCaption(lines[0], keyTitle: "", selection));
            yield return DrawTable(lines, rows);
        }

        foreach (var (start, end, name) in ListBands())
        {
            var place = start == end
                ? $"At {ChartSeries.FormatKey(start)}"
                : $"From {ChartSeries.FormatKey(start)} to {ChartSeries.FormatKey(end)}";
            yield return new Text($"{place}: {name}");
        }
    }

    private static bool CanDrawBars(ChartSeries series) =>
        series is { IsBars: true, Points.Count: <= MaxBars } && series.Points.All(point => point.Value >= 0);

    private string WriteCaption(ChartSeries series, string keyTitle, string name)
    {
        var caption = ReadTitle(layout?[series.ValueAxis]);
        if (keyTitle.Length > 0) caption += $", by {keyTitle}";
        if (name.Length > 0) caption += $" ({ToPlainText(name)})";
        return caption.TrimStart(',', ' ');
    }

    private static BarChart DrawBars(ChartSeries series, double longest)
    {
        // The values go into the labels, because Spectre.Console would shorten each bar by its value.
        var chart = new BarChart { MaxValue = longest > 0 ? longest : 1, ShowValues = false };
        var valueWidth = series.Points.Max(point => series.Format(point.Value).Length);
        foreach (var (key, value) in series.Points)
        {
            var label = $"{ToPlainText(key)} {series.Format(value).PadLeft(valueWidth + 1)}";
            chart.AddItem(Markup.Escape(label), value!.Value, Color.SteelBlue);
        }

        return chart;
    }

    private Table DrawTable(ChartSeries[] lines, SortedSet<int> rows)
    {
        var table = new Table().NoBorder();
        foreach (var header in lines.Select(line => ToPlainText(line.Name)).Prepend(ReadKeyTitle(lines[0])))
            table.AddColumn(new TableColumn(new Text(header)).RightAligned().PadRight(3));
        foreach (var row in rows)
        {
            var values = lines.Select(line => line.Format(line.Points[row].Value));
            table.AddRow(values.Prepend(ToPlainText(lines[0].Points[row].Key)).Select(text => new Text(text)));
        }

        return table;
    }

    /// <summary>Of several panels with one axis, only the lowest has its title.</summary>
    private string ReadKeyTitle(ChartSeries line)
    {
        var axes = (layout?.AsObject() ?? []).Where(axis => axis.Key.StartsWith("xaxis", StringComparison.Ordinal));
        var titles = axes.SkipWhile(axis => axis.Key != line.KeyAxis).Select(axis => ReadTitle(axis.Value));
        return titles.FirstOrDefault(title => title.Length > 0, "");
    }

    /// <summary>Rows at equal steps, at events, and at each line's extremes.</summary>
    private SortedSet<int> ChooseRows(ChartSeries[] lines)
    {
        var count = lines[0].Points.Count;
        var step = lines.Any(CanDrawBars) ? 1 : Math.Max(1, count / IdealRowCount);
        SortedSet<int> rows = [0, .. Enumerable.Sequence(count - 1, 0, -step)];
        rows.UnionWith(lines.SelectMany(FindEventRows).Distinct().Take(MaxEventRows));
        foreach (var values in lines.Select(line => line.Points.Select(point => point.Value).ToList()))
        {
            double?[] extremes = [values.Min(), values.Max()];
            var missingValues = extremes.Except(rows.Select(row => values[row])).ToList();
            rows.UnionWith(missingValues.Select(value => values.IndexOf(value)));
        }

        return rows;
    }

    /// <summary>The rows on both sides of a gap's edge, and the first at a band's edge.</summary>
    private IEnumerable<int> FindEventRows(ChartSeries line)
    {
        var edges = ListBands().SelectMany(band => new[] { band.Start, band.End }).ToList();
        for (var row = 1; row < line.Points.Count; row++)
        {
            var previous = line.Points[row - 1];
            var current = line.Points[row];
            var isGapEdge = previous.Value.HasValue != current.Value.HasValue;
            var isBandEdge = edges.Exists(edge => ParseKey(previous.Key) < edge && edge <= ParseKey(current.Key));
            if (isGapEdge) yield return row - 1;
            if (isGapEdge || isBandEdge) yield return row;
        }

        static double? ParseKey(string key) =>
            double.TryParse(key, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>The named ranges of the x axis. A mark at one moment has no width.</summary>
    private IEnumerable<(double Start, double End, string Name)> ListBands() =>
        from shape in layout?["shapes"]?.AsArray() ?? []
        let start = ChartSeries.ReadNumber(shape?["x0"])
        let end = ChartSeries.ReadNumber(shape?["x1"])
        let name = ToPlainText($"{shape?["name"]}")
        where start <= end && name.Length > 0 && $"{shape?["xref"]}" != "paper"
        orderby start
        select (start.GetValueOrDefault(), end.GetValueOrDefault(), name);

    private static string ReadTitle(JsonNode? owner) => ToPlainText($"{owner?["title"]?["text"]}");

    /// <summary>plotly.js reads a small part of HTML in every text.</summary>
    private static string ToPlainText(string html) => html.AsSpan().ContainsAny('<', '&')
        ? new HtmlParser().ParseDocument(html.Replace("<br>", " ")).Body!.TextContent
        : html;
}
