using System.Text;
using System.Text.Json.Nodes;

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
    /// <exception cref="NotebookException">The file is missing, too large, not UTF-8, not JSON, or
    /// not nbformat 4.</exception>
    public static Notebook Read(string path) => Read(path, ReadConverted(path));

    /// <summary>Whether a file's name is that of a notebook.</summary>
    internal static bool IsNotebook(string path) =>
        path.EndsWith(".ipynb", StringComparison.OrdinalIgnoreCase) || DibFile.IsDib(path);

    /// <summary>A file's bytes. A <c>.dib</c> file is converted to nbformat.</summary>
    internal static byte[] ReadConverted(string path)
    {
        var bytes = ReadBytes(path);
        if (!DibFile.IsDib(path)) return bytes;
        var json = DibFile.ConvertToJson(path, Decode(path, bytes));
        return Encoding.UTF8.GetBytes(json);
    }

    /// <summary>Reads a notebook whose bytes are known already.</summary>
    internal static Notebook Read(string path, byte[] bytes)
    {
        var fullPath = Path.GetFullPath(path);
        var root = NotebookJson.Parse(path, Decode(path, bytes));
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
            return File.ReadAllBytes(path);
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

    internal static string Decode(string path, byte[] bytes)
    {
        // A file may begin with a byte order mark: of UTF-16, or of UTF-8.
        if (bytes is [0xff, 0xfe, ..] or [0xfe, 0xff, ..])
            throw new NotebookException($"{path} is written in UTF-16; save it as UTF-8.");
        var start = bytes is [0xef, 0xbb, 0xbf, ..] ? 3 : 0;
        try
        {
            var strictUtf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);
            return strictUtf8.GetString(bytes, start, bytes.Length - start);
        }
        catch (DecoderFallbackException error)
        {
            var position = Math.Clamp(error.Index + start, 0, bytes.Length);
            var line = bytes.AsSpan(0, position).Count((byte)'\n') + 1;
            var place = IsMarkdown(path) ? $"line {line}" : $"byte {position}";
            throw new NotebookException($"{path} is not UTF-8: {place} can't be read; save it as UTF-8.", error);
        }
    }
}
