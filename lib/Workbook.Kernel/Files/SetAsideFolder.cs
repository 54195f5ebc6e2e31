using Workbook.Draw;
using Workbook.Files;

namespace Workbook.Kernel.Files;

/// <summary>
/// Keeps the files that a command may not delete, but can't leave where they are. Each command
/// gets a new numbered folder in <c>.set-aside</c>, and no command ever deletes anything there.
/// The dot keeps it out of a course, and its own <c>.gitignore</c> keeps it out of a repository.
/// </summary>
/// <param name="parent">The folder in which <c>.set-aside</c> is created, if it is needed.</param>
/// <param name="report">Is told on disposal where the files are, also after a failure.</param>
internal sealed class SetAsideFolder(string parent, Action<string>? report) : IDisposable
{
    public const string Name = ".set-aside";

    private const int MaxReportedNames = 10;

    private readonly List<(string Folder, string Name)> _entries = [];
    private string? _folder;

    /// <summary>Moves a file, a link or a folder here.</summary>
    /// <param name="folder">The folder that holds it.</param>
    /// <param name="name">Its path in that folder, with slashes.</param>
    public void Add(string folder, string name)
    {
        if (_folder is null || WrittenFiles.FindObstacle(_folder, name) is not null) _folder = CreateNumberedFolder();

        var target = Path.Combine(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        Move(Path.Combine(folder, name), target);
        _entries.Add((_folder, name));
    }

    public void Dispose()
    {
        foreach (var names in _entries.GroupBy(entry => entry.Folder, entry => entry.Name))
        {
            var count = names.Count();
            var files = count > MaxReportedNames ? Words.Count(count, "file") : string.Join(", ", names);
            report?.Invoke($"Files that may hold your own work are set aside in {names.Key} ({files}).");
        }
    }

    private static void Move(string source, string target)
    {
        try
        {
            BusyFiles.MoveFolder(source, target);
        }
        catch (IOException error) when (!BusyFiles.IsInUse(error))
        {
            MoveToOtherDisk(source, target);
        }
    }

    private static void MoveToOtherDisk(string source, string target)
    {
        if (new FileInfo(source).LinkTarget is { } linkTarget)
        {
            File.CreateSymbolicLink(target, linkTarget);
            File.Delete(source);
        }
        else if (Directory.Exists(source))
        {
            Directory.CreateDirectory(target);
            foreach (var entry in Directory.GetFileSystemEntries(source))
                MoveToOtherDisk(entry, Path.Combine(target, Path.GetFileName(entry)));
            BusyFiles.ClearReadOnly(new DirectoryInfo(source));
            Directory.Delete(source);
        }
        else
        {
            BusyFiles.MoveFile(source, target);
        }
    }

    private string CreateNumberedFolder()
    {
        var root = Directory.CreateDirectory(Path.Combine(parent, Name)).FullName;
        var ignoreFile = Path.Combine(root, ".gitignore");
        if (new FileInfo(ignoreFile) is not { Exists: true, Length: > 0 }) File.WriteAllText(ignoreFile, "*\n");

        var number = 1;
        while (Path.Exists(Path.Combine(root, $"{number}"))) number++;
        return Directory.CreateDirectory(Path.Combine(root, $"{number}")).FullName;
    }
}
