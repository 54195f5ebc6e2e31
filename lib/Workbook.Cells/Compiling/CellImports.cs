using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>
/// .NET Interactive's <c>#!import</c>, for C# files. The file runs like a cell of its own, so later
/// cells get its <c>using</c> lines, too. <c>#load</c> would keep those inside the file.
/// </summary>
internal static class CellImports
{
    private const string Command = "#!import";

    /// <summary>The path that a line imports; null for any other line.</summary>
    /// <remarks>A line behind a false <c>#if</c> imports nothing.</remarks>
    internal static string? FindPath(DirectiveTriviaSyntax line) =>
        line.ToString().Trim().Split([' ', '\t'], 2) switch
        {
            _ when !line.IsActive => null,
            [Command] => "",
            [Command, var path] => path.Trim().Trim('"'),
            _ => null,
        };

    /// <summary>
    /// Cuts a cell at its imports, and puts the files' code in their places. Each line keeps its
    /// number. <c>File</c> is a full path, or null for the cell's own code.
    /// </summary>
    /// <param name="source">The cell's code.</param>
    /// <param name="folder">The notebook's folder, in which all paths start.</param>
    /// <exception cref="IOException">A file is missing, is not C#, or imports itself.</exception>
    internal static IReadOnlyList<(string? File, string Code)> Expand(string source, string folder) =>
        source.Contains(Command, StringComparison.Ordinal) ? Expand(source, folder, openFiles: []) : [(null, source)];

    /// <summary>The same code for an editor, in which a path may be half typed.</summary>
    internal static IEnumerable<string> ListCode(string source, string folder)
    {
        try
        {
            return Expand(source, folder).Select(part => part.Code);
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static List<(string? File, string Code)> Expand(string source, string folder, string[] openFiles)
    {
        List<(string? File, string Code)> parts = [];
        var start = 0;
        foreach (var line in CellSyntax.Parse(source).ListDirectives())
        {
            if (FindPath(line) is not { } path) continue;

            var file = FindFile(path, folder);
            if (openFiles.Contains(file)) throw new IOException($"{path} imports itself: remove that line.");
            AddCodeUpTo(line.SpanStart);
            parts.AddRange(Expand(ReadCode(file), folder, [.. openFiles, file]));
            start = line.FullSpan.End;
        }

        AddCodeUpTo(source.Length);
        return parts;

        void AddCodeUpTo(int end)
        {
            var code = new string('\n', source.AsSpan(0, start).Count('\n')) + source[start..end];
            if (!string.IsNullOrWhiteSpace(code)) parts.Add((openFiles.LastOrDefault(), code));
        }
    }

    private static string ReadCode(string file)
    {
        try
        {
            return TextFile.Read(file);
        }
        catch (Exception error) when (error is InvalidDataException or UnauthorizedAccessException)
        {
            throw new IOException(error.Message, error);
        }
    }

    private static string FindFile(string path, string folder)
    {
        if (Path.GetExtension(path).ToLowerInvariant() is not (".cs" or ".csx"))
            throw new IOException($"“{Command}” takes only C# files here: move the shared code into a .cs file.");

        var file = Path.GetFullPath(path, folder);
        if (File.Exists(file)) return file;
        throw new FileNotFoundException(
            $"{path} can't be imported: correct the path, which starts at the notebook's folder.", file);
    }
}
