using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace Workbook.Site.Publishing;

/// <summary>
/// A snapshot of a page's file, taken on first use. Its key, its run, its page and its download
/// all come from this text, even if an editor or a cell changes the file meanwhile.
/// </summary>
/// <param name="file">A notebook, or a Markdown file, which counts as one text cell.</param>
/// <param name="course">The course of the page.</param>
internal sealed partial class NotebookText(string file, Course course)
{
    private readonly Lazy<byte[]> _bytes = new(() => ReadBytes(file, course));

    public string File => file;

    /// <inheritdoc cref="Course.NameOf"/>
    public string Name => course.NameOf(file);

    /// <inheritdoc cref="Course.LabelOf"/>
    public string Label => course.LabelOf(file);

    public bool IsMarkdown => NotebookFile.IsMarkdown(file);

    /// <exception cref="NotebookException">The file is missing, too large, or can't be
    /// read.</exception>
    public byte[] Bytes => _bytes.Value;

    /// <exception cref="NotebookException">The file can't be read, or holds no
    /// notebook.</exception>
    public Notebook Read()
    {
        var cells = ReadCells().ToArray();
        if (cells.Length > 0) cells[0] = WithoutFrontMatter(cells[0]);
        return new(file, cells);
    }

    /// <summary>Whether its front matter says <c>draft: true</c>.</summary>
    public bool IsDraft()
    {
        try
        {
            var cells = ReadCells();
            if (cells.Count == 0 || cells[0].Kind == CellKind.Code) return false;
            return FrontMatterRegex().Match(cells[0].Source).Groups["draft"].Success;
        }
        catch (NotebookException)
        {
            return false;
        }
    }

    private IReadOnlyList<Cell> ReadCells()
    {
        if (!IsMarkdown) return NotebookFile.Read(file, Bytes).Cells;

        var text = NotebookFile.Decode(file, Bytes).ReplaceLineEndings("\n");
        return [new Cell("text", CellKind.Markdown, text, Tags: [])];
    }

    /// <summary>Other tools begin a page with settings in YAML. Only their title is used.</summary>
    private Cell WithoutFrontMatter(Cell cell)
    {
        if (cell.Kind == CellKind.Code) return cell;

        var frontMatter = FrontMatterRegex().Match(cell.Source);
        if (!frontMatter.Success) return cell;

        // Blank lines take the settings' place, so that warnings name the right lines.
        var rest = new string('\n', frontMatter.ValueSpan.Count('\n')) + cell.Source[frontMatter.Length..];
        if (frontMatter.Groups["draft"].Success)
            throw new NotebookException($"{Label} is a draft; remove “draft: true”, or leave the page out.");

        var title = ParseScalar(frontMatter.Groups["title"].Value).ReplaceLineEndings(" ").Trim();
        var needsHeading = title.Length > 0 && !rest.TrimStart().StartsWith($"# {title}", StringComparison.Ordinal);
        return cell with { Kind = CellKind.Markdown, Source = needsHeading ? $"# {title}{rest}" : rest };
    }

    private static string ParseScalar(string yaml)
    {
        try
        {
            return new Deserializer().Deserialize<string?>(yaml) ?? "";
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException)
        {
            // A title with a colon is often written without its quotes.
            return yaml;
        }
    }

    [GeneratedRegex(
        """
        \A---[ ]*\n
        (?= (\#.*\n|\n)* [\w-]+: )              # after comments and blank lines, a key must follow
        (?> title:(?<title>.*(\n[ ].*)*)\n      # the title, with its indented lines
          | (?<draft>draft:[ ]*true)?.*\n       # any other line
        )*?
        ---[ ]*$
        """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex FrontMatterRegex();

    /// <summary>
    /// A cell that begins with <c>// solution</c>, perhaps after <c>#!</c> lines.
    /// </summary>
    [GeneratedRegex(@"\A(\s|#!.*\n)*//\s*solution\b", RegexOptions.IgnoreCase)]
    private static partial Regex SolutionLineRegex();

    private static byte[] ReadBytes(string file, Course course)
    {
        if (course.HasSolutions) return NotebookFile.ReadConverted(file);
        if (!NotebookFile.IsMarkdown(file)) return ReadWithoutSolutions(file);

        var bytes = NotebookFile.ReadConverted(file);
        if (SolutionMarks.FindLine(NotebookFile.Decode(file, bytes)) is { } line)
            throw new NotebookException($"{file}, line {line} would publish a solution; "
                + "move that into a file whose name begins with _.");
        return bytes;
    }

    private static byte[] ReadWithoutSolutions(string file)
    {
        var root = NotebookJson.Parse(file, NotebookFile.Decode(file, NotebookFile.ReadConverted(file)));
        foreach (var (index, cell) in NotebookJson.ReadCells(file, root).Index().Reverse())
        {
            var node = root["cells"]![index]!;
            // Saved outputs may show what a solution has computed.
            if (cell.Kind == CellKind.Code) node["outputs"] = new JsonArray();
            var isTagged = cell.Tags.Any(tag => tag.ToLowerInvariant() is CellTag.Solution or "solutions");
            if (isTagged || SolutionLineRegex().IsMatch(cell.Source))
                root["cells"]!.AsArray().RemoveAt(index);
            else if (SolutionMarks.FindLine(cell.Source) is not null || SolutionMarks.AreInMetadata(node))
                throw new NotebookException($"{file}, cell {index + 1} would publish a solution; "
                    + "move that into a cell with the tag “solution”.");
        }

        // Jupyter saves the outputs of widgets apart from their cells.
        if (root["metadata"] is JsonObject metadata) metadata.Remove("widgets");

        var options = new JsonSerializerOptions
        {
            WriteIndented = true,
            IndentSize = 1,
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        };
        return Encoding.UTF8.GetBytes(root.ToJsonString(options));
    }
}
