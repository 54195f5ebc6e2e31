using Workbook.Kernel.Notebooks;

namespace Workbook.Site;

/// <summary>The words that present a course. All but the title may be empty.</summary>
/// <param name="Title">The name of the whole site.</param>
/// <param name="Description">A sentence or two, also for search engines.</param>
/// <param name="Tagline">A small line above the first page's heading.</param>
/// <param name="Headline">A heading for the first page, in place of title and description.</param>
public sealed record CourseCover(string Title, string Description = "", string Tagline = "", string Headline = "")
{
    /// <summary>The language of the course's own pages, as a tag such as <c>pt-BR</c>.</summary>
    public string Language { get; init; } = "en";

    /// <summary>The words in which the site says who has made it.</summary>
    public SiteNotices Notices { get; init; } = SiteNotices.OfWorkbook;

    /// <summary>Whether all copies of the site on one host share a reader's work.</summary>
    public bool SharesSavedWork { get; init; } = true;
}

/// <summary>A page of a course.</summary>
/// <param name="Name">Its address in the site, without <c>.html</c>.</param>
/// <param name="File">The full path of its notebook or Markdown file.</param>
/// <param name="Needs">The names of the pages that it builds on.</param>
internal sealed record ListedPage(string Name, string File, IReadOnlyList<string> Needs);

/// <summary>A part of a course. Its title and description may be empty.</summary>
internal sealed record ListedPart(string Title, string Description, IReadOnlyList<ListedPage> Pages);

/// <summary>The pages of a site, and the places of their files.</summary>
/// <remarks>
/// Links and pages name a file by its <em>public path</em>. That is its path in the workbook's
/// repository, or <c>course/</c> and its path in an instructor's folder.
/// </remarks>
/// <param name="Root">An instructor's folder, or the workbook's repository.</param>
/// <param name="WorkbookRoot">
/// The workbook's repository, or the installed tool's copy of it.
/// </param>
internal sealed record Course(string Root, string WorkbookRoot)
{
    /// <summary>The first step of the public paths of an instructor's files.</summary>
    public const string InstructorFolder = "course";

    /// <summary>The names of the pages that the site makes itself.</summary>
    public IReadOnlyList<string> TakenNames { get; init; } = [];

    public PublishingPolicy Policy { get; init; } = PublishingPolicy.ForCourse(Root, WorkbookRoot);

    public CourseCover Cover { get => field ?? Policy.Cover; init; }

    /// <summary>The site's public address; null if it is unknown.</summary>
    public string? Address { get; init; }

    public IReadOnlyList<ListedPart> Parts { get; init; } = [];

    /// <summary>The entries of <c>files:</c>, which start at <see cref="CourseFileFolder"/>.</summary>
    public IReadOnlyList<string> FilePatterns { get; init; } = [];

    /// <summary>The full paths of the author's notebooks and texts, whether listed or not.</summary>
    public IReadOnlyList<string> Texts { get; init; } = [];

    /// <summary>The full paths of the notebooks that have no page.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>One sentence for each of the author's files that is skipped.</summary>
    public IReadOnlyList<FileWarning> Warnings { get; init; } = [];

    /// <summary>The same for files that the author keeps private, or that are rarely pages.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Each folder's README or index. Both keys and values are public paths.</summary>
    public IReadOnlyDictionary<string, string> FolderPages { get; init; } = new Dictionary<string, string>();

    /// <summary>The pages in reading order.</summary>
    public IEnumerable<ListedPage> Pages => Parts.SelectMany(part => part.Pages);

    /// <inheritdoc cref="PublishingPolicy.CourseFileFolder"/>
    public string CourseFileFolder => Policy.CourseFileFolder;

    /// <summary>The folder of the cache.</summary>
    public string StateFolder => Path.Combine(Root, ".workbook");

    /// <summary>The site's folder, unless the user chooses another.</summary>
    public string DefaultSite => Path.Combine(Root, "site");

    /// <summary>The folder of the workbook's own lectures.</summary>
    public string Lectures => Path.Combine(WorkbookRoot, "notebooks");

    /// <summary>The folder of the guides, which can be pages of the workbook's course.</summary>
    public string Guides => Path.Combine(WorkbookRoot, "data", "guides");

    /// <summary>Changes with every setting that a page can show.</summary>
    public string Version
    {
        get
        {
            var settings = $"{Cover} {Policy.Solutions} {string.Join('\n', [.. LeftOut, .. FilePatterns])}";
            var pages =
                from part in Parts
                from page in part.Pages
                select $"\n{part.Title}\n{part.Description}\n{page.File}\n{string.Join(' ', page.Needs)}";
            return TextHash.Of(settings + string.Concat(pages) + string.Concat(FolderPages.Values));
        }
    }

    /// <summary>A page's file as its author knows it: <c>week-2/gossip.ipynb</c>.</summary>
    public string LabelOf(string file)
    {
        if (IsLecture(file)) return GetRelativePath(Lectures, file);
        if (IsGuide(file)) return GetRelativePath(Guides, file);
        return GetRelativePath(CourseFileFolder, file);
    }

    /// <summary>
    /// A page's address: <c>week-2-gossip</c>. The site makes some pages itself, so an instructor's
    /// <c>index.md</c> becomes <c>index-page</c>.
    /// </summary>
    public string NameOf(string file)
    {
        var name = Path.ChangeExtension(LabelOf(file), extension: null).Replace('/', '-');
        return TakenNames.Contains(name.ToLowerInvariant()) ? $"{name.ToLowerInvariant()}-page" : name;
    }

    /// <summary>Cuts a part without a title wherever the folder of its pages changes.</summary>
    public IEnumerable<ListedPart> SplitByFolder(ListedPart part)
    {
        if (part.Title.Length > 0 || part.Description.Length > 0) return [part];

        var groups = new List<(string Folder, List<ListedPage> Pages)>();
        foreach (var page in part.Pages)
        {
            var folder = string.Join('/', LabelOf(page.File).Split('/').SkipLast(1));
            if (groups.Count == 0 || groups[^1].Folder != folder) groups.Add((folder, []));
            groups[^1].Pages.Add(page);
        }

        return groups.Select(group => new ListedPart(group.Folder, Description: "", group.Pages));
    }

    /// <summary>The public path of one of our pages, or of a file in <see cref="Root"/>.</summary>
    public string PublicPathOf(string file) => IsLecture(file) || IsGuide(file)
        ? GetRelativePath(WorkbookRoot, file)
        : Policy.AuthorPrefix + GetRelativePath(Root, file);

    /// <summary>The folder in which a public path begins, and the rest of that path.</summary>
    public (string Folder, string File) Locate(string path) =>
        path.StartsWith(Policy.AuthorPrefix, StringComparison.Ordinal)
            ? (Root, path[Policy.AuthorPrefix.Length..])
            : (WorkbookRoot, path);

    /// <summary>Whether a page or another file has come with the workbook.</summary>
    public bool IsOurs(string file) => Policy.WorkbookFiles.Contains(PublicPathOf(file));

    /// <summary>Whether a page lies among the course's own files, so that its author can edit it.</summary>
    public bool Holds(string page) => Locate(PublicPathOf(page)).Folder == Root;

    public string FullPathOf(string path)
    {
        var (folder, file) = Locate(path);
        return Path.Join([folder, .. file.Split('/')]);
    }

    /// <summary>Whether a full path is <see cref="Root"/>, or lies below it.</summary>
    public bool Contains(string path) =>
        (path + Path.DirectorySeparatorChar).StartsWith(Root + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    public bool IsGuide(string file) => Path.GetDirectoryName(file) == Guides;

    public static bool IsReadme(string file) =>
        Path.GetFileName(file).Equals("README.md", StringComparison.OrdinalIgnoreCase);

    /// <summary>A relative path with slashes on every system.</summary>
    public static string GetRelativePath(string folder, string file) =>
        Path.GetRelativePath(folder, file).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>
    /// Whether a page is ours, or an instructor's copy of one. Its name is not enough, because
    /// other people's notes are called <c>01-mapreduce</c>, too.
    /// </summary>
    public bool IsFromWorkbook(string file)
    {
        if (IsOurs(file)) return true;
        if (!NotebookFile.IsNotebook(file) || !IsOurs(Path.Combine(Lectures, LabelOf(file)))) return false;
        try
        {
            return NotebookFile.Read(file).Cells
                .Any(cell => cell.Source.Contains($"{LibraryFiles.Workbook}.dll", StringComparison.Ordinal));
        }
        catch (NotebookException)
        {
            // Its page reports the reason.
            return false;
        }
    }

    /// <summary>Whether a file lies in the folder of the workbook's lectures.</summary>
    private bool IsLecture(string file) => Path.GetDirectoryName(file) == Lectures;
}
