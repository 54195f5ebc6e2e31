using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;
using Workbook.Site.Sources;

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
}

/// <summary>
/// Turns the addresses in a notebook into addresses in the site. It never looks at the disk, so a
/// cached page stays right when files come and go.
/// </summary>
/// <param name="lectures">The names of the notebooks that have pages.</param>
/// <param name="course">The course; null if all its notebooks are the workbook's.</param>
internal sealed partial class PageLinks(IReadOnlySet<string> lectures, Course? course = null)
{
    /// <summary>The site's folder for copies of linked files.</summary>
    public const string Files = "files/";

    /// <summary>Stands for the address of a notebook that the course leaves out.</summary>
    public const string LeftOut = "about:left-out";

    private const string Outside = "leaves the repository; copy the file into it and use a relative path";

    private readonly List<PageLink> _links = [];

    /// <summary>All links so far, except those to other sites.</summary>
    public IReadOnlyList<PageLink> All => [.. _links.Distinct()];

    /// <summary>The public path of the folder in which relative addresses begin.</summary>
    public string Folder { get; init; } = "notebooks";

    /// <summary>The attachments of the current cell.</summary>
    public IReadOnlyDictionary<string, string>? Attachments { get; set; }

    /// <summary>The address for the page; empty if it could run a script.</summary>
    public string Rewrite(string url)
    {
        // Browsers ignore spaces and control characters in a scheme.
        var scheme = Scheme().Match(string.Concat(url.Where(character => character > ' '))).Value.ToLowerInvariant();
        return scheme switch
        {
            "attachment:" => Attachments?.GetValueOrDefault(Uri.UnescapeDataString(url.Split(':', 2)[1]))
                ?? Keep(new(url, "", Problem: "names no picture in its cell; paste the picture again")),
            "file:" or [_, ':'] => Keep(Refused(url)),
            "" => Keep(Local(url)),
            "javascript:" or "vbscript:" or "data:" =>
                Keep(new(scheme, "", Problem: "could run a script; link to a file instead")),
            _ => url,
        };
    }

    /// <summary>Turns the links to notebooks that were left out into plain text.</summary>
    public static string Unlink(string html) => Unlink(html, LeftOut);

    /// <summary>Turns the links to one address into plain text.</summary>
    public static string Unlink(string html, string href) =>
        Link().Replace(html, link => link.Groups["href"].Value == href ? link.Groups["words"].Value : link.Value);

    private string Keep(PageLink link)
    {
        _links.Add(link);
        return link.Href;
    }

    private PageLink Local(string url)
    {
        var parts = url.Split('#', 2);
        var place = parts is [_, var fragment] ? "#" + fragment : "";
        var section = place.Length == 0 ? "" : "#" + Uri.EscapeDataString(Uri.UnescapeDataString(parts[1]));
        var path = Uri.UnescapeDataString(parts[0].Split('?')[0]);
        if (path.Length == 0) return new(url, section);
        if (Steps(path) is not { } steps) return Refused(url);
        var file = string.Join('/', steps);
        file = course?.FolderPages.GetValueOrDefault(file) ?? file;
        var query = parts[0].Split('?', 2) is [_, var parameters] ? "?" + parameters : "";
        if (PageOf(file, path) is { } name)
            return new(url, name == LeftOut ? name : $"{Uri.EscapeDataString(name)}.html{query}{section}");
        if (SourcePlace.IsGuide(file))
            return new(url, SourcePlace.PageOf(file) + (place.Length == 0 ? "#top" : section), file);
        return (steps, Path.GetExtension(file)) is (["lib", ..], ".cs" or ".js" or ".razor") or (_, ".sol")
            ? new(url, SourcePlace.PageOf(file) + (place.Length == 0 ? "#L1" : place), file)
            : new(url, Files + string.Join('/', steps.Select(Uri.EscapeDataString)) + place, file);
    }

    /// <summary>The name of the page that a link means; null if it means another file.</summary>
    /// <param name="file">The public path that the link leads to.</param>
    /// <param name="written">Its path as written. A bare name finds a lecture anywhere.</param>
    private string? PageOf(string file, string written)
    {
        if (file == Course.Own) return CoursePage.First.Name;
        var (name, extension) = (Path.GetFileNameWithoutExtension(file), Path.GetExtension(file));
        if (course?.Pages.FirstOrDefault(page => IsMeant(page.File)) is { } listed)
            return lectures.Contains(listed.Name) ? listed.Name : LeftOut;
        var isByName = extension is ".ipynb" or ".dib" or ".html" or ""
            && (!written.Contains('/') || file.Split('/') is ["notebooks" or Course.Own, _]);
        // An instructor's copy of a lecture takes the place of ours.
        if (course?.LeftOut.Any(other => IsMeant(other) && !lectures.Contains(course.NameOf(other))) == true)
            return LeftOut;
        if (!isByName) return null;
        if (lectures.Contains(name) || (extension == ".html" && CoursePage.Reserved.ContainsKey(name))) return name;
        return course?.LeftOut.Any(other => course.NameOf(other) == name) == true ? LeftOut : null;

        // A link may name the file, its page, or the file without extension.
        bool IsMeant(string page)
        {
            var bare = Path.ChangeExtension(course!.PublicPath(page), null);
            return ((string[])[Path.GetExtension(page), ".html", ""])
                .Any(ending => file.Equals(bare + ending, StringComparison.OrdinalIgnoreCase));
        }
    }

    private static PageLink Refused(string url) => new($"…/{url.Split('/', '\\')[^1]}", "", Problem: Outside);

    /// <summary>The steps from the repository's folder; null when the path leaves it.</summary>
    private List<string>? Steps(string path)
    {
        // As in Quarto, a slash stands for an instructor's folder.
        var (isOwn, isRooted) = (Folder.Split('/')[0] == Course.Own, path[0] is '/' or '\\');
        if (isRooted && !isOwn) return null;
        List<string> steps = isRooted ? [Course.Own] : [.. Folder.Split('/', StringSplitOptions.RemoveEmptyEntries)];
        foreach (var step in path.Split('/', '\\').Where(step => step is not ("" or ".")))
        {
            if (step != "..") steps.Add(step);
            else if (steps.Count == 0) return null;
            else steps.RemoveAt(steps.Count - 1);
        }

        // An instructor's copy of a lecture may still link to the library and its data.
        return isOwn && steps is not [Course.Own or "lib" or "data", ..] ? null : steps;
    }

    [GeneratedRegex("""<a [^>]*?href="(?<href>[^"]*)"[^>]*>(?<words>.*?)</a>""", RegexOptions.Singleline)]
    private static partial Regex Link();

    [GeneratedRegex("^(?://|data:(?:image|audio|video)/|[a-z][a-z0-9+.-]*:)", RegexOptions.IgnoreCase)]
    private static partial Regex Scheme();
}
