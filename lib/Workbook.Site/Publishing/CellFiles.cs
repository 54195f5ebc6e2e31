using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>The libraries and the data that a site publishes for one notebook's cells.</summary>
internal sealed class CellFiles(Course course, Notebook notebook)
{
    private readonly NamedFiles _named = new(notebook, script => CanPublishData(course, script));

    /// <summary>The name of the pack with <see cref="Data"/>. Only this page loads it.</summary>
    public string Pack => PagePack.DataPackOf(course.NameOf(notebook.Path));

    /// <summary>The public path of the notebook's folder. A page runs its cells there.</summary>
    public string Folder => Path.GetDirectoryName(course.PublicPathOf(notebook.Path))!.Replace('\\', '/');

    /// <summary>The full paths of the course's own data and scripts that the page gets.</summary>
    public IEnumerable<string> OwnData => OwnInputs.Where(file => CanPublishData(course, file));

    /// <summary>Each file's path in the page's file system, and its full path here.</summary>
    public IEnumerable<(string Name, string File)> Data =>
        OwnData.Select(file => (ToPagePath(_named.Folder, file), file)).Concat(ListBundledData());

    /// <summary>Whether the code may use a file that the page does not get.</summary>
    public bool WithholdsData => OwnInputs.Except(OwnData).Any()
        || (!course.IsFromWorkbook(notebook.Path) && _named.MayMissFiles);

    /// <summary>Whether the code asks the library for one of its real datasets.</summary>
    public bool UsesDatasets => _named.HasIdentifier("Datasets");

    /// <summary>The workbook's libraries that the notebook names.</summary>
    public IEnumerable<string> WorkbookLibraries => Libraries.Where(IsWorkbookLibrary);

    /// <summary>The course's own libraries that it names, and those beside them.</summary>
    public IEnumerable<string> OwnLibraries => Libraries
        .Where(file => !IsWorkbookLibrary(file) && CanPublish(course.Root, file))
        .SelectMany(LibraryFiles.WithDependencies)
        .Where(file => CanPublish(course.Root, file));

    /// <summary>One sentence for each library that the notebook names, but the site lacks.</summary>
    public IEnumerable<string> Warnings =>
        from file in Libraries
        where !IsWorkbookLibrary(file) && !CanPublish(course.Root, file)
        select $"{Path.GetFileName(file)} is skipped, because it is private, a link or outside the course; "
            + "copy it into the course, so that readers can run the cells that need it.";

    private IEnumerable<string> Libraries => _named.Libraries
        .Select(file =>
            LibraryFiles.IsWorkbook(file) && !File.Exists(file) ? LibraryFiles.PathIn(course.WorkbookRoot) : file)
        .Where(File.Exists);

    /// <summary>The workbook's data has a pack of its own, which all pages share.</summary>
    private IEnumerable<string> OwnInputs => _named.Inputs.Where(file =>
        !Course.GetRelativePath(course.WorkbookRoot, file).StartsWith("data/", StringComparison.Ordinal));

    /// <summary>Reads a site's own copies of the notebooks, which lack withheld solutions.</summary>
    public static IReadOnlyList<CellFiles> ReadAll(string site, Course course)
    {
        List<CellFiles> all = [];
        foreach (var copy in Directory.EnumerateFiles(site, "*.ipynb").Order(StringComparer.Ordinal))
        {
            var page = course.Pages.FirstOrDefault(page => page.Name == Path.GetFileNameWithoutExtension(copy));
            var original = page?.File ?? Path.Combine(course.CourseFileFolder, Path.GetFileName(copy));
            try
            {
                all.Add(new CellFiles(course, NotebookFile.Read(copy) with { Path = original }));
            }
            catch (NotebookException)
            {
                // Its page reports the reason.
            }
        }

        return all;
    }

    private static bool CanPublish(string root, string file) =>
        SiteLinks.FindPublishProblem(root, Course.GetRelativePath(root, file)) is null;

    private bool IsWorkbookLibrary(string file) =>
        LibraryFiles.IsWorkbook(file) || CanPublish(Path.Combine(course.WorkbookRoot, "lib"), file);

    /// <summary>A notebook is no data, because its saved outputs may show a solution.</summary>
    private static bool CanPublishData(Course course, string file)
    {
        if (NotebookFile.IsNotebook(file) || CourseFolder.IsInToolFolder(course, file)) return false;

        var path = Course.GetRelativePath(course.Root, file);
        var publicPath = course.IsWorkbook ? path : $"{Course.InstructorFolder}/{path}";
        return SiteLinks.FindPublishProblem(course, publicPath) is null or SiteLinks.EmptyFileProblem;
    }

    /// <summary>
    /// The kernel lets <c>../data/</c> lead to the workbook's data from any folder. In a page, that
    /// path already leads there from a top folder.
    /// </summary>
    private IEnumerable<(string Name, string File)> ListBundledData() =>
        from path in _named.Strings.Distinct()
        where Folder.Contains('/') && path.StartsWith("../data/", StringComparison.Ordinal)
        where !Path.Exists(Path.Combine(_named.Folder, path)) && !NamedFiles.FindMatches(_named.Folder, path).Any()
        from pattern in new[] { path, $"{path}/*" }
        from file in NamedFiles.FindMatches(course.Lectures, pattern)
        where CanPublish(Path.Combine(course.WorkbookRoot, "data"), file)
        select (ToPagePath(course.Lectures, file), file);

    private string ToPagePath(string start, string file) => $"{Folder}/{Course.GetRelativePath(start, file)}";
}
