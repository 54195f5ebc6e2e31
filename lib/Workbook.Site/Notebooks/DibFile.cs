using System.Text.Json;
using Microsoft.DotNet.Interactive.Documents;

namespace Workbook.Site.Notebooks;

/// <summary>Reads <c>.dib</c>, Polyglot Notebooks' own format.</summary>
internal static class DibFile
{
    public static bool IsOne(string path) => path.EndsWith(".dib", StringComparison.OrdinalIgnoreCase);

    /// <summary>The same notebook as the text of an <c>.ipynb</c> file.</summary>
    /// <exception cref="NotebookException">The file's settings are broken.</exception>
    public static string ConvertToJson(string path, string text)
    {
        var withoutIds = CanonicalNotebook.Root(
            from element in Parse(path, text).Elements
            let kind = element.KernelName == "markdown" ? CellKind.Markdown : CellKind.Code
            let tags = ReadTags(element.Contents)
            let cell = new Cell("", kind, element.Contents, tags) { Language = element.KernelName }
            select CanonicalNotebook.Cell(cell, original: null));
        return CanonicalNotebook.Write(
            NotebookJson.Cells(path, withoutIds).Select(cell => CanonicalNotebook.Cell(cell, original: null)));
    }

    /// <summary>The format has no tags, so a comment marks a cell that fails on purpose.</summary>
    private static string[] ReadTags(string source) =>
        source.Split('\n', StringSplitOptions.TrimEntries).Any(line => line == $"// {CellTag.RaisesException}")
            ? [CellTag.RaisesException]
            : [];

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
        catch (Exception error) when (error is JsonException or ArgumentException or InvalidOperationException)
        {
            var before = text.Split('\n').TakeWhile(line => !line.StartsWith("#!meta", StringComparison.Ordinal));
            throw new NotebookException(
                $"{path}, line {before.Count() + 1}: the JSON below #!meta can't be read; repair it, or delete both.",
                error);
        }
    }
}
