using System.Text;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;
using Workbook.Site.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>Source texts, and the way in which they are compiled.</summary>
/// <param name="Files">The cells in their order, or the files of a project.</param>
internal abstract partial record Sources(IReadOnlyList<SubmittedFile> Files)
{
    /// <summary>The library trusts some assemblies by name, so a student can't choose it.</summary>
    internal const string AssemblyName = "Submission";

    protected static readonly CSharpCompilationOptions Options =
        new(OutputKind.DynamicallyLinkedLibrary, deterministic: true, concurrentBuild: false);

    /// <summary>The compilations, in order. Nothing is bound yet.</summary>
    internal abstract List<CSharpCompilation> Compile(IReadOnlyList<MetadataReference> references);

    /// <summary>The same sources, with each text changed.</summary>
    internal virtual Sources Change(Func<SubmittedFile, string> change) =>
        this with { Files = [.. Files.Select(file => file with { Text = change(file) })] };

    /// <summary>
    /// Overwrites nodes with spaces. All other code keeps its line and its meaning, and so do
    /// directives such as <c>#if</c>.
    /// </summary>
    internal Sources Without(IEnumerable<SyntaxNodeOrToken> pieces)
    {
        var byFile = pieces.ToLookup(piece => piece.SyntaxTree!.FilePath);
        return Change(file =>
        {
            if (!byFile.Contains(file.Name)) return file.Text;
            var text = file.Text.ToCharArray();
            foreach (var piece in byFile[file.Name])
            {
                for (var at = piece.Span.Start; at < piece.Span.End; at++)
                    text[at] = SyntaxFacts.IsNewLine(text[at]) ? text[at] : ' ';
                var trivia = piece.AsNode() is { ContainsDirectives: true } node ? node.DescendantTrivia() : [];
                foreach (var span in trivia.Where(found => found.IsDirective).Select(found => found.FullSpan))
                    file.Text.CopyTo(span.Start, text, span.Start, span.Length);
            }

            return new string(text);
        });
    }

    /// <summary>
    /// The grader supplies the references, so the lines that ask for them become spaces:
    /// <c>#r</c>, <c>#:project</c> and the like.
    /// </summary>
    internal static string WithoutReferences(string text) =>
        ReferenceLine().Replace(text, line => new string(' ', line.Length));

    [GeneratedRegex("""^[ \t]*#([ri][ \t]*"|![a-z/]|:[a-z])[^\r\n]*""", RegexOptions.Multiline)]
    private static partial Regex ReferenceLine();
}

/// <summary>The files of an ordinary project, which are one compilation.</summary>
internal sealed record ProjectSources(IReadOnlyList<SubmittedFile> Files, CSharpParseOptions Parsing) : Sources(Files)
{
    /// <summary>A project may have hundreds of files, and few of them ever change.</summary>
    private readonly Dictionary<SubmittedFile, SyntaxTree> _parsed = [];

    internal IEnumerable<SyntaxTree> Trees => Files.Select(file => _parsed.TryGetValue(file, out var tree)
        ? tree
        : _parsed[file] = CSharpSyntaxTree.ParseText(file.Text, Parsing, file.Name, Encoding.UTF8));

    internal override List<CSharpCompilation> Compile(IReadOnlyList<MetadataReference> references) =>
        [CSharpCompilation.Create(AssemblyName, Trees, references, Options)];
}

/// <summary>Cells, each of which continues from the one before, as in the kernel.</summary>
/// <param name="Files">The cells.</param>
/// <param name="Loadable">The files that <c>#load</c> can name.</param>
internal sealed record CellSources(IReadOnlyList<SubmittedFile> Files, IReadOnlyList<SubmittedFile> Loadable)
    : Sources(Files)
{
    private static readonly CSharpParseOptions Script = new(LanguageVersion.Latest, kind: SourceCodeKind.Script);

    /// <summary>The namespaces that need no using directive, besides the kernel's.</summary>
    internal IEnumerable<string> Imports { get; init; } = [];

    internal override Sources Change(Func<SubmittedFile, string> change) => (CellSources)base.Change(change) with
    {
        Loadable = [.. Loadable.Select(file => file with { Text = change(file) })],
    };

    internal override List<CSharpCompilation> Compile(IReadOnlyList<MetadataReference> references)
    {
        var options = Options.WithUsings(CellLanguage.Imports.Append(typeof(SilentOutput).FullName!).Concat(Imports))
            .WithSourceReferenceResolver(new Loader(Loadable));
        List<CSharpCompilation> chain = [];
        foreach (var cell in Files.Where(cell => !string.IsNullOrWhiteSpace(cell.Text)))
        {
            var script = CSharpCompilation.CreateScriptCompilation(
                $"{AssemblyName}{chain.Count}",
                CSharpSyntaxTree.ParseText(cell.Text, Script, cell.Name, Encoding.UTF8),
                chain.Count == 0 ? references : null,
                options.WithScriptClassName($"{AssemblyName}#{chain.Count}"),
                returnType: typeof(object));
            // Given the earlier cell at once, Roslyn would bind all of it, and refuse any error.
            chain.Add(script.WithScriptCompilationInfo(
                script.ScriptCompilationInfo!.WithPreviousScriptCompilation(chain.LastOrDefault())));
        }

        return chain;
    }

    /// <summary>
    /// Course systems drop folders, so a file is found by the end of its path. A missing file is
    /// empty, because the graded classes may not need it.
    /// </summary>
    private sealed class Loader(IReadOnlyList<SubmittedFile> files) : SourceReferenceResolver
    {
        public override string NormalizePath(string path, string? baseFilePath) => path;

        public override string ResolveReference(string path, string? baseFilePath)
        {
            var steps = path.Split('/', '\\').Reverse().ToList();
            return files.Where(file => Shared(file) > 0).MaxBy(Shared)?.Name ?? path;

            int Shared(SubmittedFile file) => file.Name.Split('/').Reverse().Zip(steps)
                .TakeWhile(pair => pair.First.Equals(pair.Second, StringComparison.OrdinalIgnoreCase)).Count();
        }

        public override SourceText ReadText(string resolvedPath) =>
            SourceText.From(files.FirstOrDefault(file => file.Name == resolvedPath)?.Text ?? "", Encoding.UTF8);

        public override Stream OpenRead(string resolvedPath) =>
            new MemoryStream(Encoding.UTF8.GetBytes(ReadText(resolvedPath).ToString()));

        public override bool Equals(object? other) => ReferenceEquals(this, other);

        public override int GetHashCode() => files.GetHashCode();
    }
}
