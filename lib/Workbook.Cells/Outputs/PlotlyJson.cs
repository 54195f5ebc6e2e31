using System.Text;
using System.Text.Json;

namespace Workbook.Cells;

/// <summary>A figure's JSON, escaped for a script element, and its height in pixels.</summary>
internal readonly record struct PlotlyFigure(string Json, int Height, bool IsAnimated);

/// <summary>Reads from a figure's JSON what the page must know before any script has run.</summary>
internal static class PlotlyJson
{
    /// <summary>The engine has this name, too, but a cell's host must not depend on the engine.</summary>
    public const string MimeType = "application/vnd.plotly.v1+json";

    /// <summary>Plotly's own height for a figure that names none, in pixels.</summary>
    private const int DefaultHeight = 450;

    private const int MinHeight = 10;
    private const int MaxHeight = 5000;

    /// <summary>The figure; null when the JSON is not a figure.</summary>
    public static PlotlyFigure? Read(string json)
    {
        try
        {
            // A JsonDocument would index each of a million points.
            var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(json));
            reader.Read();
            return reader.TokenType switch
            {
                // Some formatters hand the figure over as a string that holds the JSON.
                JsonTokenType.String => Read(reader.GetString()!),
                JsonTokenType.StartObject => ReadMembers(reader, json),
                _ => null,
            };
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A string with half a character throws InvalidOperationException.
            return null;
        }
    }

    private static PlotlyFigure? ReadMembers(Utf8JsonReader reader, string json)
    {
        var hasData = false;
        var hasFrames = false;
        var height = DefaultHeight;
        while (reader.Read())
        {
            if (reader.TokenType != JsonTokenType.PropertyName) continue;

            var name = reader.GetString();
            reader.Read();
            if (name == "data") hasData = true;
            if (name == "frames") hasFrames = IsFilledArray(reader);
            if (name == "layout") height = HeightOf(JsonElement.ParseValue(ref reader));
            else reader.Skip();
        }

        return hasData ? new(EscapeForScript(json), height, hasFrames) : null;
    }

    /// <summary>
    /// In JSON, <c>&lt;</c> occurs only inside strings. There, <c>\u003c</c> means the same and
    /// can't end a script element.
    /// </summary>
    private static string EscapeForScript(string json) => json.Replace("<", "\\u003c", StringComparison.Ordinal);

    private static bool IsFilledArray(Utf8JsonReader value) =>
        value.TokenType == JsonTokenType.StartArray && value.Read() && value.TokenType != JsonTokenType.EndArray;

    private static int HeightOf(JsonElement layout)
    {
        if (layout.ValueKind != JsonValueKind.Object) return DefaultHeight;
        if (!layout.TryGetProperty("height", out var height) || height.ValueKind != JsonValueKind.Number)
            return DefaultHeight;

        var pixels = height.GetDouble();
        return pixels is >= MinHeight and <= MaxHeight ? (int)pixels : DefaultHeight;
    }
}
