using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Workbook.Draw;

/// <summary>
/// Shows a chart of Plotly.NET or XPlot as a figure: in our colors, as wide as its page, and with
/// a text alternative. It knows their types only by name, so that it loads neither package.
/// </summary>
internal static class ForeignChart
{
    public const string PlotlyNet = "Plotly.NET.GenericChart";
    public const string XPlot = "XPlot.Plotly.PlotlyChart";

    /// <summary>Plotly.NET gives every chart this width and height, in pixels.</summary>
    private const int PlotlyNetSize = 600;

    /// <summary>XPlot gives every chart this height, in pixels.</summary>
    private const int XPlotHeight = 500;

    /// <summary>A chart's forms; null for any other value.</summary>
    public static MimeBundle? Of(object? value)
    {
        for (var type = value?.GetType(); type is not null; type = type.BaseType)
        {
            if (type.FullName is PlotlyNet) return Forms(FromPlotlyNet(type, value!));
            if (type.FullName is XPlot) return Forms(FromXPlot(type, value!));
        }

        return null;
    }

    private static MimeBundle Forms(JsonObject chart)
    {
        var json = FigureJson.Of(chart);
        var alt = ForeignChartAlt.Of(chart);
        return new(FigureHtml.Of(json, alt), alt, json);
    }

    /// <summary>Size and template stay only if the chart's author has chosen them.</summary>
    private static JsonObject FromPlotlyNet(Type type, object value)
    {
        var chart = JsonNode.Parse(Serialize(type, value))!.AsObject();
        if (chart["layout"] is not JsonObject layout) return chart;
        foreach (var size in (string[])["width", "height"])
        {
            if ((double?)layout[size] == PlotlyNetSize) layout.Remove(size);
        }

        // Without this setting of the template, a few words such as "404" make an axis numeric.
        layout["autotypenumbers"] ??= "strict";
        WrapTitles(layout);
        return chart;
    }

    /// <summary>Leaves out the default template, which takes a browser ten seconds.</summary>
    private static string Serialize(Type type, object chart)
    {
        var members = GetMembers(type.GetMethod("getLayout")!.Invoke(null, [chart]));
        var template = members.GetValueOrDefault("template");
        var usual = type.Assembly.GetType("Plotly.NET.ChartTemplates")!.GetProperty("plotly")!.GetValue(null);
        if (Equals(GetBackground(template), GetBackground(usual))) members.Remove("template");
        try
        {
            return (string)type.GetMethod("toJson")!.Invoke(null, [chart])!;
        }
        finally
        {
            if (template is not null) members["template"] = template;
        }
    }

    /// <summary>Each chart has its own copy of a template, so this color identifies it.</summary>
    private static object? GetBackground(object? template) =>
        GetMembers(GetMembers(template).GetValueOrDefault("layout")).GetValueOrDefault("plot_bgcolor");

    /// <summary>The dictionary behind one of Plotly.NET's dynamic objects.</summary>
    private static Dictionary<string, object> GetMembers(object? owner) =>
        owner?.GetType().GetProperty("Properties")?.GetValue(owner) as Dictionary<string, object> ?? [];

    /// <summary>XPlot hands out its JSON only inside a script.</summary>
    private static JsonObject FromXPlot(Type type, object value)
    {
        var script = (string)type.GetMethod("GetInlineJS")!.Invoke(value, null)!;
        var (data, layout) = (Variable(script, "data"), Variable(script, "layout") as JsonObject ?? []);
        if (type.GetProperty("Height")!.GetValue(value) is int height and not XPlotHeight) layout["height"] = height;
        if (data is JsonArray traces) LegacyPolarChart.UpgradeChart(traces, layout);
        var chart = new JsonObject { ["data"] = data, ["layout"] = layout };
        WrapTitles(layout);
        return chart;
    }

    /// <summary>A JSON string has no line break, so no label can pass for a variable.</summary>
    private static JsonNode? Variable(string script, string name)
    {
        var start = $"var {name} = ";
        var line = script.Split('\n').Select(text => text.TrimStart())
            .First(text => text.StartsWith(start, StringComparison.Ordinal));
        var json = new Utf8JsonReader(Encoding.UTF8.GetBytes(line[start.Length..]));
        return JsonNode.Parse(ref json);
    }

    /// <summary>Both packages allow a bare string as a title, which plotly.js ignores.</summary>
    private static void WrapTitles(JsonObject members)
    {
        foreach (var inner in members.Select(member => member.Value).OfType<JsonObject>()) WrapTitles(inner);
        if (members["title"] is JsonValue title) members["title"] = new JsonObject { ["text"] = title.ToString() };
    }
}
