using System.Text.Json.Nodes;

namespace Workbook.Draw;

/// <summary>Turns the error bars of <c>Chart.Band</c> into a shaded area in the color of its line.</summary>
internal static class ChartBands
{
    /// <summary>The name of such error bars, and of the area.</summary>
    public const string Name = "workbook-band";

    public static void Shade(JsonObject chart)
    {
        if (chart["data"] is not JsonArray traces) return;

        // The areas come last, so that the lines keep the colors of their places.
        foreach (var (index, line) in traces.OfType<JsonObject>().Index().ToList())
        {
            if (line["error_y"] is not JsonObject bars || $"{bars["name"]}" != Name) continue;

            // One point, or points with names, have no area between them, so they keep their bars.
            var hasArea = line["x"] is JsonArray { Count: > 1 } && ChartReader.HasLines(line);
            if (!hasArea) continue;

            bars["thickness"] = 0;
            line["legendgroup"] ??= $"{Name}-{index}";
            traces.Add(CreateArea(line, bars, color: $"{line["line"]?["color"] ?? Palette.Color(index)}"));
        }
    }

    private static JsonObject CreateArea(JsonObject line, JsonObject bars, string color)
    {
        var outline = ListEdge(line, bars["array"]!, sign: 1).Concat(ListEdge(line, bars["arrayminus"]!, -1).Reverse());
        return new()
        {
            ["name"] = Name,
            ["x"] = new JsonArray([.. outline.Select(point => point.X?.DeepClone())]),
            ["y"] = new JsonArray([.. outline.Select(point => point.Y)]),
            ["xaxis"] = $"{line["xaxis"] ?? "x"}",
            ["yaxis"] = $"{line["yaxis"] ?? "y"}",
            ["legendgroup"] = line["legendgroup"]!.DeepClone(),
            ["mode"] = "none",
            ["fill"] = "toself",
            ["fillcolor"] = color,
            ["opacity"] = 0.22,
            ["hoverinfo"] = "skip",
            ["showlegend"] = false,
        };
    }

    private static IEnumerable<(JsonNode? X, double? Y)> ListEdge(JsonObject line, JsonNode distances, int sign) =>
        from point in line["x"]!.AsArray().Zip(line["y"]!.AsArray(), distances.AsArray())
        let edge = ChartReader.ReadNumber(point.Second) + sign * ChartReader.ReadNumber(point.Third)
        where edge is not null
        select (point.First, edge);
}
