using System.Text.RegularExpressions;
using Workbook.Downloads;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Standalone;

/// <summary>The parts that a page holds itself, because it has no site to load them from.</summary>
/// <param name="HeadElements">The styles and scripts that its outputs share.</param>
/// <param name="PackedScripts">The elements of the scripts that it needs only later.</param>
/// <param name="HasMathJax">Whether MathJax is among them.</param>
/// <param name="Licenses">The notices for all these parts, as plain text.</param>
/// <param name="WebSites">
/// The sites that the author has named. Scripts can ask no others, so plotly.js fetches no map.
/// </param>
public sealed partial record StandaloneParts(
    IReadOnlyList<string> HeadElements,
    IReadOnlyList<string> PackedScripts,
    bool HasMathJax,
    string Licenses,
    IReadOnlyList<string> WebSites)
{
    internal const string PlotlyAddress = $"assets/{PlotlyScript.Name}";

    internal static string MathJaxAddress => $"assets/{PinnedScript.MathJax.Name}";

    /// <summary>Our script, without the two sequences that would disturb its element.</summary>
    internal static string Script => field ??= SiteAssets.StandaloneScript
        .Replace("</script", @"\x3C/script", StringComparison.Ordinal)
        .Replace("<!--", @"\x3C!--", StringComparison.Ordinal);

    /// <param name="page">The page.</param>
    /// <param name="notebook">The cells that it shows.</param>
    /// <param name="notices">The words above the licenses.</param>
    /// <param name="mathJax">MathJax's file; null for none.</param>
    internal static StandaloneParts Of(LecturePage page, Notebook notebook, SiteNotices notices, string? mathJax)
    {
        var laterScripts = page.Scripts.ToDictionary();
        var headElements = page.HeadElements.Select(Inline).ToList();
        if (page.Card.HasFigure) laterScripts[PlotlyAddress] = PlotlyScript.Read();
        if (mathJax is not null) laterScripts[MathJaxAddress] = File.ReadAllText(mathJax);

        var sites = notebook.Cells.SelectMany(cell => WebSiteRegex().Matches(WithoutComments(cell)));
        return new(
            headElements,
            [.. laterScripts.Select(script => PackedScript.ToHtml(script.Key, script.Value))],
            HasMathJax: mathJax is not null,
            EmbeddedLicenses.GetText(notices, page.Card.HasFigure, hasMathJax: mathJax is not null),
            [.. sites.Select(site => site.Value).Distinct()]);

        // These texts come out of such elements, so they need no escapes.
        string Inline(string element)
        {
            if (page.Scripts.Keys.FirstOrDefault(element.Contains) is not { } file) return element;

            laterScripts.Remove(file);
            var tag = Path.GetExtension(file) == ".css" ? "style" : "script";
            return $"<{tag}>{page.Scripts[file]}</{tag}>";
        }
    }

    private static string WithoutComments(Cell cell) =>
        cell.Kind == CellKind.Markdown ? HtmlComments.Remove(cell.Source) : cell.Source;

    [GeneratedRegex(@"https?://[a-zA-Z0-9-]+(\.[a-zA-Z0-9-]+)*(:[0-9]+)?")]
    private static partial Regex WebSiteRegex();
}
