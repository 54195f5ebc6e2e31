using Workbook.Files;
using Workbook.Kernel.Files;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>A folder beside a site, in which a render builds the files to publish.</summary>
internal sealed class StagingFolder(string path)
{
    /// <summary>The marker has this text in a folder where every file is ours.</summary>
    private const string MarkerText = "`workbook render` builds a site here, and then deletes this folder.\n";

    public string Path => path;

    public void Create()
    {
        Directory.CreateDirectory(path);
        File.WriteAllText(PathOf(SiteFolder.Marker), MarkerText);
    }

    public string PathOf(string name) => System.IO.Path.Combine(path, name);

    /// <summary>The names of the files that have been built.</summary>
    public List<string> ListFiles() => [.. WrittenFiles.ListFiles(path).Where(name => name != SiteFolder.Marker)];

    /// <summary>Reads files, with the pages after the files that they load.</summary>
    public List<(string Name, byte[] Content)> ReadPagesLast(List<string> names) =>
    [
        .. from name in names
           orderby name.EndsWith(".html", StringComparison.Ordinal)
           select (name, LargeBuffers.ReadFile(PathOf(name))),
    ];

    /// <exception cref="CommandException">The folder is somebody else's.</exception>
    public void Delete()
    {
        if (!Directory.Exists(path)) return;
        var marker = PathOf(SiteFolder.Marker);
        var isOurs = File.Exists(marker) && File.ReadAllText(marker) == MarkerText;
        if (!isOurs && Directory.EnumerateFileSystemEntries(path).Any(entry => entry != marker))
            throw new CommandException(
                $"{path} is in the way and was not created by workbook; move it elsewhere, then try again.");

        var folder = new DirectoryInfo(path);
        BusyFiles.ClearReadOnly(folder);
        // The marker is deleted last, so a half-deleted folder is still recognized as ours after a
        // power failure.
        foreach (var subfolder in folder.EnumerateDirectories()) BusyFiles.DeleteFolder(subfolder.FullName);
        foreach (var file in folder.EnumerateFiles().Where(file => file.Name != SiteFolder.Marker))
            BusyFiles.Retry(file.Delete);
        BusyFiles.DeleteFolder(path);
    }
}
