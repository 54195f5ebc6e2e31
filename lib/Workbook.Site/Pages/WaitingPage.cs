using System.Net;

namespace Workbook.Site.Pages;

/// <summary>
/// The HTML that only an unfinished site has. It is plain text, because it must be there before
/// Razor has started.
/// </summary>
internal static class WaitingPage
{
    private const string RefreshTags = """<meta name="workbook-waiting"><meta http-equiv="refresh" content="2">""";

    /// <summary>The script that tells the reader of an early page what does not work yet.</summary>
    public static string UnfinishedNote { get; } = $"<script>{SiteAssets.UnfinishedScript}</script>\n";

    /// <summary>The page in the place of the site's first page.</summary>
    public static string First => Of(CoursePage.First.Href, CoursePage.First.Title);

    /// <summary>Whether a page only waits for the real one.</summary>
    public static bool IsWaitingPage(string html) => html.Contains(RefreshTags, StringComparison.Ordinal);

    /// <summary>A page that reloads itself until the real one has taken its place.</summary>
    /// <param name="page">Its address, relative to the site's folder.</param>
    /// <param name="title">Its title, as plain text.</param>
    public static string Of(string page, string title)
    {
        var sitePath = string.Concat(Enumerable.Repeat("../", page.AsSpan().Count('/')));
        var firstPage = CoursePage.First.Href;
        var homeLink = page == firstPage ? "" : $"<p><a href=\"{sitePath}{firstPage}\">Go to the first page</a></p>";
        return $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            {RefreshTags}
            <title>{WebUtility.HtmlEncode(title)}</title>
            <script>{SiteAssets.ThemeScript}</script>
            <link rel="stylesheet" href="{sitePath}{SiteAssets.AddressOf("workbook.css")}">
            </head>
            <body>
            <div class="prose" role="main" style="max-width:40rem;margin:15vh auto;padding:0 1.25rem">
            <h1>{WebUtility.HtmlEncode(title)}</h1>
            <p>This page is not ready yet, because the notebooks are running for the first time.
            It will load by itself. The lectures and labs come in order, within a few minutes.</p>
            <p>If you have stopped the command that makes the site, start it again.
            It continues where it stopped.</p>
            {homeLink}
            </div>
            </body>
            </html>

            """;
    }
}
