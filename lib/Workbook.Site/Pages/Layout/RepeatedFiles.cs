using System.Text;

namespace Workbook.Site.Pages;

/// <summary>
/// Lets all pictures and links with the same embedded file share one copy. That copy is a style
/// which draws the pictures even without scripts. <c>embedded-files.js</c> restores the addresses.
/// </summary>
internal static class RepeatedFiles
{
    private const string AddressStart = "=\"data:";

    /// <summary>A browser shows the description of a picture that has no address.</summary>
    private const string BlankPicture = "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg'/%3E";

    /// <summary>A page's HTML with each such file once.</summary>
    public static string StoreOnce(string html)
    {
        var numbersByAddress = HtmlTag.Find(html, AddressStart).Select(FindAddress).OfType<string>()
            .CountBy(address => address)
            .Where(uses => uses.Value > 1)
            .Index()
            .ToDictionary(uses => uses.Item.Key, uses => uses.Index);
        if (numbersByAddress.Count == 0) return html;

        var styles = new StringBuilder();
        foreach (var (address, number) in numbersByAddress)
        {
            var mark = $"data-copy=\"{number}\"";
            styles.Append($"<style {mark}>img[{mark}] {{ content: url(\"{address}\") }}</style>\n");
        }

        var page = HtmlTag.Replace(html, AddressStart, ShareFile);
        var main = HtmlTag.Find(page, "<main").First(tag => tag.Token.Name == "main");
        return page.Insert(main.Place.Start.Value, styles.ToString());

        string? ShareFile(HtmlTag tag)
        {
            if (FindAddress(tag) is not { } address || !numbersByAddress.TryGetValue(address, out var number))
                return null;

            tag.Token.Attributes.Add(new(default, "data-copy", $"{number}"));
            var standIn = tag.Token.Name == "img" ? BlankPicture : "data:,";
            return tag.RewriteAddresses(other => other.StartsWith(address, StringComparison.Ordinal) ? standIn : other);
        }
    }

    /// <summary>The embedded file of a picture or a link; null for any other tag.</summary>
    private static string? FindAddress(HtmlTag tag)
    {
        var address = tag.Token.Name switch
        {
            "img" => tag.Token.GetAttribute("src").Trim(),
            // A link only saves its file, so its fragment means nothing.
            "a" => tag.Token.GetAttribute("href").Trim().Split('#')[0],
            _ => "",
        };
        var fitsInStyle = !address.AsSpan().ContainsAny("\"\\<\r\n");
        return address.StartsWith("data:", StringComparison.Ordinal) && fitsInStyle ? address : null;
    }
}
