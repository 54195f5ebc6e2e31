using System.Net;
using Markdig.Extensions.Tables;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>
/// Links the first mention of each term in the prose of one page to the glossary, and notes under
/// which headings the terms are used. Headings, code, links and tables are left alone.
/// </summary>
internal sealed class GlossaryLinks(GlossaryWords? words)
{
    private readonly HashSet<string> _linkedTermIds = new(StringComparer.Ordinal);
    private readonly List<Mention> _mentions = [];
    private (string Id, string Text) _currentHeading = ("", "");
    private bool _isInSolution;

    /// <summary>Each term's first use under each heading, in the text and in its solutions.</summary>
    public IReadOnlyList<Mention> Mentions =>
        [.. _mentions.DistinctBy(mention => (mention.Term, mention.Id, mention.IsInSolution))];

    /// <summary>Goes through a cell's text, whose headings have their ids already.</summary>
    /// <param name="document">The text.</param>
    /// <param name="createsLinks">Whether terms become links; in a prediction they must not help
    /// the reader.</param>
    /// <param name="isSolution">Says whether a block is part of a solution.</param>
    public void ScanDocument(MarkdownDocument document, bool createsLinks, Func<Block, bool> isSolution)
    {
        if (words is null) return;
        foreach (var block in document.Descendants().OfType<LeafBlock>().ToList())
        {
            _isInSolution = isSolution(block);
            if (block is HeadingBlock heading && !_isInSolution && heading.GetAttributes().Id is { } id)
                _currentHeading = (id, MarkdownText.GetHeadingText(heading));
            else if (block is ParagraphBlock { Inline: not null } paragraph)
                ScanParagraph(paragraph, createsLinks && !IsInTable(paragraph) && !IsCitation(paragraph));
        }
    }

    private void ScanParagraph(ParagraphBlock paragraph, bool createsLinks)
    {
        var literals = paragraph.Inline!.Descendants().OfType<LiteralInline>()
            .Where(literal => !literal.ContainsParentOfType<LinkInline>())
            .ToList();
        foreach (var literal in literals) ScanLiteral(literal, createsLinks);
    }

    /// <summary>Notes a literal's terms, and splits it around those that become links.</summary>
    private void ScanLiteral(LiteralInline literal, bool createsLinks)
    {
        var text = literal.Content.ToString();
        var copiedLength = 0;
        Inline lastInline = literal;
        foreach (var (term, start, length) in words!.FindTerms(text))
        {
            var writtenTerm = text.Substring(start, length);
            _mentions.Add(new Mention(term.Id, _currentHeading.Id, _currentHeading.Text, writtenTerm, _isInSolution));
            if (!createsLinks || term.IsQuiet || _linkedTermIds.Contains(term.Id)) continue;

            _linkedTermIds.Add(term.Id);
            AppendInline(new LiteralInline(text[copiedLength..start]));
            AppendInline(new TermInline(term, writtenTerm));
            copiedLength = start + length;
        }

        if (copiedLength == 0) return;
        AppendInline(new LiteralInline(text[copiedLength..]));
        literal.Remove();

        void AppendInline(Inline inline)
        {
            lastInline.InsertAfter(inline);
            lastInline = inline;
        }
    }

    /// <summary>A paragraph all in italics names a paper: its title is not prose.</summary>
    private static bool IsCitation(ParagraphBlock paragraph) =>
        paragraph.Inline!.FirstChild is EmphasisInline { DelimiterCount: 1 } italics
        && italics == paragraph.Inline.LastChild;

    private static bool IsInTable(Block block)
    {
        for (var ancestor = block.Parent; ancestor is not null; ancestor = ancestor.Parent)
        {
            if (ancestor is TableCell) return true;
        }

        return false;
    }

    /// <summary>A term that leads to its definition.</summary>
    internal sealed class TermInline(GlossaryTerm term, string text) : LeafInline
    {
        public GlossaryTerm Term => term;

        public string Text => text;
    }

    /// <summary>Writes a link whose definition <c>symbols.js</c> shows in place.</summary>
    internal sealed class Renderer : HtmlObjectRenderer<TermInline>
    {
        protected override void Write(HtmlRenderer renderer, TermInline inline)
        {
            var definition = WebUtility.HtmlEncode(inline.Term.Definition);
            var href = $"{CoursePage.Glossary.Href}#{inline.Term.Id}";
            renderer.Write($"<a class=\"term\" href=\"{href}\" data-definition=\"{definition}\">");
            renderer.Write(WebUtility.HtmlEncode(inline.Text)).Write("</a>");
        }
    }
}
