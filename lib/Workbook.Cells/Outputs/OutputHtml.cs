using System.Globalization;
using System.Net;
using System.Text;

namespace Workbook.Cells;

/// <summary>
/// Turns a cell's output into HTML. The same code runs when the page is made and when its reader
/// runs the cell.
/// </summary>
internal static class OutputHtml
{
    private const int MaxUnfoldedLines = 40;
    private const int PreviewLines = 15;

    /// <summary>The HTML of one output.</summary>
    public static string Of(OutputBlock output) => output switch
    {
        LinesOutput lines => RenderLines(lines),
        MarkupOutput { Kind: "markdown" } markup => $"""<div class="output markdown prose">{markup.Html}</div>""",
        MarkupOutput markup => RenderMarkup(markup),
        ImageOutput image =>
            $"""<div class="output rich"><img src="{Encode(image.Source)}" alt="{Encode(image.AltText)}"></div>""",
        FigureOutput figure => RenderFigure(figure),
        FailureOutput failure => RenderFailure(failure),
    };

    private static string RenderLines(LinesOutput output)
    {
        var html = new StringBuilder($"""<div class="output {output.Kind}">""");
        if (output.Lines.Count <= MaxUnfoldedLines)
        {
            html.Append(RenderText(output.Lines));
        }
        else
        {
            html.Append(RenderText(output.Lines.Take(PreviewLines)))
                .Append(CultureInfo.InvariantCulture,
                    $"""<details class="more"><summary>Show all {output.Lines.Count:N0} lines</summary>""")
                .Append(RenderText(output.Lines.Skip(PreviewLines))).Append("</details>");
        }

        if (output.TruncationNotice is { } leftOut) html.Append($"""<p class="left-out">{Encode(leftOut)}</p>""");
        return html.Append("</div>").ToString();
    }

    private static string RenderMarkup(MarkupOutput output)
    {
        if (output.Rows <= MaxUnfoldedLines) return $"""<div class="output rich {output.Kind}">{output.Html}</div>""";

        // The button promises no number of rows. A table that was cut says so itself.
        return $"""
            <div class="output rich {output.Kind} tall">{output.Html}</div>
            <button type="button" class="all-rows">Expand the table</button>
            """;
    }

    private static string RenderFigure(FigureOutput figure)
    {
        var altText = Encode(figure.AltText);
        var role = figure.IsAnimated ? "group" : "img";
        return $"""
            <figure class="output figure" id="{figure.Id}">
            <div class="plot" role="{role}" aria-label="{altText}" style="min-height:{figure.Height}px"></div>
            <script type="application/json">{figure.Json}</script>
            <p class="in-words" aria-hidden="true">{altText}</p>
            </figure>
            """;
    }

    private static string RenderFailure(FailureOutput failure)
    {
        var html = new StringBuilder(
            $"""<div class="output failure"><p><strong>{Encode(failure.Name)}</strong></p><pre>{failure.Message}</pre>""");
        var open = failure.Trace.Count <= PreviewLines ? " open" : "";
        if (failure.Trace.Any(line => line.Length > 0))
            html.Append($"""<details class="more"{open}><summary>Where it happened</summary>""")
                .Append(RenderText(failure.Trace)).Append("</details>");
        return html.Append("</div>").ToString();
    }

    /// <summary>
    /// A single line is a sentence, so it wraps. Several lines may form columns, so they don't.
    /// </summary>
    private static string RenderText(IEnumerable<string> lines)
    {
        var lineList = lines.ToList();
        var classAttribute = lineList.Count == 1 ? " class=\"sentence\"" : "";
        return $"<pre{classAttribute}>{string.Join('\n', lineList)}</pre>";
    }

    private static string Encode(string text) => WebUtility.HtmlEncode(text);
}
