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

    internal ChangedNotebooks(string root, string site, FileChanges changes)
    {
        var folder = Path.Combine(root, "notebooks");
        var files = Directory.Exists(folder) ? Directory.GetFiles(folder, "?*.ipynb") : [];
        var names = files.Select(file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal).ToList();
        // A deleted notebook changes the list of lectures on every page.
        var isAll = changes.Everything || changes.Notebooks.Except(names).Count > 0;
        foreach (var name in isAll ? names : [.. changes.Notebooks])
        {
            try
            {
                NotebookFile.Read(Path.Combine(folder, name + ".ipynb"));
                _toRender.Add(name);
            }
            catch (NotebookException error)
            {
                var hasPage = SiteFolder.IsWhole(site) && File.Exists(Path.Combine(site, name + ".html"));
                if (hasPage) _broken.Add(error.Message);
                else _toRender.Add(name);
            }
        }
    }

    /// <summary>Names of the notebooks to render.</summary>
    internal IReadOnlyList<string> ToRender => _toRender;

    /// <summary>One sentence for each that can't be read.</summary>
    internal IReadOnlyList<string> Broken => _broken;
}
