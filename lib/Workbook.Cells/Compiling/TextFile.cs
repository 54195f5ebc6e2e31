using System.Text;

namespace Workbook.Cells;

/// <summary>Reads the text of a course's file: by its byte order mark, or else as UTF-8.</summary>
internal static class TextFile
{
    /// <summary>Without a mark of its own, a reader would replace this by a lenient one.</summary>
    private static readonly UTF8Encoding StrictUtf8 =
        new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <exception cref="InvalidDataException">The file holds no such text.</exception>
    internal static string Read(string path)
    {
        // A pipe has the length 0, and might be read forever.
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new FileInfo(path);
        return file.Length == 0 ? "" : Decode(Path.GetFileName(path), File.ReadAllBytes(path));
    }

    /// <param name="name">The file's name, for the message.</param>
    /// <param name="bytes">Its content.</param>
    /// <exception cref="InvalidDataException">The bytes are no such text.</exception>
    internal static string Decode(string name, byte[] bytes)
    {
        try
        {
            using var reader =
                new StreamReader(new MemoryStream(bytes), StrictUtf8, detectEncodingFromByteOrderMarks: true);
            var text = reader.ReadToEnd();
            // Zeros are valid UTF-8, but no text has them.
            return text.Contains('\0') ? throw new InvalidDataException(DescribeProblem(name)) : text;
        }
        catch (DecoderFallbackException error)
        {
            var line = Encoding.UTF8.GetString(bytes).Split('\ufffd', 2)[0].AsSpan().Count('\n') + 1;
            throw new InvalidDataException(DescribeProblem($"{name}, line {line}"), error);
        }
    }

    internal static string DescribeProblem(string place) => $"{place} is not UTF-8 text; save the file as UTF-8.";
}
