using Workbook.Site.Notebooks;
using Workbook.Site.Publishing;

namespace Workbook.Site.Serving;

/// <summary>
/// Chooses the notebooks to render. An unreadable one, perhaps only half saved, is left out, and
/// its page stays as it is. If it has no page yet, it gets one that says what is wrong.
/// </summary>
internal sealed class ChangedNotebooks
{
    private readonly List<string> _toRender = [];
    private readonly List<string> _broken = [];

    internal ChangedNotebooks(Course course, string site, FileChanges changes)
    {
        // Any other file, such as course.yml or a deleted notebook, may change every page.
        IsAll = changes.IsFirst || changes.Files.Except(course.Pages.Select(page => page.File)).Count > 0;
        // A Markdown page may also be a notebook's data.
        var hasNewMarkdown = !course.IsWorkbook && !changes.Files.All(NotebookFile.IsOne);
        var data = Path.Combine(course.Root, "data") + Path.DirectorySeparatorChar;
        IsAll |= hasNewMarkdown && changes.Files.Any(file => file.StartsWith(data, StringComparison.Ordinal));
        foreach (var (name, file, _) in course.Pages)
        {
            var isChanged = IsAll || changes.Files.Contains(file);
            if (!isChanged && !(hasNewMarkdown && NotebookFile.IsOne(file))) continue;
            try
            {
                var notebook = new NotebookText(file, course).Read();
                if (isChanged || DataFiles.ReadsMarkdown(notebook)) _toRender.Add(name);
            }
            catch (NotebookException error)
            {
                var hasPage = SiteFolder.IsWhole(site) && File.Exists(Path.Combine(site, name + ".html"));
                if (hasPage) _broken.Add(error.Message);
                else _toRender.Add(name);
            }
        }
    }

    /// <summary>Whether more than single pages has changed.</summary>
    internal bool IsAll { get; }

    /// <summary>Names of the notebooks to render.</summary>
    internal IReadOnlyList<string> ToRender => _toRender;

    /// <summary>One sentence for each that can't be read.</summary>
    internal IReadOnlyList<string> Broken => _broken;
}
