using System.Text;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>Source texts, and the way in which they are compiled.</summary>
/// <param name="Files">The cells in their order, or the files of a project.</param>
internal abstract partial record Sources(IReadOnlyList<SubmittedFile> Files)
{
    protected static readonly CSharpCompilationOptions Options =
        new(OutputKind.DynamicallyLinkedLibrary, deterministic: true, concurrentBuild: false);

    /// <summary>The compilations, in order. Nothing is bound yet.</summary>
    internal abstract List<CSharpCompilation> Compile(IReadOnlyList<MetadataReference> references);

    /// <summary>The same sources, with each text changed.</summary>
    internal virtual Sources MapTexts(Func<SubmittedFile, string> change) =>
        this with { Files = [.. Files.Select(file => file with { Text = change(file) })] };

    /// <summary>
    /// Overwrites nodes with spaces. All other code keeps its line and its meaning, and so do
    /// directives such as <c>#if</c>.
    /// </summary>
    internal Sources Without(IEnumerable<SyntaxNodeOrToken> pieces)
    {
        var piecesByFile = pieces.ToLookup(piece => piece.SyntaxTree!.FilePath);
        return MapTexts(file =>
            piecesByFile.Contains(file.Name) ? ErasePieces(file.Text, piecesByFile[file.Name]) : file.Text);
    }

    private static string ErasePieces(string original, IEnumerable<SyntaxNodeOrToken> pieces)
    {
        var text = original.ToCharArray();
        foreach (var piece in pieces)
        {
            for (var index = piece.Span.Start; index < piece.Span.End; index++)
            {
                if (!SyntaxFacts.IsNewLine(text[index])) text[index] = ' ';
            }

            // Directives are copied back.
            if (piece.AsNode() is not { ContainsDirectives: true } node) continue;
            foreach (var directive in node.DescendantTrivia().Where(trivia => trivia.IsDirective))
            {
                var span = directive.FullSpan;
                original.CopyTo(span.Start, text, span.Start, span.Length);
            }
        }

        return new string(text);
    }

    /// <summary>
    /// The grader supplies the references, so the lines that ask for them become spaces:
    /// <c>#r</c>, <c>#:project</c> and the like.
    /// </summary>
    internal static string WithoutReferences(string text) =>
        ReferenceLinePattern().Replace(text, line => new string(' ', line.Length));

    [GeneratedRegex("""^[ \t]*#([ri][ \t]*"|![a-z/]|:[a-z])[^\r\n]*""", RegexOptions.Multiline)]
    private static partial Regex ReferenceLinePattern();
}

/// <summary>The files of an ordinary project, which are one compilation.</summary>
internal sealed record ProjectSources(IReadOnlyList<SubmittedFile> Files, CSharpParseOptions ParseOptions)
    : Sources(Files)
{
    /// <summary>A project may have hundreds of files, and few of them ever change.</summary>
    private readonly Dictionary<SubmittedFile, SyntaxTree> _treesByFile = [];

    internal IEnumerable<SyntaxTree> Trees => Files.Select(GetOrParseTree);

    internal override List<CSharpCompilation> Compile(IReadOnlyList<MetadataReference> references) =>
        [CSharpCompilation.Create(AllowedCode.AssemblyName, Trees, references, Options)];

    private SyntaxTree GetOrParseTree(SubmittedFile file)
    {
        if (_treesByFile.TryGetValue(file, out var tree)) return tree;

        tree = CSharpSyntaxTree.ParseText(file.Text, ParseOptions, file.Name, Encoding.UTF8);
        _treesByFile[file] = tree;
        return tree;
    }
}

/// <summary>Cells, each of which continues from the one before, as in the kernel.</summary>
/// <param name="Files">The cells.</param>
/// <param name="LoadableFiles">The files that <c>#load</c> can name.</param>
internal sealed record CellSources(IReadOnlyList<SubmittedFile> Files, IReadOnlyList<SubmittedFile> LoadableFiles)
    : Sources(Files)
{
    /// <summary>The namespaces that need no using directive, besides the kernel's.</summary>
    internal IEnumerable<string> Imports { get; init; } = [];

    internal override Sources MapTexts(Func<SubmittedFile, string> change)
    {
        var sources = (CellSources)base.MapTexts(change);
        return sources with { LoadableFiles = [.. LoadableFiles.Select(file => file with { Text = change(file) })] };
    }

    internal override List<CSharpCompilation> Compile(IReadOnlyList<MetadataReference> references)
    {
        string[] usings = [.. CellLanguage.Imports, typeof(SilentOutput).FullName!, .. Imports];
        var options = Options.WithUsings(usings).WithSourceReferenceResolver(new LoadResolver(LoadableFiles));

        var cells = Files.Where(cell => !string.IsNullOrWhiteSpace(cell.Text))
            .Select(cell => CSharpSyntaxTree.ParseText(cell.Text, CellSyntax.Options, cell.Name, Encoding.UTF8));
        return SubmittedCells.Compile(cells, references, options);
    }

    /// <summary>
    /// Course systems drop folders, so a file is found by the end of its path. A missing file is
    /// empty, because the graded classes may not need it.
    /// </summary>
    private sealed class LoadResolver(IReadOnlyList<SubmittedFile> files) : SourceReferenceResolver
    {
        public override string NormalizePath(string path, string? baseFilePath) => path;

        public override string ResolveReference(string path, string? baseFilePath)
        {
            var segmentsFromEnd = path.Split('/', '\\').Reverse().ToList();
            var bestMatch = files.Where(file => CountMatchingSegments(file) > 0).MaxBy(CountMatchingSegments);
            return bestMatch?.Name ?? path;

            int CountMatchingSegments(SubmittedFile file)
            {
                var pairs = file.Name.Split('/').Reverse().Zip(segmentsFromEnd);
                return pairs
                    .TakeWhile(pair => pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase))
                    .Count();
            }
        }

        public override SourceText ReadText(string resolvedPath) =>
            SourceText.From(files.FirstOrDefault(file => file.Name == resolvedPath)?.Text ?? "", Encoding.UTF8);

        public override Stream OpenRead(string resolvedPath) =>
            new MemoryStream(Encoding.UTF8.GetBytes(ReadText(resolvedPath).ToString()));

        public override bool Equals(object? other) => ReferenceEquals(this, other);

        public override int GetHashCode() => files.GetHashCode();
    }
}
