using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Workbook.Kernel.Running.Packages;

/// <summary>A project that does nothing but ask for packages.</summary>
internal sealed partial class RestoreProject
{
    internal const string FileName = "packages.csproj";
    private const string UnreachableSourceCode = "NU1301";
    private readonly string _xml;

    internal RestoreProject(string notebookFolder, IReadOnlyList<PackageDirective> packages)
    {
        Packages = packages;
        _xml = BuildXml(packages);
        Key = KeyOf([_xml, .. ReadConfigFiles(notebookFolder)]);
    }

    internal IReadOnlyList<PackageDirective> Packages { get; }

    /// <summary>The same for the same packages, machine and NuGet.Config files.</summary>
    internal string Key { get; }

    /// <summary>
    /// Whether another restore must give the same result. That is false for "the newest version".
    /// </summary>
    internal bool IsRepeatable => Packages.All(package => package.Version is { } version && !version.Contains('*'));

    internal string Names => string.Join(", ", Packages);

    internal void Write(string folder)
    {
        File.WriteAllText(Path.Combine(folder, FileName), _xml);
        // These empty files keep build settings above the temporary folder from applying.
        foreach (var name in (string[])["Directory.Build.props", "Directory.Build.targets", "Directory.Packages.props"])
            File.WriteAllText(Path.Combine(folder, name), "<Project />");
    }

    /// <summary>The problem, in half a sentence; null when there is none.</summary>
    internal string? FindProblem(int exitCode, string output)
    {
        var messages = MessagePattern().Matches(output)
            .Select(match => (Code: match.Groups["code"].Value, Text: match.Groups["text"].Value)).Distinct().ToList();
        foreach (var (code, text) in messages)
        {
            switch (code)
            {
                case "NU1101":
                    return $"no package source has {FindPackageName(text) ?? "it"}";
                case "NU1102":
                    return $"no package source has that version of {FindPackageName(text) ?? "it"}";
                case UnreachableSourceCode:
                    return "a package source can't be reached";
                // NuGet took another version instead. That is an error if the cell itself names the
                // package.
                case "NU1603" when Packages.FirstOrDefault(package => IsDirectDependency(package, text)) is { } wanted:
                    return $"no package source has version {wanted.Version} of {wanted.Name}";
            }
        }

        if (exitCode == 0) return null;
        return messages.Count > 0 ? messages[0].Text.TrimEnd('.') : "dotnet restore failed";
    }

    internal static bool IsOffline(string output) =>
        MessagePattern().Matches(output).Any(message => message.Groups["code"].Value == UnreachableSourceCode);

    private static bool IsDirectDependency(PackageDirective package, string text) =>
        text.StartsWith(
            $"{Path.GetFileNameWithoutExtension(FileName)} depends on {package.Name} (",
            StringComparison.OrdinalIgnoreCase);

    private static string? FindPackageName(string text) =>
        PackageNamePattern().Match(text) is { Success: true } match ? match.Groups[1].Value : null;

    private static string BuildXml(IReadOnlyList<PackageDirective> packages) =>
        new XElement("Project", new XAttribute("Sdk", "Microsoft.NET.Sdk"),
            new XElement("PropertyGroup",
                new XElement("TargetFramework", $"net{Environment.Version.Major}.{Environment.Version.Minor}"),
                // One machine's runtime assets only, native ones included.
                new XElement("RuntimeIdentifier", RuntimeInformation.RuntimeIdentifier),
                new XElement("SelfContained", false),
                new XElement("UseAppHost", false),
                new XElement("NuGetAudit", false),
                new XElement("DisableImplicitLibraryPacksFolder", true)),
            new XElement("ItemGroup", packages.Select(ToPackageReference)))
            .ToString();

    private static XElement ToPackageReference(PackageDirective package) => new(
        "PackageReference",
        new XAttribute("Include", package.Name),
        new XAttribute("Version", package.Version ?? "*"));

    /// <summary>
    /// The texts of the NuGet.Config files that restoring would find at or above a folder.
    /// </summary>
    private static IEnumerable<string> ReadConfigFiles(string folder)
    {
        for (var directory = new DirectoryInfo(folder); directory is { Exists: true }; directory = directory.Parent)
        {
            foreach (var name in (string[])["nuget.config", "NuGet.config", "NuGet.Config"])
            {
                var file = Path.Combine(directory.FullName, name);
                if (File.Exists(file)) yield return file + "\n" + File.ReadAllText(file);
            }
        }
    }

    private static string KeyOf(IEnumerable<string> texts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join("\n\n", texts))))[..24];

    [GeneratedRegex(@"(error|warning)\s+(?<code>NU\d+):\s*(?<text>.*?)(\s*\[[^\]]*\])?\s*$", RegexOptions.Multiline)]
    private static partial Regex MessagePattern();

    [GeneratedRegex(@"Unable to find (?:a stable )?package (\S+?)\.?(?:\s|$)")]
    private static partial Regex PackageNamePattern();
}
