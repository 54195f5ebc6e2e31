using System.Text;
using System.Text.RegularExpressions;
using Workbook.Files;
using Workbook.Kernel.Files;
using Workbook.Kernel.Notebooks;

namespace Workbook.Cli.Commands;

/// <summary>
/// A single file that a command writes atomically. A temporary file is opened before the work
/// begins, so that a bad path fails early. It is renamed when it is complete.
/// </summary>
internal sealed partial class ResultFile : IDisposable
{
    /// <summary>
    /// A text has these words where its checksum belongs. An old file is replaced only if its
    /// checksum is right, and is set aside otherwise.
    /// </summary>
    public const string BlankChecksum = "workbook-checksum:";

    private readonly string _option;
    private readonly string _path;
    private readonly string _temporaryPath;
    private FileStream? _file;

    private ResultFile(string option, string path)
    {
        _option = option;
        _path = path;
        _temporaryPath = $"{path}.{Environment.ProcessId}.tmp";
        // With a buffer, closing the file would write again, and throw on a full disk.
        _file = new(_temporaryPath, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);
    }

    /// <summary>Opens a file that an option names.</summary>
    /// <param name="option">The option.</param>
    /// <param name="path">The file.</param>
    /// <param name="historyPath">The history, if any, which must not be overwritten.</param>
    /// <param name="header">
    /// An existing file may be overwritten only if it begins with this text. With null, it never
    /// may.
    /// </param>
    public static ResultFile Open(string option, string path, string? historyPath, string? header)
    {
        try
        {
            var fullPath = Path.GetFullPath(path);
            if (historyPath is not null && fullPath == Path.GetFullPath(historyPath))
                throw new InvalidDataException($"{option} {path} would overwrite the history; give another name.");
            if (Directory.Exists(fullPath))
                throw new InvalidDataException($"{option} {path} is a folder; give the name of a file.");
            if (!Directory.Exists(Path.GetDirectoryName(fullPath)))
                throw new InvalidDataException($"{option} {path} is in a folder that does not exist; create it first.");
            if (header is null && File.Exists(fullPath))
                throw new InvalidDataException($"{option} {path} already exists; delete it or give another name.");
            if (header is not null && !CanOverwrite(fullPath, header))
                throw new InvalidDataException(
                    $"{option} {path} was not written by this command and would be lost; give another name.");
            return new(option, fullPath);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new InvalidDataException($"{option} {path} cannot be written: {error.Message}");
        }
    }

    /// <summary>
    /// Writes the file. On failure it prints the reason and returns false, because the verdict is
    /// already printed.
    /// </summary>
    public bool TryWrite(string text)
    {
        try
        {
            _file!.Write(Encoding.UTF8.GetBytes(FillInChecksum(text)));
            _file.Flush(flushToDisk: true);
            Close();
            SetAsideIfEdited();
            BusyFiles.MoveFile(_temporaryPath, _path);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"{_option} {_path} cannot be written: {error.Message}");
            return false;
        }
    }

    /// <summary>Deletes the temporary file if it was never completed.</summary>
    public void Dispose()
    {
        Close();
        if (File.Exists(_temporaryPath)) File.Delete(_temporaryPath);
    }

    /// <summary>
    /// Whether a file can be written without loss: it is missing, it is empty, or it starts with
    /// the header of our own files.
    /// </summary>
    private static bool CanOverwrite(string path, string header)
    {
        var file = new FileInfo(path);
        if (file.Exists && file.ResolveLinkTarget(returnFinalTarget: true) is FileInfo target) file = target;
        // A device or a pipe reports a length of 0, like an empty file, so it is never read below.
        if (!file.Exists || file.Length == 0) return true;

        var beginning = new byte[Encoding.UTF8.GetByteCount(header)];
        using var stream = file.OpenRead();
        var bytesRead = stream.ReadAtLeast(beginning, beginning.Length, throwOnEndOfStream: false);
        return bytesRead == beginning.Length && Encoding.UTF8.GetString(beginning) == header;
    }

    private static string FillInChecksum(string text)
    {
        var blankText = ChecksumRegex().Replace(text, BlankChecksum, count: 1);
        return ChecksumRegex().Replace(blankText, BlankChecksum + TextHash.Of(blankText), count: 1);
    }

    [GeneratedRegex(BlankChecksum + "[0-9a-f]*")]
    private static partial Regex ChecksumRegex();

    private void SetAsideIfEdited()
    {
        if (new FileInfo(_path) is not { Exists: true, Length: > 0 } file) return;

        var text = file.LinkTarget is null ? File.ReadAllText(_path) : "";
        if (ChecksumRegex().IsMatch(text) && text == FillInChecksum(text)) return;

        using var setAside = new SetAsideFolder(file.DirectoryName!, Console.Error.WriteLine);
        setAside.Add(file.DirectoryName!, file.Name);
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
    }
}
