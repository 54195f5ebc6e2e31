using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Workbook.Draw;

/// <summary>
/// Reads plotly.js's JSON for a terminal or a screen reader. It returns only numbers that are drawn
/// as they stand in the JSON. It never repeats plotly.js's work, such as bins, sums or quartiles.
/// </summary>
internal sealed partial class ChartReader(JsonNode? chart)
{
    public JsonObject Layout { get; } = chart?["layout"] as JsonObject ?? [];

    /// <summary>The traces that are visible and not empty, without the bands around lines.</summary>
    public List<JsonObject> Traces { get; } =
    [
        .. ListVisible(chart?["data"])
            .Where(trace => trace["x"] is not JsonArray { Count: 0 } && $"{trace["name"]}" != ChartBands.Name),
    ];

    public static IEnumerable<JsonObject> ListVisible(JsonNode? items) =>
        (items as JsonArray ?? []).OfType<JsonObject>().Where(item => $"{item["visible"]}" is "" or "true");

    public static double? ReadNumber(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue(out double number) ? number : null;

    /// <summary>plotly.js knows a few tags and entities. It shows all others as they are.</summary>
    public static string ToPlainText(string? text) => MarkupPattern().Replace(text ?? "", markup =>
        markup.Groups["tag"].Value.ToLowerInvariant() switch
        {
            "" when markup.Value[0] == '&' => WebUtility.HtmlDecode(markup.Value),
            "" or "br" => " ",
            // Without a sign, 10 to the power of 3 would read as 103.
            "sup" => "^",
            "sub" => "_",
            _ => "",
        });

    public static string ReadTitle(JsonNode? owner) =>
        ToPlainText($"{((owner as JsonObject)?["title"] as JsonObject)?["text"]}");

    /// <summary>In a bundle of lines, "name" is the bundle's, and "meta" the line's.</summary>
    public static string ReadName(JsonObject trace) => ToPlainText($"{trace["meta"] as JsonValue ?? trace["name"]}");

    /// <summary>plotly.js draws lines unless the trace has a mode without them.</summary>
    public static bool HasLines(JsonObject trace) =>
        trace["mode"]?.ToString().Contains("lines", StringComparison.Ordinal) ?? true;

    /// <summary>The trace's points; null unless the picture surely has these numbers.</summary>
    public ChartSeries? ReadSeries(JsonObject trace)
    {
        if (!trace.All(attribute => PlainAttributePattern().IsMatch(attribute.Key))) return null;
        if (ReadShape(trace) is not { } shape) return null;

        var isHorizontal = shape == ChartSeries.Form.Bars && $"{trace["orientation"]}" == "h";
        var (key, value) = isHorizontal ? ("y", "x") : ("x", "y");
        if (trace[key] is not JsonArray keys || trace[value] is not JsonArray values) return null;
        if (keys.Count == 0 || keys.Count != values.Count) return null;

        var keyAxis = NameAxis(trace, key);
        var valueAxis = NameAxis(trace, value);
        if (!ShowsNumbers(keyAxis, keys) && !ShowsLabels(keyAxis, keys)) return null;
        if (!ShowsNumbers(valueAxis, values.Where(item => !IsGap(item)))) return null;

        var points = keys.Zip(values, ReadPoint).ToList();
        if (shape == ChartSeries.Form.Line && !RunsForward(points)) return null;

        // plotly.js stacks bars that share a key, and draws the first horizontal bar lowest.
        if (shape == ChartSeries.Form.Bars && HasRepeatedKeys(points)) return null;
        if (isHorizontal) points.Reverse();
        return new(ReadName(trace), shape, keyAxis, valueAxis, points);
    }

    /// <summary>
    /// The cells of a heat map that lists them one by one; null for any other trace.
    /// </summary>
    public static ChartSeries? ReadCells(JsonObject trace)
    {
        if ($"{trace["type"]}" != "heatmap") return null;
        if ((trace["x"], trace["y"], trace["z"]) is not (JsonArray x, JsonArray y, JsonArray z)) return null;

        var cells = x.Zip(y, z)
            .Select(cell => new ChartSeries.Point($"({cell.First}, {cell.Second})", null, ReadNumber(cell.Third)))
            .Where(cell => cell.Value is not null)
            .ToList();
        return cells.Count == 0 ? null : new(ReadName(trace), ChartSeries.Form.Dots, "xaxis", "yaxis", cells);
    }

    /// <summary>The words above the plot's right corner, which say what it leaves out.</summary>
    public IEnumerable<string> ListRemarks() => ListVisible(Layout["annotations"])
        .Where(note => $"{note["xref"]} {note["x"]} {note["yref"]} {note["y"]}" == "paper 1 paper 1")
        .Select(note => ToPlainText($"{note["text"]}"));

    /// <summary>The named ranges of the x axis. A mark at one place has no width.</summary>
    public IEnumerable<(double Start, double End, string Name)> ListBands()
    {
        foreach (var shape in ListVisible(Layout["shapes"]))
        {
            var name = ToPlainText($"{shape["name"]}");
            var isOnXAxis = $"{shape["xref"]}" is "" or "x";
            if (name.Length == 0 || !isOnXAxis || !ShowsNumbers("xaxis", [])) continue;
            if (ReadNumber(shape["x0"]) is not { } start || ReadNumber(shape["x1"]) is not { } end) continue;

            var type = $"{shape["type"]}";
            if (type is "" or "rect" || (type == "line" && start == end))
                yield return (Math.Min(start, end), Math.Max(start, end), name);
        }
    }

    private ChartSeries.Form? ReadShape(JsonObject trace) => $"{trace["type"]}" switch
    {
        "bar" when $"{Layout["barnorm"]}" == "" => ChartSeries.Form.Bars,
        "" or "scatter" or "scattergl" when $"{trace["mode"]}" != "none" =>
            HasLines(trace) ? ChartSeries.Form.Line : ChartSeries.Form.Dots,
        _ => null,
    };

    /// <summary>A trace says "x2" for "xaxis2", and "x" or "x1" for "xaxis".</summary>
    public static string NameAxis(JsonObject trace, string letter)
    {
        var number = $"{trace[$"{letter}axis"]}".TrimStart('x', 'y');
        return number == "1" ? $"{letter}axis" : $"{letter}axis{number}";
    }

    /// <summary>Whether the axis shows numbers, and all the coordinates are on it.</summary>
    private bool ShowsNumbers(string axisName, IEnumerable<JsonNode?> coordinates)
    {
        var axis = Layout[axisName] as JsonObject ?? [];
        if (!IsNumeric(axisName) || $"{axis["visible"]}" == "false" || axis["ticktext"] is not null) return false;

        // The range of a logarithmic axis holds exponents.
        var isLog = $"{axis["type"]}" == "log";
        var range = (axis["range"] as JsonArray ?? []).Select(ReadNumber).ToList();
        var low = range.Min() ?? double.MinValue;
        var high = range.Max() ?? double.MaxValue;
        return coordinates.Select(coordinate => ReadNumber(coordinate) ?? double.NaN)
            .Select(number => isLog ? Math.Log10(number) : number)
            .All(place => low <= place && place <= high);
    }

    private bool ShowsLabels(string axisName, JsonArray keys) =>
        !IsNumeric(axisName)
        && Layout[axisName]?["range"] is null
        && keys.All(key => key?.GetValueKind() == JsonValueKind.String);

    /// <summary>An axis without a type takes it from its first trace.</summary>
    private bool IsNumeric(string axisName)
    {
        var type = $"{(Layout[axisName] as JsonObject)?["type"]}";
        if (type is not ("" or "-")) return type is "linear" or "log";

        var letter = axisName[..1];
        var first = Traces.Find(trace => NameAxis(trace, letter) == axisName);
        return (first?[letter] as JsonArray ?? []).All(item => ReadNumber(item) is not null || IsGap(item));
    }

    private static bool RunsForward(List<ChartSeries.Point> points)
    {
        var steps = points.Zip(points.Skip(1));
        if (points[0].Label is not { } label) return steps.All(step => step.First.Place <= step.Second.Place);
        if (!DateTime.TryParse(label, CultureInfo.InvariantCulture, out _)) return !HasRepeatedKeys(points);

        // Dates in JSON begin with the year, so they sort as texts.
        return steps.All(step => string.CompareOrdinal(step.First.Label, step.Second.Label) <= 0);
    }

    private static bool HasRepeatedKeys(List<ChartSeries.Point> points) =>
        points.DistinctBy(point => (point.Label, point.Place)).Count() < points.Count;

    private static ChartSeries.Point ReadPoint(JsonNode? key, JsonNode? value) =>
        ReadNumber(key) is { } place ? new(null, place, ReadNumber(value)) : new($"{key}", null, ReadNumber(value));

    private static bool IsGap(JsonNode? node) => ReadNumber(node) is null && $"{node}" is "" or "NaN";

    /// <summary>Attributes that move no point, unlike <c>base</c> or <c>stackgroup</c>.</summary>
    [GeneratedRegex("^([xy](axis)?|type|mode|orientation|name|meta|visible|showlegend|marker|line|width|opacity"
        + "|cliponaxis|(text|hover|legend|fill|error_).*)$")]
    private static partial Regex PlainAttributePattern();

    [GeneratedRegex(@"<(?<tag>/?(?i:a|b|br|em|i|span|su[bp]))( [^<>]*)?>|\r?\n"
        + @"|&(#\d+|#x[\da-fA-F]+|amp|deg|gt|lt|mu|nbsp|plusmn|times);")]
    private static partial Regex MarkupPattern();
}
