using System.Net;
using System.Text.RegularExpressions;
using Markdig.Extensions.Footnotes;
using Markdig.Extensions.Tables;
using Markdig.Extensions.TaskLists;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Renderers.Html.Inlines;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Turns the Markdown of one page into HTML, cell by cell. Ids are unique in the page, headings get
/// a permanent link, and fenced C# is highlighted.
/// </summary>
internal sealed partial class MarkdownText
{
    // Other pages repeat at most so many characters of a heading and of a first paragraph.
    private const int MaxHeadingLength = 120;
    private const int MaxSummaryLength = 500;

    private readonly PageIds _ids;
    private readonly CodeHighlighter _highlighter;
    private readonly PageLinks _links;
    private readonly SearchRecords? _search;
    private readonly List<Heading> _headings = [];
    private readonly GlossaryLinks _glossary;

    /// <param name="ids">Hands out the page's ids.</param>
    /// <param name="highlighter">Colors fenced C#.</param>
    /// <param name="links">Rewrites the addresses of links and pictures.</param>
    /// <param name="search">Collects the searchable text; null for none.</param>
    /// <param name="words">Terms whose first mention becomes a link; null for none.</param>
    public MarkdownText(
        PageIds ids,
        CodeHighlighter highlighter,
        PageLinks links,
        SearchRecords? search = null,
        GlossaryWords? words = null)
    {
        _ids = ids;
        _highlighter = highlighter;
        _links = links;
        _search = search;
        _glossary = new GlossaryLinks(words);
    }

    /// <summary>The headings of all text turned to HTML so far, in order.</summary>
    public IReadOnlyList<Heading> Headings => _headings;

    /// <summary>The uses of the glossary's terms in all text so far.</summary>
    public IReadOnlyList<Mention> Mentions => _glossary.Mentions;

    /// <summary>Whether any text so far has a formula.</summary>
    public bool HasFormula { get; private set; }

    /// <summary>
    /// The HTML of one text cell, or of one output. An output stays out of the page's contents, the
    /// search and the glossary.
    /// </summary>
    /// <param name="markdown">The text.</param>
    /// <param name="isOutput">Whether a cell showed it.</param>
    /// <param name="linksTerms">Whether the glossary's terms become links.</param>
    public string ToHtml(string markdown, bool isOutput = false, bool linksTerms = true)
    {
        using var writer = new StringWriter();
        var html = new AuthorHtml(markdown, _links);
        CreateRenderer(writer, html).Render(Parse(markdown, isIndexed: !isOutput, linksTerms));
        return Finish(writer + html.MissingEndTags);
    }

    /// <summary>
    /// The HTML of one cell, cut before each heading. Text above the first has no heading.
    /// </summary>
    public IReadOnlyList<(TextHeading? Heading, string Html)> ToSections(string markdown)
    {
        var sections = new List<(TextHeading?, string)>();
        using var writer = new StringWriter();
        var html = new AuthorHtml(markdown, _links);
        var renderer = CreateRenderer(writer, html);
        TextHeading? top = null;
        foreach (var block in Parse(markdown, isIndexed: true))
        {
            // A cut inside an element, such as a fold, would end it.
            if (block is HeadingBlock heading && html.MissingEndTags.Length == 0)
            {
                EndSection();
                renderer.Render(heading);
                top = new TextHeading(heading.Level, GetHeadingText(heading), Finish(writer.ToString()));
            }
            else
            {
                renderer.Render(block);
            }
        }

        writer.Write(html.MissingEndTags);
        EndSection();
        return sections;

        void EndSection()
        {
            if (writer.GetStringBuilder().Length > 0) sections.Add((top, Finish(writer.ToString())));
            writer.GetStringBuilder().Clear();
        }
    }

    /// <summary>The HTML of a prediction's choice or reason, with no paragraph tags.</summary>
    public string ToPhrase(string markdown, bool isSearched)
    {
        using var writer = new StringWriter();
        var html = new AuthorHtml(markdown, _links);
        var renderer = CreateRenderer(writer, html);
        renderer.ImplicitParagraph = true;

        // A backslash before the dot keeps a leading number from starting a list.
        var escapedMarkdown = ListNumberRegex().Replace(markdown, @"$0\");
        renderer.Render(Parse(escapedMarkdown, isIndexed: isSearched, linksTerms: false));
        return Finish(writer + html.MissingEndTags).Trim();
    }

    /// <summary>The number of a choice like "10.", which would begin a list.</summary>
    [GeneratedRegex(@"\A\d+(?=\.(\s|\z))")]
    private static partial Regex ListNumberRegex();

    private string Finish(string html)
    {
        HasFormula |= html.Contains(Formula.HtmlStart, StringComparison.Ordinal);
        return PageLinks.Unlink(html);
    }

    /// <summary>Only an indexed text enters the contents, the search and the glossary.</summary>
    private MarkdownDocument Parse(string markdown, bool isIndexed, bool linksTerms = true)
    {
        var document = GitHubMarkdown.Parse(markdown);
        foreach (var block in document.Descendants<LeafBlock>())
        {
            if (block is HeadingBlock heading)
                RegisterHeading(heading, isIndexed);
            else if (isIndexed && ReadHeading(block) is (1, var title))
                _headings.Add(new Heading(Level: 1, Id: "top", title));
        }

        if (!isIndexed) return document;

        var solutions = SolutionMarks.FindInText(markdown).ToList();
        if (_search is not null)
            AddSearchText(document.Descendants<LeafBlock>().Where(block => !IsSolution(block)), _search);
        _glossary.ScanDocument(document, linksTerms, IsSolution);
        return document;

        bool IsSolution(Block block) => _search?.IsInSolution == true
            || solutions.Exists(part => part.Start <= block.Span.End && block.Span.Start <= part.End);
    }

    private HtmlRenderer CreateRenderer(StringWriter writer, AuthorHtml html)
    {
        // Markdig asks for every address that it writes, whatever kind of link or picture that is.
        var renderer = new HtmlRenderer(writer) { LinkRewriter = _links.Rewrite };
        GitHubMarkdown.Pipeline.Setup(renderer);
        renderer.ObjectRenderers.ReplaceOrAdd<HeadingRenderer>(new LinkedHeading());
        renderer.ObjectRenderers.ReplaceOrAdd<CodeBlockRenderer>(new HighlightedCode(_highlighter));
        renderer.ObjectRenderers.ReplaceOrAdd<CodeInlineRenderer>(new LinkedCode(_highlighter));
        renderer.ObjectRenderers.ReplaceOrAdd<HtmlBlockRenderer>(new AuthorHtml.BlockRenderer(html));
        renderer.ObjectRenderers.ReplaceOrAdd<HtmlInlineRenderer>(new AuthorHtml.InlineRenderer(html));
        renderer.ObjectRenderers.ReplaceOrAdd<HtmlTableRenderer>(new ScrollingTable());
        renderer.ObjectRenderers.ReplaceOrAdd<HtmlTaskListRenderer>(new LabeledCheckbox());
        renderer.ObjectRenderers.Add(new GlossaryLinks.Renderer());
        var footnotes = _ids.Allocate("footnotes");
        renderer.ObjectRenderers.ReplaceOrAdd<HtmlFootnoteGroupRenderer>(new FootnoteList(footnotes));
        renderer.ObjectRenderers.ReplaceOrAdd<HtmlFootnoteLinkRenderer>(new FootnoteMark(footnotes));
        return renderer;
    }

    /// <summary>
    /// The plain text of the first heading and of the first paragraph, or how they begin; null
    /// where there is none. A paragraph that is all in italics is a byline, such as a paper's
    /// citation, and does not count.
    /// </summary>
    public static (string? Title, string? Summary) FindTitleAndSummary(IEnumerable<string> cells)
    {
        string? title = null;
        string? summary = null;
        foreach (var cell in cells)
        {
            var document = GitHubMarkdown.Parse(GitHubMarkdown.RemovePictureBytes(cell));
            title ??= FindTitle(document) is { } block ? ReadHeading(block)?.Text : null;
            summary ??= document.OfType<ParagraphBlock>().Where(IsProse).Select(ToPlainText).FirstOrDefault();
            if (title is not null && summary is not null) break;
        }

        return (title, summary is null ? null : Truncate(summary, MaxSummaryLength));
    }

    /// <summary>The levels and the plain words of a text's headings.</summary>
    public static IEnumerable<(int Level, string Text)> ListHeadings(string markdown) =>
        from heading in GitHubMarkdown.TryParse(markdown)?.OfType<HeadingBlock>() ?? []
        select (heading.Level, GetHeadingText(heading));

    /// <summary>Raises the first heading of a page's cells to level 1.</summary>
    public static IReadOnlyList<Cell> EnsureTitle(IReadOnlyList<Cell> cells)
    {
        foreach (var (index, cell) in cells.Index())
        {
            if (cell.Kind != CellKind.Markdown || cell.IsSolution) continue;
            var words = GitHubMarkdown.RemovePictureBytes(cell.Source);
            if (FindTitle(GitHubMarkdown.TryParse(words) ?? []) is not { } title) continue;
            if (ReadHeading(title)?.Level == 1) break;

            // Only a picture above the title changes its place.
            var isInPlace = cell.Source.AsSpan().CommonPrefixLength(words) > title.Span.End;
            var block = isInPlace ? title : FindTitle(GitHubMarkdown.Parse(cell.Source))!;
            var titleCell = cell with { Source = RaiseHeading(cell.Source, block) };
            return [.. cells.Take(index), titleCell, .. cells.Skip(index + 1)];
        }

        return cells;
    }

    private static string RaiseHeading(string markdown, LeafBlock block)
    {
        if (block is not HeadingBlock heading) return AuthorHtml.RaiseHeading(markdown, (HtmlBlock)block);
        if (!heading.IsSetext) return markdown.Remove(markdown.IndexOf('#', heading.Span.Start), heading.Level - 1);

        var underline = markdown.LastIndexOf('\n', heading.Span.End)..(heading.Span.End + 1);
        return markdown[..underline.Start] + markdown[underline].Replace('-', '=') + markdown[underline.End..];
    }

    /// <summary>A smaller heading in a note or a quotation names only that box.</summary>
    private static LeafBlock? FindTitle(MarkdownDocument document) => document.Descendants<LeafBlock>()
        .FirstOrDefault(block => ReadHeading(block) is (var level, [_, ..]) && (level == 1 || !IsAside(block)));

    private static bool IsAside(LeafBlock block) =>
        block.Parent is not MarkdownDocument || (block is HtmlBlock html && AuthorHtml.IsAside(html));

    private static (int Level, string Text)? ReadHeading(LeafBlock block) => block switch
    {
        HeadingBlock heading => (heading.Level, GetHeadingText(heading)),
        HtmlBlock html when AuthorHtml.FindHeading(html) is var (level, text) =>
            (level, Truncate(text, MaxHeadingLength)),
        _ => null,
    };

    private static bool IsProse(ParagraphBlock paragraph) =>
        paragraph.Inline!.Any(inline => !IsItalicOrImage(inline) && HasWords(inline));

    private static bool IsItalicOrImage(Inline inline) =>
        inline is EmphasisInline { DelimiterCount: 1 } or LinkInline { IsImage: true };

    private static bool HasWords(Inline inline) =>
        inline.Descendants().Prepend(inline).SelectMany(TextOf).Any(char.IsLetterOrDigit);

    /// <summary>The plain text of a heading, or how it begins.</summary>
    internal static string GetHeadingText(HeadingBlock heading) => Truncate(ToPlainText(heading), MaxHeadingLength);

    private static string Truncate(string text, int maxLength) =>
        text.Length <= maxLength ? text : text[..maxLength].TrimEnd() + "…";

    private void RegisterHeading(HeadingBlock heading, bool isIndexed)
    {
        var text = GetHeadingText(heading);
        var id = _ids.Allocate(text);
        heading.GetAttributes().Id = id;
        if (!isIndexed) return;

        var hasFormula = ListInlines(heading).OfType<Formula>().Any();
        var html = hasFormula ? string.Concat(ListInlines(heading).Select(RenderInline)) : null;
        _headings.Add(new Heading(heading.Level, id, text, html));

        static string RenderInline(MarkdownObject inline) =>
            inline is Formula formula ? formula.Html : WebUtility.HtmlEncode(TextOf(inline));
    }

    private static void AddSearchText(IEnumerable<LeafBlock> blocks, SearchRecords search)
    {
        foreach (var block in blocks)
        {
            if (block is HeadingBlock heading)
                search.BeginSection(GetHeadingText(heading), heading.GetAttributes().Id ?? "");
            else if (block is HtmlBlock html)
                search.AddText(AuthorHtml.StripTags(html.Lines.ToString()));
            else if (block is CodeBlock code)
                search.AddText(code.Lines.ToString());
            else
                search.AddText(ToPlainText(block));
        }
    }

    internal static string ToPlainText(LeafBlock block) => string.Concat(ListInlines(block).Select(TextOf)).Trim();

    private static IEnumerable<MarkdownObject> ListInlines(LeafBlock block) => block.Inline?.Descendants() ?? [];

    private static string TextOf(MarkdownObject inline) => inline switch
    {
        LiteralInline literal => literal.Content.ToString(),
        CodeInline code => code.Content,
        Formula formula => formula.Tex,
        HtmlEntityInline entity => entity.Transcoded.ToString(),
        AutolinkInline link => link.Url,
        LineBreakInline => " ",
        _ => "",
    };
}
