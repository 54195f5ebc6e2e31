using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Workbook.Cells;

/// <summary>
/// Chooses how each output of a cell is shown: the richest form that the page can draw.
/// </summary>
/// <param name="ids">The ids of the page.</param>
/// <param name="renderMarkdown">Makes HTML of Markdown.</param>
/// <param name="fitToPage">
/// Adapts an output's HTML or SVG to the page that shows it; null changes nothing.
/// </param>
internal sealed partial class OutputReader(
    PageIds ids, Func<string, string> renderMarkdown, Func<string, string>? fitToPage = null)
{
    /// <summary>
    /// A page holds at most this much of one text; nobody reads more, and browsers become slow.
    /// </summary>
    private const int MaxCharacters = 200_000;

    private static readonly string[] BitmapMimeTypes = ["image/png", "image/jpeg", "image/gif", "image/webp"];

    [GeneratedRegex(@"<(table|/table|tr)[\s>]", RegexOptions.IgnoreCase)]
    private static partial Regex TableTagPattern();

    /// <summary>Whether any output so far is a formula in TeX.</summary>
    public bool HasFormula { get; private set; }

    /// <summary>The block that shows one output.</summary>
    public OutputBlock Read(CellOutput output) => output switch
    {
        StreamOutput stream => ToLines(stream.IsError ? "console-error" : "console", stream.Text),
        DisplayOutput display => Read(display.Data),
        ErrorOutput error => new FailureOutput(
            error.Name,
            AnsiText.ToHtml(Truncate(error.Message).Text),
            AnsiText.ToHtmlLines(Truncate(error.Trace).Text)),
    };

    private OutputBlock Read(IReadOnlyDictionary<string, string> data)
    {
        var plainText = data.GetValueOrDefault("text/plain");
        if (data.TryGetValue(PlotlyJson.MimeType, out var json) && PlotlyJson.Read(json) is { } figure)
            return new FigureOutput(
                ids.Allocate("figure"),
                figure.Json,
                figure.Height,
                figure.IsAnimated,
                ToAltText(plainText, "A figure."));
        if (data.TryGetValue("text/html", out var html))
            return new MarkupOutput("html", FitToPage(html)) { Rows = CountOuterRows(html) };
        if (data.TryGetValue("image/svg+xml", out var svg)) return new MarkupOutput("svg", FitToPage(svg));
        if (data.TryGetValue("text/markdown", out var text)) return new MarkupOutput("markdown", renderMarkdown(text));
        if (data.TryGetValue("text/latex", out var tex)) return ReadFormula(tex);
        if (BitmapMimeTypes.FirstOrDefault(data.ContainsKey) is { } bitmap)
            return new ImageOutput($"data:{bitmap};base64,{data[bitmap]}", ToAltText(plainText, "An image."));
        if (plainText is not null) return ToLines("value", plainText);
        return ToLines("value", data.Values.FirstOrDefault(""));
    }

    /// <summary>
    /// A table inside a row does not count: .NET Interactive folds one into each row of a list of
    /// objects. This code also runs in the page, which loads no HTML parser for .NET.
    /// </summary>
    private static int CountOuterRows(string html)
    {
        // A replay's tables are only for viewers without scripts.
        if (html.Contains("class=\"wb-replay", StringComparison.Ordinal)) return 0;

        var rowCount = 0;
        var depth = 0;
        foreach (var tag in TableTagPattern().Matches(html).Select(match => match.Groups[1].Value.ToLowerInvariant()))
        {
            if (tag == "table") depth++;
            else if (tag == "/table") depth--;
            else if (depth == 1) rowCount++;
        }

        return rowCount;
    }

    /// <summary>MathJax finds formulas by their delimiters, so bare TeX gets some.</summary>
    private MarkupOutput ReadFormula(string tex)
    {
        HasFormula = true;
        var text = WebUtility.HtmlEncode(TexDelimiterPattern().IsMatch(tex) ? tex : $"$${tex}$$");
        return new MarkupOutput("latex", $"""<span class="formula displayed">{text}</span>""");
    }

    [GeneratedRegex(@"(?<!\\)(?:\$|\\[\[(])")]
    private static partial Regex TexDelimiterPattern();

    private string FitToPage(string html) => fitToPage?.Invoke(html) ?? html;

    private static LinesOutput ToLines(string kind, string text)
    {
        var (shown, leftOut) = Truncate(text);
        return new LinesOutput(kind, AnsiText.ToHtmlLines(shown), leftOut);
    }

    private static (string Text, string? LeftOut) Truncate(string text)
    {
        if (text.Length <= MaxCharacters) return (text, null);
        var end = text.LastIndexOf('\n', MaxCharacters);
        end = end > 0 ? end : MaxCharacters;
        var omittedCount = (text.Length - end).ToString("N0", CultureInfo.InvariantCulture);
        return (text[..end], $"The page leaves out the last {omittedCount} characters of this output.");
    }

    /// <summary>One paragraph of text for readers who can't see the picture.</summary>
    private static string ToAltText(string? plainText, string fallback)
    {
        const int maxLength = 600;
        var tokens = (plainText ?? "").Split().Where(token => token.Length > 0);
        var text = string.Join(' ', tokens);
        if (text.Length == 0) return fallback;
        return text.Length <= maxLength ? text : text[..maxLength] + "…";
    }
}
