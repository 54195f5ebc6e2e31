using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Workbook.Draw;

/// <summary>
/// A figure as self-contained HTML: its text alternative, which remains if nothing can be drawn,
/// and a script that draws it. The script uses the page's <c>window.Plotly</c>, or loads Plotly
/// and checks its hash.
/// </summary>
internal static class FigureHtml
{
    /// <summary>The version of plotly.js that Plotly.NET contains.</summary>
    public const string PlotlyVersion = "2.28.0";

    /// <summary>
    /// The file <c>plotly.min.js</c> of the npm package <c>plotly.js-dist-min</c>, as jsDelivr
    /// serves it.
    /// </summary>
    public const string PlotlyUrl = $"https://cdn.jsdelivr.net/npm/plotly.js-dist-min@{PlotlyVersion}/plotly.min.js";

    /// <summary>SHA-384 of that file, in the form of the attribute <c>integrity</c>.</summary>
    public const string Integrity = "sha384-53bFwj3AXyrFzPyqXWI5rZuuEa3GbWeuLmgC04XqmiE7CairskQMPvcdXh+OLuir";

    private static readonly Lazy<string> Script = new(() => EmbeddedAssets.Engine.ReadText("figure.js"));
    private static readonly Lazy<string> Loader = new(() => EmbeddedAssets.Engine.ReadText("plotly-loader.js"));
    private static readonly Lazy<string> Check = new(() => EmbeddedAssets.Engine.ReadText("chart-check.js"));

    /// <summary>A JavaScript expression that loads plotly.js, and returns a promise.</summary>
    public static string LoaderScript => $"{Loader.Value.TrimEnd()}(\"{PlotlyUrl}\", \"{Integrity}\")";

    /// <summary>A function that finds out what is missing in a drawn chart.</summary>
    public static string CheckScript => Check.Value.TrimEnd();

    /// <param name="json">The figure's JSON, with every <c>&lt;</c> escaped.</param>
    /// <param name="alt">The text alternative.</param>
    public static string Of(string json, string alt)
    {
        var hash = Hash(json);
        var encodedAlt = WebUtility.HtmlEncode(alt);
        var drawFunction = Script.Value.TrimEnd();
        var attributes = $"data-figure=\"{hash}\" role=\"img\" aria-label=\"{encodedAlt}\"";
        return string.Create(CultureInfo.InvariantCulture, $"""
            <div class="wb-figure" {attributes} style="min-width:240px">{encodedAlt}</div>
            <script>
            {drawFunction}({json}, "{hash}", {CheckScript}, () => {LoaderScript});
            </script>
            """);
    }

    /// <summary>A hash of twelve hexadecimal digits, which is the same on every machine.</summary>
    internal static string Hash(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 6));
}
