using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Workbook.Tests.Conventions;

/// <summary>Public types have summaries, and READMEs name only files that exist.</summary>
[Slow]
public sealed partial class DocumentationTests
{
    [Fact]
    public void Every_public_type_of_the_library_has_a_summary()
    {
        var summaries = Library.Assemblies
            .SelectMany(part => XDocument.Load(Path.ChangeExtension(part.Location, ".xml")).Descendants("member"))
            .Where(member => !string.IsNullOrWhiteSpace(member.Element("summary")?.Value))
            .Select(member => (string?)member.Attribute("name"))
            .ToHashSet();
        // The compiler names the containers of extension blocks with characters that no source can
        // hold.
        var types = Library.PublicTypes.Where(type => !type.FullName!.Contains('<'));

        Assert.NotEmpty(summaries);
        Complaints.None(types.Where(type => !summaries.Contains($"T:{type.FullName!.Replace('+', '.')}"))
            .Select(type =>
                $"{type.FullName} is public and has no <summary>: say what it is, with units, ranges and source."));
    }

    [Fact]
    public void The_table_of_a_README_names_only_what_exists() =>
        Complaints.None(
            from readme in Repository.Files
            where Repository.Name(readme) == "README.md"
            from line in Repository.Lines(readme)
            where line.Text.StartsWith('|')
            from name in FileName().Matches(line.Text).Select(match => match.Groups["name"].Value)
            where !Exists(Repository.Folder(readme), name)
            select $"{readme}({line.Number}) names {name}, which is not there.");

    /// <summary>
    /// A README may name a file of a folder inside by its name alone, and several files by a star.
    /// </summary>
    private static bool Exists(string folder, string name)
    {
        var wanted = Path.GetFullPath(Path.Combine(Repository.FullPath(folder), name));
        if (name.EndsWith('/')) return Directory.Exists(wanted);
        var pattern = new Regex($"/{Regex.Escape(name).Replace("\\*", "[^/]*", StringComparison.Ordinal)}$");
        return File.Exists(wanted) || Repository.Files.Any(
            file => file.StartsWith($"{folder}/", StringComparison.Ordinal) && pattern.IsMatch(file));
    }

    [GeneratedRegex(@"`(?<name>[\w.*/-]+(\.(cs|razor|js|css|csproj|txt|ipynb|md)|/))`")]
    private static partial Regex FileName();
}
