using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Workbook.Cells;

namespace Workbook.Kernel.Notebooks;

/// <summary>Reads notebooks and writes them in the one form that git holds.</summary>
public static class NotebookFile
{
    /// <summary>
    /// The size limit for a file, in bytes. A notebook without outputs is a thousand times smaller.
    /// </summary>
    public const long MaxFileBytes = 64 << 20;

    /// <summary>Reads a notebook in any version of nbformat 4.</summary>
    /// <param name="path">The <c>.ipynb</c> or <c>.dib</c> file; a relative path is taken from the
    /// working directory.</param>
    /// <exception cref="NotebookException">The file is missing, too large, not text, not JSON, or
    /// not nbformat 4.</exception>
    public static Notebook Read(string path) => Read(path, ReadConverted(path));

    /// <summary>Whether a file's name is that of a notebook.</summary>
    internal static bool IsNotebook(string path) =>
        path.EndsWith(".ipynb", StringComparison.OrdinalIgnoreCase) || DibFile.IsDib(path);

    /// <summary>A file's text as UTF-8. A <c>.dib</c> file is converted to nbformat.</summary>
    internal static byte[] ReadConverted(string path)
    {
        var bytes = ReadBytes(path);
        if (!DibFile.IsDib(path)) return ToUtf8(path, bytes);
        var json = DibFile.ConvertToJson(path, Decode(path, bytes));
        return Encoding.UTF8.GetBytes(json);
    }

    /// <summary>Reads a notebook whose bytes are known already.</summary>
    internal static Notebook Read(string path, byte[] bytes)
    {
        var fullPath = Path.GetFullPath(path);
        var root = NotebookJson.Parse(path, bytes);
        return new Notebook(fullPath, NotebookJson.ReadCells(path, root));
    }

    /// <summary>
    /// The canonical JSON of a notebook's file: keys sorted, one space of indent, no outputs, the
    /// choices of predictions shuffled, one newline at the end.
    /// </summary>
    /// <param name="path">The file's name, for the message when it can't be read.</param>
    /// <param name="json">The file's text.</param>
    /// <exception cref="NotebookException">As for <see cref="Read(string)"/>.</exception>
    public static string Format(string path, string json)
    {
        var root = NotebookJson.Parse(path, json);
        var cells = NotebookJson.ReadCells(path, root).Select(new ChoiceOrder().ShuffleChoices);
        var nodes = root["cells"]!.AsArray();
        return CanonicalNotebook.Write(
            cells.Select((cell, index) => CanonicalNotebook.ToJson(cell, nodes[index] as JsonObject)));
    }

    /// <summary>
    /// The canonical JSON of a notebook, with the metadata that Polyglot Notebooks writes.
    /// </summary>
    public static string Format(Notebook notebook)
    {
        var cells = notebook.Cells.Select(new ChoiceOrder().ShuffleChoices);
        return CanonicalNotebook.Write(cells.Select(cell => CanonicalNotebook.ToJson(cell, original: null)));
    }

    /// <summary>The bytes of a file that may be a notebook.</summary>
    /// <exception cref="NotebookException">The file is missing, too large, or can't be
    /// read.</exception>
    internal static byte[] ReadBytes(string path, long maxBytes = MaxFileBytes)
    {
        try
        {
            if (Directory.Exists(path)) throw new NotebookException($"{path} is a folder; name a notebook in it.");
            var file = new FileInfo(path);
            if (!file.Exists) throw new NotebookException($"{path} does not exist.");
            if (file.ResolveLinkTarget(returnFinalTarget: true) is FileInfo target) file = target;
            // A pipe or a device has no length either, and reading it might never end.
            if (file.Length == 0)
            {
                var content = IsMarkdown(path) ? "a # heading" : "a notebook";
                throw new NotebookException($"{path} is empty; write {content} there, or delete it.");
            }

            if (file.Length > maxBytes)
                throw new NotebookException(
                    $"{path} has {file.Length >> 20} MiB; clear its outputs, "
                    + $"a notebook may have {maxBytes >> 20} MiB.");
            return LargeBuffers.ReadFile(path);
        }
        catch (FileNotFoundException error)
        {
            // A link that leads nowhere.
            throw new NotebookException($"{path} does not exist.", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new NotebookException($"{path} can't be read: {error.Message}", error);
        }
    }

    internal static bool IsMarkdown(string path) => Path.GetExtension(path).ToLowerInvariant() is ".md" or ".markdown";

    /// <summary>A file's text: by its byte order mark, or else as UTF-8.</summary>
    /// <exception cref="NotebookException">The bytes are no such text.</exception>
    internal static string Decode(string path, byte[] bytes)
    {
        try
        {
            return TextFile.Decode(path, bytes);
        }
        catch (InvalidDataException error)
        {
            throw new NotebookException(error.Message, error);
        }
    }

    /// <summary>
    /// The same text as UTF-8 without a byte order mark. Most files have that form already. They
    /// are not copied, because pasted pictures make them large.
    /// </summary>
    /// <exception cref="NotebookException">The bytes are no text.</exception>
    internal static byte[] ToUtf8(string path, byte[] bytes)
    {
        var isPlainUtf8 = Utf8.IsValid(bytes) && !bytes.StartsWith(Encoding.UTF8.Preamble) && !bytes.Contains((byte)0);
        return isPlainUtf8 ? bytes : Encoding.UTF8.GetBytes(Decode(path, bytes));
    }
}
