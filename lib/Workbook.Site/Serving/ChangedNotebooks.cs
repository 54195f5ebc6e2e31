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
    private readonly Dictionary<string, string> _errorsByName = [];

    internal ChangedNotebooks(Course course, string site, FileChanges changes)
    {
        // Any other file, such as course.yml or a deleted notebook, may change every page.
        var otherFiles = changes.Files.Except(course.Pages.Select(page => page.File));
        var texts = changes.Files.Where(NotebookFile.IsMarkdown).ToList();
        MayChangeResults = changes.IsFirst || !otherFiles.All(NotebookFile.IsNotebook);

        List<string> readablePages = [];
        foreach (var (name, file, _) in course.Pages)
        {
            try
            {
                var notebook = new NotebookText(file, course).Read();
                MayChangeResults |= texts.Count > 0 && NamesAny(notebook, texts);
                readablePages.Add(name);
                if (changes.Files.Contains(file)) _namesToRender.Add(name);
            }
            catch (NotebookException error)
            {
                var hasPage = SiteFolder.IsWhole(site) && File.Exists(Path.Combine(site, name + ".html"));
                if (hasPage) _errorsByName[name] = error.Message;
                else _namesToRender.Add(name);
            }
        }

        AffectsAllPages = MayChangeResults || otherFiles.Count > 0;
        if (AffectsAllPages) _namesToRender = [.. _namesToRender.Union(readablePages)];
    }

    /// <summary>Whether more than single pages has changed.</summary>
    internal bool AffectsAllPages { get; }

    /// <summary>Whether a file has changed that cells may read, so that they must run again.</summary>
    internal bool MayChangeResults { get; }

    /// <summary>Names of the notebooks to render.</summary>
    internal IReadOnlyList<string> NamesToRender => _namesToRender;

    /// <summary>One sentence for each that can't be read, by its name.</summary>
    internal IReadOnlyDictionary<string, string> Errors => _errorsByName;

    /// <summary>A Markdown page may also be a notebook's data.</summary>
    private static bool NamesAny(Notebook notebook, List<string> files) => new NamedFiles(notebook).Paths
        .Any(path => files.Exists(file => file.StartsWith(path, StringComparison.Ordinal)));
}
