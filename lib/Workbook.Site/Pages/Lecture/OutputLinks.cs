using System.Net;
using System.Text.RegularExpressions;

namespace Workbook.Site.Pages;

/// <summary>
/// Gives the local addresses in a cell's HTML or SVG the meaning that they have in a text cell.
/// Other addresses stay, because an output may use scripts and embed any kind of data.
/// </summary>
internal static partial class OutputLinks
{
    /// <summary>
    /// Begins the name of an attribute that keeps an address as it was written. With it,
    /// <c>output-links.js</c> finds the file again when a reader runs the cell.
    /// </summary>
    private const string WrittenPrefix = "data-written-";

    public static string Rewrite(string html, PageLinks links) => PossibleLinkRegex().IsMatch(html)
        ? links.RewriteStyles(PageLinks.Unlink(HtmlTag.Replace(html, "=", tag => RewriteTag(tag, links))))
        : html;

    /// <summary>Null if the tag has no local address.</summary>
    private static string? RewriteTag(HtmlTag tag, PageLinks links)
    {
        var element = tag.Token.Name;
        var isRefused = false;
        var changedAttributes = tag.Token.Attributes.Where(attribute => IsChanged(attribute.Name, attribute.Value))
            .Select(attribute => $" {WrittenPrefix}{attribute.Name}=\"{WebUtility.HtmlEncode(attribute.Value)}\"")
            .ToList();
        if (changedAttributes.Count == 0) return null;

        // A refused address may be a private path, and only a site runs a cell again.
        var html = tag.RewriteAddresses(RewriteAddress);
        if (isRefused || links.Resolver is not null) return html;
        return html.Insert($"<{element}".Length, string.Concat(changedAttributes));

        bool IsChanged(string name, string value) =>
            HtmlTag.RewriteAttribute(element, name, value, RewriteAddress) is { } rewritten && rewritten != value;

        string RewriteAddress(string address)
        {
            // Outside a link, a fragment names a part of a drawing.
            if (address.Length == 0 || (address[0] == '#' && element != "a")) return address;
            if (OtherSchemeRegex().IsMatch(address)) return address;

            var rewritten = links.Rewrite(address, element);
            isRefused |= rewritten.Length == 0;
            return rewritten;
        }
    }

    /// <summary>Most outputs have no local address, and need not be parsed.</summary>
    [GeneratedRegex(
        """
        <a\s | [\s:"'](?:src|href|poster|data)\s*=(?!["']?(?:\#|data:|https?:)) | srcset
        | url\((?!["']?(?:\#|data:)) | @import
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex PossibleLinkRegex();

    /// <summary>A single letter is a drive, and so it is local, like <c>file:</c>.</summary>
    [GeneratedRegex("^(?://|(?!file:)[a-z][a-z0-9+.-]+:)", RegexOptions.IgnoreCase)]
    private static partial Regex OtherSchemeRegex();
}
