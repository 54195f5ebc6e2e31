using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Html;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Host;

namespace Workbook.Site.Exporting;

/// <summary>
/// Compiles the cells as a chain of scripts, without running them. This tells whether a name refers
/// to this cell's variable, an earlier cell's, or a library's.
/// </summary>
internal sealed partial class CellChain(string folder, IReadOnlyList<ExportedCell> cells)
{
    private static readonly CSharpParseOptions Parsing = new(LanguageVersion.Latest, kind: SourceCodeKind.Script);

    private readonly MetadataReferenceResolver _files = AssemblyFiles.ResolverIn(folder);

    internal void Bind()
    {
        var own = ((Type[])[typeof(CellFunctions), typeof(IHtmlContent)]).Select(type => type.Assembly.Location);
        var references = AssemblyFiles.Runtime.Concat(own.Select(AssemblyFiles.Reference)).ToList();
        CSharpCompilation? previous = null;
        foreach (var cell in cells.Where(cell => cell.IsKept))
        {
            // The packages are restored already. Spaces replace their directives, so all other code
            // keeps its position.
            var source = PackageLine().Replace(cell.Cell.Source, match => new string(' ', match.Length));
            var tree = CSharpSyntaxTree.ParseText(source, Parsing, $"cell {cell.Number}");
            if (Refusal(tree) is { } refusal)
            {
                cell.LeaveOut(refusal);
                continue;
            }

            references.AddRange(cell.PackageFiles.Select(AssemblyFiles.Reference));
            var script = Compile(tree, references, previous);
            if (FirstError(script.GetDiagnostics()) is { } error)
            {
                cell.LeaveOut(error);
                continue;
            }

            (cell.Script, previous) = (script, script);
            // The next cell inherits them.
            references.Clear();
        }
    }

    /// <summary>
    /// The first of the compiler's errors in half a sentence; null when there is none.
    /// </summary>
    internal static string? FirstError(IEnumerable<Diagnostic> diagnostics)
    {
        var first = diagnostics.Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)
            .OrderBy(diagnostic => diagnostic.Location.SourceSpan.Start).FirstOrDefault();
        return first is null ? null
            : $"it does not compile ({first.Id}: {first.GetMessage(System.Globalization.CultureInfo.InvariantCulture)})";
    }

    private static string? Refusal(SyntaxTree tree)
    {
        var root = (CompilationUnitSyntax)tree.GetRoot();
        if (CellPart.Of($"{tree}").FirstOrDefault(part => part.Magic is not null) is { Magic: var magic })
            return $"“{magic}” is a directive, which only works in notebooks";
        if (tree.GetDiagnostics().FirstOrDefault(found => found.Severity == DiagnosticSeverity.Error) is { } error)
        {
            var line = error.Location.GetLineSpan().StartLinePosition.Line + 1;
            return $"it does not parse ({error.Id} in line {line}: {error.GetMessage(System.Globalization.CultureInfo.InvariantCulture)})";
        }

        if (root.GetFirstDirective(directive => directive.IsKind(SyntaxKind.LoadDirectiveTrivia)) is not null)
            return "it uses #load, which only works in scripts";
        if (root.Members.FirstOrDefault(member => !CellCode.HasPlace(member)) is { } member)
            return $"a program has no place for “{member.ToString().Split('\n')[0].Trim()}” outside of a type";
        return null;
    }

    private CSharpCompilation Compile(
        SyntaxTree tree, IEnumerable<MetadataReference> references, CSharpCompilation? previous) =>
        CSharpCompilation.CreateScriptCompilation(
            tree.FilePath.Replace(' ', '-'), tree, references,
            // The cell's generated class needs a name that no cell can spell.
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, scriptClassName: "Submission#0")
                .WithUsings(CellLanguage.Imports.Append(typeof(CellFunctions).FullName!))
                .WithMetadataReferenceResolver(_files),
            previous, typeof(object));

    [GeneratedRegex(@"^[ \t]*#r[ \t]+\x22nuget:[^\n]*", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex PackageLine();
}
