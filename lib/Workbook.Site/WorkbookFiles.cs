using Workbook.Kernel.Notebooks;

namespace Workbook.Site;

/// <summary>
/// Tells the workbook's own files from those that a reader has added to a clone, without git.
/// </summary>
/// <remarks>
/// Each line of <see cref="ListFile"/> has a public path. After a lecture's path come the hashes
/// of its code cells as one field, and one hash per solution. Tabs separate the fields.
/// </remarks>
internal sealed class WorkbookFiles
{
    /// <summary>The list's path in the repository.</summary>
    public const string ListFile = "data/course/workbook-files.tsv";

    private const int HashLength = 10;

    private readonly Dictionary<string, string[]> _hashesByPath = new(StringComparer.Ordinal);
    private readonly HashSet<string> _codeHashes = [];

    /// <summary>Reads a repository's list. Without one, every file counts as a reader's.</summary>
    public WorkbookFiles(string repository)
    {
        var file = Path.Combine(repository, ListFile);
        if (!File.Exists(file)) return;
        foreach (var fields in File.ReadLines(file).Select(line => line.Split('\t')))
        {
            _hashesByPath[fields[0]] = fields[1..];
            if (fields is [_, var code, ..]) _codeHashes.UnionWith(code.Split(' '));
        }
    }

    /// <summary>Whether a public path is that of a page, a text or data of ours.</summary>
    public bool Contains(string path) => _hashesByPath.ContainsKey(path);

    /// <summary>Whether a public path is code that the workbook is built from.</summary>
    public static bool IsSource(string path) =>
        path.Split('/') is ["lib", var project, _, ..]
        && project.Split('.')[0] == LibraryFiles.Workbook
        && Path.GetExtension(path) is ".cs" or ".js" or ".razor";

    /// <summary>Whether these are the cells of our lecture, and nobody has edited their code.</summary>
    public bool HasOurCode(string path, IEnumerable<Cell> cells) =>
        _hashesByPath.GetValueOrDefault(path) is [var code, ..] && code == HashCode(cells);

    /// <summary>Whether any of our lectures has a cell with exactly this code.</summary>
    public bool HasCode(Cell cell) => _codeHashes.Contains(Hash(cell));

    /// <summary>Whether we wrote this solution for this lecture.</summary>
    public bool HasSolution(string path, Cell solution) =>
        _hashesByPath.GetValueOrDefault(path) is [_, .. var solutions] && solutions.Contains(Hash(solution));

    /// <summary>The line of a lecture.</summary>
    public static string Describe(string path, IReadOnlyList<Cell> cells) =>
        string.Join('\t', [path, HashCode(cells), .. cells.Where(cell => cell.IsSolution).Select(Hash)]);

    private static string HashCode(IEnumerable<Cell> cells) =>
        string.Join(' ', cells.Where(cell => cell.IsFilledCode).Select(Hash));

    private static string Hash(Cell cell) => TextHash.Of(cell.Source.Trim())[..HashLength];
}
