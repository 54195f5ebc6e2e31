using Workbook.Site.Publishing;

namespace Workbook.Site.Standalone;

/// <summary>
/// Asks <see cref="PageCopies"/> for a page that is one file. Its texts are those of the course
/// around the notebook, those beside the notebook, and those beside the file in question.
/// </summary>
/// <param name="course">A course whose root is the notebook's folder.</param>
/// <param name="notebook">The notebook's full path.</param>
internal sealed class NearbyCopies(Course course, string notebook)
{
    private readonly Dictionary<string, PageCopies> _copiesByFolder = [];

    private List<string> TextsAroundNotebook => field ??= [.. ListTexts(course.Root), .. ListTextsOfCourse()];

    /// <inheritdoc cref="PageCopies.IsCopy"/>
    public bool IsCopy(string file)
    {
        if (!File.Exists(file)) return false;

        var folder = Path.GetDirectoryName(file)!;
        if (!_copiesByFolder.TryGetValue(folder, out var copies))
            _copiesByFolder[folder] = copies = new([.. TextsAroundNotebook.Union(ListTexts(folder))], [notebook]);
        return copies.IsCopy(file);
    }

    private static IEnumerable<string> ListTexts(string folder) =>
        Directory.EnumerateFiles(folder, "*", new EnumerationOptions { AttributesToSkip = FileAttributes.System })
            .Where(CourseFolder.IsText);

    private IEnumerable<string> ListTextsOfCourse()
    {
        var root = CourseFolder.FindEnclosing(course.Root);
        var isCourse = File.Exists(Path.Combine(root, CourseFile.Name));
        return isCourse ? CourseFolder.ListPaths(root).Where(CourseFolder.IsText) : [];
    }
}
