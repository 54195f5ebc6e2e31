using System.IO.Compression;
using Workbook.Live;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The part of the repository that a render needs, as one archive in the tool's package: lectures,
/// data, the library with its sources, the browser program, and the third-party scripts.
/// </summary>
internal static class ToolBundle
{
    /// <summary>Writes the archive from a clone whose library has been built.</summary>
    /// <exception cref="SiteException">A part could not be built or fetched.</exception>
    public static async Task PackAsync(string clone, string archive, CancellationToken cancellationToken)
    {
        var kept = Path.Combine(clone, ".workbook");
        var program = await new BrowserProgram(clone, Path.Combine(kept, "browser"), retries: true)
            .FindAsync(cancellationToken);
        if (program.Folder is null)
            throw new SiteException($".NET for the browser could not be built ({program.Problem}).");
        var scripts = await new ScriptStore(Path.Combine(kept, "scripts")) { RetryAfter = TimeSpan.Zero }.FindAllAsync(
            [PinnedScript.MiniSearch, PinnedScript.MathJax, .. CodeMirrorScript.Packages],
            cancellationToken) ?? throw new SiteException("The scripts could not be fetched; pack again online.");

        using var zip = new ZipArchive(File.Create(archive), ZipArchiveMode.Create);
        foreach (var file in Directory.GetFiles(program.Folder))
            zip.CreateEntryFromFile(file, $"{BrowserProgram.Prebuilt}/{Path.GetFileName(file)}");
        var library = Directory.GetFiles(Path.GetDirectoryName(LibraryFiles.In(clone))!);
        var sources = ((string[])["notebooks", "data", "lib"])
            .SelectMany(folder => CourseFolder.Files(Path.Combine(clone, folder)))
            .Where(file => file.LinkTarget is null && IsNeeded(Course.Relative(clone, file.FullName)))
            .Select(file => file.FullName);
        foreach (var file in sources.Concat([.. library, .. scripts, Path.Combine(clone, "README.md")]))
            zip.CreateEntryFromFile(file, Course.Relative(clone, file));
    }

    /// <summary>Unpacks the archive into a course, once per version.</summary>
    /// <returns>The folder with the archive's files.</returns>
    /// <exception cref="SiteException">The course's folder can't be written.</exception>
    public static string Unpack(string archive, string course)
    {
        var kept = Path.Combine(course, ".workbook");
        var half = Path.Combine(kept, $"half-{Guid.NewGuid():n}");
        try
        {
            using var zip = ZipFile.OpenRead(archive);
            var version = TextHash.Of(string.Concat(zip.Entries.Select(entry => $"{entry.FullName} {entry.Crc32}")));
            var home = Path.Combine(kept, $"tool-{version[..8]}");
            if (Directory.Exists(home)) return home;
            zip.ExtractToDirectory(half);
            File.WriteAllText(Path.Combine(kept, ".gitignore"), "*\n");
            foreach (var old in Directory.GetDirectories(kept, "tool-*").Except([home])) BusyFiles.Discard(old);
            BusyFiles.MoveFolder(half, home);
            return home;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SiteException(
                $"The lectures can't be unpacked ({SiteFolder.Reason(error)}); correct that, then try again.", error);
        }
        finally
        {
            BusyFiles.Discard(half);
        }
    }

    private static bool IsNeeded(string path) => path.Split('/') switch
    {
        var steps when steps.Any(step => step is "bin" or "obj") => false,
        ["lib", not ("Workbook" or "Workbook.Engine"), ..] => Path.GetExtension(path) == ".md",
        _ => true,
    };
}
