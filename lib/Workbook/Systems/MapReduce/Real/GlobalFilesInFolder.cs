using Workbook.Data;
using Workbook.Live;
using Workbook.MapReduce.Cluster;

namespace Workbook.MapReduce.Real;

/// <summary>
/// A global file system made of folders that all workers on this machine share. Unfinished files
/// have their own folder, and <see cref="Rename"/> moves a complete file to the output folder. So a
/// killed worker never leaves half a file there.
/// </summary>
public sealed class GlobalFilesInFolder(JobFolders folders) : IGlobalFiles
{
    /// <exception cref="MapReduceException">The input file is missing, cannot be read, or has
    /// become shorter.</exception>
    public ReadOnlyMemory<byte> Read(Split split) =>
        InputFiles.Text.Read(split with { File = Path.Combine(folders.Input, split.File) });

    /// <exception cref="MapReduceException">The file cannot be written.</exception>
    public void Create(string file) => Try(file, () => File.Create(Unfinished(file)).Dispose());

    /// <inheritdoc cref="Create"/>
    public void Append(string file, ReadOnlySpan<byte> bytes)
    {
        try
        {
            using var stream = new FileStream(
                Unfinished(file), FileMode.Open, FileAccess.Write, FileShare.Read, bufferSize: 0);
            stream.Seek(0, SeekOrigin.End);
            stream.Write(bytes);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refused(file, e);
        }
    }

    /// <inheritdoc cref="Create"/>
    public void Rename(string file, string newName) =>
        Try(file, () => BusyFiles.MoveFile(Unfinished(file), Path.Combine(folders.Output, Plain(newName))));

    private string Unfinished(string file) => Path.Combine(folders.Unfinished, Plain(file));

    /// <summary>Refuses a name that could lead out of its folder.</summary>
    private static string Plain(string file) =>
        file.Length > 0
        && file[0] != '.'
        && file.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.')
            ? file
            : throw new MapReduceException(
                $"'{file}' is no name for an output file; use letters, digits, '-', '_' and inner dots.");

    private static void Try(string file, Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refused(file, e);
        }
    }

    private static MapReduceException Refused(string file, Exception e) =>
        new($"The output file {file} cannot be written: {e.Message.TrimEnd('.')}.", e);
}
