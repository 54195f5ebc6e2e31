using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using AngleSharp.Html;
using AngleSharp.Html.Parser;
using AngleSharp.Html.Parser.Tokens;
using AngleSharp.Text;

namespace Workbook.Site.Pages;

/// <summary>
/// A start tag, as a browser reads it. Comments, scripts and text hold no tags, so an address in
/// them publishes nothing.
/// </summary>
/// <param name="Token">Its name and its decoded attributes.</param>
/// <param name="Place">Its place in the HTML.</param>
internal sealed partial record HtmlTag(HtmlTagToken Token, Range Place)
{
    public bool HasAddress => Token.Attributes.Exists(attribute =>
        RewriteAttribute(Token.Name, attribute.Name, attribute.Value, address => address) is not null);

    /// <summary>The text between the tags.</summary>
    public static string ToPlainText(string html) => string.Concat(
        from part in Tokenize(html) where part.Token.Type == HtmlTokenType.Character select part.Token.Data).Trim();

    /// <summary>The start tags that contain a text, in order.</summary>
    public static IEnumerable<HtmlTag> Find(string html, string text)
    {
        var lastMention = html.LastIndexOf(text, StringComparison.OrdinalIgnoreCase);
        if (lastMention < 0) yield break;

        foreach (var (token, place) in Tokenize(html))
        {
            if (token is HtmlTagToken { Type: HtmlTokenType.StartTag } tag
                && html.AsSpan(place).Contains(text, StringComparison.OrdinalIgnoreCase))
            {
                yield return new(tag, place);
            }

            if (place.End.Value > lastMention) yield break;
        }
    }

    /// <summary>Replaces the tags that contain a text. A null keeps a tag as it is.</summary>
    public static string Replace(string html, string text, Func<HtmlTag, string?> replace)
    {
        var result = new StringBuilder();
        Index copiedEnd = 0;
        foreach (var tag in Find(html, text))
        {
            if (replace(tag) is not { } replacement) continue;
            result.Append(html.AsSpan(copiedEnd..tag.Place.Start)).Append(replacement);
            copiedEnd = tag.Place.End;
        }

        return copiedEnd.Value == 0 ? html : result.Append(html.AsSpan(copiedEnd)).ToString();
    }

    /// <summary>An attribute's value with other addresses; null if it holds no address.</summary>
    public static string? RewriteAttribute(string element, string name, string value, Func<string, string> rewrite) =>
        (element, name) switch
        {
            (_, "src" or "href" or "xlink:href" or "poster") or ("object", "data") => rewrite(value.Trim()),
            (_, "srcset") => AddressInSetRegex().Replace(value, address => rewrite(address.Value)),
            (_, "style") when AddressInStyleRegex().Matches(value).Any(NamesFile) => RewriteCss(value, rewrite),
            _ => null,
        };

    /// <summary>HTML with other addresses in its <c>style</c> elements.</summary>
    public static string RewriteStyles(string html, Func<string, string> rewrite)
    {
        var result = new StringBuilder();
        var copiedEnd = 0;
        foreach (var tag in Find(html, "<style").Where(tag => tag.Token is { Name: "style", IsSelfClosing: false }))
        {
            var start = tag.Place.End.Value;
            var end = html.IndexOf("</style", start, StringComparison.OrdinalIgnoreCase);
            if (end < 0) break;
            result.Append(html.AsSpan(copiedEnd..start)).Append(RewriteCss(html[start..end], rewrite));
            copiedEnd = end;
        }

        return copiedEnd == 0 ? html : result.Append(html.AsSpan(copiedEnd)).ToString();
    }

    /// <summary>CSS with other addresses.</summary>
    public static string RewriteCss(string css, Func<string, string> rewrite) =>
        AddressInStyleRegex().Replace(css, match =>
        {
            if (!NamesFile(match)) return match.Value;

            var address = match.Groups["address"].Value.Trim();
            var rewritten = rewrite(address);
            return rewritten == address ? match.Value : $"url('{rewritten}')";
        });

    /// <summary>The HTML of this tag with other addresses.</summary>
    public string RewriteAddresses(Func<string, string> rewrite)
    {
        var attributes =
            from attribute in Token.Attributes
            let value = RewriteAttribute(Token.Name, attribute.Name, attribute.Value, rewrite) ?? attribute.Value
            select $" {attribute.Name}=\"{WebUtility.HtmlEncode(value)}\"";
        var end = Token.IsSelfClosing ? " />" : ">";
        return $"<{Token.Name}{string.Concat(attributes)}{end}";
    }

    private static bool NamesFile(Match match) => match.Groups["address"].Value.Trim() is [not '#', ..] address
        && !address.StartsWith("data:", StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<(HtmlToken Token, Range Place)> Tokenize(string html)
    {
        using var source = new TextSource(new StringTextSource(html));
        using var tokenizer = new HtmlTokenizer(source, HtmlEntityProvider.Resolver);
        while (tokenizer.Get() is { Type: not HtmlTokenType.EndOfFile } token)
        {
            if (token is HtmlTagToken { Type: HtmlTokenType.StartTag, IsSelfClosing: false })
                tokenizer.State = ContentModeOf(token.Name);
            yield return (token, token.Position.Index..Math.Min(source.Index, html.Length));
        }
    }

    /// <summary>The tokenizer must be told which elements hold no HTML.</summary>
    private static HtmlParseMode ContentModeOf(string element) => element switch
    {
        "script" => HtmlParseMode.Script,
        "style" or "xmp" or "iframe" or "noembed" or "noframes" => HtmlParseMode.Rawtext,
        "textarea" or "title" => HtmlParseMode.RCData,
        _ => HtmlParseMode.PCData,
    };

    /// <summary>Each address in a <c>srcset</c>, such as <c>a.png 1x, b.png 2x</c>.</summary>
    [GeneratedRegex(@"(?<=^\s*|,\s*)[^\s,]\S*(?<!,)")]
    private static partial Regex AddressInSetRegex();

    /// <summary>
    /// Each <c>url(…)</c> and <c>@import</c> in CSS. Comments and strings match without an address,
    /// so that nothing in them is published.
    /// </summary>
    [GeneratedRegex(
        """
        url\(\s* (?: "(?<address>[^"]*)" | '(?<address>[^']*)' | (?<address>[^"')]+) ) \s*\)
        | (?<=@import\s*) (?: "(?<address>[^"]*)" | '(?<address>[^']*)' )
        | /\*.*?(?:\*/|\z) | \\. | "(?:\\.|[^"\\\n])*" | '(?:\\.|[^'\\\n])*'
        """,
        RegexOptions.Singleline | RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex AddressInStyleRegex();
}
