using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>Finds a course and its pages on the disk.</summary>
internal static partial class CourseFolder
{
    private static readonly string[] NoPages = ["README", "LICENSE", "CHANGELOG", "CONTRIBUTING", "CODE_OF_CONDUCT"];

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
        var course = options.EmptyCourse;
        var files = Files(course.Folder).Select(file => file.FullName)
            .OrderBy(file => SortKey(course.Label(file)), StringComparer.OrdinalIgnoreCase).ToList();
        var own = files.FindAll(IsPage);
        List<string> known = [.. own.Union(Files(course.Lectures).Select(file => file.FullName).Where(IsNotebook))];
        if (files.Select(course.Label).FirstOrDefault(IsMisnamed) is { } misnamed)
            throw new SiteException($"The settings in {misnamed} would be ignored; rename it to {CourseFile.Name}.");
        course = new CourseFile(course, known).Read();
        var hasList = course.Parts.Count > 0;
        if (!hasList)
        {
            var pages = own.Where(file => IsMeantAsPage(file) && !IsPrivate(course, file));
            List<ListedPage> all = [];
            foreach (var file in pages)
            {
                if (Clash(course, all, file) is { } clash) throw new SiteException(clash);
                all.Add(new(course.NameOf(file), file, []));
            }

            course = course with { Parts = [new("", "", all)] };
        }

        if (!course.Pages.Any())
            throw new SiteException(
                $"There are no notebooks in {course.Folder}; put .ipynb files there, or begin with `workbook new`.");
        var listed = course.Pages.Select(page => page.File).ToList();
        return course with
        {
            LeftOut = [.. known.Except(listed).Where(IsNotebook)],
            Warnings =
            [
                .. from file in files.Except(listed)
                   let reason = WhySkipped(file, hasList)
                   where reason is not null
                   select $"{course.Label(file)} is skipped, because {reason}.",
            ],
        };
    }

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
    /// left out, except for notebooks. Links and students' folders count as files.
    /// </summary>
    public static IEnumerable<FileSystemInfo> Files(string folder)
    {
        try
        {
            return
            [
                .. new DirectoryInfo(folder)
                    .EnumerateFileSystemInfos("*", new EnumerationOptions { AttributesToSkip = FileAttributes.System })
                    .Where(entry => !entry.Name.StartsWith('.') || IsNotebook(entry.Name))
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
    public static bool IsPage(string file) =>
        Path.GetExtension(file).ToLowerInvariant() is ".ipynb" or ".dib" or ".md";

    private static bool IsNotebook(string file) => NotebookFile.IsOne(file);

    private static bool IsPrivate(Course course, string file) =>
        course.Label(file).Split('/').Any(name => name[0] is '_' or '.')
        || (!course.IsWorkbook && new FileInfo(file).LinkTarget is not null);

    private static bool IsOfStudents(string folder) => folder.ToLowerInvariant() is "submissions" or "grades";

    private static bool IsMisnamed(string file) =>
        file != CourseFile.Name && file.ToLowerInvariant() is "course.yml" or "course.yaml" or "course.yml.txt";

    private static bool IsMeantAsPage(string file) =>
        IsNotebook(file) || !NoPages.Contains(Path.GetFileName(file).Split('.')[0].ToUpperInvariant());

    private static string? WhySkipped(string file, bool hasList) => Path.GetFileName(file).ToLowerInvariant() switch
    {
        var name when Directory.Exists(file) =>
            IsOfStudents(name) ? "it holds students' work" : "it is a link to a folder",
        _ when IsPage(file) && IsMeantAsPage(file) =>
            (hasList ? $"{CourseFile.Name} does not list it" : "it is a link, or hidden by a leading _ or dot")
            + (IsNotebook(file) ? "" : "; a link to it would still publish it"),
        "_quarto.yml" or "_toc.yml" or "myst.yml" => $"only {CourseFile.Name} describes a course",
        var name when Path.GetExtension(name) is ".qmd" or ".rmd" or ".rst" or ".markdown" =>
            "only .ipynb, .dib and .md files become pages",
        _ => null,
    };

    /// <summary>The index comes first, and week 2 comes before week 10.</summary>
    private static string SortKey(string label) => label.StartsWith("index.", StringComparison.Ordinal)
        ? ""
        : Digits().Replace(label, digits => digits.Value.PadLeft(20, '0'));

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
