using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>
/// The HTML comments in Markdown. A blank line ends a paragraph or a block of HTML, but an author
/// expects a comment to hide everything up to its end.
/// </summary>
internal static class HtmlComments
{
    private const string StartMark = "<!--";
    private const string EndMark = "-->";

    /// <summary>The text without its comments. Examples in code stay.</summary>
    public static string Remove(string markdown)
    {
        if (!markdown.Contains(StartMark, StringComparison.Ordinal)) return markdown;

        var comments = Find(GitHubMarkdown.TryParse(markdown) ?? [], markdown);
        return comments.Reverse().Aggregate(markdown, (text, comment) => text.Remove(comment.Start, comment.Length));
    }

    /// <summary>The first comment that the parser has taken apart, or for text; or null.</summary>
    public static Range? FindUnparsed(MarkdownDocument document, string markdown)
    {
        var html = document.Descendants().Where(part => part is HtmlBlock or HtmlInline);
        foreach (var comment in Find(document, markdown))
        {
            if (!html.Any(part => Contains(part.Span, comment.Start) && Contains(part.Span, comment.End)))
                return comment.Start..(comment.End + 1);
        }

        return null;
    }

    /// <summary>The places of a text's comments.</summary>
    public static IEnumerable<SourceSpan> Find(MarkdownDocument document, string markdown)
    {
        var start = markdown.IndexOf(StartMark, StringComparison.Ordinal);
        while (start >= 0)
        {
            var end = FindEnd(document, markdown, start);
            if (end is not null) yield return new SourceSpan(start, end.Value - 1);
            start = markdown.IndexOf(StartMark, end ?? start + 1, StringComparison.Ordinal);
        }
    }

    /// <summary>The position after a comment; null if this start mark begins none.</summary>
    private static int? FindEnd(MarkdownDocument document, string markdown, int start)
    {
        var owner = document.Descendants()
            .FirstOrDefault(part => part is CodeBlock or CodeInline or HtmlBlock && Contains(part.Span, start));
        var isComment = owner switch
        {
            HtmlBlock block => AuthorHtml.BeginsTag(markdown, block.Span.Start, start),
            null => !markdown.AsSpan(0, start).EndsWith('\\'),
            _ => false,
        };
        if (!isComment) return null;

        var end = markdown.IndexOf(EndMark, start, StringComparison.Ordinal);
        // A stray mark in prose must not pair up with an arrow in later code, such as a diagram.
        while (owner is null && end >= 0 && IsInClosedCode(document, end))
            end = markdown.IndexOf(EndMark, end + 1, StringComparison.Ordinal);
        if (end >= 0) return end + EndMark.Length;

        // Without an end, the mark hides the rest of its block of HTML, and is mere text elsewhere.
        return owner is null ? null : Math.Min(owner.Span.End + 1, markdown.Length);
    }

    private static bool IsInClosedCode(MarkdownDocument document, int position) => document.Descendants().Any(part =>
        part is CodeInline or FencedCodeBlock { ClosingFencedCharCount: > 0 } && Contains(part.Span, position));

    private static bool Contains(SourceSpan span, int position) => span.Start <= position && position <= span.End;
}
