using System.Text.RegularExpressions;

namespace Workbook.Site.Running.Packages;

/// <summary>A package that a cell asks for by <c>#r "nuget: Name, Version"</c>.</summary>
/// <param name="Text">The text between the quotes.</param>
/// <param name="Name">The package's id.</param>
/// <param name="Version">The version, or null for the newest.</param>
internal sealed partial record PackageDirective(string Text, string Name, string? Version)
{
    private const string Prefix = "nuget:";

    /// <summary>
    /// Whether this is a chart package, which needs no restore. The library brings those packages,
    /// and also does the job of the two <c>.Interactive</c> ones: it displays the charts.
    /// </summary>
    internal bool IsForCharts => Name.ToLowerInvariant()
        is "plotly.net" or "plotly.net.csharp" or "plotly.net.interactive"
        or "xplot.plotly" or "xplot.plotly.interactive";

    /// <summary>Name and version as one would say them.</summary>
    public override string ToString() => Version is null ? Name : $"{Name} {Version}";

    /// <summary>
    /// The packages that a cell needs restored, in order; directives that can't be understood are
    /// not among them.
    /// </summary>
    internal static IReadOnlyList<PackageDirective> FindAll(string source)
    {
        if (!source.Contains(Prefix, StringComparison.OrdinalIgnoreCase)) return [];
        var packages = LinePattern().Matches(source)
            .Select(match => Parse(match.Groups["text"].Value))
            .OfType<PackageDirective>();
        return [.. packages.Where(package => !package.IsForCharts)];
    }

    /// <summary>Parses the text between the quotes; null when it names no valid package.</summary>
    internal static PackageDirective? Parse(string text)
    {
        var match = ReferencePattern().Match(text);
        if (!match.Success) return null;

        var version = match.Groups["version"];
        return new PackageDirective(text, match.Groups["name"].Value, version.Success ? version.Value : null);
    }

    /// <summary>Comments out the packages that need a restore. All positions stay.</summary>
    internal static string CommentOut(string source) => LinePattern().Replace(source, line =>
    {
        var needsRestore = FindAll(line.Value).Count > 0;
        return needsRestore ? "//" + line.Value["//".Length..] : line.Value;
    });

    /// <summary>Whether the text between the quotes names a package, and not a file.</summary>
    internal static bool IsPackageReference(string text) =>
        text.TrimStart().StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(
        @"^[ \t]*#r[ \t]+\x22(?<text>nuget:[^\x22\r\n]*)\x22", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex LinePattern();

    /// <summary>
    /// A version may be a range, <c>[1.0, 2.0)</c>, or leave its end open, <c>1.*</c>.
    /// </summary>
    [GeneratedRegex(
        @"^nuget:[ \t]*(?<name>\w+([.-]\w+)*)[ \t]*(,[ \t]*(?<version>[0-9*][0-9A-Za-z.+*-]*|[\[(][0-9A-Za-z.+*, \t-]+[\])])[ \t]*)?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex ReferencePattern();
}
