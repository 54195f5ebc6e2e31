using System.Diagnostics;
using Workbook.Files;

namespace Workbook.Kernel.Running;

/// <summary>
/// The temporary folder of a cell process. That process ends by being killed, so the runner deletes
/// the folder. If the runner is killed first, the cell process does it.
/// </summary>
internal sealed record HostFolder(string FullName)
{
    /// <summary>
    /// A job works beside its output, on the same disk. It names that work folder in a note, which
    /// it puts where this variable says (<c>Workbook/Shared/Data/OutputFolder.cs</c>).
    /// </summary>
    private const string NotesVariable = "WORKBOOK_UNFINISHED_NOTES";

    private const int MaxDeleteAttempts = 10;

    /// <summary>The name is short, because macOS allows a socket's path only 104 bytes.</summary>
    internal static HostFolder Create()
    {
        var folder = Directory.CreateTempSubdirectory("wb-");
        // Under root, a trial's server may run as another user, who must reach its own subfolder.
        if (OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess)
            folder.UnixFileMode |= UnixFileMode.OtherExecute;
        return new(folder.FullName);
    }

    /// <summary>
    /// On Unix, the two processes would look for a plain name in different temporary folders.
    /// </summary>
    internal string GetPipeName(string mark) => OperatingSystem.IsWindows() ? mark : Path.Combine(FullName, ".pipe");

    /// <summary>Makes this the temporary folder of a process, and of all that it starts.</summary>
    internal void AssignTo(ProcessStartInfo process)
    {
        string[] variables = ["TMPDIR", "TMP", "TEMP", NotesVariable];
        foreach (var name in variables) process.Environment[name] = FullName;
    }

    /// <summary>Deletes the folder, and the work folders of unfinished jobs.</summary>
    internal void Discard() => DiscardWith(BusyFiles.Discard);

    /// <summary>The same in the cell process, which has no engine, and so no <c>BusyFiles</c>.</summary>
    internal void DiscardFromInside() => DiscardWith(DeleteWithRetry);

    private void DiscardWith(Action<string> delete)
    {
        try
        {
            foreach (var note in Directory.GetFiles(FullName, ".*.unfinished-*.note"))
            {
                // A kill may have cut the note short, and then it would name a folder further up.
                var workFolder = File.ReadAllText(note);
                if (Path.GetFileName(workFolder) == Path.GetFileNameWithoutExtension(note)) delete(workFolder);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The notes are gone. The next job with the same output removes the work folder.
        }

        delete(FullName);
    }

    private static void DeleteWithRetry(string folder)
    {
        for (var attempt = 0; attempt < MaxDeleteAttempts && Directory.Exists(folder); attempt++)
        {
            try
            {
                Directory.Delete(folder, recursive: true);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // A cell is still running, and has just added a file.
            }
        }
    }
}
