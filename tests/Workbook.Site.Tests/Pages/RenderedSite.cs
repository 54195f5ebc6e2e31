using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>
/// The whole site that WORKBOOK_SITE names. A test that asks for a missing site is skipped, so no
/// test can use the folder before its skip.
/// </summary>
internal static class RenderedSite
{
    private static readonly string Named = Environment.GetEnvironmentVariable("WORKBOOK_SITE") ?? "";

    internal static bool Exists => Named.Length > 0;

    internal static string Folder
    {
        get
        {
            Assert.SkipUnless(Exists, "WORKBOOK_SITE names no rendered site.");
            return Path.GetFullPath(Named);
        }
    }

    /// <summary>The site's folder. Also skips the test if the site can't run cells.</summary>
    internal static string WithProgram()
    {
        Assert.SkipUnless(
            Directory.Exists(Path.Combine(Folder, "assets", "run")),
            "The site has nothing that runs cells: `render` says why.");
        return Folder;
    }
}
