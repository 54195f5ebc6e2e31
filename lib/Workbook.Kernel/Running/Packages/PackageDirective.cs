using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Workbook.Cells;
using Workbook.Kernel.Running.Host;

namespace Workbook.Kernel.Running.Packages;

/// <summary>A package that a cell asks for by <c>#r "nuget: Name, Version"</c>.</summary>
/// <param name="Text">The text between the quotes.</param>
/// <param name="Name">The package's id.</param>
/// <param name="Version">The version, or null for the newest.</param>
internal sealed partial record PackageDirective(string Text, string Name, string? Version)
{
    private const string Prefix = "nuget:";

    /// <summary>Whether the library brings this package, which then needs no restore.</summary>
    internal bool IsShipped => LibraryPackages.Contains(Name);

    /// <summary>Name and version as one would say them.</summary>
    public override string ToString() => Version is null ? Name : $"{Name} {Version}";

    /// <summary>
    /// The packages that a cell needs restored, in order; directives that can't be understood are
    /// not among them.
    /// </summary>
    internal static IReadOnlyList<PackageDirective> FindAll(string source)
    {
        if (!source.Contains(Prefix, StringComparison.OrdinalIgnoreCase)) return [];
        var codeParts = CellPart.Of(source).Where(part => part.Magic is null);
        return [.. codeParts.SelectMany(part => FindLinesToRestore(part.Text)).Select(line => line.Package)];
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
    internal static string CommentOut(string code)
    {
        var changes = FindLinesToRestore(code).Select(line => new TextChange(new(line.Start, "//".Length), "//"));
        return SourceText.From(code).WithChanges(changes).ToString();
    }

    /// <summary>Whether the text between the quotes names a package, and not a file.</summary>
    internal static bool IsPackageReference(string text) =>
        text.TrimStart().StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<(int Start, PackageDirective Package)> FindLinesToRestore(string code)
    {
        var nodes = CellEngine.Parse(code).GetRoot().DescendantNodes(descendIntoTrivia: true);
        foreach (var line in nodes.OfType<ReferenceDirectiveTriviaSyntax>().Where(line => line.IsActive))
        {
            if (Parse(line.File.ValueText) is { IsShipped: false } package) yield return (line.SpanStart, package);
        }
    }

    /// <summary>
    /// A version may be a range, <c>[1.0, 2.0)</c>, or leave its end open, <c>1.*</c>.
    /// </summary>
    [GeneratedRegex(
        @"^nuget:[ \t]*(?<name>\w+([.-]\w+)*)[ \t]*(,[ \t]*(?<version>[0-9*][0-9A-Za-z.+*-]*|[\[(][0-9A-Za-z.+*, \t-]+[\])])[ \t]*)?$",
        RegexOptions.IgnoreCase)]
    private static partial Regex ReferencePattern();
}
