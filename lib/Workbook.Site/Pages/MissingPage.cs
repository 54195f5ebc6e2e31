using System.Net;

namespace Workbook.Site.Pages;

/// <summary>
/// The page <c>404.html</c>. A host shows it under any wrong address, at any depth, so it loads
/// no style and no script.
/// </summary>
internal static class MissingPage
{
    /// <summary>
    /// Finds the site's folder: the nearest folder above the wrong address that has our license.
    /// </summary>
    private static readonly string FindSiteScript = $$"""
        <script>
        (async function () {
          if (location.protocol === "file:") return;
          for (let folder = new URL(".", location.href); ; folder = new URL("..", folder)) {
            const answer = await fetch(new URL("{{CoursePage.License.Href}}", folder), { method: "HEAD" });
            if (!answer.ok && folder.pathname !== "/") continue;
            for (const link of document.links) link.href = new URL(link.getAttribute("href"), folder);
            return;
          }
        })();
        </script>
        """;

    /// <summary>The page's HTML.</summary>
    /// <param name="address">The site's address with a final slash; null if unknown.</param>
    /// <param name="cover">The course's cover.</param>
    public static string Of(string? address, CourseCover cover)
    {
        var title = cover.Title;
        var page = CoursePage.Missing;
        var site = WebUtility.HtmlEncode(address ?? "");
        return $$"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{{page.Title}} · {{WebUtility.HtmlEncode(title)}}</title>
            <meta name="description" content="{{page.Summary}}">
            <meta name="robots" content="noindex">
            <meta name="color-scheme" content="light dark">
            <link rel="icon" href="{{SitePictures.Icon}}">
            <script>{{SiteAssets.ThemeScript}}</script>
            <style>
            {{SiteAssets.Colors}}
            body { max-width: 40rem; margin: 12vh auto; padding: 0 1.25rem; background: var(--ground); }
            body { color: var(--text); font: 1.06rem/1.65 var(--sans); }
            svg { width: 96px; margin-left: -16px; }
            h1 { margin: 0.5rem 0; font: 700 2.4rem/1.15 var(--serif); }
            a { color: var(--accent); }
            footer { margin-top: 4rem; color: var(--muted); font-size: 0.85rem; }
            a + a { margin-left: 1rem; }
            </style>
            </head>
            <body>
            <main>
            <div aria-hidden="true">{{SitePictures.Logo}}</div>
            <h1>{{page.Title}}</h1>
            <p>{{page.Summary}} The link may be old, or it may have a typo.</p>
            <p><a href="{{site}}{{CoursePage.First.Href}}">Go to the first page of {{WebUtility.HtmlEncode(title)}}</a></p>
            </main>
            {{LicenseText.RenderFooter(site, cover)}}
            {{(address is null ? FindSiteScript : "")}}
            </body>
            </html>

            """;
    }
}
