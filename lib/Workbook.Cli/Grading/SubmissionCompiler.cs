using System.Globalization;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Host;

namespace Workbook.Cli.Grading;

/// <summary>The library that submissions are compiled against.</summary>
/// <param name="Assemblies">The library and its engine.</param>
/// <param name="Imports">The namespaces that the lab's notebook imports.</param>
/// <param name="Tools">The only types of the library that a submission may use.</param>
internal sealed record LabLibrary(
    IReadOnlyList<Assembly> Assemblies, IReadOnlyList<string> Imports, IReadOnlyList<Type> Tools);

/// <summary>
/// Compiles a submission, and refuses code that could pass without solving the lab.
/// </summary>
internal static class SubmissionCompiler
{
    /// <exception cref="SubmissionException">It doesn't compile, or it is refused.</exception>
    internal static Assembly Load(GradeRequest request, LabLibrary library)
    {
        var compilation = CSharpCompilation.Create(
            "Submission",
            Declarations.Of(
                request.Files,
                [.. request.Settings.Classes()],
                library.Imports.Append($"static {typeof(CellFunctions).FullName}")),
            [
                .. AssemblyFiles.Runtime,
                .. library.Assemblies.Select(assembly => AssemblyFiles.Reference(assembly.Location)),
                AssemblyFiles.Reference(typeof(CellFunctions).Assembly.Location),
            ],
            new(OutputKind.DynamicallyLinkedLibrary, deterministic: true, concurrentBuild: false));
        compilation = compilation.SyntaxTrees.Aggregate(compilation, WithoutUnknownImports);
        var (code, symbols) = (new MemoryStream(), new MemoryStream());
        var portable = new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb);
        RefuseErrors(compilation.Emit(code, symbols, options: portable).Diagnostics);
        var allowed = new AllowedCode(library, mayUseFiles: request.IsIsolated);
        foreach (var tree in compilation.SyntaxTrees) allowed.Check(compilation.GetSemanticModel(tree));
        return Assembly.Load(code.ToArray(), symbols.ToArray());
    }

    /// <exception cref="SubmissionException">There is an error; the sentence names the
    /// first.</exception>
    internal static void RefuseErrors(IEnumerable<Diagnostic> diagnostics)
    {
        var first = diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error)
            .OrderBy(error => error.Location.SourceTree?.FilePath, StringComparer.Ordinal)
            .ThenBy(error => error.Location.SourceSpan.Start)
            .FirstOrDefault();
        if (first is null) return;
        var message = first.GetMessage(CultureInfo.InvariantCulture).TrimEnd('.');
        throw new SubmissionException($"The submission doesn't compile ({Place(first.Location)}): {message}.");
    }

    /// <summary>
    /// A submission may import namespaces for code that stays behind. Those imports are dropped.
    /// </summary>
    private static CSharpCompilation WithoutUnknownImports(CSharpCompilation compilation, SyntaxTree tree)
    {
        var model = compilation.GetSemanticModel(tree);
        var unknown = tree.GetCompilationUnitRoot().Usings
            .Where(line => line.Alias is null && model.GetSymbolInfo(line.NamespaceOrType).Symbol is null)
            .Select(line => new TextChange(line.Span, "")).ToList();
        return unknown.Count == 0
            ? compilation
            : compilation.ReplaceSyntaxTree(tree, tree.WithChangedText(tree.GetText().WithChanges(unknown)));
    }

    /// <summary>The file and the line, for a sentence.</summary>
    internal static string Place(Location location) => location.SourceTree is { } tree
        ? $"{tree.FilePath}, line {location.GetLineSpan().StartLinePosition.Line + 1}"
        : "as a whole";
}
