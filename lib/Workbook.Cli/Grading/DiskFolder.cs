using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;

namespace Workbook.Cli.Grading;

/// <summary>Lists the files below a folder.</summary>
/// <param name="newScratchPath">Gives a free path in a temporary folder.</param>
internal sealed class DiskFolder(Func<string> newScratchPath)
{
    /// <summary>
    /// The files, and a path with a slash at its end for each folder. Links are not followed,
    /// because they could lead to another student's work.
    /// </summary>
    internal List<HandedFile> Files(string folder, string prefix = "")
    {
        List<HandedFile> found = [];
        foreach (var (name, path, isFolder) in Entries(folder).OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            if (HandedFile.IsSkipped(name) && (prefix.Length > 0 || name is not ("bin" or "obj"))) continue;
            if (!isFolder)
            {
                found.Add(new(prefix + name, () => path is null ? Stream.Null : File.OpenRead(path)));
                continue;
            }

            try
            {
                found.Add(new($"{prefix}{name}/", () => Stream.Null));
                if (path is not null) found.AddRange(Files(path, $"{prefix}{name}/"));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                found.Add(HandedFile.Spoiled($"{prefix}{name}/", Submission.Unreadable));
            }
        }

        return found;
    }

    /// <summary>A link gets no path. Nor does a pipe, whose reading would never end.</summary>
    private List<(string Name, string? Path, bool IsFolder)> Entries(string folder)
    {
        var entries = new DirectoryInfo(folder).GetFileSystemInfos();
        var readable = entries.Where(entry => entry.Exists).ToList();
        return
        [
            .. readable.Select(entry => (
                entry.Name,
                entry is { LinkTarget: null } and not FileInfo { Length: 0 } ? entry.FullName : null,
                entry is DirectoryInfo)),
            .. readable.Count < entries.Length && OperatingSystem.IsLinux() && Environment.Is64BitProcess
                ? WithOtherEncodings(folder)
                : [],
        ];
    }

    /// <summary>
    /// On Linux a name is any bytes, and <c>unzip</c> leaves GBK as it is. .NET can't spell such a
    /// name, so the entry gets a link in the temporary folder.
    /// </summary>
    private List<(string Name, string? Path, bool IsFolder)> WithOtherEncodings(string folder)
    {
        // The layout of struct dirent.
        const int KindAt = 18, NameAt = 19, IsFolder = 4, IsFile = 8;
        List<(string, string?, bool)> found = [];
        var start = Encoding.UTF8.GetBytes($"{Path.GetFullPath(folder)}/");
        var listing = OpenFolder([.. start, 0]);
        if (listing == 0) throw new IOException();
        for (nint entry; (entry = NextEntry(listing)) != 0;)
        {
            byte[] name = [.. Enumerable.Range(NameAt, 256).Select(at => Marshal.ReadByte(entry, at))
                .TakeWhile(value => value != 0)];
            if (Utf8.IsValid(name)) continue;
            var kind = Marshal.ReadByte(entry, KindAt);
            var link = newScratchPath();
            var isLinked = kind is IsFolder or IsFile
                && Link([.. start, .. name, 0], Encoding.UTF8.GetBytes($"{link}\0")) == 0;
            found.Add((AnyEncoding.Name(name), isLinked ? link : null, kind == IsFolder));
        }

        _ = CloseFolder(listing);
        return found;
    }

    [DllImport("libc", EntryPoint = "opendir")]
    private static extern nint OpenFolder(byte[] path);

    [DllImport("libc", EntryPoint = "readdir")]
    private static extern nint NextEntry(nint listing);

    [DllImport("libc", EntryPoint = "closedir")]
    private static extern int CloseFolder(nint listing);

    [DllImport("libc", EntryPoint = "symlink")]
    private static extern int Link(byte[] target, byte[] link);
}
