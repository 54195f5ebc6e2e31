using System.IO.Compression;
using Workbook.Files;
using Workbook.Kernel.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The part of the repository that a render needs, as one archive in the tool's package: lectures,
/// data, the library with its sources, the browser program, and the third-party scripts.
/// </summary>
internal static class ToolBundle
{
    /// <summary>Writes the archive from a clone whose library has been built.</summary>
    /// <exception cref="CommandException">A part could not be built or fetched.</exception>
    public static async Task PackAsync(string clone, string archive, CancellationToken cancellationToken)
    {
        if (Path.Exists(archive))
            throw new CommandException($"{archive} already exists; delete it or give another name.");

        var stateFolder = Path.Combine(clone, ".workbook");
        var program = await new BrowserProgram(clone, Path.Combine(stateFolder, "browser"), retriesFailures: true)
            .FindAsync(cancellationToken);
        if (program.Folder is null)
            throw new CommandException($".NET for the browser could not be built ({program.Problem}).");

        var store = new ScriptStore(Path.Combine(stateFolder, "scripts")) { RetryAfter = TimeSpan.Zero };
        PinnedScript[] packages = [PinnedScript.MiniSearch, PinnedScript.MathJax, .. CodeMirrorScript.Packages];
        var scripts = await store.FindAllAsync(packages, cancellationToken)
            ?? throw new CommandException("The scripts could not be fetched; pack again online.");

        using var zip = new ZipArchive(File.Create(archive), ZipArchiveMode.Create);
        foreach (var file in Directory.GetFiles(program.Folder))
            zip.CreateEntryFromFile(file, $"{BrowserProgram.PrebuiltFolder}/{Path.GetFileName(file)}");
        var libraryFiles = Directory.GetFiles(Path.GetDirectoryName(LibraryFiles.PathIn(clone))!);
        string[] sourceFolders = ["notebooks", "data", "lib"];
        var sources = sourceFolders
            .SelectMany(folder => CourseFolder.ListFiles(Path.Combine(clone, folder)))
            .Where(file => file.LinkTarget is null && IsNeeded(Course.GetRelativePath(clone, file.FullName)))
            .Select(file => file.FullName);
        foreach (var file in sources.Concat([.. libraryFiles, .. scripts, Path.Combine(clone, "README.md")]))
            zip.CreateEntryFromFile(file, Course.GetRelativePath(clone, file));
    }

    /// <summary>Unpacks the archive into a course, once per version, and after damage.</summary>
    /// <returns>The folder with the archive's files.</returns>
    /// <exception cref="CommandException">The course's folder can't be written.</exception>
    public static string Unpack(string archive, string course)
    {
        var stateFolder = Path.Combine(course, ".workbook");
        var temporaryFolder = Path.Combine(stateFolder, $"half-{Guid.NewGuid():n}");
        try
        {
            using var zip = ZipFile.OpenRead(archive);
            var version = TextHash.Of(string.Concat(zip.Entries.Select(entry => $"{entry.FullName} {entry.Crc32}")));
            var home = Path.Combine(stateFolder, $"tool-{version[..8]}");
            var program = Path.Combine(home, BrowserProgram.PrebuiltFolder);
            if (new WrittenFiles(program, BrowserProgram.HashListFile).AreIntact()) return home;

            BusyFiles.Discard(home);
            zip.ExtractToDirectory(temporaryFolder);
            File.WriteAllText(Path.Combine(stateFolder, ".gitignore"), "*\n");
            foreach (var oldVersion in Directory.GetDirectories(stateFolder, "tool-*").Except([home]))
                BusyFiles.Discard(oldVersion);
            BrowserProgram.MoveIntoPlace(temporaryFolder, home, program);
            return home;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(
                $"The lectures can't be unpacked ({SiteFolder.ReasonOf(error)}); correct that, then try again.", error);
        }
        finally
        {
            BusyFiles.Discard(temporaryFolder);
        }
    }

    /// <summary>Unpacks all that a page without a site can need: recordings and MathJax.</summary>
    public static void UnpackForFiles(string archive, string folder)
    {
        using var zip = ZipFile.OpenRead(archive);
        var entries = zip.Entries.Where(entry => entry.Name == PinnedScript.MathJax.Name
            || entry.FullName.StartsWith("data/recordings/", StringComparison.Ordinal));
        foreach (var entry in entries)
        {
            var file = Path.Combine(folder, entry.FullName);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            entry.ExtractToFile(file);
        }
    }

    private static bool IsNeeded(string path)
    {
        var segments = path.Split('/');
        if (segments.Any(segment => segment is "bin" or "obj")) return false;

        // Only GitHub shows the READMEs' screenshots, and the site's own pictures are embedded.
        if (segments is ["data", "pictures", ..] && Path.GetExtension(path) is ".png" or ".gif") return false;

        var isOutsideLibrary = segments is ["lib", var project, ..] && project is not ("Workbook" or "Workbook.Engine");
        return !isOutsideLibrary || Path.GetExtension(path) == ".md";
    }
}
