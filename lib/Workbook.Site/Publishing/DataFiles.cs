using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// Finds the files that an instructor's cells may read. A cell can spell a path in any way, so
/// every file counts that is no page, no setting and no part of a site.
/// </summary>
internal static class DataFiles
{
    /// <summary>None for the workbook itself, which keeps its data in <c>data/</c>.</summary>
    public static IEnumerable<string> Find(Course course) => ListFiles(course)
        .Where(file => !CourseFolder.IsPage(file) && file != Path.Combine(course.CourseFileFolder, CourseFile.Name));

    /// <summary>The Markdown files. They are data only if <see cref="ReadsMarkdown"/>.</summary>
    public static IEnumerable<string> FindMarkdown(Course course) =>
        ListFiles(course).Where(file => CourseFolder.IsPage(file) && !NotebookFile.IsNotebook(file));

    /// <summary>Whether code may read Markdown: it has <c>"*.md"</c>, or a folder with some.</summary>
    public static bool ReadsMarkdown(NamedFiles code) => code.ComputesPaths
        || code.Strings.Concat(code.Paths).Any(NotebookFile.IsMarkdown)
        || code.Paths.SelectMany(folder => FilePattern.FindMatches(folder, "*")).Any(NotebookFile.IsMarkdown);

    private static IEnumerable<string> ListFiles(Course course) => course.IsWorkbook
        ? []
        : ListFiles(course.CourseFileFolder, visited: []).Order(StringComparer.Ordinal);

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
