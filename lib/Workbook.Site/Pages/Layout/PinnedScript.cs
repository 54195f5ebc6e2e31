using Workbook.Downloads;

namespace Workbook.Site.Pages;

/// <summary>A third-party script that pages need. Its size serves the progress bar.</summary>
internal sealed record PinnedScript(string Package, string Version, string Path, string Sha384, string Name, int Bytes)
    : NpmFile(Package, Version, Path, Sha384, Name)
{
    /// <summary>
    /// Searches text, with ranking, prefixes and tolerance for typos. These would take more than a
    /// few lines of our own.
    /// </summary>
    public static PinnedScript MiniSearch { get; } = new(
        "minisearch",
        "7.3.1",
        "dist/umd/index.js",
        Sha384: "V7aXfDOVXeWjGiC8yHXcx8HtxGwETNjFL/wJP1ubFUzLmoBn6R8druyDRClV5su7",
        "minisearch-7.3.1.js",
        Bytes: 93_336);

    /// <summary>
    /// Typesets formulas, as it does in Jupyter. Version 3 has all its glyphs and extensions in one
    /// file; version 4 fetches them on demand, which fails offline.
    /// </summary>
    public static PinnedScript MathJax { get; } = new(
        "mathjax",
        "3.2.2",
        "es5/tex-svg-full.js",
        Sha384: "4kE/rQ11E8xT9QgrCBTyvenkuPfQo8rXYQvJZuMgxyPOoUfpatjQPlgdv6V5yhUK",
        "mathjax-3.2.2.js",
        Bytes: 2_275_113);

    /// <summary>The element with which a page asks for the script.</summary>
    public string MetaTag =>
        $"<meta name=\"workbook-{Package}\" content=\"assets/{Name}#{Bytes}\" data-remote=\"{RemoteUrl}#{Bytes}\" "
        + $"data-integrity=\"sha384-{Sha384}\">";
}
