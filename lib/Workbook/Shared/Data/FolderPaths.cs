namespace Workbook.Data;

/// <summary>Finds out which folder a path really names.</summary>
internal static class FolderPaths
{
    /// <summary>Linux gives up after this many links, too.</summary>
    private const int MaxLinks = 40;

    /// <summary>The full path without any links in it. The folder need not exist.</summary>
    /// <exception cref="IOException">The links form a cycle.</exception>
    public static string FollowLinks(string path) => FollowLinks(path, linkCount: 0);

    /// <summary>Whether a folder is the current one, or one above it.</summary>
    public static bool ContainsCurrentFolder(string folder)
    {
        if (!Path.Exists(folder) || !Path.Exists(".")) return false;

        var ignoresCase = OperatingSystem.IsWindows() || OperatingSystem.IsMacOS();
        var comparison = ignoresCase ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        var realFolder = FollowLinks(folder);
        for (var current = FollowLinks("."); current is not null; current = Path.GetDirectoryName(current))
        {
            if (current.Equals(realFolder, comparison)) return true;
        }

        return false;
    }

    private static string FollowLinks(string path, int linkCount)
    {
        if (linkCount > MaxLinks) throw new IOException("Its links form a cycle.");

        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(path) is not { } parent) return path;

        var realParent = FollowLinks(parent, linkCount);
        var entry = new DirectoryInfo(Path.Combine(realParent, Path.GetFileName(path)));
        if (entry.LinkTarget is not { } target) return entry.FullName;
        return FollowLinks(Path.Combine(realParent, target), linkCount + 1);
    }
}
