using System.Text.RegularExpressions;
using Markdig;
using Markdig.Extensions.AutoLinks;
using Markdig.Extensions.EmphasisExtras;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>Parses GitHub's Markdown, with Jupyter's formulas.</summary>
internal static partial class GitHubMarkdown
{
    public static readonly MarkdownPipeline Pipeline = BuildPipeline(new() { UseGfmRules = true });

    /// <summary>In Jupyter, the bars of <c>$|x|$</c> don't end a table's cell.</summary>
    private static readonly MarkdownPipeline FormulasFirstPipeline = BuildPipeline(new());

    /// <exception cref="ArgumentException">The text is nested too deeply.</exception>
    public static MarkdownDocument Parse(string markdown)
    {
        var document = ParseWithoutLongComments(markdown);
        var endTags = AuthorHtml.ListEndTags(markdown);
        foreach (var html in document.Descendants<HtmlInline>().ToList())
        {
            if (AuthorHtml.FindFalseTags(html.Tag, endTags).Any())
                html.ReplaceBy(new FalseTag(html.Tag) { Line = html.Line });
        }

        return document;
    }

    /// <summary>Null if the text is nested too deeply. Its page's layout reports that.</summary>
    public static MarkdownDocument? TryParse(string markdown)
    {
        try
        {
            return Parse(markdown);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>The text without its pictures' Base64. Each line keeps its number.</summary>
    public static string RemovePictureBytes(string markdown) => Base64Regex().Replace(markdown, ";base64,");

    [GeneratedRegex(";base64,[A-Za-z0-9+/=]+")]
    private static partial Regex Base64Regex();

    /// <summary>
    /// A blank line ends a block of HTML, but a browser hides a comment up to its end. Such a
    /// comment becomes white space, so that all other text keeps its place.
    /// </summary>
    private static MarkdownDocument ParseWithoutLongComments(string markdown)
    {
        var pipeline = HasBarInTableFormula(markdown) ? FormulasFirstPipeline : Pipeline;
        while (true)
        {
            var document = Markdown.Parse(markdown, pipeline);
            if (HtmlComments.FindUnparsed(document, markdown) is not { } comment) return document;

            // The line breaks come last, because spaces would indent the text after the comment.
            var text = markdown[comment];
            var blanks = new string('\n', text.AsSpan().Count('\n')).PadLeft(text.Length);
            markdown = markdown[..comment.Start] + blanks + markdown[comment.End..];
        }
    }

    private static bool HasBarInTableFormula(string markdown)
    {
        if (!markdown.Contains('$') || !markdown.Contains('|')) return false;

        var tables = Markdown.Parse(markdown, FormulasFirstPipeline).Descendants<Table>();
        return tables.SelectMany(table => table.Descendants<Formula>()).Any(formula => formula.Tex.Contains('|'));
    }

    private static MarkdownPipeline BuildPipeline(PipeTableOptions tables) => new MarkdownPipelineBuilder()
        .UsePipeTables(tables)
        .UseTaskLists()
        .UseFootnotes()
        .UseEmphasisExtras(EmphasisExtraOptions.Strikethrough)
        .UseAlertBlocks()
        .UseAutoLinks(new AutoLinkOptions { AllowDomainWithoutPeriod = true, ValidPreviousCharacters = "*_~(:：，（" })
        .UseEmojiAndSmiley(enableSmileys: false)
        .UsePreciseSourceLocation()
        .Use<Formulas>()
        .Build();
}

/// <summary>Words that only look like a tag. GitHub and Jupyter hide them, and we don't.</summary>
internal sealed class FalseTag(string text) : LiteralInline(text);
