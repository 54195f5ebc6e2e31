using Markdig;
using Markdig.Renderers;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Workbook.Site.Notebooks;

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
/// <param name="Plain">The same as plain text.</param>
/// <param name="Items">Its list.</param>
public sealed record CoursePart(string Name, string Html, string Plain, IReadOnlyList<CourseItem> Items)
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
        var parts = from at in Enumerable.Range(0, blocks.Count)
                    where blocks[at] is HeadingBlock { Level: 2 }
                    let below = blocks.Skip(at + 1).TakeWhile(block => block is not HeadingBlock).ToList()
                    let paragraphs = below.OfType<ParagraphBlock>().ToList()
                    select new CoursePart(
                        MarkdownText.HeadingText((HeadingBlock)blocks[at]),
                        Html(paragraphs),
                        string.Join(' ', paragraphs.Select(MarkdownText.PlainText)),
                        [.. below.OfType<ListBlock>()
                            .SelectMany(list => list.Descendants<ParagraphBlock>())
                            .Select(Item)])
                    {
                        Line = blocks[at].Line + 1,
                    };
        return new CourseText([.. parts], TextHash.Of(text));
    }

    private static CourseItem Item(ParagraphBlock item)
    {
        var parts = MarkdownText.PlainText(item).Split(':', 2, StringSplitOptions.TrimEntries);
        var link = item.Inline?.Descendants<LinkInline>().FirstOrDefault();
        return new CourseItem(parts[0], parts.Length > 1 ? parts[1] : "")
        {
            Address = link?.Url ?? "",
        };
    }

    private static string Html(IEnumerable<ParagraphBlock> paragraphs)
    {
        using var writer = new StringWriter();
        var renderer = new HtmlRenderer(writer);
        Pipeline.Setup(renderer);
        foreach (var paragraph in paragraphs) renderer.Render(paragraph);
        return writer.ToString();
    }
}
