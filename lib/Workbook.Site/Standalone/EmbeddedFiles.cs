using System.Text;
using Microsoft.AspNetCore.StaticFiles;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;

namespace Workbook.Site.Standalone;

/// <summary>
/// Puts the pictures and files that a page links to into their addresses, under the rules of a
/// course. Unlike in a course, they may lie above the notebook's folder.
/// </summary>
/// <param name="course">A course whose root is the notebook's folder.</param>
/// <param name="notebook">The notebook's full path.</param>
/// <param name="largeParts">Keeps large files until the page is written; null for none.</param>
internal sealed class EmbeddedFiles(Course course, string notebook, LargeParts? largeParts)
{
    /// <summary>The limit for all files of one page. Browsers become slow beyond it.</summary>
    public const int MaxMegabytes = 50;

    private readonly SortedDictionary<string, string> _addressesByName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _standInsByName = [];
    private readonly SortedSet<string> _linkedPages = new(StringComparer.Ordinal);
    private readonly List<FileWarning> _warnings = [];
    private readonly NearbyCopies _copies = new(course, notebook);
    private long _byteCount;

    /// <summary>The files that the page holds, from the notebook's folder on.</summary>
    public IReadOnlyCollection<string> Names => _addressesByName.Keys;

    /// <summary>The other pages that it names. Their links have become plain text.</summary>
    public IReadOnlyCollection<string> LinkedPages => _linkedPages;

    /// <summary>The broken links inside the style sheets and frames that it holds.</summary>
    public IReadOnlyList<FileWarning> Warnings => _warnings;

    /// <inheritdoc cref="ResolvePath"/>
    public PageLink Resolve(string url, string path, string fragment, string element)
    {
        var link = ResolveFrom(course.Root, url, path, fragment, element);
        if (largeParts is null || link.File is not { } name) return link;

        if (!_standInsByName.TryGetValue(name, out var address))
            _standInsByName[name] = address = largeParts.TakeBase64From(_addressesByName[name]);
        return link with { Href = address + fragment };
    }

    private static bool IsHtml(string file) => Path.GetExtension(file).ToLowerInvariant() is ".html" or ".htm";

    private PageLink ResolveFrom(
        string folder, string url, string path, string fragment, string element, bool isPart = false)
    {
        if (path.Any(char.IsControl)) return new(url, Href: "", Problem: "names no file; correct it");

        var file = Path.GetFullPath(Path.Join(folder, path.Replace('\\', '/')));
        var isFrame = element is "iframe" or "embed" or "object";
        if (isFrame && CourseFolder.IsText(file))
            return new(url, Href: "", Problem: "leads to a page, which a single file can't show; make a course");
        if (file == notebook) return new(url, fragment.Length > 0 ? fragment : "#top");

        // The rules apply only on the way down, so the notebook's own folders may have any name.
        var name = Course.GetRelativePath(course.Root, file);
        var steps = name.Split('/').ToLookup(segment => segment == "..");
        var top = Path.GetFullPath(Path.Join([course.Root, .. steps[true]]));
        var pathFromTop = string.Join('/', steps[false]);
        var isPage = CourseFolder.IsText(file) || (IsHtml(file) && !isFrame);
        if (isPage || (element == "a" && PageLinks.HasSourcePage(pathFromTop)) || Directory.Exists(file))
        {
            _linkedPages.Add(name);
            return new(url, PageLinks.LeftOutHref);
        }

        // As in a site, a file that the notebook itself names is meant, unless it is a page.
        if ((isPart || IsHtml(file)) && _copies.IsCopy(file))
            return new(url, Href: "", Problem: "looks like a copy of a page; remove the link, or rename the file");
        if (_addressesByName.TryGetValue(name, out var address)) return new(url, address + fragment, name);

        var publicPath = course.Policy.AuthorPrefix + pathFromTop;
        var problem = SiteLinks.FindPublishProblem(course with { Root = top }, publicPath);
        return problem is null ? Embed(url, file, name, fragment) : new(url, Href: "", Problem: problem);
    }

    private PageLink Embed(string url, string file, string name, string fragment)
    {
        if (!new FileExtensionContentTypeProvider().TryGetContentType(file, out var type))
            type = "application/octet-stream";

        var namesFiles = type is "text/css" or "text/html";
        byte[] bytes;
        try
        {
            if (_byteCount + new FileInfo(file).Length > MaxMegabytes * 1_000_000L)
            {
                var problem = $"would bring the page's files above {MaxMegabytes} MB; "
                    + "make the file smaller, or link to a copy on the web";
                return new(url, Href: "", Problem: problem);
            }

            bytes = File.ReadAllBytes(file);
            bytes = KernelSecret.RemoveFrom(namesFiles ? NotebookFile.ToUtf8(file, bytes) : bytes);
        }
        catch (NotebookException)
        {
            return new(url, Href: "", Problem: "leads to a file that is not UTF-8; save it as UTF-8");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return new(url, Href: "", Problem: "leads to a file that can't be read; check its permissions");
        }

        _byteCount += bytes.Length;
        if (namesFiles)
        {
            // A file may name itself, even by way of others.
            _addressesByName[name] = PageLinks.LeftOutHref;
            bytes = Encoding.UTF8.GetBytes(EmbedNamedFiles(Encoding.UTF8.GetString(bytes), file, name));
            type += ";charset=utf-8";
        }

        // With the name, embedded-files.js lets a reader save the file.
        var start = $"data:{type};name={Uri.EscapeDataString(Path.GetFileName(file))};base64,";
        _addressesByName[name] = start + Convert.ToBase64String(bytes);
        return new(url, _addressesByName[name] + fragment, name);
    }

    /// <summary>A style sheet or a frame has no folder any more, so it must hold its own files.</summary>
    private string EmbedNamedFiles(string text, string file, string name)
    {
        var folder = Path.GetDirectoryName(file)!;
        var links = new PageLinks(new HashSet<string>())
        {
            Resolver = (url, path, fragment, element) =>
                ResolveFrom(folder, url, path, fragment, element, isPart: true),
        };
        var rewritten = FileParts.Rewrite(file, text, links);
        _warnings.AddRange(from link in links.All where link.Problem is not null select link.Warn(name, link.Problem!));
        return rewritten;
    }
}
