using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.DotNet.Interactive.Documents;

namespace Workbook.Kernel.Notebooks;

/// <summary>Reads <c>.dib</c>, Polyglot Notebooks' own format.</summary>
internal static partial class DibFile
{
    public static bool IsDib(string path) => path.EndsWith(".dib", StringComparison.OrdinalIgnoreCase);

    /// <summary>The same notebook as the text of an <c>.ipynb</c> file.</summary>
    /// <exception cref="NotebookException">The file's settings are broken.</exception>
    public static string ConvertToJson(string path, string text)
    {
        var cellsWithoutIds = Parse(path, text).Elements.Select(ToCell);
        var root = CanonicalNotebook.CreateRoot(cellsWithoutIds.Select(ToJson));

        // Reading the JSON gives each cell an id.
        var cells = NotebookJson.ReadCells(path, root);
        return CanonicalNotebook.Write(cells.Select(ToJson));
    }

    private static Cell ToCell(InteractiveDocumentElement element)
    {
        var kind = element.KernelName == "markdown" ? CellKind.Markdown : CellKind.Code;
        // Further down, a text may quote such a comment.
        var tagLines = kind == CellKind.Code ? element.Contents : element.Contents.Split('\n')[0];
        return new Cell(Id: "", kind, element.Contents, ReadTags(tagLines)) { Language = element.KernelName };
    }

    private static JsonObject ToJson(Cell cell) => CanonicalNotebook.ToJson(cell, original: null);

    /// <summary>
    /// The format has no tags, so a comment stands for one. Only tags with a hyphen count, because
    /// a word such as "context" may be an ordinary comment.
    /// </summary>
    private static string[] ReadTags(string source)
    {
        var comments = TagCommentRegex().Matches(source).Select(comment => comment.Groups["tag"].Value).ToList();
        return Array.FindAll(CellTag.All, tag => CellTag.IsAmong(comments, tag));
    }

    private static InteractiveDocument Parse(string path, string text)
    {
        // Only a known kernel's name begins a cell, and a file need not declare these.
        KernelInfoCollection kernels =
        [
            new("csharp", aliases: ["c#", "C#"]),
            new("fsharp", aliases: ["f#", "F#"]),
            new("pwsh", aliases: ["powershell"]),
            new("javascript", aliases: ["js"]),
            new("html"),
            new("http"),
            new("kql"),
            new("mermaid"),
            new("sql"),
            new("value"),
        ];
        try
        {
            return CodeSubmission.Parse(text, kernels);
        }
        catch (Exception error) when (
            error is JsonException or ArgumentException or InvalidOperationException or NullReferenceException)
        {
            // The library does not check its list of kernels for null.
            var linesAbove = text.Split('\n').TakeWhile(line => !line.StartsWith("#!meta", StringComparison.Ordinal));
            var lineNumber = linesAbove.Count() + 1;
            throw new NotebookException(
                $"{path}, line {lineNumber}: the JSON below #!meta can't be read; repair it, or delete both.",
                error);
        }
    }

    /// <summary>
    /// A line with only a comment, in any language that a cell can have. A reason may follow the
    /// tag, after a colon, a comma, a dash or a parenthesis.
    /// </summary>
    [GeneratedRegex(
        @"^[ \t]*(//|/\*|#|%%|--|<!--)[ \t]*(?<tag>\w+[-_]\w+)[ \t]*([:,(–—].*|-[ -].*|\*/)?[ \t\r]*$",
        RegexOptions.Multiline)]
    private static partial Regex TagCommentRegex();
}
