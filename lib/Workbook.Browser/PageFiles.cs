namespace Workbook.Browser;

/// <summary>The page's file system, which has each published file at its public path.</summary>
internal static class PageFiles
{
    internal const string Root = "/workbook";

    /// <summary>Follows the message of an error about a file.</summary>
    internal const string MissingFileAdvice =
        "This page has only the course's public files. "
        + "To publish one, its author lists it under “files:” in course.yml.";

    private static readonly Dictionary<string, byte[]> OriginalsByFile = [];

    /// <summary>The notebook's folder, in which a cell's relative paths start.</summary>
    internal static string Folder { get; private set; } = Root;

    internal static void EnterFolder(string path)
    {
        Folder = Directory.CreateDirectory(Path.GetFullPath(path, Root)).FullName;
        Directory.SetCurrentDirectory(Folder);
    }

    internal static void Add(string path, byte[] content)
    {
        var file = Path.GetFullPath(path, Root);
        OriginalsByFile[file] = content;
        Write(file, content);
    }

    /// <summary>Undoes all that cells have done to the files, before those cells run again.</summary>
    internal static void Restore()
    {
        Directory.SetCurrentDirectory("/");
        Directory.Delete(Root, recursive: true);
        foreach (var (file, content) in OriginalsByFile) Write(file, content);
        EnterFolder(Folder);
    }

    private static void Write(string file, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllBytes(file, content);
    }
}
