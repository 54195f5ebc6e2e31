using System.IO.Enumeration;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// Tells whether a render would only write the published site again. It compares the lectures'
/// keys, the course's texts, and the length and time of each file of the repository and the site.
/// </summary>
/// <param name="course">The course.</param>
/// <param name="site">The folder of the published site.</param>
/// <param name="address">The site's public address.</param>
/// <param name="cache">Keeps the stamps.</param>
internal sealed class SiteStamp(Course course, string site, SiteAddress address, ContentCache cache)
{
    private const string CacheKind = "stamps";

    /// <summary>Taken before the render, so a file that changes during it counts as new.</summary>
    private readonly string _repositoryHash = string.Concat(
        new[] { course.Root, course.WorkbookRoot }.Distinct().Select(root => HashFileStamps(root, site)));

    /// <summary>The files that the site's pages link to; null unless the site is current.</summary>
    public IReadOnlyList<string>? ReadLinkedFilesIfCurrent(IReadOnlyList<RenderedLecture> lectures, CourseTexts texts)
    {
        if (!lectures.All(lecture => lecture.FromCache)) return null;
        if (KeyOf(lectures, texts) is not { } key) return null;
        return cache.Read(CacheKind, key)?.Split('\0', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Notes that the published site is current, and lacks nothing.</summary>
    public void Save(IReadOnlyList<RenderedLecture> lectures, CourseTexts texts, IReadOnlyList<string> linkedFiles)
    {
        if (KeyOf(lectures, texts) is { } key) cache.Write(CacheKind, key, string.Join('\0', linkedFiles));
    }

    private string? KeyOf(IReadOnlyList<RenderedLecture> lectures, CourseTexts texts)
    {
        if (lectures.Any(lecture => lecture.CacheKey is null) || !SiteFolder.IsWhole(site)) return null;

        List<string?> inputs = [ProgramVersion.Id, _repositoryHash, HashFileStamps(site), address.Url, texts.Version];
        inputs.AddRange(lectures.Select(lecture => lecture.CacheKey));
        return TextHash.Of(string.Join(' ', inputs));
    }

    /// <summary>
    /// Hashes the path, attributes, length and time of each file. It skips hidden files, npm's
    /// packages, and a project's <c>obj</c>, which every build touches.
    /// </summary>
    private static string HashFileStamps(string folder, string? excludedFolder = null)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None };
        var files = new FileSystemEnumerable<string>(folder, DescribeFile, options)
        {
            ShouldIncludePredicate = (ref entry) => !IsHidden(entry) && (!entry.IsDirectory || IsLink(entry)),
            ShouldRecursePredicate = (ref subfolder) =>
                !IsIgnored(subfolder) && subfolder.ToFullPath() != excludedFolder,
        };
        return TextHash.Of(string.Join('\n', files.Order(StringComparer.Ordinal)));
    }

    private static string DescribeFile(ref FileSystemEntry file) =>
        $"{file.ToFullPath()} {file.Attributes:D} {file.Length} {file.LastWriteTimeUtc.Ticks}";

    private static bool IsIgnored(FileSystemEntry folder) =>
        IsHidden(folder) || folder.FileName is "node_modules" || IsLink(folder) || IsObjFolder(folder);

    private static bool IsHidden(FileSystemEntry entry) => entry.FileName.StartsWith('.');

    /// <summary>The attribute <c>ReparsePoint</c> won't do: OneDrive's folders have it.</summary>
    private static bool IsLink(FileSystemEntry entry) => entry.ToFileSystemInfo().LinkTarget is not null;

    private static bool IsObjFolder(FileSystemEntry folder) =>
        folder.FileName is "obj" && Directory.EnumerateFiles(folder.Directory.ToString(), "*.csproj").Any();
}
