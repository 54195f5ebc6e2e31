using System.Net;
using System.Text.RegularExpressions;
using Markdig.Renderers;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>
/// The HTML in one text. Its author is trusted, so every element works. Addresses are rewritten,
/// comments vanish, and tags are balanced, so that a forgotten one can't break the page's frame.
/// </summary>
/// <param name="markdown">The whole text.</param>
/// <param name="links">Rewrites the addresses.</param>
internal sealed partial class AuthorHtml(string markdown, PageLinks links)
{
    private readonly List<string> _open = [];

    /// <summary>The end tags of the elements that are still open.</summary>
    public string MissingEnds => string.Concat(Enumerable.Reverse(_open).Select(name => $"</{name}>"));

    /// <summary>Finds words that only look like tags, as in <c>List&lt;T&gt;</c>.</summary>
    public static IEnumerable<Match> FindFalseTags(string html, string markdown) =>
        Tag().Matches(html).Where(tag => IsFalseTag(tag, markdown));

    /// <summary>The words that a reader sees.</summary>
    public static string StripTags(string html) => WebUtility.HtmlDecode(Tag().Replace(html, " ")).Trim();

    /// <summary>The words of a block's <c>h1</c>; null when it has none.</summary>
    public static string? FindTitle(HtmlBlock block) => block.Type != HtmlBlockType.Comment
        && StripTags(Title().Match(block.Lines.ToString()).Value) is { Length: > 0 } title ? title : null;

    private static bool IsFalseTag(Match tag, string markdown)
    {
        var name = tag.Groups["name"].Value;
        if (name.Length == 0 || tag.ValueSpan.ContainsAny('=', '/')) return false;
        // These elements do nothing without attributes, so they are placeholders.
        if (name is "base" or "input" or "link" or "source") return true;
        // Authors often leave these open, and they do mean them as HTML.
        if (NeedsNoEnd().IsMatch(name) || name is "div" or "center" or "details") return false;
        return !Regex.IsMatch(markdown, $@"</(?:{name}|{name.ToUpperInvariant()})\s*>");
    }

    private string Rewrite(string html) => Tag().Replace(html, RewriteTag);

    private string RewriteTag(Match tag)
    {
        var name = tag.Groups["name"].Value.ToLowerInvariant();
        if (name.Length == 0) return "";
        if (IsFalseTag(tag, markdown)) return WebUtility.HtmlEncode(tag.Value);
        var written = Attribute().Replace(tag.Groups["tag"].Value, attribute => RewriteAttribute(name, attribute));
        if (NeedsNoEnd().IsMatch(name) || tag.Groups["code"].Success) return written + tag.Groups["code"].Value;
        if (written.EndsWith("/>", StringComparison.Ordinal)) return $"{written[..^2]}></{name}>";
        if (written[1] == '/') return CloseElement(name);
        _open.Add(name);
        return written;
    }

    private string CloseElement(string name)
    {
        var depth = _open.LastIndexOf(name);
        if (depth < 0) return "";
        var ends = string.Concat(_open.Skip(depth).Reverse().Select(inner => $"</{inner}>"));
        _open.RemoveRange(depth, _open.Count - depth);
        return ends;
    }

    private string RewriteAttribute(string element, Match attribute)
    {
        var name = attribute.Groups["name"].Value.ToLowerInvariant();
        var value = WebUtility.HtmlDecode(attribute.Groups["value"].Value);
        return (element, name) switch
        {
            (_, "src" or "href" or "poster") or ("object", "data") => Format(name, links.Rewrite(value.Trim())),
            (_, "srcset") => Format(name, AddressInSet().Replace(value, address => links.Rewrite(address.Value))),
            (_, "id") or ("a", "name") => Format("id", value),
            _ => attribute.Value,
        };

        static string Format(string name, string value) => $"{name}=\"{WebUtility.HtmlEncode(value)}\"";
    }

    /// <summary>A comment, a whole element whose content is no HTML, or one tag.</summary>
    [GeneratedRegex(
        """
        <!--.*?(?:-->|\z)
        | (?<tag> <(?<name>script|style|textarea)(?:\s[^>]*)?> ) (?<code> .*? </\k<name>\s*> )
        | (?<tag> </?(?<name>[a-z][a-z0-9-]*) (?=[\s/>,]) (?>=\s*"[^"]*"|=\s*'[^']*'|[^<>])* > )
        """,
        RegexOptions.Singleline | RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Tag();

    [GeneratedRegex("""(?<name>[\w:-]+)\s*=\s*(?:"(?<value>[^"]*)"|'(?<value>[^']*)'|(?<value>[^\s>]+))""")]
    private static partial Regex Attribute();

    [GeneratedRegex(@"(?<=^\s*|,\s*)[^\s,]\S*(?<!,)")]
    private static partial Regex AddressInSet();

    /// <summary>HTML's void elements, and those whose end tag is optional.</summary>
    [GeneratedRegex(
        "^(?:area|base|(?i:br|hr)|col|embed|img|input|link|meta|source|track|wbr|p|li|d[dt]|t[dhr]|t(?:head|body))$")]
    private static partial Regex NeedsNoEnd();

    [GeneratedRegex(@"<h1\b.*?</h1>", RegexOptions.Singleline | RegexOptions.IgnoreCase)]
    private static partial Regex Title();

    internal sealed class Block(AuthorHtml html) : HtmlObjectRenderer<HtmlBlock>
    {
        protected override void Write(HtmlRenderer renderer, HtmlBlock block) =>
            renderer.WriteLine(html.Rewrite(block.Lines.ToString()));
    }

    internal sealed class Inline(AuthorHtml html) : HtmlObjectRenderer<HtmlInline>
    {
        protected override void Write(HtmlRenderer renderer, HtmlInline inline)
        {
            // A picture's description is an attribute, and a tag's quotes would end it.
            if (renderer.EnableHtmlForInline) renderer.Write(html.Rewrite(inline.Tag));
        }
    }
}
