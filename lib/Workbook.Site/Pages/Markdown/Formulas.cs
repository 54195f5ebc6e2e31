using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Markdig;
using Markdig.Helpers;
using Markdig.Parsers;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>A formula in TeX. MathJax typesets it in the browser (<c>formulas.js</c>).</summary>
internal sealed class Formula(string tex, bool isDisplayed) : LeafInline
{
    /// <summary>How the element of each formula begins.</summary>
    public const string HtmlStart = "<span class=\"formula";

    public string Tex => tex;

    public string Html => isDisplayed
        ? $"{HtmlStart} displayed\">$${WebUtility.HtmlEncode(tex)}$$</span>"
        : $"{HtmlStart}\">${WebUtility.HtmlEncode(tex)}$</span>";
}

/// <summary>
/// Finds formulas as people write them in Jupyter. Markdig's own extension misses <c>$n$th</c>,
/// <c>\begin{align}</c>, and a <c>$$</c> that shares its line with the start of a long formula.
/// </summary>
internal sealed partial class Formulas : IMarkdownExtension
{
    public void Setup(MarkdownPipelineBuilder pipeline)
    {
        pipeline.InlineParsers.Insert(0, new FormulaParser { OpeningCharacters = ['$', '\\'] });
        pipeline.BlockParsers.Insert(0, new LinesParser { OpeningCharacters = ['$', '\\'] });
    }

    public void Setup(MarkdownPipeline pipeline, IMarkdownRenderer renderer) =>
        renderer.ObjectRenderers.AddRange([new FormulaRenderer(), new LinesRenderer()]);

    /// <summary>Marks the formulas in the text between two tags of an author's HTML.</summary>
    public static string MarkInHtml(string text)
    {
        var html = new StringBuilder();
        var copiedEnd = 0;
        foreach (var sign in SignInHtmlRegex().EnumerateMatches(text))
        {
            if (sign.Index < copiedEnd) continue;

            html.Append(text.AsSpan(copiedEnd..sign.Index));
            copiedEnd = sign.Index;
            if (text.AsSpan(sign.Index).StartsWith(@"\$", StringComparison.Ordinal))
            {
                html.Append('$');
                copiedEnd += sign.Length;
            }
            else if (Read(new StringSlice(text, sign.Index, text.Length - 1), isInHtml: true) is { } formula)
            {
                html.Append(formula.Html);
                copiedEnd += formula.Span.Length;
            }
        }

        return html.Append(text.AsSpan(copiedEnd)).ToString();
    }

    /// <summary>The formula that begins a slice, with its place in the text; or null.</summary>
    private static Formula? Read(StringSlice slice, bool isInHtml)
    {
        var match = DisplayedFormulaRegex().Match(slice.Text, slice.Start, slice.Length);
        var isDisplayed = match.Success;
        if (!match.Success) match = InlineFormulaRegex().Match(slice.Text, slice.Start, slice.Length);
        if (!match.Success && isInHtml)
        {
            match = BracketsInHtmlRegex().Match(slice.Text, slice.Start, slice.Length);
            isDisplayed = slice.PeekChar() == '[';
        }

        if (!match.Success) return null;

        // A dollar after a digit ends a price, as in "5$", unless obvious TeX follows.
        var tex = match.Groups["tex"].Value;
        var followsDigit = slice.CurrentChar == '$' && char.IsDigit(slice.PeekCharExtra(-1));
        var isObviousTex = tex.StartsWith('\\') || tex.StartsWith('^');
        if (!isDisplayed && followsDigit && !isObviousTex) return null;

        return new(isInHtml ? WebUtility.HtmlDecode(tex) : tex, isDisplayed)
        {
            Span = new SourceSpan(slice.Start, slice.Start + match.Length - 1),
        };
    }

    [GeneratedRegex(@"\\\$|[$\\]")]
    private static partial Regex SignInHtmlRegex();

    /// <summary>Markdown takes no backslash from HTML, so one is enough there.</summary>
    [GeneratedRegex(@"\A\\(?:\((?<tex>.+?)\\\)|\[(?<tex>.+?)\\\])", RegexOptions.Singleline)]
    private static partial Regex BracketsInHtmlRegex();

    /// <summary><c>$$…$$</c>, <c>\\[…\\]</c>, or <c>\begin{name}…\end{name}</c>.</summary>
    [GeneratedRegex(
        """
        \A(?: \$\$ (?<tex>.+?) \$\$
            | \\\\\[ (?<tex>.+?) \\\\\]
            | (?<tex> \\begin\{(?<name>[A-Za-z]+\*?)\} .*? \\end\{\k<name>\} ))
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex DisplayedFormulaRegex();

    /// <summary>
    /// Pandoc's rule keeps prices as text: no space just inside the dollars, and no digit after
    /// them. Spaces on both sides are fine around a single letter, or around obvious TeX.
    /// </summary>
    [GeneratedRegex(
        """
        \A(?: \$ (?!\s) (?<tex>(?:\\.|[^\\$`])+) (?<!\s) \$ (?!\d)
            | \$ [ ] (?=\w[ ]\$|[^$]*[\\^_=]) (?<tex>[^$`\n]+) [ ] \$ (?![ ]?\d)
            | \$` (?<tex>[^`]+) `\$
            | (?<tex> \\(?:eq)?ref\{[^{}]+\} )
            | \\\\\( (?<tex>.+?) \\\\\) )
        """,
        RegexOptions.Singleline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex InlineFormulaRegex();

    [GeneratedRegex(@"\A(?:\$\$|\\begin(?<name>\{[A-Za-z]+\*?\}))")]
    private static partial Regex OpeningRegex();

    private sealed class FormulaParser : InlineParser
    {
        public override bool Match(InlineProcessor processor, ref StringSlice slice)
        {
            if (Read(slice, isInHtml: false) is not { } formula) return false;

            var length = formula.Span.Length;
            var start = processor.GetSourcePosition(slice.Start, out var line, out var column);
            formula.Span = new SourceSpan(start, start + length - 1);
            formula.Line = line;
            formula.Column = column;
            processor.Inline = formula;
            slice.Start += length;
            return true;
        }
    }

    /// <summary>The lines of a long formula. A leading + or - does not start a list here.</summary>
    private sealed class FormulaLines(BlockParser parser, string endDelimiter) : LeafBlock(parser)
    {
        public string EndDelimiter => endDelimiter;
    }

    private sealed class LinesParser : BlockParser
    {
        public override BlockState TryOpen(BlockProcessor processor)
        {
            var line = processor.Line.ToString();
            var opening = OpeningRegex().Match(line);
            if (processor.IsCodeIndent || !opening.Success) return BlockState.None;

            var environment = opening.Groups["name"];
            var endDelimiter = environment.Success ? $"\\end{environment.Value}" : "$$";
            var isWithinFormula = processor.CurrentBlock is ParagraphBlock paragraph
                && int.IsOddInteger(paragraph.Lines.ToString().AsSpan().Count("$$"));
            var endsOnThisLine = line[opening.Length..].Contains(endDelimiter, StringComparison.Ordinal);
            if (isWithinFormula || endsOnThisLine) return BlockState.None;

            processor.NewBlocks.Push(new FormulaLines(this, endDelimiter) { ProcessInlines = true });
            return BlockState.Continue;
        }

        public override BlockState TryContinue(BlockProcessor processor, Block block)
        {
            var formula = (FormulaLines)block;
            var lastIndex = formula.Lines.Count - 1;
            var hasEnded = lastIndex > 0 && formula.Lines.Lines[lastIndex].Slice.IndexOf(formula.EndDelimiter) >= 0;
            return hasEnded || processor.IsBlankLine ? BlockState.None : BlockState.Continue;
        }
    }

    private sealed class FormulaRenderer : HtmlObjectRenderer<Formula>
    {
        protected override void Write(HtmlRenderer renderer, Formula formula) =>
            renderer.Write(renderer.EnableHtmlForInline ? formula.Html : WebUtility.HtmlEncode(formula.Tex));
    }

    private sealed class LinesRenderer : HtmlObjectRenderer<FormulaLines>
    {
        protected override void Write(HtmlRenderer renderer, FormulaLines lines) =>
            renderer.Write("<p>").WriteLeafInline(lines).WriteLine("</p>");
    }
}
