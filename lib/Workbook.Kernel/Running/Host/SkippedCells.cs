using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Remembers the names that skipped cells would have declared. A later cell that fails to compile
/// only because of them is skipped too, for the same reason.
/// </summary>
internal sealed class SkippedCells
{
    // The errors for missing names, types and namespaces; and for missing members, which may be
    // extension methods.
    private static readonly HashSet<string> MissingNameErrors = ["CS0103", "CS0246", "CS0234", "CS0012"];
    private static readonly HashSet<string> MissingMemberErrors = ["CS1061", "CS0117", "CS1929"];

    private readonly HashSet<string> _skippedNames = [];
    private readonly HashSet<string> _failedNames = [];
    private readonly HashSet<string> _failedNamespaces = [];
    private string? _reason;

    /// <param name="declaredNames">The names that a skipped cell would have declared.</param>
    /// <param name="reason">Why it was skipped.</param>
    internal void RememberSkip(IEnumerable<string> declaredNames, string reason)
    {
        _reason ??= reason;
        _skippedNames.UnionWith(declaredNames);
    }

    /// <summary>Remembers what a failed cell should have declared and imported.</summary>
    internal void RememberFailure(SyntaxTree cell)
    {
        _failedNames.UnionWith(ListDeclaredNames(cell));
        _failedNamespaces.UnionWith(cell.GetCompilationUnitRoot().Usings.Select(line => $"{line.NamespaceOrType}"));
    }

    /// <summary>Whether a failed cell should have imported one of these namespaces.</summary>
    internal bool IsImportedByFailedCell(IEnumerable<string> namespaces) => _failedNamespaces.Overlaps(namespaces);

    /// <summary>Whether a failed cell should have declared a name.</summary>
    internal bool IsFromFailedCell(string name) => _failedNames.Contains(name);

    /// <summary>
    /// Why a cell with these errors is to be skipped, or null when the errors are its own.
    /// </summary>
    internal string? FindReasonToSkip(IReadOnlyList<Diagnostic> errors, IReadOnlyList<string> tags)
    {
        var isEcosystem = tags.Contains(CellTag.Ecosystem);
        var areAllExplained = errors.All(error => IsCausedBySkip(error.Id, NameAt(error.Location), isEcosystem));
        return areAllExplained ? _reason : null;
    }

    /// <summary>
    /// Whether a skipped cell explains an error. Its package may have provided any missing type or
    /// namespace, unless a failed cell should have declared it. No package provides variables,
    /// which start with a small letter. A missing member could be an extension method, but that
    /// excuse counts only in an <c>ecosystem</c> cell.
    /// </summary>
    private bool IsCausedBySkip(string id, string name, bool isEcosystem)
    {
        if (_skippedNames.Contains(name)) return true;
        var isMissing = MissingNameErrors.Contains(id) || (isEcosystem && MissingMemberErrors.Contains(id));
        return isMissing && char.IsUpper(name.FirstOrDefault()) && !_failedNames.Contains(name);
    }

    private static string NameAt(Location location)
    {
        var node = location.SourceTree?.GetRoot().FindToken(location.SourceSpan.Start);
        return node?.ValueText ?? "";
    }

    /// <summary>The names that a cell declares.</summary>
    internal static IEnumerable<string> ListDeclaredNames(SyntaxTree tree)
    {
        foreach (var node in tree.GetRoot().DescendantNodes())
        {
            var name = node switch
            {
                VariableDeclaratorSyntax variable => variable.Identifier,
                SingleVariableDesignationSyntax variable => variable.Identifier,
                MethodDeclarationSyntax method => method.Identifier,
                LocalFunctionStatementSyntax function => function.Identifier,
                PropertyDeclarationSyntax property => property.Identifier,
                BaseTypeDeclarationSyntax type => type.Identifier,
                DelegateDeclarationSyntax type => type.Identifier,
                UsingDirectiveSyntax { Alias: { } alias } => alias.Name.Identifier,
                _ => default,
            };
            if (name.ValueText is { Length: > 0 } text) yield return text;
        }
    }
}
