using System.IO.Enumeration;

namespace Workbook.Kernel.Notebooks;

/// <summary>A relative path with the wildcards ?, * and **, which match no hidden name.</summary>
internal static class FilePattern
{
    /// <summary>The full paths of the matching files.</summary>
    internal static IEnumerable<string> FindMatches(string folder, string pattern) =>
        FindMatches(folder, pattern.Split('/'));

    private static IEnumerable<string> FindMatches(string path, string[] steps)
    {
        if (steps is not [var step, .. var rest]) return File.Exists(path) ? [Path.GetFullPath(path)] : [];
        if (!step.AsSpan().ContainsAny('*', '?')) return FindMatches(Path.Join(path, step), rest);
        if (!Directory.Exists(path)) return [];

        var entries = new DirectoryInfo(path).GetFileSystemInfos("*", new EnumerationOptions());
        if (step != "**")
        {
            return entries.Where(entry => FileSystemName.MatchesSimpleExpression(step, entry.Name, ignoreCase: false))
                .SelectMany(entry => FindMatches(entry.FullName, rest));
        }

        var subfolders = entries.Where(entry => entry is DirectoryInfo { LinkTarget: null });
        return FindMatches(path, rest is [] ? ["*"] : rest)
            .Concat(subfolders.SelectMany(subfolder => FindMatches(subfolder.FullName, steps)));
    }
}
