using System.Globalization;
using System.Text.Json.Nodes;

namespace Workbook.Cli.Commands;

/// <summary>One trace of a chart, as keys and numbers.</summary>
/// <param name="Name">Its name in the legend; may be empty.</param>
/// <param name="IsBars">Whether it has bars, and not a line or dots.</param>
/// <param name="KeyAxis">The layout's name for the keys' axis, such as <c>xaxis2</c>.</param>
/// <param name="ValueAxis">The same for the values.</param>
/// <param name="Points">The points, in reading order. A gap has no value.</param>
internal sealed record ChartSeries(
    string Name, bool IsBars, string KeyAxis, string ValueAxis, IReadOnlyList<(string Key, double? Value)> Points)
{
    private const string Gap = "–";
    private const int HistogramBars = 10;
    private const int MaxHistogramBars = 1000;

    /// <summary>Reads plotly.js's JSON; null if neither bars nor a table can show it.</summary>
    internal static ChartSeries? Read(JsonNode trace)
    {
        // The places of a graph's nodes mean nothing, so the graph brings a ranking of them.
        if (trace["meta"] is JsonObject ranking && $"{ranking["type"]}" == "bar") return Read(ranking);

        // A Gantt chart's bars begin anywhere.
        if (trace["hoverinfo"]?.ToString() == "text" || trace["base"] is not null) return null;

        var isHorizontal = trace["orientation"]?.ToString() == "h";
        var (key, value) = isHorizontal ? ("y", "x") : ("x", "y");
        var type = trace["type"]?.ToString() ?? "scatter";
        var points = (type, trace[key], trace[value]) switch
        {
            ("histogram", JsonArray samples, null) when trace["histnorm"] is null =>
                CountSamples(samples, trace["xbins"]),
            ("bar" or "scatter" or "scattergl", JsonArray keys, JsonArray values) =>
                [.. keys.Select(FormatKey).Zip(values.Select(ReadNumber))],
            _ => [],
        };
        var isOneGap = trace[value] is JsonArray { Count: > 0 } all && all.All(item => $"{item}" is "" or "NaN");
        if (points.Count == 0) return null;
        if (!isOneGap && points.TrueForAll(point => point.Value is null)) return null;

        if (type == "scatter" && trace["text"] is JsonArray labels && labels.Count == points.Count)
            points = [.. points.Zip(labels, (point, label) => ($"{label} at {point.Key}", point.Value))];

        // plotly.js draws the first horizontal bar lowest.
        if (isHorizontal) points.Reverse();

        // In a bundle of lines, "name" is the legend's entry, and "meta" is the line's own name.
        var name = trace["meta"] as JsonValue ?? trace["name"];
        return new($"{name}", type is "bar" or "histogram", NameAxis(key), NameAxis(value), points);

        string NameAxis(string letter) => (trace[$"{letter}axis"]?.ToString() ?? letter).Insert(1, "axis");
    }

    internal static double? ReadNumber(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue(out double number) ? number : null;

    /// <summary>A value with enough digits to tell it from the series' other values.</summary>
    internal string Format(double? value)
    {
        if (value is not { } number) return Gap;

        // A value with two decimals may be money.
        if (Math.Round(number, 2) == number) return number.ToString("#,0.##", CultureInfo.InvariantCulture);

        const int maxDigits = 15;
        var values = Points.Select(point => point.Value).OfType<double>().ToList();
        var spread = (values.Max() - values.Min()) / values.Max(Math.Abs);
        var digits = spread > 0 ? (int)Math.Clamp(3.5 - Math.Log10(spread), 3, maxDigits) : 6;
        var isWhole = Math.Abs(number) >= Math.Pow(10, digits - 1);
        return number.ToString(isWhole ? "N0" : $"G{digits}", CultureInfo.InvariantCulture);
    }

    internal static string FormatKey(JsonNode? key) => ReadNumber(key) switch
    {
        null => $"{key}",
        { } number => number.ToString(double.IsInteger(number) ? "F0" : "G6", CultureInfo.InvariantCulture),
    };

    private static List<(string Key, double? Value)> CountSamples(JsonArray samples, JsonNode? bins)
    {
        var numbers = samples.Select(ReadNumber).OfType<double>().ToList();
        if (numbers.Count == 0) return [];

        var start = ReadNumber(bins?["start"]) ?? numbers.Min();
        var width = ReadNumber(bins?["size"]) ?? (numbers.Max() - start) / HistogramBars;
        var barCount = bins?["size"] is null ? HistogramBars : Math.Floor((numbers.Max() - start) / width) + 1;
        if (width <= 0 || barCount is < 1 or > MaxHistogramBars) return [];

        var samplesByBar = numbers.ToLookup(number => Math.Min(barCount - 1, Math.Floor((number - start) / width)));
        return [.. Enumerable.Range(0, (int)barCount)
            .Select(bar => (NameRange(start + bar * width), (double?)samplesByBar[bar].Count()))];

        string NameRange(double from) => $"{FormatKey(from)} to {FormatKey(from + width)}";
    }
}
