using System.Text.Json.Nodes;

namespace Workbook.Draw;

/// <summary>XPlot writes polar charts in a form that plotly.js dropped in version 2.</summary>
internal static class LegacyPolarChart
{
    /// <summary>Rewrites such a chart in today's form. Any other chart stays as it is.</summary>
    public static void UpgradeChart(JsonArray data, JsonObject layout)
    {
        // An old polar trace has radii in "r" and angles in "t".
        var traces = data.OfType<JsonObject>()
            .Where(trace => trace.ContainsKey("r") && trace.ContainsKey("t"))
            .ToList();
        if (traces.Count == 0) return;
        traces.ForEach(UpgradeTrace);

        // The old angles began at three o'clock, and went clockwise.
        var angularAxis = layout["angularaxis"]?.DeepClone() ?? new JsonObject();
        angularAxis["direction"] = (string?)layout["direction"] ?? "clockwise";
        var orientation = (double?)layout["orientation"];
        angularAxis["rotation"] = orientation is null ? 0 : -orientation.Value;
        layout["polar"] = new JsonObject
        {
            ["angularaxis"] = angularAxis,
            ["radialaxis"] = layout["radialaxis"]?.DeepClone() ?? new JsonObject(),
            ["barmode"] = (string?)layout["barmode"] == "stack" ? "stack" : "overlay",
        };
    }

    private static void UpgradeTrace(JsonObject trace)
    {
        var hasBars = (string?)trace["type"] is "area" or "bar";
        trace["type"] = hasBars ? "barpolar" : "scatterpolar";
        trace.Remove("t", out var angles);
        trace["theta"] = angles;
        if (trace["marker"] is not JsonObject marker) return;

        // A marker's size was its area, and a line had the style of the marker's outline.
        if (marker["size"] is JsonValue size && size.TryGetValue(out double area) && area > 0)
            marker["size"] = Math.Sqrt(area);
        if (marker["line"] is { } outline) trace["line"] ??= outline.DeepClone();
    }
}
