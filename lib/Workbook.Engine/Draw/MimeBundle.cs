using System.Net;
using System.Text.RegularExpressions;

namespace Workbook.Draw;

/// <summary>One value in the forms that notebooks choose from.</summary>
/// <param name="Html">Self-contained markup, which needs no script or style from the page.</param>
/// <param name="Plain">Text for a terminal or a screen reader.</param>
/// <param name="Plotly">A figure as Plotly's JSON, where there is one.</param>
public sealed partial record MimeBundle(string Html, string Plain, string? Plotly = null)
{
    /// <summary>
    /// The value as JSON with its MIME type, for a page that collects data from all notebooks; null
    /// if there is none.
    /// </summary>
    public (string MimeType, string Json)? Facts { get; init; }

    /// <summary>The text in one MIME type, or null when there is none.</summary>
    public string? this[string mimeType] => mimeType switch
    {
        _ when mimeType == Facts?.MimeType => Facts?.Json,
        MimeTypes.Html => Html,
        MimeTypes.Plain => Plain,
        MimeTypes.Plotly => Plotly,
        _ => null,
    };

    /// <summary>
    /// Several pictures as one, the first at the top. It is no longer a Plotly figure, even when
    /// all parts were.
    /// </summary>
    public static MimeBundle Stack(params IReadOnlyList<IDisplay> parts)
    {
        var bundles = parts.Select(part => part.ToMimeBundle()).ToList();
        return new(
            string.Join('\n', bundles.Select(bundle => bundle.Html)),
            string.Join("\n\n", bundles.Select(bundle => bundle.Plain)));
    }

    /// <summary>
    /// A drawing with a sentence under it. The drawing scrolls if it is wider than the page. A
    /// narrow page shows the narrow drawing instead, if there is one.
    /// </summary>
    internal static MimeBundle FromDrawing(
        string title, string svg, string plain, string note, string? narrowSvg = null)
    {
        var drawing = narrowSvg is null ? svg : CombineWideAndNarrow(svg, narrowSvg);
        var frame = "<div class=\"wb-scroll\" style=\"overflow-x:auto\" tabindex=\"0\" role=\"group\" "
            + $"aria-label=\"{WebUtility.HtmlEncode(title)}\">{drawing}</div>";
        return new(frame + RenderCaption(note), plain);
    }

    /// <summary>The narrow drawing uses the wide one's style sheet and symbols.</summary>
    private static string CombineWideAndNarrow(string wideSvg, string narrowSvg)
    {
        narrowSvg = StylePattern().Replace(narrowSvg, "");
        narrowSvg = Cast.RemoveRepeatedSymbols(narrowSvg, wideSvg);
        return $"<div class=\"wb-fit\"><style>{EmbeddedAssets.Engine.ReadText("narrow.css")}</style>"
            + $"<div class=\"wb-narrow\">{MarkForLazyLoading(narrowSvg)}</div>{wideSvg}</div>";
    }

    /// <summary>Adds a sentence of plain text below the HTML and below the text form.</summary>
    public MimeBundle WithCaption(string caption) =>
        this with { Html = Html + RenderCaption(caption), Plain = $"{Plain}\n{caption}" };

    /// <summary>A sentence under a picture, as HTML.</summary>
    internal static string RenderCaption(string note) => note.Length == 0
        ? ""
        : "\n<p class=\"wb-note\" style=\"margin:4px 12px\">"
            + $"{WebUtility.HtmlEncode(Words.AttachUnits(Svg.ToPrintable(note)))}</p>";

    /// <summary>
    /// Marks HTML that few readers see. A page may keep it in a file until it is shown.
    /// </summary>
    internal static string MarkForLazyLoading(string html)
    {
        const string startMarker = "<!--later-->";
        const string endMarker = "<!--/later-->";

        // Markers must not nest.
        var unmarkedHtml = html.Replace(startMarker, "").Replace(endMarker, "");
        return startMarker + unmarkedHtml + endMarker;
    }

    /// <summary>Removes the repeated style sheets from the HTML of many pictures.</summary>
    internal static string RemoveRepeatedStyles(string html)
    {
        var seenStyles = new HashSet<string>();
        return StylePattern().Replace(html, style =>
        {
            var isFirstCopy = seenStyles.Add(style.Value);
            return isFirstCopy ? style.Value : "";
        });
    }

    [GeneratedRegex("<style>.*?</style>", RegexOptions.Singleline)]
    private static partial Regex StylePattern();

    /// <summary>Lines of text, shown unchanged.</summary>
    public static MimeBundle Text(string lines) =>
        new($"<pre class=\"wb-text\" style=\"white-space:pre-wrap\">{WebUtility.HtmlEncode(lines)}</pre>", lines);
}

/// <summary>The MIME types that values of this library show themselves in.</summary>
public static class MimeTypes
{
    public const string Html = "text/html";
    public const string Plain = "text/plain";
    public const string Plotly = "application/vnd.plotly.v1+json";

    /// <summary>
    /// The findings for each rule of a system, as JSON (<c>Check/RuleFindings.cs</c> writes it).
    /// </summary>
    public const string Rules = "application/vnd.workbook.rules+json";
}
