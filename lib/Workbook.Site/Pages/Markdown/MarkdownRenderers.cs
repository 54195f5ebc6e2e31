using System.Net;
using Markdig.Extensions.Footnotes;
using Markdig.Extensions.Tables;
using Markdig.Extensions.TaskLists;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>A heading with a link to itself behind it.</summary>
internal sealed class LinkedHeading : HtmlObjectRenderer<HeadingBlock>
{
    protected override void Write(HtmlRenderer renderer, HeadingBlock heading)
    {
        renderer.Write($"<h{heading.Level}").WriteAttributes(heading).Write('>');
        renderer.WriteLeafInline(heading);
        renderer.Write(
            $" <a class=\"permalink\" href=\"#{heading.GetAttributes().Id}\" aria-label=\"Link to this section\">#</a>");
        renderer.WriteLine($"</h{heading.Level}>");
    }
}

/// <summary>Fenced code: C# in colors, math as a formula, anything else unchanged.</summary>
internal sealed class HighlightedCode(CodeHighlighter highlighter) : HtmlObjectRenderer<CodeBlock>
{
    protected override void Write(HtmlRenderer renderer, CodeBlock block)
    {
        var text = block.Lines.ToString();
        if (block is FencedCodeBlock { Info: "math" })
        {
            renderer.WriteLine($"<p>{new Formula(text, isDisplayed: true).Html}</p>");
            return;
        }

        var isCSharp = (block as FencedCodeBlock)?.Info?.ToLowerInvariant() is "csharp" or "cs" or "c#";
        var html = isCSharp ? highlighter.ToHtml(text) : WebUtility.HtmlEncode(text);
        renderer.EnsureLine();
        renderer.WriteLine($"<pre class=\"code\"><code>{html}</code></pre>");
    }
}

/// <summary>
/// Code in a line of text. When it is the name of a type or member of the notebook's libraries, it
/// leads to its source.
/// </summary>
internal sealed class LinkedCode(CodeHighlighter highlighter) : HtmlObjectRenderer<CodeInline>
{
    protected override void Write(HtmlRenderer renderer, CodeInline code)
    {
        var html = WebUtility.HtmlEncode(code.Content);
        var isInLink = code.ContainsParentOfType<LinkInline>();
        if (!isInLink && highlighter.FindSymbol(code.Content) is { Href: { } href } mark)
            html = $"<a href=\"{WebUtility.HtmlEncode(href)}\" data-s=\"{mark.Index}\">{html}</a>";
        renderer.Write(renderer.EnableHtmlForInline ? $"<code>{html}</code>" : WebUtility.HtmlEncode(code.Content));
    }
}

/// <summary>
/// A table in a box of its own, which scrolls sideways when the table is wider than the page.
/// </summary>
internal sealed class ScrollingTable : HtmlTableRenderer
{
    protected override void Write(HtmlRenderer renderer, Table table)
    {
        // Markdown requires a header row, so a row of empty cells means "no header".
        if (table.FirstOrDefault() is TableRow { IsHeader: true } header && IsEmpty(header)) table.Remove(header);

        renderer.EnsureLine();
        renderer.WriteLine("<div class=\"table-scroll\">");
        base.Write(renderer, table);
        renderer.WriteLine("</div>");
    }

    private static bool IsEmpty(TableRow row) =>
        row.Descendants<LeafBlock>().All(cell => cell.Inline?.FirstChild is null);
}

/// <summary>A task's checkbox, with a label for screen readers.</summary>
internal sealed class LabeledCheckbox : HtmlObjectRenderer<TaskList>
{
    protected override void Write(HtmlRenderer renderer, TaskList task) => renderer.Write(
        task.Checked
            ? "<input type=\"checkbox\" disabled checked aria-label=\"Done\">"
            : "<input type=\"checkbox\" disabled aria-label=\"To do\">");
}

/// <summary>
/// A footnote's number in the text. Markdig's own ids would be the same in every cell of the page.
/// </summary>
internal sealed class FootnoteMark(string prefix) : HtmlObjectRenderer<FootnoteLink>
{
    protected override void Write(HtmlRenderer renderer, FootnoteLink link)
    {
        var order = link.Footnote.Order;
        var markId = $"{prefix}-from-{link.Index}";
        renderer.Write(link.IsBackLink
            ? $"<a href=\"#{markId}\" class=\"footnote-back\" aria-label=\"Back to the text\">↩</a>"
            : $"<sup><a id=\"{markId}\" href=\"#{prefix}-{order}\" class=\"footnote-mark\">{order}</a></sup>");
    }
}

/// <summary>The footnotes under a cell.</summary>
internal sealed class FootnoteList(string prefix) : HtmlObjectRenderer<FootnoteGroup>
{
    protected override void Write(HtmlRenderer renderer, FootnoteGroup group)
    {
        renderer.EnsureLine();
        renderer.WriteLine($"<ol class=\"footnotes\" id=\"{prefix}\">");
        foreach (var footnote in group.OfType<Footnote>())
        {
            renderer.Write($"<li id=\"{prefix}-{footnote.Order}\">");
            renderer.WriteChildren(footnote);
            renderer.WriteLine("</li>");
        }

        renderer.WriteLine("</ol>");
    }
}
