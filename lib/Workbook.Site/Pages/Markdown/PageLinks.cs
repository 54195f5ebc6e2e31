using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Sources;

namespace Workbook.Site.Pages;

/// <summary>A link or picture whose target the render checks.</summary>
/// <param name="Written">The address as the author wrote it.</param>
/// <param name="Href">The address in the page.</param>
/// <param name="File">The linked file's public path; null for a page.</param>
/// <param name="Problem">The end of a sentence, when the address alone shows a mistake.</param>
public sealed record PageLink(string Written, string Href, string? File = null, string? Problem = null)
{
    /// <summary>Its line in the author's file; null when that is unknown.</summary>
    public string? Place { get; init; }

    /// <summary>The warning about this link in the file with this label.</summary>
    internal FileWarning Warn(string label, string problem)
    {
        var place = Place is null ? label : $"{label}, {Place}";
        return new(label, problem, $"{place}: the link “{Written}” {problem}.");
    }
}

/// <summary>Finds the target of a relative address.</summary>
/// <param name="url">The address as the author wrote it.</param>
/// <param name="path">Its path, without escapes.</param>
/// <param name="fragment">Its escaped fragment with the <c>#</c>; or empty.</param>
/// <param name="element">The element that has the address, such as <c>a</c> or <c>iframe</c>.</param>
internal delegate PageLink ResolvePath(string url, string path, string fragment, string element);

/// <summary>
/// Turns the addresses in a notebook into addresses in the site. It never looks at the disk, so a
/// cached page stays right when files come and go.
/// </summary>
/// <param name="lectures">The names of the notebooks that have pages.</param>
/// <param name="course">The course; null if all its notebooks are the workbook's.</param>
internal sealed partial class PageLinks(IReadOnlySet<string> lectures, Course? course = null)
{
    /// <summary>The site's folder for copies of linked files.</summary>
    public const string FilesFolder = "files/";

    /// <summary>Stands for an address that is left out. It causes no request.</summary>
    public const string LeftOutHref = "data:,left-out";

    private readonly List<PageLink> _links = [];

    /// <summary>All links so far, except those to other sites.</summary>
    public IReadOnlyList<PageLink> All => [.. _links.Distinct()];

    /// <summary>The public path of the folder in which relative addresses begin.</summary>
    public string Folder { get; init; } = "notebooks";

    /// <summary>Takes the place of the site's rules for relative paths; null keeps them.</summary>
    public ResolvePath? Resolver { get; init; }

    /// <summary>The attachments of the current cell.</summary>
    public IReadOnlyDictionary<string, string>? Attachments { get; set; }

    /// <summary>The address for the page; empty if it could run a script.</summary>
    public string Rewrite(string url) => Rewrite(url, element: "a");

    /// <summary>The same for an address in any element.</summary>
    public string Rewrite(string url, string element)
    {
        // Browsers ignore spaces and control characters in a scheme.
        var compactUrl = string.Concat(url.Where(character => character > ' '));
        var scheme = SchemeRegex().Match(compactUrl).Value.ToLowerInvariant();
        var isDriveLetter = scheme is [_, ':'];
        if (scheme == "file:" || isDriveLetter) return RegisterLink(RefuseUrl(url));

        return scheme switch
        {
            "attachment:" => ResolveAttachment(url),
            "" => RegisterLink(ResolveLocalUrl(url, element)),
            "javascript:" or "vbscript:" or "data:" =>
                RegisterLink(new(scheme, Href: "", Problem: "could run a script; link to a file instead")),
            _ => url,
        };
    }

    /// <summary>Rewrites the addresses in <c>style</c> elements.</summary>
    public string RewriteStyles(string html) => HtmlTag.RewriteStyles(html, address => Rewrite(address, "style"));

    /// <summary>Turns the links to notebooks that were left out into plain text.</summary>
    public static string Unlink(string html) => Unlink(html, LeftOutHref);

    /// <summary>Turns the links to one address into plain text.</summary>
    public static string Unlink(string html, string href) =>
        LinkRegex().Replace(
            html, link => link.Groups["href"].Value == href ? link.Groups["words"].Value : link.Value);

    /// <summary>Whether a site shows the file with this public path as a page of code.</summary>
    public static bool HasSourcePage(string file) => Path.GetExtension(file) switch
    {
        ".cs" or ".js" or ".razor" => file.StartsWith("lib/", StringComparison.Ordinal),
        var extension => extension == ".sol",
    };

    private string RegisterLink(PageLink link)
    {
        _links.Add(link);
        // A site unlinks a broken address later, when it checks its links.
        return Resolver is not null && link.Problem is not null ? LeftOutHref : link.Href;
    }

    private string ResolveAttachment(string url)
    {
        var name = Uri.UnescapeDataString(url.Split(':', 2)[1]);
        if (Attachments?.GetValueOrDefault(name) is { } picture) return picture;
        return RegisterLink(new(url, Href: "", Problem: "names no picture in its cell; paste the picture again"));
    }

    private PageLink ResolveLocalUrl(string url, string element)
    {
        var parts = url.Split('#', 2);
        var hasFragment = parts.Length == 2;
        var fragment = hasFragment ? "#" + parts[1] : "";
        var escapedFragment = hasFragment ? "#" + Uri.EscapeDataString(Uri.UnescapeDataString(parts[1])) : "";
        var pathAndQuery = parts[0].Split('?', 2);
        var path = Uri.UnescapeDataString(pathAndQuery[0]);
        var query = pathAndQuery.Length == 2 ? "?" + pathAndQuery[1] : "";
        if (path.Length == 0) return new(url, escapedFragment);
        if (Resolver is not null)
            return Path.IsPathRooted(path) ? RefuseUrl(url) : Resolver(url, path, escapedFragment, element);
        if (ResolveSegments(path) is not { } segments) return RefuseUrl(url);

        var file = string.Join('/', segments);
        file = course?.FolderPages.GetValueOrDefault(file) ?? file;
        var pageName = FindPageName(file, path);
        if (pageName == LeftOutHref) return new(url, LeftOutHref);
        if (pageName is not null) return new(url, $"{Uri.EscapeDataString(pageName)}.html{query}{escapedFragment}");
        if (NotebookFile.IsMarkdown(file))
            return new(url, SourcePlace.PageOf(file) + (hasFragment ? escapedFragment : "#top"), file);

        if (HasSourcePage(file)) return new(url, SourcePlace.PageOf(file) + (hasFragment ? fragment : "#L1"), file);

        var escapedPath = string.Join('/', segments.Select(Uri.EscapeDataString));
        return new(url, FilesFolder + escapedPath + fragment, file);
    }

    /// <summary>The name of the page that a link means; null if it means another file.</summary>
    /// <param name="file">The public path that the link leads to.</param>
    /// <param name="linkPath">Its path as written. A bare name finds a lecture anywhere.</param>
    private string? FindPageName(string file, string linkPath)
    {
        if (file == Course.InstructorFolder) return CoursePage.First.Name;
        var name = Path.GetFileNameWithoutExtension(file);
        var extension = Path.GetExtension(file);
        if (course?.Pages.FirstOrDefault(page => IsTarget(page.File)) is { } listedPage)
            return lectures.Contains(listedPage.Name) ? listedPage.Name : LeftOutHref;

        // A link to a notebook without a page becomes plain text. But if the course has a page of
        // the same name, such as an instructor's copy of our lecture, the link leads there.
        var leftOutFiles = course?.LeftOut ?? [];
        if (leftOutFiles.Any(other => IsTarget(other) && !lectures.Contains(course!.NameOf(other)))) return LeftOutHref;

        if (extension is not (".ipynb" or ".dib" or ".html" or "")) return null;
        var isBareName = !linkPath.Contains('/');
        var isInLectureFolder = file.Split('/') is ["notebooks" or Course.InstructorFolder, _];
        if (!isBareName && !isInLectureFolder) return null;

        if (lectures.Contains(name) || (extension == ".html" && CoursePage.Reserved.Contains(name))) return name;
        return leftOutFiles.Any(other => course!.NameOf(other) == name) ? LeftOutHref : null;

        // A link may name the file, its page, or the file without extension.
        bool IsTarget(string page)
        {
            var stem = Path.ChangeExtension(course!.PublicPathOf(page), null);
            string[] endings = [Path.GetExtension(page), ".html", ""];
            return endings.Any(ending => file.Equals(stem + ending, StringComparison.OrdinalIgnoreCase));
        }
    }

    /// <summary>Keeps only the file's name, because the rest of the path may be private.</summary>
    private PageLink RefuseUrl(string url)
    {
        var fileName = url.Split('/', '\\')[^1];
        var problem = Resolver is null
            ? "leaves the course's folder; copy the file into it and use a relative path"
            : "is an absolute path; write one that starts at the notebook's folder";
        return new($"…/{fileName}", Href: "", Problem: problem);
    }

    /// <summary>A path's segments from the repository's folder; null when it leaves that.</summary>
    private List<string>? ResolveSegments(string path)
    {
        // As in Quarto, a path with a leading slash starts at the instructor's course folder.
        var isInstructorPage = Folder.Split('/')[0] == Course.InstructorFolder;
        var isRooted = path[0] is '/' or '\\';
        if (isRooted && !isInstructorPage) return null;

        List<string> segments = isRooted
            ? [Course.InstructorFolder]
            : [.. Folder.Split('/', StringSplitOptions.RemoveEmptyEntries)];
        foreach (var segment in path.Split('/', '\\').Where(segment => segment is not ("" or ".")))
        {
            if (segment != "..") segments.Add(segment);
            else if (segments.Count == 0) return null;
            else segments.RemoveAt(segments.Count - 1);
        }

        if (!isInstructorPage || segments is [Course.InstructorFolder, ..]) return segments;

        // An instructor's copy of a lecture may still link to the library and its data.
        return segments is ["lib" or "data", ..] ? segments : null;
    }

    [GeneratedRegex("""(?i)<a [^>]*?href="(?<href>[^"]*)"[^>]*>(?<words>.*?)</a>""", RegexOptions.Singleline)]
    private static partial Regex LinkRegex();

    /// <summary>
    /// A URL's scheme, or a leading <c>//</c>. For embedded media it matches more, such as
    /// <c>data:image/</c>, so that those are not refused like other <c>data:</c> addresses.
    /// </summary>
    [GeneratedRegex("^(?://|data:(?:image|audio|video)/|[a-z][a-z0-9+.-]*:)", RegexOptions.IgnoreCase)]
    private static partial Regex SchemeRegex();
}
