using Workbook.Files;

namespace Workbook.Data;

/// <summary>
/// An output folder that appears all at once. The job works in a hidden folder on the same disk,
/// and one rename publishes its files. Disposing removes the hidden folder.
/// </summary>
internal sealed class OutputFolder : IDisposable
{
    private const UnixFileMode OwnerAccess = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _output;
    private readonly Action<string> _checkReplaceable;
    private readonly string _hiddenFolder;
    private readonly FileStream _lockFile;

    /// <summary>
    /// In a notebook, this file names the hidden folder. The notebook's runner then removes that
    /// folder if it has to kill this process.
    /// </summary>
    private readonly string? _noteFile;

    /// <summary>Checks the output folder, and creates the hidden one.</summary>
    /// <param name="output">The output folder. Missing parents are created with it. An existing
    /// folder keeps its Unix mode, and a link keeps pointing to the output.</param>
    /// <param name="checkReplaceable">Gets the output's full path, and throws if the job may not
    /// replace what is there.</param>
    /// <param name="createError">Creates the exception for a folder that can't be created.</param>
    public OutputFolder(string output, Action<string> checkReplaceable, ErrorFactory createError)
    {
        _output = FindOutput(output, createError);
        _checkReplaceable = checkReplaceable;
        if (File.Exists(_output)) throw createError($"The output folder {_output} is a file; name another folder.");
        checkReplaceable(_output);

        var parent = Path.GetDirectoryName(_output)
            ?? throw createError($"The output folder cannot be {_output} itself; name a folder in it.");
        parent = FindExistingAncestor(parent);
        try
        {
            var prefix = $".{Path.GetFileName(_output)}.unfinished-";
            foreach (var folder in Directory.GetDirectories(parent, $"{prefix}*")) RemoveIfAbandoned(folder);
            _hiddenFolder = Path.Combine(parent, $"{prefix}{Guid.NewGuid():N}");
            _noteFile = WriteNote(_hiddenFolder);
            // The unfinished files must be as private as the output.
            if (!OperatingSystem.IsWindows() && Directory.Exists(_output))
                Directory.CreateDirectory(_hiddenFolder, File.GetUnixFileMode(_output) | OwnerAccess);
            IntermediateFolder = Directory.CreateDirectory(Path.Combine(_hiddenFolder, "intermediate")).FullName;
            StagingFolder = Directory.CreateDirectory(Path.Combine(_hiddenFolder, "output")).FullName;
            _lockFile = new FileStream(LockFileOf(_hiddenFolder), FileMode.Create, FileAccess.Write, FileShare.None);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw createError(DescribeFailure(_output, error), error);
        }
    }

    /// <summary>Creates a folder that is removed when the process exits.</summary>
    public static string CreateTemporary(string prefix)
    {
        var folder = Directory.CreateTempSubdirectory(prefix).FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => BusyFiles.Discard(folder);
        return folder;
    }

    /// <summary>The folder for files that are not part of the output.</summary>
    public string IntermediateFolder { get; }

    /// <summary>The folder for output files, until they are published.</summary>
    public string StagingFolder { get; }

    /// <summary>Moves the output into place. Any old output is removed only after that.</summary>
    public void Publish()
    {
        // We check again, because the job may have taken hours.
        _checkReplaceable(_output);
        FlushStagedFiles();
        Directory.CreateDirectory(Path.GetDirectoryName(_output)!);
        // The hidden folder is about to hold the only copy of the old output, so the note must go.
        if (File.Exists(_noteFile)) BusyFiles.MoveFile(_noteFile, Path.Combine(_hiddenFolder, "note"));
        if (Directory.Exists(_output))
        {
            Permissions.Copy(_output, StagingFolder);
            BusyFiles.MoveFolder(_output, OldOutputOf(_hiddenFolder));
        }

        try
        {
            BusyFiles.MoveFolder(StagingFolder, _output);
        }
        catch when (Directory.Exists(OldOutputOf(_hiddenFolder)) && !Directory.Exists(_output))
        {
            BusyFiles.MoveFolder(OldOutputOf(_hiddenFolder), _output);
            throw;
        }
    }

    public void Dispose()
    {
        _lockFile.Dispose();
        if (!Directory.Exists(_hiddenFolder)) return;
        try
        {
            // Late worker processes may still write. After the rename they can't find the folder.
            var trashFolder = $"{_hiddenFolder}-over";
            BusyFiles.MoveFolder(_hiddenFolder, trashFolder);
            BusyFiles.DeleteFolder(trashFolder);
        }
        catch (IOException)
        {
            // Another program has the folder open. The next job will remove it.
        }
    }

    /// <summary>Otherwise, a power cut could leave an output with the right names and empty files.</summary>
    private void FlushStagedFiles()
    {
        if (OperatingSystem.IsBrowser()) return;
        foreach (var path in Directory.GetFiles(StagingFolder))
        {
            using var file = File.OpenHandle(path, access: FileAccess.Write, share: FileShare.ReadWrite);
            RandomAccess.FlushToDisk(file);
        }

        FolderFlush.Flush(StagingFolder);
    }

    /// <summary>The output's full path, or that of its target if it is a link.</summary>
    private static string FindOutput(string output, ErrorFactory createError)
    {
        // A drive on Windows has only one letter before its colon.
        if (output.IndexOf(":/", StringComparison.Ordinal) > 1 && !Path.IsPathRooted(output))
            throw createError($"The output {output} is a URL; name a folder of this machine.");

        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(output));
        try
        {
            if (FolderPaths.ContainsCurrentFolder(path))
                throw createError(
                    $"The output would replace {path}, which is or holds the current folder; "
                    + "name a new folder, such as \"output\".");
            return new DirectoryInfo(path).LinkTarget is null ? path : FolderPaths.FollowLinks(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw createError(DescribeFailure(path, error), error);
        }
    }

    private static string DescribeFailure(string output, Exception error) =>
        $"The output folder {output} cannot be made: {error.Message.TrimEnd('.')}.";

    private static string? WriteNote(string hiddenFolder)
    {
        var notesFolder = Environment.GetEnvironmentVariable("WORKBOOK_UNFINISHED_NOTES");
        if (!Directory.Exists(notesFolder)) return null;

        // The notes are in the temporary folder. The hidden folder may be too, so their names differ.
        var file = Path.Combine(notesFolder, $"{Path.GetFileName(hiddenFolder)}.note");
        File.WriteAllText(file, hiddenFolder);
        return file;
    }

    /// <summary>The path itself if it exists, or else the nearest folder above it.</summary>
    private static string FindExistingAncestor(string path)
    {
        var parent = Path.GetDirectoryName(path);
        return Path.Exists(path) || parent is null ? path : FindExistingAncestor(parent);
    }

    /// <summary>Removes the folder of a killed job. A running job still holds its lock.</summary>
    private static void RemoveIfAbandoned(string folder)
    {
        try
        {
            // If a job was killed between the two renames of Publish, this folder has the only copy
            // of the old output, so we keep it. A folder without a lock file may belong to a job
            // that is just starting.
            if (Directory.Exists(OldOutputOf(folder)) || !File.Exists(LockFileOf(folder))) return;

            // This throws if a job holds the lock.
            new FileStream(LockFileOf(folder), FileMode.Open, FileAccess.Write, FileShare.None).Dispose();
            BusyFiles.DeleteFolder(folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The job is still running, or the folder belongs to another user.
        }
    }

    private static string OldOutputOf(string hiddenFolder) => Path.Combine(hiddenFolder, "replaced");

    private static string LockFileOf(string hiddenFolder) => Path.Combine(hiddenFolder, "lock");
}
