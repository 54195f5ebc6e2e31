using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Workbook.Draw;

/// <summary>
/// Says in words what a chart of another package shows, as <see cref="FigureAlt"/> does for a
/// figure. It has only Plotly's JSON to go by.
/// </summary>
internal static class ForeignChartAlt
{
    private const int MaxSeries = 8;
    private const int MaxLabels = 12;

    public static string Of(JsonObject chart)
    {
        var traces = (chart["data"] as JsonArray ?? []).OfType<JsonObject>().ToList();
        var kinds = string.Join(" and ", traces.Select(Kind).Distinct());
        var series = traces.Take(MaxSeries).Select(Series).OfType<string>()
            .Concat(traces.Count > MaxSeries ? [$"and {traces.Count - MaxSeries} more"] : []).ToList();
        string?[] parts =
        [
            Title(chart["layout"]),
            traces.Count switch { 0 => "No data", 1 => kinds, var count => $"{kinds} with {count} series" },
            Title(chart["layout"]?["xaxis"]) is { } x ? $"Horizontal axis: {x}" : null,
            Title(chart["layout"]?["yaxis"]) is { } y ? $"Vertical axis: {y}" : null,
            series.Count == 0 ? null : $"Data: {string.Join("; ", series)}",
        ];
        var sentences = parts.Where(part => part is { Length: > 0 }).Select(part => FigureAlt.Sentence(part!));
        return Regex.Replace(string.Join(' ', sentences).Replace("<br>", " "), "</?(b|i|span)( [^>]*)?>", "");
    }

    private static string? Title(JsonNode? owner) => (owner?["title"] as JsonObject)?["text"]?.ToString();

    private static string Kind(JsonObject trace) => trace["type"]?.ToString() switch
    {
        null or "scatter" or "scattergl" => IsLine(trace) ? "Line chart" : "Scatter plot",
        "bar" => "Bar chart",
        "histogram" => "Histogram",
        "box" => "Box plot",
        "violin" => "Violin plot",
        "pie" => "Pie chart",
        "heatmap" => "Heat map",
        var other => $"Chart of the kind “{other}”",
    };

    private static bool IsLine(JsonObject trace) =>
        trace["mode"]?.ToString().Contains("lines", StringComparison.Ordinal) ?? true;

    /// <summary>One trace's name and numbers; null when it has neither.</summary>
    private static string? Series(JsonObject trace)
    {
        var (along, across) = trace["orientation"]?.ToString() == "h" ? ("y", "x") : ("x", "y");
        var numbers = trace["type"]?.ToString() switch
        {
            null or "scatter" or "scattergl" => Points(trace),
            "bar" => Bars(trace[along], trace[across]),
            "pie" => Bars(trace["labels"], trace["values"]),
            "histogram" or "box" or "violin" => Spread(trace[across]) ?? Spread(trace[along]),
            "heatmap" => Spread(trace["z"]),
            _ => null,
        };
        return trace["name"] is { } name && numbers is not null
            ? $"{name}: {numbers}"
            : trace["name"]?.ToString() ?? numbers;
    }

    private static string? Points(JsonObject trace)
    {
        // The places of a graph's nodes mean nothing, so only their labels count.
        if (trace["hoverinfo"]?.ToString() == "text" && trace["text"] is JsonArray { Count: <= MaxLabels } labels)
            return string.Join(", ", labels);
        var (x, y) = (Numbers(trace["x"]), Numbers(trace["y"]));
        if (x.Any(double.IsFinite) && y.Any(double.IsFinite))
            return IsLine(trace) ? FigureAlt.Course(x, y) : FigureAlt.Cloud(x, y);
        return y.Any(double.IsFinite) ? Bars(trace["x"], trace["y"], "point") : Bars(trace["y"], trace["x"], "point");
    }

    /// <summary>Plotly numbers the values from 0 if they have no labels.</summary>
    private static string? Bars(JsonNode? labels, JsonNode? values, string noun = "bar")
    {
        var numbers = Numbers(values);
        var names = labels is JsonArray given
            ? given.Select(label => label?.ToString() ?? "")
            : numbers.Select((_, place) => $"at {place}:");
        return FigureAlt.Bars([.. names], numbers, noun);
    }

    private static string? Spread(JsonNode? values) => FigureAlt.Spread(Numbers(values).FindAll(double.IsFinite));

    /// <summary>The elements of an array, or of its rows. A text or a gap becomes NaN.</summary>
    private static List<double> Numbers(JsonNode? values) =>
    [
        .. (values as JsonArray ?? []).SelectMany(element => element switch
        {
            JsonArray row => Numbers(row),
            JsonValue value when value.TryGetValue(out double number) => [number],
            _ => [double.NaN],
        }),
    ];
}
