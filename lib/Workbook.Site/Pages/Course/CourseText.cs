using Markdig;
using Markdig.Renderers;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>An item of a list in one of the course's own texts.</summary>
/// <param name="Name">The text before its colon, or all of it.</param>
/// <param name="Text">The text after the colon; empty when there is none.</param>
public sealed record CourseItem(string Name, string Text)
{
    /// <summary>The address of its first link, as written; empty when it has none.</summary>
    public string Address { get; init; } = "";
}

/// <summary>A part of one of the course's own texts.</summary>
/// <param name="Name">Its heading.</param>
/// <param name="Html">The paragraphs below it, as HTML.</param>
/// <param name="PlainText">The same as plain text.</param>
/// <param name="Items">Its list.</param>
public sealed record CoursePart(string Name, string Html, string PlainText, IReadOnlyList<CourseItem> Items)
{
    /// <summary>The line of its heading, from 1.</summary>
    public int Line { get; init; }
}

/// <summary>
/// A text about the whole course: headings of level 2, each with paragraphs and a list of <c>name:
/// rest</c> items. The first page's words, the map, the kinds of mistakes, the threads and the
/// glossary are such texts. Pages ignore everything else in them.
/// </summary>
/// <param name="Parts">Its parts, in order.</param>
/// <param name="Version">Changes whenever the text does.</param>
public sealed record CourseText(IReadOnlyList<CoursePart> Parts, string Version)
{
    /// <summary>The text of a missing file.</summary>
    public static readonly CourseText None = new([], "");

    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder().DisableHtml().Build();

    /// <summary>One sentence when the text can't be read; then it has no parts.</summary>
    public string? Failure { get; init; }

    /// <summary>The parts of a text.</summary>
    public static CourseText Parse(string text)
    {
        var blocks = Markdown.Parse(text, Pipeline).ToList();
        var parts = new List<CoursePart>();
        for (var index = 0; index < blocks.Count; index++)
        {
            if (blocks[index] is not HeadingBlock { Level: 2 } heading) continue;

            var body = blocks.Skip(index + 1).TakeWhile(block => block is not HeadingBlock).ToList();
            parts.Add(ReadPart(heading, body));
        }

        return new CourseText(parts, TextHash.Of(text));
    }

    private static CoursePart ReadPart(HeadingBlock heading, List<Block> body)
    {
        var paragraphs = body.OfType<ParagraphBlock>().ToList();
        var html = RenderParagraphs(paragraphs);
        var plainText = string.Join(' ', paragraphs.Select(MarkdownText.ToPlainText));
        var items = body.OfType<ListBlock>().SelectMany(list => list.Descendants<ParagraphBlock>()).Select(ReadItem);
        return new CoursePart(MarkdownText.GetHeadingText(heading), html, plainText, [.. items])
        {
            Line = heading.Line + 1,
        };
    }

    private static CourseItem ReadItem(ParagraphBlock item)
    {
        var parts = MarkdownText.ToPlainText(item).Split(':', 2, StringSplitOptions.TrimEntries);
        var link = item.Inline?.Descendants<LinkInline>().FirstOrDefault();
        return new CourseItem(parts[0], parts.Length > 1 ? parts[1] : "")
        {
            Address = link?.Url ?? "",
        };
    }

    private static string RenderParagraphs(IEnumerable<ParagraphBlock> paragraphs)
    {
        using var writer = new StringWriter();
        var renderer = new HtmlRenderer(writer);
        Pipeline.Setup(renderer);
        foreach (var paragraph in paragraphs) renderer.Render(paragraph);
        return writer.ToString();
    }
}
