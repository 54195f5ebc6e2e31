namespace Workbook.Files;

/// <summary>
/// Renames and deletes files. Windows refuses both while another program has a file open, and virus
/// scanners open each new file for a moment. So a refusal there is retried for three seconds.
/// </summary>
internal static class BusyFiles
{
    // These two are error codes of Windows (HRESULT).
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);

    private const int MaxRetries = 30;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Gives a file another name, and replaces any file of that name.</summary>
    public static void MoveFile(string from, string to) => Retry(() => File.Move(from, to, overwrite: true));

    /// <summary>Gives a folder, a file or a link another name, which must be free.</summary>
    public static void MoveFolder(string from, string to) => Retry(() => Directory.Move(from, to));

    /// <summary>Deletes a folder with all that it holds, even if that is read-only.</summary>
    public static void DeleteFolder(string folder) => Retry(() =>
    {
        ClearReadOnly(new DirectoryInfo(folder));
        Directory.Delete(folder, recursive: true);
    });

    /// <summary>
    /// Makes a tree deletable, without following links. OneDrive marks each folder as read-only.
    /// </summary>
    public static void ClearReadOnly(FileSystemInfo entry)
    {
        if (!entry.Exists || entry.LinkTarget is not null) return;
        if (entry.Attributes.HasFlag(FileAttributes.ReadOnly)) entry.Attributes &= ~FileAttributes.ReadOnly;
        if (entry is not DirectoryInfo folder) return;
        foreach (var child in folder.EnumerateFileSystemInfos()) ClearReadOnly(child);
    }

    /// <summary>Deletes a temporary folder. If that fails, the folder stays.</summary>
    public static void Discard(string folder)
    {
        try
        {
            DeleteFolder(folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It is gone already, or it is in use. Neither is a reason to fail finished work.
        }
    }

    /// <summary>Whether Windows may have refused because another program uses a file.</summary>
    public static bool IsInUse(Exception error) =>
        OperatingSystem.IsWindows() && error.HResult is (AccessDenied or SharingViolation);

    /// <summary>Repeats a change of the file system while Windows refuses it.</summary>
    public static void Retry(Action change)
    {
        for (var retry = 0; ; retry++)
        {
            try
            {
                change();
                return;
            }
            catch (Exception error) when (retry < MaxRetries && IsInUse(error))
            {
                Thread.Sleep(RetryDelay);
            }
        }
    }
}
