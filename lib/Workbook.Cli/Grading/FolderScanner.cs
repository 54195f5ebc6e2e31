using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;

namespace Workbook.Cli.Grading;

/// <summary>Lists the files below a folder.</summary>
/// <param name="newScratchPath">Gives a free path in a temporary folder.</param>
internal sealed class FolderScanner(Func<string> newScratchPath)
{
    // The layout of struct dirent on 64-bit Linux, and two values of its field d_type.
    private const int TypeOffset = 18;
    private const int NameOffset = 19;
    private const int MaxNameBytes = 256;
    private const byte FolderType = 4;
    private const byte FileType = 8;

    /// <summary>
    /// The files, and a path with a slash at its end for each folder. Links are not followed,
    /// because they could lead to another student's work.
    /// </summary>
    internal List<FileEntry> ListFiles(string folder, string prefix = "")
    {
        List<FileEntry> files = [];
        foreach (var (name, path, isFolder) in ListEntries(folder).OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            // A top-level folder "bin" or "obj" may be named after a student, and not by a build.
            var mayBeStudent = prefix.Length == 0 && name is "bin" or "obj";
            if (FileEntry.IsSkipped(name) && !mayBeStudent) continue;

            if (!isFolder)
            {
                files.Add(new(prefix + name, () => path is null ? Stream.Null : File.OpenRead(path)));
                continue;
            }

            try
            {
                files.Add(new($"{prefix}{name}/", () => Stream.Null));
                if (path is not null) files.AddRange(ListFiles(path, $"{prefix}{name}/"));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                files.Add(FileEntry.ForProblem($"{prefix}{name}/", Submission.UnreadableMessage));
            }
        }

        return files;
    }

    private List<Entry> ListEntries(string folder)
    {
        var infos = new DirectoryInfo(folder).GetFileSystemInfos();
        var entries = infos.Where(info => info.Exists).Select(ToEntry).ToList();

        // An entry whose name .NET can't decode seems not to exist.
        var hasUndecodedNames = entries.Count < infos.Length;
        if (hasUndecodedNames && OperatingSystem.IsLinux() && Environment.Is64BitProcess)
            entries.AddRange(ListNonUtf8Entries(folder));
        return entries;
    }

    private static Entry ToEntry(FileSystemInfo info)
    {
        // A file without a length may be a pipe, whose reading would never end.
        var isSafeToOpen = info.LinkTarget is null && info is not FileInfo { Length: 0 };
        return new(info.Name, isSafeToOpen ? info.FullName : null, IsFolder: info is DirectoryInfo);
    }

    /// <summary>
    /// Lists the entries whose names are not UTF-8, such as the Chinese GBK names that <c>unzip</c>
    /// leaves on Linux. .NET can't open such a path, so each entry is reached through a symbolic
    /// link in the temporary folder.
    /// </summary>
    private List<Entry> ListNonUtf8Entries(string folder)
    {
        var folderPath = Encoding.UTF8.GetBytes($"{Path.GetFullPath(folder)}/");
        var listing = OpenFolder(ToCString(folderPath));
        if (listing == 0) throw new IOException();

        List<Entry> entries = [];
        for (var entry = ReadNextEntry(listing); entry != 0; entry = ReadNextEntry(listing))
        {
            var name = ReadName(entry);
            if (Utf8.IsValid(name)) continue;

            var type = Marshal.ReadByte(entry, TypeOffset);
            var link = newScratchPath();
            var isLinked = false;
            if (type is FolderType or FileType) isLinked = TryCreateLink([.. folderPath, .. name], link);
            entries.Add(
                new(GuessingEncoding.DecodeFileName(name), isLinked ? link : null, IsFolder: type == FolderType));
        }

        _ = CloseFolder(listing);
        return entries;
    }

    private static byte[] ReadName(nint entry) => Enumerable.Range(NameOffset, MaxNameBytes)
        .Select(offset => Marshal.ReadByte(entry, offset))
        .TakeWhile(value => value != 0)
        .ToArray();

    private static bool TryCreateLink(byte[] target, string link) =>
        CreateSymbolicLink(ToCString(target), ToCString(Encoding.UTF8.GetBytes(link))) == 0;

    private static byte[] ToCString(byte[] text) => [.. text, 0];

    [DllImport("libc", EntryPoint = "opendir")]
    private static extern nint OpenFolder(byte[] path);

    [DllImport("libc", EntryPoint = "readdir")]
    private static extern nint ReadNextEntry(nint listing);

    [DllImport("libc", EntryPoint = "closedir")]
    private static extern int CloseFolder(nint listing);

    [DllImport("libc", EntryPoint = "symlink")]
    private static extern int CreateSymbolicLink(byte[] target, byte[] link);

    /// <summary>A file or a folder. Its path is null if it must not be opened.</summary>
    private sealed record Entry(string Name, string? Path, bool IsFolder);
}
