using System.Text;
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

        var text = new StringBuilder();
        var copiedEnd = 0;
        foreach (var comment in Find(GitHubMarkdown.TryParse(markdown) ?? [], markdown))
        {
            text.Append(markdown.AsSpan(copiedEnd..comment.Start));
            copiedEnd = comment.End + 1;
        }

        return text.Append(markdown.AsSpan(copiedEnd)).ToString();
    }

    /// <summary>The first comment that the parser has taken apart, or for text; or null.</summary>
    public static Range? FindUnparsed(MarkdownDocument document, string markdown)
    {
        var html = new Parts(document, part => part is HtmlBlock or HtmlInline);
        foreach (var comment in Find(document, markdown))
        {
            if (html.At(comment.Start) is not { } part || part.Span.End < comment.End)
                return comment.Start..(comment.End + 1);
        }

        return null;
    }

    /// <summary>The places of a text's comments.</summary>
    public static IEnumerable<SourceSpan> Find(MarkdownDocument document, string markdown)
    {
        var owners = new Parts(document, part => part is CodeBlock or CodeInline or HtmlBlock);
        var start = markdown.IndexOf(StartMark, StringComparison.Ordinal);
        while (start >= 0)
        {
            var end = FindEnd(owners, markdown, start);
            if (end is not null) yield return new SourceSpan(start, end.Value - 1);
            start = markdown.IndexOf(StartMark, end ?? start + 1, StringComparison.Ordinal);
        }
    }

    /// <summary>The position after a comment; null if this start mark begins none.</summary>
    private static int? FindEnd(Parts owners, string markdown, int start)
    {
        var owner = owners.At(start);
        var isComment = owner switch
        {
            HtmlBlock block => AuthorHtml.BeginsTag(markdown, block.Span.Start, start),
            null => !markdown.AsSpan(0, start).EndsWith('\\'),
            _ => false,
        };
        if (!isComment) return null;

        var end = markdown.IndexOf(EndMark, start, StringComparison.Ordinal);
        // A stray mark in prose must not pair up with an arrow in later code, such as a diagram.
        while (owner is null && end >= 0 && IsClosedCode(owners.At(end)))
            end = markdown.IndexOf(EndMark, end + 1, StringComparison.Ordinal);
        if (end >= 0) return end + EndMark.Length;

        // Without an end, the mark hides the rest of its block of HTML, and is mere text elsewhere.
        return owner is null ? null : Math.Min(owner.Span.End + 1, markdown.Length);
    }

    private static bool IsClosedCode(MarkdownObject? part) =>
        part is CodeInline or FencedCodeBlock { ClosingFencedCharCount: > 0 };

    /// <summary>Parts of a document that don't overlap, sorted by their places.</summary>
    private sealed class Parts(MarkdownDocument document, Func<MarkdownObject, bool> isWanted)
    {
        private MarkdownObject[] Sorted =>
            field ??= [.. document.Descendants().Where(isWanted).OrderBy(part => part.Span.Start)];

        private int[] Starts => field ??= [.. Sorted.Select(part => part.Span.Start)];

        public MarkdownObject? At(int position)
        {
            var index = Array.BinarySearch(Starts, position);
            var part = Sorted.ElementAtOrDefault(index >= 0 ? index : ~index - 1);
            return position <= part?.Span.End ? part : null;
        }
    }
}
