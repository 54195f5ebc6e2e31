using System.Text;
using System.Text.RegularExpressions;

namespace Workbook.Site.Publishing;

/// <summary>
/// Hides the folder in which a library was built, because a site is public. The compiler writes
/// that folder into the path of the symbol file, and into each <c>[CallerFilePath]</c> argument.
/// </summary>
/// <remarks>
/// The compiler's <c>PathMap</c> would hide it from debuggers and replays, too, and would not cover
/// an instructor's own libraries.
/// </remarks>
internal static partial class BuildFolder
{
    /// <summary>Looks ahead for a slash, up to 260 characters and ".cs", all in UTF-16.</summary>
    private const string BeforeSourcePath = @"(?=[/\\]\x00(..){1,260}?\.\x00c\x00s\x00)";

    /// <summary>The library with underscores in place of that folder. No byte moves.</summary>
    /// <param name="library">A <c>.dll</c>, or a <c>.wasm</c> file that wraps one.</param>
    public static byte[] Hide(byte[] library)
    {
        // Latin-1 has one character per byte, so a pattern can search the bytes.
        var bytesAsText = Encoding.Latin1.GetString(library);
        var folder = SymbolFileRegex().Match(bytesAsText).Groups["folder"];
        if (!folder.Success) return library;

        var result = library.ToArray();
        result.AsSpan(folder.Index, folder.Length).Fill((byte)'_');

        // String literals are stored as UTF-16. There, the folder is hidden only where it begins
        // the path of a .cs file.
        var name = Encoding.UTF8.GetString(library, folder.Index, folder.Length);
        var utf16Name = Encoding.Unicode.GetBytes(name);
        var folderPattern = Regex.Escape(Encoding.Latin1.GetString(utf16Name));
        var underscores = Encoding.Unicode.GetBytes(new string('_', name.Length));
        var sourcePathRegex = new Regex(folderPattern + BeforeSourcePath, RegexOptions.Singleline);
        foreach (var path in sourcePathRegex.EnumerateMatches(bytesAsText))
            underscores.CopyTo(result, path.Index);
        return result;
    }

    /// <summary>
    /// The CodeView entry of the debug directory: a signature, a GUID, an age and a path. The
    /// project's folder ends before the last <c>obj</c>, or else before the file's name.
    /// </summary>
    [GeneratedRegex(
        @"(?s)RSDS.{20}(?:(?<folder>[^\x00]+)[/\\]obj[/\\]|(?<folder>[^\x00]+)[/\\])[^\x00]+\.pdb\x00")]
    private static partial Regex SymbolFileRegex();
}
