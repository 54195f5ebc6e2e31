using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// The scripts, libraries and paths that a notebook's code spells out. A string only tells the
/// cache where to look, and the author what a page lacks. It never makes a file public.
/// </summary>
internal sealed class NamedFiles
{
    private readonly List<CompilationUnitSyntax> _code = [];
    private readonly HashSet<string> _scripts = [];
    private readonly HashSet<string> _libraries = [];
    private readonly Predicate<string>? _mayReadScript;

    /// <param name="notebook">The notebook.</param>
    /// <param name="mayReadScript">Picks the scripts whose code counts; by default, all.</param>
    internal NamedFiles(Notebook notebook, Predicate<string>? mayReadScript = null)
    {
        _mayReadScript = mayReadScript;
        Folder = Path.GetDirectoryName(Path.GetFullPath(notebook.Path))!;
        foreach (var cell in notebook.ListCellsToRun()) AddCode(cell.Source, Folder);
    }

    /// <summary>The notebook's folder, in which its paths start.</summary>
    internal string Folder { get; }

    /// <summary>The full paths in its <c>#r</c> lines, also those that lead nowhere.</summary>
    internal IReadOnlyCollection<string> Libraries => _libraries;

    /// <summary>The full paths of the existing scripts that it loads or imports.</summary>
    internal IReadOnlyCollection<string> Scripts => _scripts;

    /// <summary>All string literals, whether or not they are paths.</summary>
    internal IEnumerable<string> Strings => _code.SelectMany(CellSyntax.ListStrings);

    /// <summary>The full paths of the existing files and folders that its strings lead to.</summary>
    internal IReadOnlyList<string> Paths =>
        field ??= [.. Strings.Concat(InterpolationStarts).Distinct().SelectMany(FindPaths).Distinct()];

    /// <summary>Whether the code may use a file whose path only its run knows.</summary>
    internal bool ComputesPaths => Nodes.Any(node => node switch
    {
        InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax method } call =>
            UsesComputedPath(method.Expression.GetLastToken().Text, method.Name.Identifier.Text, call.ArgumentList),
        ArgumentSyntax { Expression: MemberAccessExpressionSyntax methodGroup } =>
            methodGroup.Expression.GetLastToken().Text == nameof(File),
        UsingDirectiveSyntax import => import.NamespaceOrType.GetLastToken().Text is nameof(File) or nameof(Path),
        IdentifierNameSyntax type =>
            type.Identifier.Text is "Directory" or "DirectoryInfo" or "FileInfo" or "FileStream" or "StreamReader",
        InterpolatedStringExpressionSyntax { Contents: [_, .., InterpolatedStringTextSyntax end] } =>
            MayEndFileName(end.TextToken.ValueText),
        BinaryExpressionSyntax { OperatorToken.Text: "+", Right: LiteralExpressionSyntax end } =>
            MayEndFileName(end.Token.ValueText),
        _ => false,
    });

    private bool MayUseAnyFile => ComputesPaths || !_libraries.All(LibraryFiles.IsWorkbook);

    private IEnumerable<SyntaxNode> Nodes => _code.SelectMany(code => code.DescendantNodes());

    private IEnumerable<string> InterpolationStarts => Nodes.OfType<InterpolatedStringExpressionSyntax>()
        .Select(text => text.Contents.FirstOrDefault())
        .OfType<InterpolatedStringTextSyntax>()
        .Select(start => start.TextToken.ValueText);

    internal bool HasIdentifier(params string[] names) =>
        _code.SelectMany(code => code.DescendantTokens()).Any(token => names.Contains(token.Text));

    internal bool MayShareFilesWith(NamedFiles other) =>
        (MayUseAnyFile && other.MayUseAnyFile) || Paths.Any(other.MayUse) || other.Paths.Any(MayUse);

    private bool MayUse(string path) =>
        MayUseAnyFile || Paths.Any(named => path.StartsWith(named, StringComparison.Ordinal));

    private void AddCode(string source, string folder)
    {
        var code = CellSyntax.Parse(source);
        _libraries.UnionWith(LibraryFiles.ListReferencedFiles(code, folder));
        foreach (var line in code.ListDirectives())
        {
            if (line is LoadDirectiveTriviaSyntax { IsActive: true } load)
                AddScript(Path.Combine(folder, load.File.ValueText));
            if (CellImports.FindPath(line) is { } path) AddScript(Path.Combine(Folder, path));
        }

        _code.Add(code);
    }

    private void AddScript(string path)
    {
        if (!File.Exists(path)) return;
        var script = new FileInfo(path);
        var isNew = _scripts.Add(script.FullName);
        if (_mayReadScript?.Invoke(script.FullName) == false) return;

        // A pipe has the length 0, and might be read forever.
        if (isNew && script.Length > 0) AddCode(File.ReadAllText(path), script.DirectoryName!);
    }

    private IEnumerable<string> FindPaths(string text)
    {
        // Strings such as "/", "." and "*" are far more often punctuation than paths.
        var isPunctuation = !text.Any(char.IsLetterOrDigit) && text != "../";
        if (isPunctuation || text.Any(char.IsControl)) return [];
        if (Path.Exists(Path.Combine(Folder, text))) return [Path.GetFullPath(text, Folder)];

        // A pattern, or the start of a path, leads to its folder.
        var parent = Path.GetDirectoryName(text.Split('*', '?')[0] + "_");
        var isRegularExpression = text.Contains('\\');
        if (string.IsNullOrEmpty(parent)) return isRegularExpression ? [] : FilePattern.FindMatches(Folder, text);
        var isFolder = parent != Path.GetPathRoot(parent) && Directory.Exists(Path.Combine(Folder, parent));
        return isFolder ? [Path.GetFullPath(parent, Folder)] : [];
    }

    private static bool UsesComputedPath(string owner, string method, ArgumentListSyntax arguments)
    {
        var literal = (arguments.Arguments.FirstOrDefault()?.Expression as LiteralExpressionSyntax)?.Token.ValueText;
        return (owner, method) switch
        {
            (nameof(File), _) => literal is null,
            (nameof(Path), "Combine" or "Join" or "GetTempPath") or (nameof(Environment), "GetFolderPath") => true,
            // The workbook's own variables name servers.
            (_, "GetEnvironmentVariable") => literal?.StartsWith("WORKBOOK_", StringComparison.Ordinal) != true,
            _ => false,
        };
    }

    /// <summary>Simulated files have names, too, so a real file must have the same extension.</summary>
    private bool MayEndFileName(string text)
    {
        if (!Path.HasExtension(text) || !Directory.Exists(Folder)) return false;

        // A pattern finds no hidden file, but the folder's own list has them.
        var files = Directory.EnumerateFiles(Folder).Concat(FilePattern.FindMatches(Folder, "**"));
        return files.Any(file => Path.GetExtension(file) == Path.GetExtension(text));
    }
}
