using System.Diagnostics;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>Prints a page with Chromium's own command line, as an instructor does.</summary>
internal static class HeadlessPrint
{
    /// <summary>A part of the sentence that is printed in place of a late picture.</summary>
    public const string MissingPicture = "was not ready";

    /// <summary>The text on the paper.</summary>
    /// <param name="address">The page's path or URL.</param>
    /// <param name="options">Chromium's options, with spaces between them.</param>
    public static async Task<string> ReadAsync(string address, string options)
    {
        Assert.SkipUnless(File.Exists(SiteInBrowser.Chromium), "There is no browser.");
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "page.pdf");
        string[] arguments =
        [
            .. options.Split(' '), "--no-sandbox", $"--user-data-dir={folder.Path}/profile",
            $"--print-to-pdf={file}", address,
        ];

        await CommandLine.RunAsync(new ProcessStartInfo(SiteInBrowser.Chromium, arguments));

        var reader = new ProcessStartInfo(DrivenBrowser.Installed("pdftotext"), [file, "-"]);
        return (await CommandLine.RunAsync(reader)).Output;
    }
}
