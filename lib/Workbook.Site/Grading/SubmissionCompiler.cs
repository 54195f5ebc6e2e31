using System.Globalization;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Host;

namespace Workbook.Site.Grading;

/// <summary>The library that submissions are compiled against.</summary>
/// <param name="Assembly">The library.</param>
/// <param name="Imports">The namespaces that the lab's notebook imports.</param>
/// <param name="Solutions">The types that solve a lab, or hand out a solution.</param>
public sealed record LabLibrary(Assembly Assembly, IReadOnlyList<string> Imports, IReadOnlyList<Type> Solutions);

/// <summary>
/// Compiles a submission, and refuses code that could pass without solving the lab.
/// </summary>
internal static class SubmissionCompiler
{
    /// <summary>The types and namespaces with which code can reach into the tests.</summary>
    private static readonly string[] Intrusive =
    [
        "System.Type", "System.Activator", "System.AppDomain", "System.Delegate.CreateDelegate", "System.Reflection",
        "System.Linq.Expressions", "System.ComponentModel.TypeDescriptor", "System.Runtime.Loader",
        "System.Runtime.InteropServices", "System.Runtime.CompilerServices.Unsafe",
        "System.Runtime.CompilerServices.RuntimeHelpers", "Microsoft.CSharp", "Microsoft.VisualBasic",
        "Workbook.Site.Grading",
    ];

    /// <summary>Honest code prints the names of types, and looks at lists as spans.</summary>
    private static readonly string[] Harmless =
    [
        "System.Reflection.MemberInfo.Name", "System.Type.FullName", "System.Type.ToString",
        "System.Runtime.InteropServices.CollectionsMarshal",
    ];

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
                AssemblyFiles.Reference(library.Assembly.Location),
                AssemblyFiles.Reference(typeof(CellFunctions).Assembly.Location),
            ],
            new(OutputKind.DynamicallyLinkedLibrary, deterministic: true, concurrentBuild: false));
        compilation = compilation.SyntaxTrees.Aggregate(compilation, WithoutUnknownImports);
        var (code, symbols) = (new MemoryStream(), new MemoryStream());
        var portable = new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb);
        RefuseErrors(compilation.Emit(code, symbols, options: portable).Diagnostics);
        foreach (var tree in compilation.SyntaxTrees) RefuseShortcuts(compilation.GetSemanticModel(tree), library);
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

    private static void RefuseShortcuts(SemanticModel model, LabLibrary library)
    {
        var solutions = library.Solutions.Select(type => type.FullName!).ToList();
        foreach (var node in model.SyntaxTree.GetRoot().DescendantNodes(node => node is not UsingDirectiveSyntax))
        {
            if (node.ChildTokens().Any(token => token.IsKind(SyntaxKind.ExternKeyword))) throw Refusal(node, "extern");
            if (node is not (SimpleNameSyntax or ImplicitObjectCreationExpressionSyntax)) continue;
            if (model.GetTypeInfo(node).Type is IDynamicTypeSymbol) throw Refusal(node, "dynamic");
            if (model.GetSymbolInfo(node).Symbol is not { } symbol || symbol is INamespaceSymbol) continue;
            var name = FullName(symbol);
            // A variable of type Type does no harm; only its members do.
            if (symbol is not ITypeSymbol && IsIn(name, Intrusive) && !IsIn(name, Harmless)) throw Refusal(node, name);
            if (solutions.FirstOrDefault(solution => IsIn(name, [solution])) is { } used)
                throw new SubmissionException(
                    $"The submission uses {used} ({Place(node.GetLocation())}), which holds the workbook's own solution; write that part yourself.");
        }
    }

    private static SubmissionException Refusal(SyntaxNode node, string name) => new(
        $"The submission uses {name} ({Place(node.GetLocation())}), which could tamper with the tests; solve the lab without it.");

    private static bool IsIn(string name, string[] scopes) =>
        scopes.Any(scope => name == scope || name.StartsWith($"{scope}.", StringComparison.Ordinal));

    private static string FullName(ISymbol symbol) =>
        symbol.ContainingSymbol is null or INamespaceSymbol { IsGlobalNamespace: true }
            ? symbol.Name
            : $"{FullName(symbol.ContainingSymbol)}.{symbol.Name}";

    private static string Place(Location location) => location.SourceTree is { } tree
        ? $"{tree.FilePath}, line {location.GetLineSpan().StartLinePosition.Line + 1}"
        : "as a whole";
}
