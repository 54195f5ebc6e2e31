using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Sources;

namespace Workbook.Site.Publishing;

/// <summary>Finds a course and its pages on the disk.</summary>
internal static partial class CourseFolder
{
    private static readonly string[] NoPages = ["LICENSE", "CHANGELOG", "CONTRIBUTING", "CODE_OF_CONDUCT"];

    /// <summary>The nearest course or clone around a folder; otherwise that folder.</summary>
    public static string Around(string folder)
    {
        var clone = RepositoryRoot.Around(folder);
        for (var here = folder; here is not null && here != clone; here = Path.GetDirectoryName(here))
        {
            if (File.Exists(Path.Combine(here, CourseFile.Name)) && here != Path.Join(clone, "notebooks")) return here;
        }

        return clone ?? folder;
    }

    /// <summary>Reads a course. Without a list of pages, it has all pages of its folder.</summary>
    /// <exception cref="SiteException">The course has a mistake, or no page.</exception>
    public static Course Read(RenderOptions options)
    {
        var course = options.EmptyCourse with { TakenNames = [.. CoursePage.Reserved.Keys] };
        var files = Files(course.Folder).Select(file => file.FullName)
            .OrderBy(file => SortKey(course.Label(file)), StringComparer.OrdinalIgnoreCase).ToList();
        var own = files.FindAll(IsPage);
        List<string> known = [.. own.Union(Files(course.Lectures).Select(file => file.FullName).Where(IsNotebook))];
        if (course.IsWorkbook) known.AddRange(Files(course.Guides).Select(file => file.FullName).Where(IsPage));
        if (files.Select(course.Label).FirstOrDefault(IsMisnamed) is { } misnamed)
            throw new SiteException($"The settings in {misnamed} would be ignored; rename it to {CourseFile.Name}.");
        course = new CourseFile(course, known).Read();
        var hasList = course.Parts.Count > 0;
        if (!hasList)
        {
            List<ListedPage> all = [];
            foreach (var file in own.Where(file => !IsBoilerplate(course, file, hasList)))
            {
                if (WhyNoPage(course, all, file) is null) all.Add(new(course.NameOf(file), file, []));
            }

            course = course with { Parts = [new("", "", all)] };
        }

        var listed = course.Pages.Select(page => page.File).ToList();
        var skipped = (from file in files.Except(listed)
                       let reason = WhySkipped(course, file, hasList)
                       where reason is not null
                       select (File: file, Sentence: $"{course.Label(file)} is skipped, because {reason}."))
            .ToLookup(skip => IsBoilerplate(course, skip.File, hasList), skip => skip.Sentence);
        if (listed.Count == 0)
            throw new SiteException(string.Join('\n', skipped.SelectMany(sentences => sentences).Prepend(
                $"There are no notebooks in {course.Folder}; put .ipynb or .md files there, or try `workbook new`.")));
        return course with
        {
            LeftOut = [.. known.Except(listed).Where(IsNotebook)],
            Warnings = [.. skipped[false]],
            Notes = course.IsWorkbook ? [] : [.. skipped[true]],
            FolderPages = listed.Where(IsFolderPage).Concat(own.Where(Course.IsReadme)).Select(course.PublicPath)
                .GroupBy(path => path[..path.LastIndexOf('/')])
                .ToDictionary(folder => folder.Key, folder => folder.First()),
        };
    }

    /// <summary>Whether a file or folder of this name is never published.</summary>
    public static bool IsPrivate(string name) => name is ['_' or '.', ..] || IsOfStudents(name);

    /// <summary>Whether a file of the course is never published.</summary>
    public static bool IsPrivate(Course course, string file) =>
        course.Label(file).Split('/').Any(IsPrivate)
        || (!course.IsWorkbook && new FileInfo(file).LinkTarget is not null);

    /// <summary>Whether a file is its folder's README or index.</summary>
    public static bool IsFolderPage(string file) =>
        Course.IsReadme(file) || Path.GetFileNameWithoutExtension(file) == "index";

    /// <summary>One sentence if a file's address is taken; otherwise null.</summary>
    public static string? Clash(Course course, IEnumerable<ListedPage> pages, string file)
    {
        // Windows and macOS would put names that differ only in case into one file.
        var name = course.NameOf(file);
        return pages.FirstOrDefault(page => page.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.File switch
        {
            null => null,
            var other when other == file => $"{course.Label(file)} is listed twice; keep one of the two lines.",
            var other => $"{course.Label(other)} and {course.Label(file)} would both be {name}.html; rename one.",
        };
    }

    /// <summary>
    /// The files in and below a folder. Sites, clones, installed packages and hidden entries are
    /// left out, except for pages. Links and students' folders count as files.
    /// </summary>
    public static IEnumerable<FileSystemInfo> Files(string folder)
    {
        try
        {
            return
            [
                .. new DirectoryInfo(folder)
                    .EnumerateFileSystemInfos("*", new EnumerationOptions { AttributesToSkip = FileAttributes.System })
                    .Where(entry => !entry.Name.StartsWith('.') || IsPage(entry.Name))
                    .SelectMany(entry => entry is not DirectoryInfo { LinkTarget: null } || IsOfStudents(entry.Name)
                        ? [entry]
                        : IsForeign(entry) ? [] : Files(entry.FullName)),
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }

        static bool IsForeign(FileSystemInfo folder) => folder.Name is "node_modules" or "_build" or "_site"
            || ((string[])[SiteFolder.Marker, SiteFolder.Unfinished, "Workbook.sln", "pyvenv.cfg", "conda-meta"])
                .Any(mark => Path.Exists(Path.Combine(folder.FullName, mark)));
    }

    /// <summary>Whether a file is a notebook or Markdown.</summary>
    public static bool IsPage(string file) => IsNotebook(file) || NotebookFile.IsMarkdown(file);

    private static bool IsNotebook(string file) => NotebookFile.IsOne(file);

    /// <summary>Windows ignores dots and spaces at the end of a name.</summary>
    private static bool IsOfStudents(string folder) =>
        folder.TrimEnd('.', ' ').ToLowerInvariant() is "submissions" or "grades";

    private static bool IsMisnamed(string file) =>
        file != CourseFile.Name && file.ToLowerInvariant() is "course.yml" or "course.yaml" or "course.yml.txt";

    /// <summary>Repositories have such files anyway, so skipping one deserves no warning.</summary>
    private static bool IsBoilerplate(Course course, string file, bool hasList)
    {
        var name = Path.GetFileName(file).Split('.')[0].ToUpperInvariant();
        return SourcePlace.IsGuide(file) && (name == "README" ? hasList || course.IsWorkbook : NoPages.Contains(name));
    }

    private static string? WhyNoPage(Course course, IEnumerable<ListedPage> pages, string file)
    {
        if (IsPrivate(course, file)) return "it is a link, or hidden by a leading _ or dot";
        if (SourcePlace.IsGuide(file) && new FileInfo(file) is { Exists: true, Length: 0 }) return "it is empty";
        return Clash(course, pages, file)?.TrimEnd('.');
    }

    private static string? WhySkipped(Course course, string file, bool hasList)
    {
        if (!IsPage(file) || Directory.Exists(file)) return WhyUnread(file);
        return WhyNoPage(course, hasList ? [] : course.Pages, file)
            ?? $"{CourseFile.Name} does not list it{(IsNotebook(file) ? "" : "; a link to it would still publish it")}";
    }

    private static string? WhyUnread(string file) => Path.GetFileName(file).ToLowerInvariant() switch
    {
        var name when Directory.Exists(file) =>
            IsOfStudents(name) ? "it holds students' work" : "it is a link to a folder",
        "_quarto.yml" or "_toc.yml" or "myst.yml" => $"only {CourseFile.Name} describes a course",
        var name when Path.GetExtension(name) is ".qmd" or ".rmd" or ".rst" or ".mdx" or ".adoc" =>
            "only .ipynb, .dib and .md files become pages",
        _ => null,
    };

    /// <summary>A folder's page comes first, and week 2 comes before week 10.</summary>
    private static string SortKey(string label) => Digits().Replace(
        IsFolderPage(label) ? label.Insert(label.LastIndexOf('/') + 1, " ") : label,
        digits => digits.Value.PadLeft(20, '0'));

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
