using System.IO.Enumeration;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// Tells whether a render would only write the published site again. It compares the lectures'
/// keys, and the length and time of each file of the repository and of the site.
/// </summary>
/// <param name="root">The repository's folder.</param>
/// <param name="site">The folder of the published site.</param>
/// <param name="cache">Keeps the stamps.</param>
internal sealed class SiteStamp(string root, string site, ContentCache cache)
{
    private const string Stamps = "stamps";

    /// <summary>Taken before the render, so a file that changes during it counts as new.</summary>
    private readonly string _repository = FilesIn(root, except: site);

    /// <summary>The files that the site's pages link to; null unless the site is current.</summary>
    public IReadOnlyList<string>? LinkedFilesIfCurrent(IReadOnlyList<RenderedLecture> lectures) =>
        KeyOf(lectures) is { } key
            ? cache.Read(Stamps, key)?.Split('\0', StringSplitOptions.RemoveEmptyEntries)
            : null;

    /// <summary>Notes that the published site is current, and lacks nothing.</summary>
    public void Keep(IReadOnlyList<RenderedLecture> lectures, IReadOnlyList<string> linkedFiles)
    {
        if (KeyOf(lectures) is { } key) cache.Write(Stamps, key, string.Join('\0', linkedFiles));
    }

    private string? KeyOf(IReadOnlyList<RenderedLecture> lectures) =>
        lectures.Any(lecture => lecture.Key is null) || !SiteFolder.IsWhole(site)
            ? null
            : TextHash.Of(string.Join(
                ' ', [_repository, FilesIn(site), .. lectures.Select(lecture => lecture.Key).Order()]));

    /// <summary>Leaves out hidden files, and <c>obj</c>, which each build touches.</summary>
    private static string FilesIn(string folder, string? except = null)
    {
        var files = new FileSystemEnumerable<string>(
            folder,
            (ref file) => $"{file.ToFullPath()} {file.Attributes:D} {file.Length} {file.LastWriteTimeUtc.Ticks}",
            new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.Hidden })
        {
            ShouldIncludePredicate = (ref file) => !file.IsDirectory || IsLink(file),
            ShouldRecursePredicate = (ref inner) =>
                !IsLink(inner) && inner.FileName is not "obj" && inner.ToFullPath() != except,
        };
        return TextHash.Of(string.Join('\n', files.Order(StringComparer.Ordinal)));

        static bool IsLink(FileSystemEntry entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint);
    }
}
