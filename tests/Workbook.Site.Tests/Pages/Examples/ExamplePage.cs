using Microsoft.Playwright;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Pages.Examples;

/// <summary>Opens an example in the rendered site that WORKBOOK_SITE names.</summary>
internal static class ExamplePage
{
    /// <summary>
    /// Opens a page, or a place in one. Skips the test if there is no site. With reduced motion, a
    /// step ends at once, and free play starts paused.
    /// </summary>
    public static Task<OpenPage> OpenExampleAsync(
        this SiteInBrowser site, string address, int width, int height, ReducedMotion motion = ReducedMotion.Null)
    {
        var place = address.IndexOf('#') is var at and >= 0 ? at : address.Length;
        var file = Path.Combine(RenderedSite.Folder, address[..place]);
        return site.OpenFileAsync(file, address[place..], width, height, ColorScheme.Light, scripts: true, motion);
    }

    /// <summary>
    /// Saves a picture for a README, if this run records. No test compares its pixels, because
    /// those change with the browser's version.
    /// </summary>
    /// <param name="shown">The picture. Only a run that records needs one.</param>
    public static void RecordPicture(string document, string name, byte[]? shown)
    {
        var file = Path.Combine(Repository.Root, "data", "pictures", name);
        if (Golden.IsAccepting) File.WriteAllBytes(file, shown!);
        Assert.True(File.Exists(file), $"data/pictures/{name} is missing. Run {Golden.AcceptCommand}");
        Assert.Contains($"data/pictures/{name}", File.ReadAllText(Path.Combine(Repository.Root, document)));
    }

    /// <summary>Skips the test if the site can't run .NET.</summary>
    public static void SkipUnlessLive() => RenderedSite.WithProgram();
}
