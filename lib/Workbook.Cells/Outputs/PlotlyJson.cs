using System.Text.Json;

namespace Workbook.Cells;

/// <summary>A figure's JSON, escaped for a script element, and its height in pixels.</summary>
internal readonly record struct PlotlyFigure(string Json, int Height, bool IsAnimated);

/// <summary>Reads from a figure's JSON what the page must know before any script has run.</summary>
internal static class PlotlyJson
{
    /// <summary>Plotly's own height for a figure that names none, in pixels.</summary>
    private const int DefaultHeight = 450;

    private const int MinHeight = 10;
    private const int MaxHeight = 5000;

    /// <summary>The figure; null when the JSON is not a figure.</summary>
    public static PlotlyFigure? Read(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return document.RootElement.ValueKind switch
            {
                // Some formatters hand the figure over as a string that holds the JSON.
                JsonValueKind.String => Read(document.RootElement.GetString()!),
                JsonValueKind.Object when document.RootElement.TryGetProperty("data", out _) =>
                    new(EscapeForScript(json), HeightOf(document.RootElement), HasFrames(document.RootElement)),
                _ => null,
            };
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A string with half a character throws InvalidOperationException.
            return null;
        }
    }

    /// <summary>
    /// In JSON, <c>&lt;</c> occurs only inside strings. There, <c>\u003c</c> means the same and
    /// can't end a script element.
    /// </summary>
    private static string EscapeForScript(string json) => json.Replace("<", "\\u003c", StringComparison.Ordinal);

    private static bool HasFrames(JsonElement figure) =>
        figure.TryGetProperty("frames", out var frames)
        && frames.ValueKind == JsonValueKind.Array
        && frames.GetArrayLength() > 0;

    private static int HeightOf(JsonElement figure)
    {
        if (!figure.TryGetProperty("layout", out var layout) || layout.ValueKind != JsonValueKind.Object)
            return DefaultHeight;
        if (!layout.TryGetProperty("height", out var height) || height.ValueKind != JsonValueKind.Number)
            return DefaultHeight;

        var pixels = height.GetDouble();
        return pixels is >= MinHeight and <= MaxHeight ? (int)pixels : DefaultHeight;
    }
}
