using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;

namespace Workbook.Site.Serving;

/// <summary>
/// Chooses the notebooks to render. An unreadable one, perhaps only half saved, is left out, and
/// its page stays as it is. If it has no page yet, it gets one that says what is wrong.
/// </summary>
internal sealed class ChangedNotebooks
{
    private readonly List<string> _namesToRender = [];
    private readonly List<string> _errors = [];

    internal ChangedNotebooks(Course course, string site, FileChanges changes)
    {
        // Any other file, such as course.yml or a deleted notebook, may change every page.
        var hasOtherChanges = changes.Files.Except(course.Pages.Select(page => page.File)).Count > 0;
        // A Markdown page may also be a notebook's data.
        var hasNewMarkdown = !course.IsWorkbook && !changes.Files.All(NotebookFile.IsNotebook);
        var dataFolder = Path.Combine(course.Root, "data") + Path.DirectorySeparatorChar;
        var hasDataChanges = changes.Files.Any(file => file.StartsWith(dataFolder, StringComparison.Ordinal));
        AffectsAllPages = changes.IsFirst || hasOtherChanges || (hasNewMarkdown && hasDataChanges);

        foreach (var (name, file, _) in course.Pages)
        {
            var isChanged = AffectsAllPages || changes.Files.Contains(file);
            var mayReadNewMarkdown = hasNewMarkdown && NotebookFile.IsNotebook(file);
            if (!isChanged && !mayReadNewMarkdown) continue;

            try
            {
                var notebook = new NotebookText(file, course).Read();
                if (isChanged || DataFiles.ReadsMarkdown(new NamedFiles(notebook))) _namesToRender.Add(name);
            }
            catch (NotebookException error)
            {
                var hasPage = SiteFolder.IsWhole(site) && File.Exists(Path.Combine(site, name + ".html"));
                if (hasPage) _errors.Add(error.Message);
                else _namesToRender.Add(name);
            }
        }
    }

    /// <summary>Whether more than single pages has changed.</summary>
    internal bool AffectsAllPages { get; }

    /// <summary>Names of the notebooks to render.</summary>
    internal IReadOnlyList<string> NamesToRender => _namesToRender;

    /// <summary>One sentence for each that can't be read.</summary>
    internal IReadOnlyList<string> Errors => _errors;
}
