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
    /// <summary>The library with underscores in place of that folder. No byte moves.</summary>
    /// <param name="library">A <c>.dll</c>, or a <c>.wasm</c> file that wraps one.</param>
    public static byte[] Hide(byte[] library)
    {
        // Latin-1 has one character per byte, so a pattern can search the bytes.
        var bytes = Encoding.Latin1.GetString(library);
        if (SymbolFile().Match(bytes).Groups["folder"] is not { Success: true } folder) return library;
        var hidden = library.ToArray();
        hidden.AsSpan(folder.Index, folder.Length).Fill((byte)'_');

        // The texts of a program are UTF-16. Only paths of sources change.
        var name = Encoding.UTF8.GetString(library, folder.Index, folder.Length);
        var wide = Regex.Escape(Encoding.Latin1.GetString(Encoding.Unicode.GetBytes(name)));
        var blank = Encoding.Unicode.GetBytes(new string('_', name.Length));
        foreach (var path in Regex.EnumerateMatches(bytes, $@"(?s){wide}(?=[/\\]\x00(..){{1,260}}?\.\x00c\x00s\x00)"))
            blank.CopyTo(hidden, path.Index);
        return hidden;
    }

    /// <summary>
    /// The CodeView entry of the debug directory: a signature, a GUID, an age and a path. The
    /// project's folder ends before the last <c>obj</c>, or else before the file's name.
    /// </summary>
    [GeneratedRegex(
        @"(?s)RSDS.{20}(?:(?<folder>[^\x00]+)[/\\]obj[/\\]|(?<folder>[^\x00]+)[/\\])[^\x00]+\.pdb\x00")]
    private static partial Regex SymbolFile();
}
