namespace Workbook.Site.Publishing;

/// <summary>
/// Finds the files that an author's cells may read. A cell can spell a path in any way, so
/// every file counts that is no page, no setting and no part of a site.
/// </summary>
internal static class DataFiles
{
    /// <summary>Their full paths.</summary>
    public static IEnumerable<string> Find(Course course) => ListFiles(course.CourseFileFolder, visited: [])
        .Where(file => !CourseFolder.IsPage(file) && file != Path.Combine(course.CourseFileFolder, CourseFile.Name))
        .Order(StringComparer.Ordinal);

    private static IEnumerable<string> ListFiles(string folder, HashSet<string> visited)
    {
        // A link may lead back to a folder around it.
        var prefix = Path.EndsInDirectorySeparator(folder) ? folder : folder + Path.DirectorySeparatorChar;
        if (visited.Any(other => other.StartsWith(prefix, StringComparison.Ordinal))) return [];
        visited.Add(prefix);
        return CourseFolder.ListFiles(folder)
            .Where(entry => !CourseFolder.IsBackup(entry.Name))
            .Select(ResolveLink)
            .SelectMany(entry => entry is DirectoryInfo ? ListFiles(entry.FullName, visited) : [entry.FullName]);
    }

    private static FileSystemInfo ResolveLink(FileSystemInfo entry)
    {
        try
        {
            return entry.ResolveLinkTarget(returnFinalTarget: true) ?? entry;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The links form a circle, or the file has just vanished.
            return entry;
        }
    }
}
