using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>
/// The HTML in one text. Its author is trusted, so every element works. Addresses are rewritten,
/// formulas are marked, and comments vanish. Tags are balanced, so that a forgotten one can't break
/// the page's frame.
/// </summary>
/// <param name="markdown">The whole text.</param>
/// <param name="links">Rewrites the addresses.</param>
internal sealed partial class AuthorHtml(string markdown, PageLinks links)
{
    private readonly List<string> _openElements = [];
    private readonly HashSet<string> _endTags = ListEndTags(markdown);

    /// <summary>The end tags of the elements that are still open.</summary>
    public string MissingEndTags =>
        string.Concat(Enumerable.Reverse(_openElements).Select(name => $"</{name}>"));

    /// <summary>The names of a text's end tags.</summary>
    public static HashSet<string> ListEndTags(string markdown) =>
        [.. EndTagRegex().Matches(markdown).Select(tag => tag.Groups["name"].Value)];

    /// <summary>Finds words that only look like tags, as in <c>List&lt;T&gt;</c>.</summary>
    public static IEnumerable<Match> FindFalseTags(string html, HashSet<string> endTags) =>
        TagRegex().Matches(html).Where(tag => IsFalseTag(tag, endTags));

    /// <summary>The words that a reader sees.</summary>
    public static string StripTags(string html) => WebUtility.HtmlDecode(TagRegex().Replace(html, " ")).Trim();

    /// <summary>The first heading in a block; null when it has none with words.</summary>
    public static (int Level, string Text)? FindHeading(HtmlBlock block)
    {
        var html = block.Lines.ToString();
        var start = HtmlTag.Find(html, "<h").FirstOrDefault(tag => tag.Token.Name is ['h', >= '1' and <= '6']);
        if (start is null) return null;

        var text = StripTags(HeadingRegex().Match(html, start.Place.Start.Value).Value);
        return text.Length > 0 ? (start.Token.Name[1] - '0', text) : null;
    }

    /// <summary>Whether a block is a note, a quotation or a fold.</summary>
    public static bool IsAside(HtmlBlock block) => AsideRegex().IsMatch(block.Lines.ToString());

    /// <summary>The text with the first heading of one of its blocks at level 1.</summary>
    public static string RaiseHeading(string markdown, HtmlBlock block) =>
        HeadingRegex().Replace(markdown, "<h1${rest}</h1>", count: 1, block.Span.Start);

    /// <summary>Whether a tag or a comment begins there, outside any script or attribute.</summary>
    public static bool BeginsTag(string markdown, int blockStart, int position) =>
        TagRegex().Matches(markdown, blockStart).FirstOrDefault(tag => tag.Index >= position)?.Index == position;

    private static bool IsFalseTag(Match tag, HashSet<string> endTags)
    {
        var name = tag.Groups["name"].Value;
        if (name.Length == 0 || tag.ValueSpan.ContainsAny('=', '/')) return false;
        // These elements do nothing without attributes, so the author means a placeholder, as in
        // "run <input>".
        if (name is "base" or "input" or "link" or "source") return true;
        // Authors often leave these open, and they do mean them as HTML.
        if (OptionalEndTagRegex().IsMatch(name) || name is "div" or "center" or "details") return false;
        return !endTags.Contains(name) && !endTags.Contains(name.ToUpperInvariant());
    }

    private string Rewrite(string html)
    {
        var result = new StringBuilder();
        var copiedEnd = 0;
        foreach (var tag in TagRegex().Matches(html).Where(tag => !IsFalseTag(tag, _endTags)))
        {
            result.Append(RewriteText(html[copiedEnd..tag.Index])).Append(RewriteTag(tag));
            copiedEnd = tag.Index + tag.Length;
        }

        return result.Append(RewriteText(html[copiedEnd..])).ToString();
    }

    /// <summary>Code has no formulas, and a drawing or a menu can't show their elements.</summary>
    private string RewriteText(string text)
    {
        var escapedText = TagRegex().Replace(text, falseTag => WebUtility.HtmlEncode(falseTag.Value));
        var isLiteral = _openElements.Exists(
            name => name is "pre" or "code" or "kbd" or "samp" or "tt" or "svg" or "math" or "select");
        return isLiteral ? escapedText : Formulas.MarkInHtml(escapedText);
    }

    private string RewriteTag(Match tag)
    {
        var name = tag.Groups["name"].Value.ToLowerInvariant();
        var isComment = name.Length == 0;
        if (isComment) return "";

        var html = RewriteAttributes(tag.Groups["tag"].Value);
        var codeAndEndTag = tag.Groups["code"];
        if (name == "style" && codeAndEndTag.Success) return links.RewriteStyles(html + codeAndEndTag.Value);
        if (OptionalEndTagRegex().IsMatch(name) || codeAndEndTag.Success) return html + codeAndEndTag.Value;
        if (html.EndsWith("/>", StringComparison.Ordinal)) return $"{html[..^2]}></{name}>";
        if (html.StartsWith("</", StringComparison.Ordinal)) return CloseElement(name);

        _openElements.Add(name);
        return html;
    }

    private string CloseElement(string name)
    {
        var depth = _openElements.LastIndexOf(name);
        if (depth < 0) return "";
        var endTags = string.Concat(_openElements.Skip(depth).Reverse().Select(inner => $"</{inner}>"));
        _openElements.RemoveRange(depth, _openElements.Count - depth);
        return endTags;
    }

    /// <summary>A tag without an address stays as it was typed.</summary>
    private string RewriteAttributes(string html)
    {
        if (HtmlTag.Find(html, "=").FirstOrDefault() is not { Token: var token } tag) return html;

        // An anchor's name becomes an id, which the check of the links knows.
        var nameIndex = token.Name == "a" ? token.Attributes.FindIndex(attribute => attribute.Name == "name") : -1;
        if (nameIndex >= 0) token.Attributes[nameIndex] = new(default, "id", token.Attributes[nameIndex].Value);
        if (!tag.HasAddress && token.GetAttribute("id").Length == 0) return html;
        return tag.RewriteAddresses(address => links.Rewrite(address, token.Name));
    }

    /// <summary>
    /// A comment, a whole element whose content is no HTML, or one tag. A browser's tokenizer would
    /// take <c>i&lt;n</c> for the start of a tag, and so it would miss a private comment after it.
    /// </summary>
    [GeneratedRegex(
        """
        <!--.*?(?:-->|\z)
        | (?<tag> <(?<name>script|style|textarea)(?:\s[^>]*)?> ) (?<code> .*? </\k<name>\s*> )
        | (?<tag> </?(?<name>[a-z][a-z0-9-]*) (?=[\s/>,]) (?>=\s*"[^"]*"|=\s*'[^']*'|[^<>])* > )
        """,
        RegexOptions.Singleline | RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex TagRegex();

    [GeneratedRegex(@"</(?<name>[A-Za-z][A-Za-z0-9-]*)\s*>")]
    private static partial Regex EndTagRegex();

    [GeneratedRegex(@"<(aside|blockquote|details|summary|\w+\s[^>]*\balert)\b", RegexOptions.IgnoreCase)]
    private static partial Regex AsideRegex();

    /// <summary>HTML's void elements, and those whose end tag is optional.</summary>
    [GeneratedRegex(
        "^(?:area|base|(?i:br|hr)|col|embed|img|input|link|meta|source|track|wbr|p|li|d[dt]|t[dhr]|t(?:head|body))$")]
    private static partial Regex OptionalEndTagRegex();

    [GeneratedRegex(@"<h[1-6]\b(?<rest>.*?)</h[1-6]>", RegexOptions.Singleline | RegexOptions.IgnoreCase)]
    private static partial Regex HeadingRegex();

    internal sealed class BlockRenderer(AuthorHtml html) : HtmlObjectRenderer<HtmlBlock>
    {
        protected override void Write(HtmlRenderer renderer, HtmlBlock block) =>
            renderer.WriteLine(html.Rewrite(block.Lines.ToString()));
    }

    internal sealed class InlineRenderer(AuthorHtml html) : HtmlObjectRenderer<HtmlInline>
    {
        protected override void Write(HtmlRenderer renderer, HtmlInline inline)
        {
            // A picture's description is an attribute, and a tag's quotes would end it.
            if (renderer.EnableHtmlForInline) renderer.Write(html.Rewrite(inline.Tag));
        }
    }
}
