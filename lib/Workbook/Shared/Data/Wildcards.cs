namespace Workbook.Data;

/// <summary>Expands <c>*</c> and <c>?</c> in paths, because the shells of Windows don't.</summary>
internal static class Wildcards
{
    /// <summary>
    /// The paths, with each pattern replaced by its matches in alphabetical order. As in a Unix
    /// shell, hidden files don't match, and a pattern without matches stays as it is.
    /// </summary>
    public static string[] Expand(IEnumerable<string> paths) =>
        [.. paths.SelectMany(path => Matches(path).DefaultIfEmpty(path))];

    private static IEnumerable<string> Matches(string pattern)
    {
        if (pattern.Length == 0 || Path.Exists(pattern)) return [pattern];
        if (!pattern.AsSpan().ContainsAny('*', '?')) return [];
        return from folder in Matches(Path.GetDirectoryName(pattern) ?? "")
               let listing = new DirectoryInfo(folder.Length == 0 ? "." : folder)
               where listing.Exists
               from entry in listing.EnumerateFileSystemInfos(Path.GetFileName(pattern), new EnumerationOptions())
               where !entry.Name.StartsWith('.')
               let path = Path.Join(folder, entry.Name)
               orderby path
               select path;
    }
}
