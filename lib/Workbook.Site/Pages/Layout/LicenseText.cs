
namespace Workbook.Site.Pages;

/// <summary>The words that a site says about its license.</summary>
internal static class LicenseText
{
    /// <summary>The foot of every page, as HTML.</summary>
    /// <param name="sitePath">The way to the site's folder, ready for an attribute.</param>
    /// <param name="cover">The course's cover.</param>
    public static string RenderFooter(string sitePath, CourseCover cover) => $"""
        <footer class="site-foot">
        {cover.Notices.Footer}
        <p><a href="{sitePath}{CoursePage.License.Href}">License</a>
        <a href="{sitePath}{CoursePage.License.Href}#third-party-notices">Third-party notices</a></p>
        </footer>
        """;

    /// <summary>
    /// License and notices in Markdown. The extra <c>#</c> before the notices turns their title
    /// into a heading of level 2.
    /// </summary>
    public static string GetMarkdown(CourseCover cover) => $"""
        {cover.Notices.License}

        ## The workbook's license

        ```text
        {ReadResource("LICENSE")}```

        #{ReadResource("NOTICES.md")}
        """;

    /// <summary>The text of <c>LICENSE</c> or <c>NOTICES.md</c>.</summary>
    public static string ReadResource(string name)
    {
        using var reader = new StreamReader(typeof(LicenseText).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
