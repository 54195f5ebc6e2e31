namespace Workbook.Data;

/// <summary>Reads text files as MapReduce and Spark do.</summary>
/// <remarks>
/// A file may be compressed with gzip, whatever its name. Its text is UTF-8, unless a byte order
/// mark or the caller names another encoding; the mark wins. A line ends at LF, CRLF or CR. Binary
/// data, and bytes that don't fit the encoding, cause an <see cref="IOException"/>.
/// </remarks>
public static class TextFiles
{
    /// <summary>The files that a path names, sorted by name.</summary>
    /// <param name="path">
    /// A file, a folder without subfolders, or a pattern. In a pattern, <c>?</c> is one character,
    /// <c>*</c> is any part of a name, and <c>**</c> is any number of folders. Folders and patterns
    /// leave out names that start with a dot, and Windows's <c>desktop.ini</c> and <c>Thumbs.db</c>.
    /// </param>
    /// <exception cref="IOException">The path names no file.</exception>
    public static IReadOnlyList<string> Find(string path) => FileSearch.Find(path, CreateError);

    /// <summary>The lines of a file, a folder or a pattern, read on demand.</summary>
    /// <param name="path">A file, a folder, or a pattern such as <c>books/*.txt</c>.</param>
    /// <param name="encoding">A name such as <c>windows-1252</c>. The default is UTF-8.</param>
    /// <exception cref="IOException">A file is missing, or can't be read as text.</exception>
    public static IEnumerable<string> ReadLines(string path, string? encoding = null)
    {
        var input = new TextInput(CreateError, encoding);
        return Find(path).SelectMany(file => input.ReadLines(Split.ToEnd(file))).Select(ObeyStop);

        static string ObeyStop(string line)
        {
            LongWork.ThrowIfInterrupted();
            return line;
        }
    }

    internal static IOException CreateError(string sentence, Exception? cause) => new(sentence, cause);
}
